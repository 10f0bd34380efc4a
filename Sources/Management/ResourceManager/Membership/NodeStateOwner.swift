import Basics

/// A node that has a `node_state` in the CIB. Its ID is the node ID of a cluster node, or the name of a remote node.
protocol NodeStateOwner {
    var stateID: String { get }
}

extension NodeID: NodeStateOwner {
    var stateID: String { description }
}

/// The ID of a `node_state` element.
struct NodeStateID: NodeStateOwner, Hashable, Sendable {
    let stateID: String

    init(_ id: String) { stateID = id }
    init(_ node: NodeID) { stateID = node.stateID }
}

/// The node on which an operation runs. If `remote` is `nil`, this is the cluster node `member`. Otherwise it is the
/// named remote node, and `member` is the cluster node that hosts the connection to it.
struct OperationTarget: NodeStateOwner, Hashable, Sendable {
    var member: NodeID
    var remote: String?

    var stateID: String { remote ?? member.stateID }
}
