internal import APIMessages
import CIB

/// The CIB changes that this node has submitted and that have not been acknowledged yet.
struct PendingCIBChanges: Sendable {
    enum Requester: Equatable, Sendable {
        case client(RequestID, ClientRequest)
        /// This node's controller. Its next scheduler run must see the change.
        case controller
        /// This node's controller, for a change that records a node as lost, departed or fenced. Such a change is
        /// dropped if the membership changes first, because new members may have newer information. The DC then decides
        /// again.
        case verdict
        /// This node's executor, for a change of its operation history. The number identifies the edit in
        /// `LocalHistory`.
        case ownHistory(UInt64)
        /// The daemon itself, for a change whose completion nothing waits for.
        case unattended
    }

    private var lastID: UInt64 = 0
    private var changes: [(id: CIBRequestID, requester: Requester)] = []

    var isEmpty: Bool { changes.isEmpty }

    /// Whether the controller has to wait for its own changes.
    var blocksController: Bool { changes.contains { $0.requester == .controller || $0.requester == .verdict } }

    func isFromClient(_ id: CIBRequestID) -> Bool {
        if case .client? = changes.first(where: { $0.id == id })?.requester { true } else { false }
    }

    mutating func add(for requester: Requester) -> CIBRequestID {
        lastID += 1
        let id = CIBRequestID(lastID)
        changes.append((id, requester))
        return id
    }

    mutating func remove(_ id: CIBRequestID) -> Requester? {
        changes.firstIndex { $0.id == id }.map { changes.remove(at: $0).requester }
    }
}
