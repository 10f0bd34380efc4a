import ClusterTypes
import Replication

/// The nodes that certainly cannot act for the cluster: they were fenced or shut down cleanly, and have not been seen
/// since.
struct NodesKnownDown: Sendable {
    private var nodes: Set<NodeID> = []

    /// Adds the nodes that left the CPG group voluntarily, and removes the current members. A node that left
    /// voluntarily has stopped its resources and makes no more changes, whereas a lost node may continue on its own.
    mutating func viewChanged(_ view: GroupView) {
        for change in view.left where change.reason == .left { nodes.insert(change.member.node) }
        for member in view.members { nodes.remove(member.node) }
    }

    mutating func fenced(_ node: NodeID) { nodes.insert(node) }

    /// Whether every configured node that is not a member is known to be down.
    func areAll(of configured: [NamedNode], except members: [GroupMember]) -> Bool {
        configured.allSatisfy { node in
            nodes.contains(node.id) || members.contains { $0.node == node.id }
        }
    }
}
