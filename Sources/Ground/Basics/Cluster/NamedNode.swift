/// A node's ID and the name that the CIB uses for it: `nodelist.node.name` in corosync.conf(5), or else its host name.
package struct NamedNode: Hashable, Sendable {
    package var id: NodeID
    package var name: String

    package init(id: NodeID, name: String) {
        self.id = id
        self.name = name
    }
}
