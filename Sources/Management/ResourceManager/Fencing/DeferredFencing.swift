import Fencing

/// Holds the fencing state during a membership change. Fencing messages are deferred until the change is complete, so
/// that all members agree on the coordinator. Each member reports the fencing operations that it knows are in progress,
/// so that a joining node can continue them.
struct DeferredFencing: Sendable {
    /// A member's fencing state at the time the group changed, as sent in its `Hello`.
    struct Account: Equatable, Sendable {
        /// The fencing operations in progress, in the order in which they were requested.
        var operations: [FencingOperation] = []
        /// The nodes that this member has seen before and that are not members now.
        var absent: [AbsentNode] = []
        /// Fencing messages that this member deferred during an earlier membership change and has not handled yet. A
        /// joining node has not received them.
        var messages: [ManagerMessage] = []
    }

    private var messages: [ManagerMessage] = []
    private var reportedCount = 0
    private var known: FencingSyncState?

    mutating func hold(_ message: ManagerMessage) { messages.append(message) }

    /// Returns this node's fencing state, for the `Hello` message that it sends after a membership change.
    mutating func tell(_ operations: [FencingOperation], absent: [AbsentNode]) -> Account {
        reportedCount = messages.count
        known = nil
        return Account(operations: operations, absent: absent, messages: messages)
    }

    /// Merges the fencing state that all members have reported.
    ///
    /// - Parameter accounts: Each member's name and state, in the same order on all members.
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

    /// Ends the deferral, and returns the members' merged fencing state and the deferred messages. The state is `nil`
    /// if an earlier call has already returned it.
    mutating func settle() -> (known: FencingSyncState?, messages: [ManagerMessage]) {
        defer { self = DeferredFencing() }
        return (known, messages)
    }
}
