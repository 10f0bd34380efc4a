package import Basics

/// The reason why the local node could not be identified in the nodelist.
package struct LocalNodeFailure: Error, Sendable, Equatable, CustomStringConvertible {
    package let description: String
}

extension ClusterSettings {
    /// Finds the local node in the nodelist. The following are tried in order:
    ///
    /// 1. The node name from `name`, or else from the `lockstep` section.
    /// 2. A node whose IP address belongs to this host.
    /// 3. A node whose name or address is this host's name.
    /// 4. A node whose address is a host name that resolves to one of this host's IP addresses.
    ///
    /// - Parameters:
    ///   - name: the argument of `--node`, if any.
    ///   - hostName: the result of gethostname(2). The short name before the first dot also matches.
    ///   - addresses: this host's IP addresses as text, without prefix lengths.
    ///   - lookUp: resolves host names; used only as a last resort.
    /// - Throws: if no node or more than one node matches.
    package func localNode(
        named name: String?, hostName: String, addresses: [String], lookUp: HostLookup = { _ in [] }
    ) throws(LocalNodeFailure) -> ConfiguredNode {
        let known = nodes.map(\.name).joined(separator: ", ")
        if let wanted = name ?? lockstep.localNodeName {
            guard let node = node(named: wanted) else {
                throw LocalNodeFailure(
                    description: "\(file): no node is named '\(wanted)'; the nodelist contains \(known)")
            }
            return node
        }
        let local = Set(addresses)
        var byAddress = nodes.filter { $0.addresses.contains { local.contains($0.address) } }
        if let node = byAddress.first, byAddress.count == 1 { return node }
        let names: Set = [NodeName(hostName), NodeName(hostName.prefix { $0 != "." })]
        let candidates = byAddress.isEmpty ? nodes : byAddress
        let byName = candidates.filter { node in
            names.contains(NodeName(node.name)) || node.addresses.contains { names.contains(NodeName($0.address)) }
        }
        if let node = byName.first, byName.count == 1 { return node }
        if byAddress.isEmpty {
            byAddress = nodes.filter { node in
                node.addresses.contains { !local.isDisjoint(with: lookUp($0.address)) }
            }
            if let node = byAddress.first, byAddress.count == 1 { return node }
        }
        if byAddress.count > 1 {
            let several = byAddress.map(\.name).joined(separator: ", ")
            throw LocalNodeFailure(
                description:
                    "\(file): the addresses of \(several) are all local; specify the local node with --node NAME")
        }
        throw LocalNodeFailure(
            description:
                "\(file): this host ('\(hostName)', \(addresses.joined(separator: ", "))) matches none of the nodes "
                + "(\(known)); specify the local node with --node NAME, or correct its ring0_addr or name")
    }
    /// Gives node `id` the name `hostName` if corosync.conf identifies it only by a numeric address. Does nothing if
    /// `hostName` is `localhost` or another node already has that name.
    ///
    /// - Parameter hostName: the node name from uname(2).
    package mutating func nameNode(_ id: NodeID, _ hostName: String) {
        guard !hostName.isEmpty, hostName != "localhost", node(named: hostName) == nil,
            let index = nodes.firstIndex(where: { $0.id == id && !$0.isNamed })
        else { return }
        nodes[index].name = hostName
    }
}
