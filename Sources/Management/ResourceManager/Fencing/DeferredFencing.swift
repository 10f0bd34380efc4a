import Fencing

/// Holds the fencing state while the membership is not settled. Fencing messages are deferred so that all members agree
/// on the coordinator. Each member reports the operations that it knows are in progress, so that a joining node can
/// continue them.
struct DeferredFencing: Sendable {
    /// A member's fencing state at the time the group changed, as sent in its `Hello`.
    struct Account: Equatable, Sendable {
        /// In the order of the requests.
        var operations: [FencingOperation] = []
        /// The nodes that this member has seen before and that are not members now.
        var absent: [AbsentNode] = []
        /// Earlier messages that are still deferred. A joining node has not received them.
        var messages: [ManagerMessage] = []
    }

    private var messages: [ManagerMessage] = []
    private var reportedCount = 0
    private var known: FencingSyncState?

    mutating func hold(_ message: ManagerMessage) { messages.append(message) }

    /// Returns the state for this node's `Hello` after the group has changed.
    mutating func tell(_ operations: [FencingOperation], absent: [AbsentNode]) -> Account {
        reportedCount = messages.count
        known = nil
        return Account(operations: operations, absent: absent, messages: messages)
    }

    /// Merges the state that all members have reported.
    ///
    /// - Parameter accounts: In the same order on all members.
    mutating func learn(_ accounts: [(name: String, said: Account)]) {
        var knowledge = FencingSyncState()
        var waiting: [ManagerMessage] = []
        for (name, account) in accounts {
            knowledge.add(account.operations, absent: account.absent, saidBy: name)
            waiting += account.messages.filter { !waiting.contains($0) }
        }
        known = knowledge
        messages = waiting + messages.dropFirst(reportedCount)
        reportedCount = 0
    }

    /// Returns the members' combined state and the deferred messages, and resets this value. The state is `nil` if the
    /// membership had already settled before.
    mutating func settle() -> (known: FencingSyncState?, messages: [ManagerMessage]) {
        defer { self = DeferredFencing() }
        return (known, messages)
    }
}
