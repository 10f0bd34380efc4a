import ClusterTypes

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

/// Where an operation runs: on a member, or on a remote node through that member's connection.
struct OperationTarget: NodeStateOwner, Hashable, Sendable {
    var member: NodeID
    var remote: String?

    var stateID: String { remote ?? member.stateID }
}
