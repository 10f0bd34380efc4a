internal import Basics

/// Decides when a node that is proposed for a new ring is given up, and why.
///
/// A live member answers a join message immediately. One that does not is considered dead if it has been silent for the
/// token timeout, the transport does not report any link to it as up, and it has not returned within
/// `TotemTimeouts.unreachableWait`. Silence alone is not enough while a link is up, because the join message may have
/// been sent on another link that has just failed. A daemon that has crashed gets the same time to be restarted.
///
/// A node that is not a member is given up once the link matrix has firmly ruled it out.
struct MemberDeadlines {
    /// How long the matrix must say the same before a node is excluded because of it. The reports of all nodes have
    /// arrived by then.
    private static let settlingTime: Duration = .seconds(1)

    private let ring: RingProtocol
    private let gatheringSince: Instant

    /// Returns `nil` outside the gather phase.
    init?(_ ring: RingProtocol) {
        guard let since = ring.gatheringSince else { return nil }
        (self.ring, gatheringSince) = (ring, since)
    }

    /// The earliest deadline of any proposed member.
    var next: Instant? { ring.gathering.candidates.nodes.compactMap(deadline).min() }

    /// The earliest deadline of a proposed member whose links are down.
    var nextOfUnreachable: Instant? {
        ring.gathering.candidates.nodes.filter { ring.links.lostAt[$0] != nil }.compactMap(deadline).min()
    }

    /// The proposed members whose deadline has passed.
    var expired: [Departure] {
        ring.gathering.candidates.nodes.filter { deadline(of: $0).map { $0 <= ring.now } ?? false }
            .map { Departure($0, cause(of: $0)) }
    }

    /// The proposed members that the link matrix has ruled out for long enough to be trusted.
    var ruledOut: NodeSet {
        ring.gathering.candidates.filter { avoidedSince($0).map { $0 + Self.settlingTime <= ring.now } ?? false }
    }

    /// Returns since when a node has been avoided. That counts only from its first packet, because at the end of an outage
    /// Totem receives a node's packets before the matrix is up to date.
    private func avoidedSince(_ node: NodeID) -> Instant? {
        ring.links.avoidedSince[node].map { max($0, ring.gathering.firstPacketAt[node] ?? startedAt) }
    }

    private func cause(of node: NodeID) -> DepartureCause {
        if ring.links.lostAt[node] != nil { return .unreachable }
        let isHeard = ring.failureDetector.lastPacketTime(node).map { $0 >= ring.silentSince } ?? true
        return isHeard && ring.links.avoids(node) ? .poorlyConnected : .silent
    }

    private func deadline(of node: NodeID) -> Instant? {
        guard node != ring.settings.node else { return nil }
        guard let lastPacket = ring.failureDetector.lastPacketTime(node) else {
            return avoidedSince(node).map { $0 + Self.settlingTime }
        }
        let (timeouts, rotation) = (ring.settings.timeouts, ring.token.shortestRotation)
        let answerTime = FailureDetector.answerTime + (rotation ?? .zero) * 2
        // Packets can still arrive over a link that is down in the other direction.
        if let lostAt = ring.links.lostAt[node] { return endOfWait(silentSince: silence(lastPacket, lostAt)) }
        if rotation == nil || ring.settings.reportsReachability && ring.links.reachable.contains(node) { return nil }
        let end = endOfWait(silentSince: lastPacket >= startedAt ? lastPacket : nil)
        return max(end, gatheringSince + answerTime, lastPacket + timeouts.token)
    }

    private var startedAt: Instant { ring.gathering.startedAt ?? gatheringSince }

    /// Returns when a node whose links are down fell silent, or `nil` if only the loss of the token tells that.
    ///
    /// Totem sends nothing while it waits for the token, but the transport does, and reports a node after a token timeout
    /// of silence. Only a majority counts from that, so that a minority is never the last to notice a partition.
    private func silence(_ lastPacket: Instant, _ lostAt: Instant) -> Instant? {
        if min(lastPacket, lostAt) >= startedAt { return min(lastPacket, lostAt) }
        guard ring.links.reachable.count * 2 >= ring.settings.peers.count else { return nil }
        return min(startedAt, lostAt + (.zero - ring.settings.timeouts.token))
    }

    /// A node that fell silent later gets as much time as the one that lost the token. That is not so if a watchdog has
    /// shortened the wait, because it would reset the survivors meanwhile.
    private func endOfWait(silentSince: Instant?) -> Instant {
        let timeouts = ring.settings.timeouts
        let own = timeouts.unreachableWait >= timeouts.consensus ? silentSince.map { $0 + timeouts.token } : nil
        return max(startedAt, own ?? startedAt) + timeouts.unreachableWait
    }
}
