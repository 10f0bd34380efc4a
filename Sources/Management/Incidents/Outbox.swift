package import Basics

/// One member's copy of the messages that one recipient has not received yet.
///
/// Any member may deliver the oldest message, but must claim it first. Claims and results reach all members in the same
/// order, so only one of them tries at a time. A member that has failed waits before its next claim, which gives the turn
/// to one whose network may be better.
package struct Outbox: Sendable {
    private struct Entry {
        let notice: Notice
        let added: Instant
        /// From when this member may claim it.
        let due: Instant
        var claimant: GroupMember?
    }

    private static let capacity = 100
    /// How long a message that cannot be delivered may hold up newer ones. The newest is retried without limit.
    private static let lifetime = Duration.seconds(24 * 3600)
    /// How long the member that has proposed a message has the first turn.
    private static let precedence = Duration.seconds(1)
    private static let longestBackoff = Duration.seconds(300)

    private var entries: [Entry] = []
    private var failureCount = 0
    private var nextAttempt = Instant.origin
    /// Why this member's last attempt failed, until any member succeeds.
    package private(set) var problem: String?

    package init() {}

    package var isEmpty: Bool { entries.isEmpty }

    /// The message that may be claimed, and from when.
    package var next: (id: String, at: Instant)? {
        entries.first.flatMap { $0.claimant == nil ? ($0.notice.id, max(nextAttempt, $0.due)) : nil }
    }

    /// Adds a message, and returns the old ones that were dropped.
    ///
    /// - Parameter isOwn: Whether this member has proposed it. Each member writes the text from what it has seen, and
    ///   the others may have seen less.
    package mutating func add(_ notice: Notice, isOwn: Bool = true, at now: Instant) -> [Notice] {
        let expired = entries.prefix { now - $0.added > Self.lifetime }.count
        let dropped = entries.prefix(max(expired, entries.count + 1 - Self.capacity)).map(\.notice)
        entries.removeFirst(dropped.count)
        entries.append(Entry(notice: notice, added: now, due: isOwn ? .origin : now + Self.precedence))
        return dropped
    }

    /// Returns the message if the claim is the first.
    package mutating func claim(_ id: String, by member: GroupMember) -> Notice? {
        guard let index = entries.firstIndex(where: { $0.notice.id == id && $0.claimant == nil }) else { return nil }
        entries[index].claimant = member
        return entries[index].notice
    }

    /// Records the result of any member's attempt.
    package mutating func finish(_ id: String, isDelivered: Bool) {
        if isDelivered { forgetFailures() }
        guard let index = entries.firstIndex(where: { $0.notice.id == id }) else { return }
        if isDelivered { entries.remove(at: index) } else { entries[index].claimant = nil }
    }

    /// Records that this member's own attempt has failed.
    package mutating func backOff(because problem: String, at now: Instant) {
        self.problem = problem
        nextAttempt = now + min(.seconds(5 << min(failureCount, 10)), Self.longestBackoff)
        failureCount += 1
    }

    package mutating func forgetFailures() { (problem, failureCount, nextAttempt) = (nil, 0, .origin) }

    /// Cancels the claims of members that have left.
    package mutating func keepClaims(of members: [GroupMember]) {
        for index in entries.indices where entries[index].claimant.map(members.contains) == false {
            entries[index].claimant = nil
        }
    }
}
