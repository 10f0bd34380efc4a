internal import ClusterTypes

/// What a node remembers about the token. Each arrival of the token at this node is called a visit.
struct TokenTracking: Sendable, Equatable {
    /// The `Token.visit` number of the last accepted token. A token with this number or a lower one is a duplicate.
    var lastVisit = SequenceNumber(0)
    var lastSequence = SequenceNumber(0)
    var lastAllReceivedUpTo = SequenceNumber(0)
    var lastSeenAt = Instant.origin
    /// When the second most recent token arrived. Every member has forwarded the token since then.
    var previouslySeenAt = Instant.origin
    /// When this node last forwarded the token; `nil` once the token has returned, or while this node holds it.
    var forwardedAt: Instant?
    /// The shortest token rotation measured in this ring, or `nil` before the first. A member's answer normally takes
    /// no longer than this.
    var shortestRotation: Duration?
    /// When the token was last so late that it must have been lost and retransmitted.
    var lateAt: Instant?
    /// Whether the representative was expected to hold the token when this node last forwarded it.
    var wasHeld = false
    /// How many times in a row the token has arrived without any new message having been sent.
    var idleVisitCount = 0
    /// How many times in a row the token's all-received-up-to number has not advanced because this node is missing a
    /// message.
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
