import CIB
import ClusterTypes
import XMLTree

// Nodes without a name in corosync.conf: until they have been seen, only their address is known.
extension ResourceManagerNode {
    /// Calls a node as it calls itself.
    mutating func learn(_ name: String, of node: NodeID) {
        guard !name.isEmpty, let index = settings.nodes.firstIndex(where: { $0.id == node }),
            settings.nodes[index].name != name
        else { return }
        if let other = settings.nodes.first(where: { $0.id != node && NodeName(name).matches($0.name) }) {
            report(
                .error,
                "the nodes \(other.id) and \(node) are both called \(name): give each a 'name' in corosync.conf")
            return
        }
        settings.nodes[index].name = name
    }

    /// Calls nodes that are not here by the names that the document remembers.
    mutating func recallNames() {
        for node in settings.nodes where Self.isAddress(node.name) && node.id != settings.node {
            let entry = document.section(.nodes)?.children.first { $0.id == node.id.description }
            guard let name = entry?["uname"], !Self.isAddress(name) else { continue }
            if settings.node(named: name) == nil { learn(name, of: node.id) }
        }
    }

    /// How the cluster spells the name of a cluster node or a remote node.
    func configuredName(_ name: NodeName) -> String {
        if let node = node(named: name.description) { return self.name(of: node) }
        return name.spelling(among: document.status.children.compactMap { $0["uname"] })
    }

    /// Whether a node is called by an IP address, which no machine calls itself.
    private static func isAddress(_ name: String) -> Bool {
        name.contains(":") || name.utf8.allSatisfy { (0x30...0x39).contains($0) || $0 == UInt8(ascii: ".") }
    }
}
