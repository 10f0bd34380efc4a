internal import ClusterTypes

/// The token state that a node keeps between visits.
struct TokenTracking: Sendable, Equatable {
    /// The number of the last accepted visit. A token with this number or a lower one is a duplicate.
    var lastVisit = SequenceNumber(0)
    var lastSequence = SequenceNumber(0)
    var lastAllReceivedUpTo = SequenceNumber(0)
    var lastSeenAt = Instant.origin
    /// The time of the visit before the last one. Every member has forwarded the token since then.
    var previouslySeenAt = Instant.origin
    /// When the token was forwarded; `nil` while it is held.
    var forwardedAt: Instant?
    /// The shortest token rotation in this ring. Unless it is delayed, a member's answer takes no longer than this.
    var shortestRotation: Duration?
    /// When the token was last so late that it must have been lost and retransmitted.
    var lateAt: Instant?
    /// Whether the token was expected to be held when it was last forwarded.
    var wasHeld = false
    /// The number of consecutive visits without a new message.
    var idleVisitCount = 0
    /// The number of consecutive visits in which this node prevented the ring from making progress.
    var stuckVisitCount = 0
    /// Whether the representative is holding the token, or is assumed to be.
    var isHeld = false
    /// The token or commit token as it was forwarded, kept for retransmission.
    var forwarded: [UInt8] = []
    var forwardedTo = NodeID(0)
    /// The number of messages that this node has sent in all rings. Each message carries it.
    var sentCount: UInt32 = 0

    /// Updates the shortest rotation time when the token returns.
    mutating func measureRotation(until now: Instant) {
        guard let start = forwardedAt else { return }
        shortestRotation = min(shortestRotation ?? now - start, now - start)
        forwardedAt = nil
    }

    /// Resets the state for a new ring whose first token has the visit number `first`.
    mutating func restart(before first: SequenceNumber, now: Instant) {
        self = TokenTracking(lateAt: lateAt, forwarded: forwarded, forwardedTo: forwardedTo, sentCount: sentCount)
        lastVisit = first.previous
        lastSequence = first
        lastAllReceivedUpTo = first
        lastSeenAt = now
    }
}
