import ClusterTypes
import Replication

/// The nodes of which it is certain that they do nothing for the cluster: fenced, or stopped cleanly, and not seen since.
struct NodesKnownOff: Sendable {
    private var nodes: Set<NodeID> = []

    /// Who left the group of its own accord has stopped its resources and changes nothing any more; who was lost may go on
    /// alone.
    mutating func viewChanged(_ view: GroupView) {
        for change in view.left where change.reason == .left { nodes.insert(change.member.node) }
        for member in view.members { nodes.remove(member.node) }
    }

    mutating func fenced(_ node: NodeID) { nodes.insert(node) }

    /// Whether that is so for each configured node that is not a member.
    func areAll(of configured: [NamedNode], except members: [GroupMember]) -> Bool {
        configured.allSatisfy { node in
            nodes.contains(node.id) || members.contains { $0.node == node.id }
        }
    }
}
