import Basics
import CIB
import CIBReading
import XMLTree

/// Builds the CIB operations that write `node_state` elements, in the format of Pacemaker 2.1.5.
enum NodeStates {
    /// Returns the CIB operations that record a node as a pending member, in place of all that the CIB has about it.
    ///
    /// - Parameter reserved: The histories that `shutdown-lock` kept for the node while it was down.
    static func invited(_ node: NamedNode, incarnation: UInt64, reserved: [RecordedResource]) -> [CIBOperation] {
        var state = pendingState(node)
        state.incarnation = incarnation
        state.setResources(reserved)
        state.attributes = RecordedAttributes(
            RecordedAttribute("#feature-set", CIBDocument.featureSet, ofNode: node.id.stateID))
        return [.overwrite(node: state)]
    }

    /// Records that a daemon which the CIB already describes is back, and must report its state.
    static func returned(_ node: NamedNode) -> [CIBOperation] {
        [.update(node: pendingState(node)), setAttribute("#feature-set", to: CIBDocument.featureSet, of: node.id)]
    }

    /// Records that a member has reported its state.
    static func joined(_ node: NodeID) -> [CIBOperation] {
        var state = RecordedNode(id: node.stateID)
        state.join = .member
        return [.update(node: state)]
    }

    /// Replaces the operation history of a node that has a `node_state`. `reserved` is as for `invited`.
    static func replaceHistory(
        of node: some NodeStateOwner, with reported: [RecordedResource], reserved: [RecordedResource]
    ) -> [CIBOperation] {
        let ids = Set(reported.map(\.id))
        var state = RecordedNode(id: node.stateID)
        state.setResources(reported + reserved.filter { !ids.contains($0.id) })
        return [.eraseHistory(ofNode: node.stateID), .update(node: state)]
    }

    /// Deletes the states that a member's name has under other IDs. For example, a host that is fenced before it is
    /// added to the cluster is recorded as a remote node. The scheduler would read such a state instead of the member's.
    static func deleteFormerStates(of node: NamedNode, in document: CIBDocument) -> [CIBOperation] {
        document.recordedNodes.filter {
            NodeName(node.name).matches($0.name) && $0.id != node.id.stateID && !$0.isMember
        }.map { .deleteNodeState($0.id) }
    }

    /// Returns the CIB operations that record a node as unclean. This applies to a node that left without the DC's
    /// permission or with unfinished actions.
    ///
    /// The node keeps `expected="member"`. Its transient attributes are deleted, because a leftover `shutdown`
    /// attribute would make the loss look like a clean shutdown.
    static func lost(_ node: NamedNode) -> [CIBOperation] {
        [.update(node: RecordedNode(lost: node), allowsCreation: true), .eraseAttributes(ofNode: node.id.stateID)]
    }

    /// Records a node that shut down cleanly after stopping its resources.
    static func departed(_ node: NamedNode) -> [CIBOperation] {
        [
            .update(node: RecordedNode(node, .left, join: .down, expected: .down), allowsCreation: true),
            .eraseAttributes(ofNode: node.id.stateID),
        ]
    }

    /// Records a node that is confirmed to be down, and erases its history and attributes.
    static func fenced(_ node: NamedNode) -> [CIBOperation] {
        [.overwrite(node: RecordedNode(node, .fenced, join: .down, expected: .down))]
    }

    private static func pendingState(_ node: NamedNode) -> RecordedNode {
        RecordedNode(node, .joined, join: .pending, expected: .member)
    }
}

// MARK: - Transient attributes

extension NodeStates {
    static func setAttribute(_ name: String, to value: String, of node: some NodeStateOwner) -> CIBOperation {
        .transientAttribute(name, value, ofNode: node.stateID)
    }

    static func removeAttribute(_ name: String, of node: some NodeStateOwner) -> CIBOperation {
        .transientAttribute(name, nil, ofNode: node.stateID)
    }
}

// MARK: - Reading

extension CIBDocument {
    /// Returns a cluster node's entry in the `nodes` section.
    func nodeEntry(of node: NodeID) -> XMLElement? { section(.nodes)?.children.first { $0.id == node.description } }

    func nodeState(of node: some NodeStateOwner) -> RecordedNode? { recordedNode(id: node.stateID) }

    /// Returns the histories of a node's resources.
    func histories(of node: some NodeStateOwner) -> RecordedResources {
        nodeState(of: node)?.resources ?? RecordedResources()
    }

    func history(of resource: String, on node: some NodeStateOwner) -> RecordedResource? {
        history(of: resource, onNode: node.stateID)
    }

    func activeResources(on node: some NodeStateOwner) -> [ActiveResource] {
        nodeState(of: node)?.activeResources ?? []
    }

    /// Returns the histories that `shutdown-lock` keeps for a node, without their entries.
    func shutdownLockedResources(of node: some NodeStateOwner) -> [RecordedResource] {
        histories(of: node).filter(\.isShutdownLocked).map { resource in
            var resource = resource
            resource.entries = []
            return resource
        }
    }

    func attributes(of node: some NodeStateOwner) -> RecordedAttributes {
        nodeState(of: node)?.attributes ?? RecordedAttributes()
    }

    func transientAttribute(_ name: String, of node: some NodeStateOwner) -> String? { attributes(of: node)[name] }
}
