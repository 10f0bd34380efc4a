internal import APIMessages
internal import Basics
internal import CommandSession
internal import CorosyncConf
internal import CorosyncIPC
internal import Glibc
internal import Linux
internal import ToolSupport

/// The state of one of this node's redundant links, as reported by its daemon.
struct LinkCondition: Equatable {
    var number: Int
    /// This node's address on the link, if it is not configured on any interface.
    var missingAddress: String?
    /// The members of the cluster that are not reachable over this link.
    var unreachable: [String] = []

    /// Returns a warning, or `nil` if the link is working.
    func warning(on node: String, programName: String) -> String? {
        if let missingAddress {
            return
                "Link \(number) is down: no interface of \(node) has the address \(missingAddress). "
                + "The link will come up when the address is configured. To check, run: ip address"
        }
        guard !unreachable.isEmpty else { return nil }
        return
            "Link \(number) from \(node) to \(list(unreachable, last: "and")) is down. To check, run: \(programName) corosync status"
    }

    /// Returns a warning for each link that is down while other links keep the cluster connected. Only root can query
    /// link states. If there is a link matrix, `networkWarnings` names these links, and only missing addresses are left.
    static func warnings(_ activity: NodeStatus, _ session: Session) -> [String] {
        guard session.root != nil || geteuid() == 0, let settings = try? LocalCorosyncConfiguration(session).settings,
            settings.links.count > 1, let own = settings.node(named: activity.node),
            let client = try? CfgClient(at: session.socketLocation),
            let ownLinks = try? client.status(of: own.id.rawValue).links
        else { return [] }
        let peers = activity.members.filter { $0 != activity.node }.compactMap { name in
            settings.node(named: name).flatMap { try? client.status(of: $0.id.rawValue) }.map { (name, $0.links) }
        }
        let addresses = Set(InterfaceAddress.ofLocalHost().map(\.address))
        return settings.links.map(\.number).filter(ownLinks.indices.contains).compactMap { number in
            var link = LinkCondition(number: number)
            link.unreachable = peers.filter { $0.1[number].isEnabled && !$0.1[number].isConnected }.map(\.0)
            let address = ownLinks[number].source
            if link.unreachable.count == peers.count, !address.isEmpty, !addresses.contains(address) {
                link.missingAddress = address
            }
            if activity.network != nil { link.unreachable = [] }
            return link.warning(on: activity.node, programName: session.programName)
        }
    }
}
