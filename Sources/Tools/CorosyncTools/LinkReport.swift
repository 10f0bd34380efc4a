internal import Basics
internal import CorosyncConf
internal import CorosyncIPC
internal import CorosyncServices
internal import ToolSupport

/// The link status of all nodes, as reported by the daemon.
struct LinkObservations {
    struct Node {
        var id: UInt32
        /// The node's link status, or `nil` if the daemon returned `error` instead.
        var status: CfgClient.NodeStatus?
        var error = ServiceError.ok
    }

    var local: UInt32
    var transport: String
    /// The status of each node, sorted by node ID.
    var nodes: [Node]
    /// The configured `knet_transport` of each link, by link number.
    var linkTransports: [Int: String]

    /// Reads the `totem.interface.N.knet_transport` keys.
    static func linkTransports(_ map: CmapClient) -> [Int: String] {
        let prefix = "totem.interface."
        var transports: [Int: String] = [:]
        for entry in (try? map.entries(withPrefix: prefix)) ?? [] {
            let parts = entry.key.dropFirst(prefix.count).split(separator: ".")
            guard parts.count == 2, parts[1] == "knet_transport", let link = Int(parts[0]) else { continue }
            transports[link] = try? map.get(entry.key).text
        }
        return transports
    }
}

/// The node IDs and names in the configuration map.
struct NodeListKeys {
    private(set) var identifiers: [UInt32] = []
    private var names: [UInt32: String] = [:]

    init(_ map: CmapClient) throws(ServiceError) {
        for entry in try map.entries(withPrefix: "nodelist.node.") {
            let parts = entry.key.split(separator: ".")
            guard parts.count == 4, parts[3] == "nodeid", entry.kind == .uint32,
                let number = try? map.get(entry.key).integer, let node = UInt32(exactly: number)
            else { continue }
            identifiers.append(node)
            if let name = try? map.get("nodelist.node.\(parts[2]).name").text { names[node] = name }
        }
    }

    func name(of node: UInt32) -> String? { names[node].flatMap { $0.isEmpty ? nil : $0 } }
}

/// Formats the output of `corosync-cfgtool -s` and `-n`.
struct LinkReport {
    private let observed: LinkObservations
    private var isKronosnet: Bool { observed.transport != "udp" && observed.transport != "udpu" }

    init(_ observed: LinkObservations) { self.observed = observed }

    private func transport(of link: Int) -> String { observed.linkTransports[link] ?? (isKronosnet ? "udp" : "") }

    private func printLinkHeader(_ context: ToolContext) {
        context.console.print("Local node ID \(observed.local), transport \(observed.transport)")
    }

    func showNodes(_ context: ToolContext) {
        printLinkHeader(context)
        for node in observed.nodes {
            guard let status = node.status, status.isReachable, status.node != observed.local else { continue }
            context.console.print(
                "nodeid: \(status.node) reachable" + (status.isRemote ? " remote" : "")
                    + (status.isExternal ? " external" : ""))
            for (number, link) in status.links.enumerated() where link.isEnabled {
                let way = isKronosnet ? "\(link.source)->\(link.destination)" : link.source + link.destination
                context.console.print(
                    "   LINK: \(number) \(transport(of: number)) (\(way)) enabled"
                        + (link.isConnected ? " connected" : "")
                        + (link.isDynamicallyConnected ? " dynconnected" : "") + " mtu: \(link.mtu)")
            }
            context.console.print()
        }
    }

    func showLinks(isBrief: Bool, _ context: ToolContext) {
        printLinkHeader(context)
        for node in observed.nodes where node.status == nil {
            context.console.plainError(
                "Could not get the node status for nodeid \(node.id), the error is: \(node.error.rawValue)")
        }
        // The local node has only one link to itself, so use another node to list all links.
        guard let shown = (observed.nodes.last { $0.id != observed.local } ?? observed.nodes.first)?.status else {
            return
        }
        for (number, link) in shown.links.enumerated() where link.isEnabled {
            context.console.print("LINK ID \(number) \(transport(of: number))")
            context.console.print("\taddr\t= \(link.source)")
            if isBrief {
                context.console.print("\tstatus\t= " + observed.nodes.map { digit($0, number) }.joined())
            } else {
                context.console.print("\tstatus:")
                for node in observed.nodes {
                    let id = String(node.status?.node ?? 0).leftPadded(to: 10)
                    context.console.print("\t\tnodeid: \(id):\t\(word(node, number))")
                }
            }
        }
    }

    private func digit(_ node: LinkObservations.Node, _ link: Int) -> String {
        if node.id == observed.local { return "n" }
        guard let link = node.status?.links[link] else { return "0" }
        return String((link.isEnabled ? 1 : 0) + (link.isConnected ? 2 : 0))
    }

    private func word(_ node: LinkObservations.Node, _ link: Int) -> String {
        if node.id == observed.local { return "localhost" }
        return node.status?.links[link].isConnected == true ? "connected" : "disconnected"
    }
}
