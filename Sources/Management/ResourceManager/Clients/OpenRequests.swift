internal import APIMessages
import CIB
import ClusterTypes
import Fencing

/// A client that wants to know when the document is another one than that at a version.
struct DocumentWatch: Sendable {
    var id: RequestID
    var client: ClientIdentity
    var version: CIBVersion
}

/// What this node still owes an answer for, and which changes of the document it made itself.
struct OpenRequests: Sendable {
    enum Asker: Equatable, Sendable {
        case client(RequestID, ClientRequest)
        /// The designated controller of this node: its next schedule must see the change.
        case controller
        /// The same, saying what has become of a node: lost, gone or fenced. Other members may know better, so it does not outlive the
        /// group; whoever leads the next one judges anew.
        case verdict
        /// An edit of this node's own history, by its number (see `OwnHistory`).
        case ownHistory(UInt64)
        /// Another record of facts: nobody waits for it.
        case nobody
    }

    private var lastChange: UInt64 = 0
    /// In the order in which they were asked for.
    private var changes: [(id: CIBRequestID, asker: Asker)] = []
    private var fencings: [(id: FencingRequest.ID, client: RequestID)] = []
    /// Requests that are answered when a message to all members has come back, by its number.
    private var messages: [UInt64: RequestID] = [:]
    private var lastMessage: UInt64 = 0
    private var watches: [DocumentWatch] = []

    var hasWatches: Bool { !watches.isEmpty }

    mutating func openWatch(_ watch: DocumentWatch) { watches.append(watch) }

    mutating func closeWatches(ifNot version: CIBVersion) -> [DocumentWatch] {
        let due = watches.filter { $0.version != version }
        if !due.isEmpty { watches.removeAll { $0.version != version } }
        return due
    }

    mutating func openChange(for asker: Asker) -> CIBRequestID {
        lastChange += 1
        let id = CIBRequestID(lastChange)
        changes.append((id, asker))
        return id
    }

    mutating func closeChange(_ id: CIBRequestID) -> Asker? {
        guard let index = changes.firstIndex(where: { $0.id == id }) else { return nil }
        return changes.remove(at: index).asker
    }

    func isOfClient(_ id: CIBRequestID) -> Bool {
        if case .client? = changes.first(where: { $0.id == id })?.asker { true } else { false }
    }

    /// Whether any change of this node is not acknowledged yet.
    var hasOpenChanges: Bool { !changes.isEmpty }

    /// Whether the controller waits for changes of its own.
    var awaitsControllerChanges: Bool { changes.contains { $0.asker == .controller || $0.asker == .verdict } }

    /// The number under which the members get what a client wants: an attribute, a secret, a fence device.
    mutating func openMessage(for client: RequestID) -> UInt64 {
        lastMessage += 1
        messages[lastMessage] = client
        return lastMessage
    }

    mutating func closeMessage(_ number: UInt64) -> RequestID? { messages.removeValue(forKey: number) }

    mutating func openFencing(_ id: FencingRequest.ID, for client: RequestID) { fencings.append((id, client)) }

    /// The clients whose request an outcome answers.
    mutating func closeFencings(_ ids: [FencingRequest.ID]) -> [RequestID] {
        let answered = fencings.filter { ids.contains($0.id) }.map(\.client)
        fencings.removeAll { ids.contains($0.id) }
        return answered
    }
}
