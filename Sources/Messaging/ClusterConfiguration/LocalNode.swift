package import ClusterTypes

/// Why the node that the settings are read on could not be told.
package struct LocalNodeFailure: Error, Sendable, Equatable, CustomStringConvertible {
    package let description: String
}

extension ClusterSettings {
    /// Finds the node this machine is: by the name that the caller or the `lockstep` section gives, else by an address
    /// that is local, else by the host name, else by a host name in the file that stands for a local address.
    ///
    /// - Parameters:
    ///   - name: the argument of `--node`, if any.
    ///   - hostName: what gethostname(2) says; the part before the first dot counts as well.
    ///   - addresses: the machine's own addresses in text form, without prefix length.
    ///   - lookUp: asked only when nothing else tells.
    /// - Throws: when no node or more than one fits, naming what was looked for.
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
    /// Calls a node that the file gives no name as its machine is called, unless another node has that name.
    ///
    /// - Parameter hostName: what uname(2) says.
    package mutating func nameNode(_ id: NodeID, _ hostName: String) {
        guard !hostName.isEmpty, hostName != "localhost", node(named: hostName) == nil,
            let index = nodes.firstIndex(where: { $0.id == id && !$0.isNamed })
        else { return }
        nodes[index].name = hostName
    }
}
