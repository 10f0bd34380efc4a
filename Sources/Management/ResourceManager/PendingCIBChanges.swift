internal import APIMessages
import CIB

/// The CIB changes that this node has submitted and that have not been acknowledged yet.
struct PendingCIBChanges: Sendable {
    enum Requester: Equatable, Sendable {
        case client(RequestID, ClientRequest)
        /// The change was submitted by this node's controller. The scheduler does not run until the change has been
        /// applied.
        case controller
        /// The change was submitted by this node's controller, and records a node as joining, lost, cleanly shut down or
        /// fenced.
        ///
        /// If the membership changes before the change is applied, the change is dropped, because new members may have
        /// newer information about the node. The DC then evaluates the node's state again.
        case verdict
        /// The change is this node's `JoinReport`, which a membership change drops too.
        case joinReport
        /// The change updates the operation history of this node or of a remote node.
        case ownHistory
        /// The change is this node's `LeftRunningNote`, and its shutdown waits until the members have it on disk.
        case leftRunningNote
        /// The change was submitted by the daemon itself, and nothing waits for it to complete.
        case unattended

        /// Whether a membership change drops the change if it has not been applied yet.
        var isForCurrentGroup: Bool { self == .verdict || self == .joinReport }
    }

    private var lastID: UInt64 = 0
    private var changes: [(id: CIBRequestID, requester: Requester)] = []

    var isEmpty: Bool { changes.isEmpty }

    /// Whether the next scheduler run must wait, because CIB changes that the controller submitted are still pending.
    var blocksController: Bool { changes.contains { $0.requester == .controller || $0.requester.isForCurrentGroup } }

    var hasOwnHistory: Bool { changes.contains { $0.requester == .ownHistory } }

    /// The changes of node attributes that this node's clients are waiting for.
    var attributeChanges: [NodeAttributeChange] {
        changes.compactMap { if case .client(_, .setAttribute(let change)) = $0.requester { change } else { nil } }
    }

    /// The newest change that has been submitted.
    var last: CIBRequestID { CIBRequestID(lastID) }

    /// Whether the requester gets no answer before the members have the change on disk.
    func waitsForDisks(_ id: CIBRequestID) -> Bool {
        switch changes.first(where: { $0.id == id })?.requester {
        case .client, .leftRunningNote: true
        default: false
        }
    }

    func hasClientChange(upTo last: CIBRequestID) -> Bool {
        changes.contains { if case .client = $0.requester { $0.id.rawValue <= last.rawValue } else { false } }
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
