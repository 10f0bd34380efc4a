import Basics

/// Makes the crash of another member's daemon look like a pause.
///
/// The ring waits for a crashed node as for any silent one. But the next daemon enters the ring before it joins the process
/// group, and on Corosync the node never leaves the ring. In between, the members would declare the node lost. So this type
/// defers the group's events from the loss of such a member until its node joins again, leaves the ring, or runs out of time.
///
/// Invariant: every event is passed on once, and in order. The resource manager is merely slow, which is always safe.
struct RestartWait: Sendable {
    private var awaited: Set<NodeID> = []
    private var deferred: [MessagingEvent] = []

    var isWaiting: Bool { !deferred.isEmpty }

    /// Returns whether a group event must be deferred, and if so keeps it. Call `release` next.
    ///
    /// - Parameter members: Those of the present view. An excluded member is not waited for.
    mutating func defers(_ event: MessagingEvent, members: [GroupMember]) -> Bool {
        if case .groupChanged(let group) = event {
            let lost = group.left.filter { $0.reason != .left && (isWaiting || members.contains($0.member)) }
            awaited = awaited.union(lost.map(\.member.node)).subtracting(group.members.map(\.node))
        }
        guard isWaiting || !awaited.isEmpty else { return false }
        deferred.append(event)
        return true
    }

    /// Returns the events that were deferred, unless there is still a reason to wait.
    ///
    /// - Parameter ring: The present ring, or `nil` if the time is up.
    mutating func release(in ring: QuorumView?) -> [MessagingEvent] {
        // A partition without quorum must stop its resources without delay, and cannot fence.
        if let ring, ring.isQuorate, !awaited.isDisjoint(with: ring.members) { return [] }
        defer { self = RestartWait() }
        return deferred
    }
}
