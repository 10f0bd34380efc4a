internal import Basics

/// Decides when a peer has been silent for so long that it is unreachable.
///
/// This is separate from link state. If a peer pauses briefly, all its links go down, but the packets that it sends
/// afterwards (especially the token) must not be dropped.
///
/// A peer also becomes unreachable if it keeps sending but answers no pings, which means that it cannot receive from
/// this node. That case has a longer timeout, because the cause may be packet loss.
struct PeerSilenceTimer: Equatable {
    /// The timeout for a peer that keeps sending packets but answers no pings on any link, as a multiple of the timeout
    /// for a completely silent peer.
    static let unansweredFactor = 3

    private var lastPacketAt: Instant
    private var answeredAt: Instant

    init(now: Instant) {
        lastPacketAt = now
        answeredAt = now
    }

    mutating func packetArrived(now: Instant) { lastPacketAt = now }

    mutating func answered(now: Instant) { answeredAt = now }

    /// Extends the peer's timeouts by `duration`, the time for which the local node was paused. That time must not
    /// count as the peer's silence.
    mutating func localNodePaused(by duration: Duration, now: Instant) {
        lastPacketAt = min(now, lastPacketAt + duration)
        answeredAt = min(now, answeredAt + duration)
    }

    /// Returns the time at which the node becomes unreachable.
    ///
    /// - Parameters:
    ///   - limit: how long the node may be silent.
    ///   - isLinked: whether any link to it is working.
    func end(_ limit: Duration, isLinked: Bool) -> Instant {
        let silent = lastPacketAt + limit
        return isLinked ? silent : min(silent, answeredAt + limit * Self.unansweredFactor)
    }
}
