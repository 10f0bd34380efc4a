internal import ClusterConfiguration
internal import ClusterTypes
internal import NetworkAddresses

/// How a cluster takes in a machine that was invited.
enum Admission: Sendable, Equatable {
    /// The node list has it: it comes again after an attempt that broke off, or in place of a machine that died.
    case known
    case new(ClusterFileChange)

    /// - Parameters:
    ///   - settings: of a member.
    ///   - online: the names of the nodes that are there.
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
        if let namesake, namesake.addresses.map(\.address) == addresses {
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
                .add(NamedNode(id: Self.nextID(in: settings), name: name), addresses: addresses),
                basis: settings.nodeListDigest))
    }

    /// Names that other tools and files can hold, too.
    static func isUsable(_ name: String) -> Bool {
        !name.isEmpty && name != "localhost" && name.utf8.count < 256
            && name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_.".contains($0)) }
    }

    /// One that no node had before, as long as only these commands change the list: a machine that was removed and starts again must
    /// not be taken for another. The version counts every change.
    private static func nextID(in settings: ClusterSettings) -> NodeID {
        let highest = settings.nodes.map(\.id.rawValue).max() ?? 0
        let next = max(highest, UInt32(clamping: settings.totem.configVersion)) &+ 1
        // Somebody counts otherwise.
        if next > highest, next < 1_000_000 { return NodeID(next) }
        let free = (UInt32(1)...).first { id in settings.node(NodeID(id)) == nil }
        return NodeID(free ?? 1)
    }

    /// An address for each link that the nodes have.
    private static func addresses(
        of request: JoinRequest, for settings: ClusterSettings
    ) throws(JoinRefusal) -> [String] {
        let links = settings.nodes.first?.addresses ?? []
        if request.isChosen || links.count < 2 {
            let addresses = request.addresses.prefix(request.isChosen ? request.addresses.count : 1).map(\.address)
            guard addresses.count == max(1, links.count) else {
                throw JoinRefusal(
                    "each node needs \(links.count) links, but \(request.name) offered \(addresses.count). "
                        + "Specify one interface per link, for example: -i eth0 -i eth1")
            }
            return addresses
        }
        return try links.map { (link) throws(JoinRefusal) in
            guard let address = request.addresses.first(where: { $0.isNeighbour(of: link.address) }) else {
                throw JoinRefusal(
                    "\(request.name) has no address in the subnet of \(link.address) (link \(link.link)). "
                        + "Specify an interface for each of the \(links.count) links, for example: -i eth0 -i eth1")
            }
            return address.address
        }
    }
}
