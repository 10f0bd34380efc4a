package import ClusterTypes

/// Brings the replicas of a service to the same state at the start of a view.
///
/// Every member sends a `Summary` of its replica. The service compares them, and if they differ, it chooses the member that sends
/// its whole state. Each `Update` delivered in the meantime is held, and applied once the replicas are equal. Which replica wins is the
/// service's decision.
package struct StateTransfer<Summary: Sendable, Update: Sendable>: Sendable {
    package enum Phase: Sendable, Equatable {
        /// Not in a view.
        case outside
        /// Waiting for a summary from every member.
        case comparing
        /// Waiting for the whole state from this member.
        case receiving(from: GroupMember)
        case synchronised
    }

    package typealias Held = (sender: GroupMember, update: Update)

    package private(set) var phase = Phase.outside
    package private(set) var view: GroupView?
    package private(set) var summaries = MemberReports<Summary>()
    private var held: [Held] = []

    package init() {}

    /// Starts again in a new view, or stops if `view` is `nil`.
    ///
    /// - Returns: the updates that were still held. No member has applied them, so their senders must send them again.
    package mutating func begin(in view: GroupView?) -> [Held] {
        defer { held = [] }
        self.view = view
        phase = view == nil ? .outside : .comparing
        discardSummaries()
        return held
    }

    /// - Returns: whether all summaries have now arrived.
    package mutating func add(_ summary: Summary, from member: GroupMember) -> Bool {
        phase == .comparing && summaries.add(summary, from: member)
    }

    /// The summaries were not detailed enough to decide: every member sends another one.
    package mutating func discardSummaries() { summaries = MemberReports(from: view?.members ?? []) }

    package mutating func awaitState(from member: GroupMember) { phase = .receiving(from: member) }

    /// Keeps an update that was delivered before the replicas are equal.
    package mutating func hold(_ update: Update, from sender: GroupMember) { held.append((sender, update)) }

    /// The replicas are equal.
    ///
    /// - Returns: the held updates, to be applied now in this order.
    package mutating func finish() -> [Held] {
        defer { held = [] }
        phase = .synchronised
        return held
    }
}
