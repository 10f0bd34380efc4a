package import Basics

/// One member's copy of the messages that one recipient has not received yet.
///
/// Any member may deliver the oldest message, but must claim it first. Claims and results reach all members in the same
/// order, so only one of them tries at a time. A member that has failed waits before its next claim, which gives the turn
/// to one whose network may be better.
///
/// A member passes over the messages that the server has refused from it. It keeps them while the server accepts nothing,
/// because the cause may then be the address or the login. It gives one up that is refused after a later one has arrived.
package struct Outbox: Sendable {
    private struct Entry {
        let notice: Notice
        let added: Instant
        /// From when this member may claim it.
        let due: Instant
        var claimant: GroupMember?
        var isRefused = false
        /// Whether a later message has been delivered.
        var isOvertaken = false
    }

    private static let capacity = 100
    /// How long a message that cannot be delivered is kept when there are newer ones. The newest is retried without limit.
    private static let lifetime = Duration.seconds(24 * 3600)
    /// How long the member that has proposed a message has the first turn.
    private static let precedence = Duration.seconds(1)
    private static let longestBackoff = Duration.seconds(300)

    private var entries: [Entry] = []
    private var failureCount = 0
    private var nextAttempt = Instant.origin
    private var nextAttemptAtRefused = Instant.origin
    /// The latest message that was given up because of a refusal, and until when to report that.
    package private(set) var refused: (text: String, until: Instant)?
    /// Why this member's last attempt failed, until any member succeeds.
    package private(set) var problem: String?

    package init() {}

    package var isEmpty: Bool { entries.isEmpty }

    /// The message that may be claimed, and from when.
    package var next: (id: String, at: Instant)? {
        guard let entry = entries.first(where: { !$0.isRefused }) ?? entries.first, entry.claimant == nil else {
            return nil
        }
        return (entry.notice.id, max(nextAttempt, entry.isRefused ? nextAttemptAtRefused : entry.due))
    }

    /// Adds a message, and returns the old ones that were dropped.
    ///
    /// - Parameter isOwn: Whether this member has proposed it. Each member writes the text from what it has seen, and
    ///   the others may have seen less.
    package mutating func add(_ notice: Notice, isOwn: Bool = true, at now: Instant) -> [Notice] {
        let expired = entries.prefix { now - $0.added > Self.lifetime }.count
        let dropped = entries.prefix(max(expired, entries.count + 1 - Self.capacity)).map(\.notice)
        entries.removeFirst(dropped.count)
        // If the server accepts messages again, they should arrive in their order.
        if !entries.isEmpty { entries[0].isRefused = false }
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
        entries[index].claimant = nil
        guard isDelivered else { return }
        entries.remove(at: index)
        for earlier in 0..<index { entries[earlier].isOvertaken = true }
    }

    /// Records that this member's own attempt has failed.
    package mutating func backOff(because problem: String, at now: Instant) {
        nextAttempt = now + countFailure(problem)
    }

    /// Records that the server has refused this member's own attempt for good. Returns the message if it is given up.
    package mutating func refuse(_ id: String, because problem: String, at now: Instant) -> Notice? {
        guard let index = entries.firstIndex(where: { $0.notice.id == id }) else { return nil }
        guard entries[index].isOvertaken else {
            entries[index].isRefused = true
            nextAttemptAtRefused = now + countFailure(problem)
            return nil
        }
        let notice = entries.remove(at: index).notice
        refused = ("\"\(notice.subject)\" (\(problem))", now + Self.lifetime)
        if entries.isEmpty { forgetFailures() }
        return notice
    }

    /// Returns how long to wait.
    private mutating func countFailure(_ problem: String) -> Duration {
        self.problem = problem
        failureCount += 1
        return min(.seconds(5 << min(failureCount - 1, 10)), Self.longestBackoff)
    }

    package mutating func forgetFailures() {
        (problem, failureCount, nextAttempt) = (nil, 0, .origin)
        for index in entries.indices { entries[index].isRefused = false }
    }

    package mutating func forgetOldRefusal(at now: Instant) {
        if let refused, refused.until <= now { self.refused = nil }
    }

    /// Cancels the claims of members that have left.
    package mutating func keepClaims(of members: [GroupMember]) {
        for index in entries.indices where entries[index].claimant.map(members.contains) == false {
            entries[index].claimant = nil
        }
    }
}
