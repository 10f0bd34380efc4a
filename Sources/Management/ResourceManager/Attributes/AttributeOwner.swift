import Basics
import CIB
import CIBReading

/// The node that a value in `AttributeStore` belongs to.
enum AttributeOwner: NodeStateOwner, Hashable, Sendable {
    case member(NodeID)
    /// A remote node. Its values count only while its `node_state` has this attribute generation, so they disappear on
    /// all members together with its attributes in the CIB (see `RemoteNodeState`).
    case remote(String, generation: UInt64)

    /// Returns the current owner of the attributes in a `node_state`.
    init?(state: RecordedNode) {
        guard let id = state.id else { return nil }
        if !state.isRemote, let node = state.nodeID {
            self = .member(node)
        } else {
            self = .remote(id, generation: state.attributeGeneration)
        }
    }

    /// Returns the current owner of a remote node's attributes, or `nil` if the node has no `node_state`.
    init?(remote name: String, in document: CIBDocument) {
        guard let state = document.nodeState(of: NodeStateID(name)) else { return nil }
        self.init(state: state)
    }

    var stateID: String {
        switch self {
        case .member(let node): node.stateID
        case .remote(let name, _): name
        }
    }

    /// Returns whether this is a remote node that was removed, or whose attributes have been erased since.
    func isObsolete(in document: CIBDocument) -> Bool {
        guard case .remote(_, let generation) = self else { return false }
        return document.nodeState(of: self).map { $0.attributeGeneration > generation } ?? true
    }
}
