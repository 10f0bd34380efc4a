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
    /// The shortest token rotation time measured in this ring, or `nil` before the first measurement. It serves as an
    /// estimate of how long a member needs to answer a packet.
    var shortestRotation: Duration?
    /// The last time that the token arrived so late that it must have been lost and retransmitted on the way; `nil` if
    /// that has not happened.
    var lateAt: Instant?
    /// Whether the representative was expected to hold the token when this node last forwarded it.
    var wasHeld = false
    /// How many times in a row the token has arrived without any new message having been sent.
    var idleVisitCount = 0
    /// How many times in a row the token has arrived while this node was still missing the same message, which keeps
    /// `Token.allReceivedUpTo` from advancing.
    var stuckVisitCount = 0
    /// Whether the ring is idle, so that its representative holds the token instead of forwarding it at once. The other
    /// members cannot observe this, and infer it from `idleVisitCount`.
    var isHeld = false
    /// The token or commit token as it was forwarded, kept for retransmission.
    var forwarded: [UInt8] = []
    var forwardedTo = NodeID(0)
    /// The total number of messages that this node has sent, in this and earlier rings. The count is written into the
    /// header of each message.
    var sentCount: UInt32 = 0

    /// Updates the shortest rotation time when the token returns.
    mutating func measureRotation(until now: Instant) {
        guard let start = forwardedAt else { return }
        shortestRotation = min(shortestRotation ?? now - start, now - start)
        forwardedAt = nil
    }

    /// Resets the state for a new ring. `first` is the `Token.visit` counter of that ring's first token.
    mutating func restart(before first: SequenceNumber, now: Instant) {
        self = TokenTracking(lateAt: lateAt, forwarded: forwarded, forwardedTo: forwardedTo, sentCount: sentCount)
        lastVisit = first.previous
        lastSequence = first
        lastAllReceivedUpTo = first
        lastSeenAt = now
    }
}
