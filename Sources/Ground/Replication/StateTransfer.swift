package import Basics

/// Brings the replicas of a service to the same state after each membership change.
///
/// 1. Every member sends a `Summary` of its replica.
/// 2. The service compares the summaries. If they differ, it chooses the replica to keep, and that replica's member
///   sends its whole state.
/// 3. Any `Update` that was delivered in the meantime has been buffered, and is applied once the replicas are equal.
package struct StateTransfer<Summary: Sendable, Update: Sendable>: Sendable {
    package enum Phase: Sendable, Equatable {
        /// This member is not in the group, so it replicates nothing.
        case outside
        /// Waiting for a summary from every member.
        case comparing
        /// Waiting for the given member to send its whole state.
        case receiving(from: GroupMember)
        case synchronized
    }

    package typealias Held = (sender: GroupMember, update: Update)

    package private(set) var phase = Phase.outside
    package private(set) var view: GroupView?
    package private(set) var summaries = MemberReports<Summary>()
    private var held: [Held] = []

    package init() {}

    /// Starts comparing the replicas of the members in `view`, abandoning any transfer in progress. `view` is `nil` if
    /// this member has left the group.
    ///
    /// - Returns: the updates that the abandoned transfer had buffered. No member has applied them, so their senders
    ///   must send them again.
    package mutating func begin(in view: GroupView?) -> [Held] {
        defer { held = [] }
        self.view = view
        phase = view == nil ? .outside : .comparing
        discardSummaries()
        return held
    }

    /// Records a member's summary, and returns whether it was the last one missing.
    package mutating func add(_ summary: Summary, from member: GroupMember) -> Bool {
        phase == .comparing && summaries.add(summary, from: member)
    }

    /// Discards the replica summaries received so far, so that every member can send a new one. This is needed, for
    /// example, if the summaries were not detailed enough to decide which replica to keep.
    package mutating func discardSummaries() { summaries = MemberReports(from: view?.members ?? []) }

    package mutating func awaitState(from member: GroupMember) {
        invariant(phase == .comparing, "a state transfer begins in the phase \(phase)")
        invariant(summaries[member] != nil, "\(member) must send its state, but has sent no summary")
        phase = .receiving(from: member)
    }

    /// Buffers an update that was delivered before the replicas are equal. `finish()` returns it.
    package mutating func hold(_ update: Update, from sender: GroupMember) {
        invariant(phase != .outside && phase != .synchronized, "an update is held back in the phase \(phase)")
        held.append((sender, update))
    }

    /// Ends the transfer once the replicas are equal.
    ///
    /// - Returns: the buffered updates, which the caller must now apply in this order.
    package mutating func finish() -> [Held] {
        defer { held = [] }
        invariant(phase != .outside && phase != .synchronized, "a state transfer ends in the phase \(phase)")
        invariant(
            summaries.all.count == view?.members.count, "the replicas count as equal before all members have reported")
        phase = .synchronized
        return held
    }
}
