internal import Basics
internal import CorosyncConf
internal import Linux

/// The change that the cluster must make to admit an invited host.
enum Admission: Sendable, Equatable {
    /// The host is already in the node list: it is retrying an interrupted join, or replacing a failed host.
    case known
    case new(ClusterFileChange)

    /// Decides how to admit the host that sent `request`, or throws the reason for refusing it.
    ///
    /// - Parameters:
    ///   - settings: The corosync.conf settings of a member.
    ///   - online: The names of the online nodes.
    init(of request: JoinRequest, to settings: ClusterSettings, online: [String]) throws(JoinRefusal) {
        let name = request.name
        guard Self.isUsable(name) else {
            throw JoinRefusal("\"\(name)\" is not a valid node name; choose another with --as NAME")
        }
        let addresses = try Self.addresses(of: request, for: settings)
        let namesake = settings.node(named: name)
        if let namesake, online.contains(namesake.name) {
            throw JoinRefusal(
                "the cluster already has a node named \(name), at \(namesake.addresses.map(\.address).joined(separator: ", ")); "
                    + "choose another name with --as NAME")
        }
        // A witness could not tell a replacement from the failed host, which could then win if it ever came back.
        if let namesake, namesake.addresses.map(\.address) == addresses, settings.witness == nil {
            self = .known
            return
        }
        if let namesake {
            throw JoinRefusal(
                "the cluster already has an offline node named \(name), at \(namesake.addresses.map(\.address).joined(separator: ", ")). "
                    + "To replace it, first run on a cluster node: crm cluster remove \(name)")
        }
        let owner = settings.nodes.first { node in node.addresses.contains { addresses.contains($0.address) } }
        if let owner { throw JoinRefusal("address \(addresses[0]) is already used by node \(owner.name)") }
        self = .new(
            ClusterFileChange(
                .add(NamedNode(id: settings.unusedNodeID, name: name), addresses: addresses),
                basis: settings.nodeListDigest))
    }

    /// Returns whether `name` is acceptable as a node name, not only to Lockstep but also to other cluster tools and
    /// their files.
    static func isUsable(_ name: String) -> Bool {
        !name.isEmpty && name != "localhost" && name.utf8.count < 256
            && name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_.".contains($0)) }
    }

    /// Returns the joining host's address for each of the cluster's links.
    private static func addresses(
        of request: JoinRequest, for settings: ClusterSettings
    ) throws(JoinRefusal) -> [String] {
        let links = settings.nodes.first?.addresses ?? []
        if request.isChosen || links.count < 2 {
            let addresses = request.addresses.prefix(request.isChosen ? request.addresses.count : 1).map(\.address)
            guard addresses.count == max(1, links.count) else {
                throw JoinRefusal(
                    "each node needs \(links.count) addresses (one per link), but \(request.name) offered \(addresses.count). "
                        + "Specify one interface per link, for example: -i eth0 -i eth1")
            }
            return addresses
        }
        return try links.map { (link) throws(JoinRefusal) in
            guard let address = request.addresses.first(where: { $0.isInSameSubnet(of: link.address) }) else {
                throw JoinRefusal(
                    "\(request.name) has no address in the subnet of \(link.address) (link \(link.link)). "
                        + "Specify an interface for each of the \(links.count) links, for example: -i eth0 -i eth1")
            }
            return address.address
        }
    }
}
