internal import ClusterTypes

/// Decides when a peer has been silent for so long that it is unreachable.
///
/// This is separate from link state because a brief pause takes all of a peer's links down, yet the packets that it
/// sends when it resumes (especially the token) must not be dropped. A peer that still sends but answers no pings,
/// because it cannot receive from this node, becomes unreachable too. That case has a longer timeout, because the cause
/// may be packet loss.
struct PeerSilenceTimer: Equatable {
    /// How long a peer that is still sending but has no working link may leave pings unanswered, as a multiple of the
    /// time for which it may be completely silent.
    static let unansweredFactor = 3

    private var heardAt: Instant
    private var answeredAt: Instant

    init(now: Instant) {
        heardAt = now
        answeredAt = now
    }

    mutating func heard(now: Instant) { heardAt = now }

    mutating func answered(now: Instant) { answeredAt = now }

    /// Discounts time during which this node was paused, so that it does not count as the peer's silence.
    mutating func overslept(by duration: Duration, now: Instant) {
        heardAt = min(now, heardAt + duration)
        answeredAt = min(now, answeredAt + duration)
    }

    /// Returns the time at which the node becomes unreachable.
    ///
    /// - Parameters:
    ///   - limit: how long the node may be silent.
    ///   - isLinked: whether any link to it is working.
    func end(_ limit: Duration, isLinked: Bool) -> Instant {
        let silent = heardAt + limit
        return isLinked ? silent : min(silent, answeredAt + limit * Self.unansweredFactor)
    }
}
