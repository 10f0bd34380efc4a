import Fencing

/// Keeps fencing consistent across a membership change.
///
/// Fencing messages that arrive during the change are queued until it is complete, so that all members agree on which
/// node coordinates each request. In addition, every member sends the others its list of fencing operations in
/// progress, so that a joining node can continue them.
struct DeferredFencing: Sendable {
    /// The fencing state that one member sends to the others after a membership change, as part of its `Hello` message.
    struct Report: Equatable, Sendable {
        /// The fencing operations in progress, in the order in which they were requested.
        var operations: [FencingOperation] = []
        /// What the sending member knows each node to hold.
        var holdings: [Holding] = []
        /// The latest outcomes in its fencing history, oldest first.
        var history: [FencingOutcome] = []
        /// Fencing messages that the sending member queued during an earlier membership change and has not handled yet.
        /// They are passed on because a joining node has never received them.
        var messages: [ManagerMessage] = []
    }

    private var messages: [ManagerMessage] = []
    private var reportedCount = 0
    private var known: FencingSyncState?

    mutating func hold(_ message: ManagerMessage) { messages.append(message) }

    /// Returns this node's fencing state, for the `Hello` message that it sends after a membership change.
    mutating func makeReport(_ operations: [FencingOperation], holdings: [Holding]) -> Report {
        reportedCount = messages.count
        known = nil
        return Report(operations: operations, holdings: holdings, messages: messages)
    }

    /// Merges the fencing state that all members have reported.
    ///
    /// - Parameter accounts: Each member's name and state, in the same order on all members.
    mutating func merge(_ accounts: [(name: String, state: Report)]) {
        var knowledge = FencingSyncState()
        var waiting: [ManagerMessage] = []
        for (name, account) in accounts {
            knowledge.add(account.operations, holdings: account.holdings, reportedBy: name)
            knowledge.history += account.history
            waiting += account.messages.filter { !waiting.contains($0) }
        }
        known = knowledge
        messages = waiting + messages.dropFirst(reportedCount)
        reportedCount = 0
    }

    /// Stops queuing fencing messages, because the membership change is complete.
    ///
    /// - Returns: `known` is the fencing state merged from all members' reports, or `nil` if an earlier call has
    ///   already returned it. `messages` are the queued messages, which the caller must now handle.
    mutating func finish() -> (known: FencingSyncState?, messages: [ManagerMessage]) {
        defer { self = DeferredFencing() }
        return (known, messages)
    }
}
