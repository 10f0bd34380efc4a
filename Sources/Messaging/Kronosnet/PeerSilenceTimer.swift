internal import ClusterTypes

/// Tracks how long a node has been silent on all links.
///
/// A node that pauses briefly is silent on every link, so its links go down long before it should be considered
/// unreachable. The packets that it sends when it resumes, especially the token, must not be dropped. A node that still
/// sends but answers no pings, because it cannot receive from this node, also becomes unreachable. That takes longer,
/// because the cause may be packet loss.
struct PeerSilenceTimer: Equatable {
    /// While a node is sending but has no working link, it may leave pings unanswered for this multiple of the silence
    /// limit.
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
