import Basics
import Replication

/// The nodes whose daemons were fenced or shut down cleanly, and have not rejoined since. Unlike a node that is merely
/// unreachable, they cannot be changing the CIB. Whether their work has stopped is another question: see `Holdings`.
struct NodesKnownDown: Sendable {
    private var nodes: Set<NodeID> = []

    /// Updates the set of down nodes after a membership change. Nodes that shut down cleanly are added, and current
    /// members are removed. Lost nodes are not added, because they may still be running in another partition.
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
