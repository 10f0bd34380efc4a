internal import ClusterTypes

/// Decides when a node that is proposed for a new ring is given up, and why.
///
/// A live member answers a join message immediately. A member that does not is considered dead in these cases:
///
/// - Its host has sent an exit notice. An ICMP error would not do, because a firewall can send the same one.
/// - It has been silent for the token timeout, the transport does not report any link to it as up, and it has not
///   returned within `TotemTimeouts.unreachableWait`. Silence alone is not enough while a link is up, because the join
///   message may have been sent on another link that has just failed.
/// - `TotemTimeouts.earlyRemoval` applies, and it has been silent or avoided for the token timeout and that wait. All
///   members then try every link and relay within a second.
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
        if ring.failureDetector.exitTime(node) != nil { return .daemonGone }
        if ring.links.lost.contains(node) { return .unreachable }
        let isHeard = ring.failureDetector.lastPacketTime(node).map { $0 >= ring.silentSince } ?? true
        return isHeard && ring.links.avoids(node) ? .poorlyConnected : .silent
    }

    private func deadline(of node: NodeID) -> Instant? {
        guard node != ring.settings.node else { return nil }
        guard let lastPacket = ring.failureDetector.lastPacketTime(node) else {
            return avoidedSince(node).map { $0 + Self.settlingTime }
        }
        return [usualDeadline(of: node, lastPacket), earlyDeadline(of: node, lastPacket)].compactMap { $0 }.min()
    }

    private var startedAt: Instant { ring.gathering.startedAt ?? gatheringSince }

    private func usualDeadline(of node: NodeID, _ lastPacket: Instant) -> Instant? {
        let (timeouts, rotation) = (ring.settings.timeouts, ring.token.shortestRotation)
        let answerTime = FailureDetector.answerTime + (rotation ?? .zero) * 2
        if let exit = ring.failureDetector.exitTime(node) { return max(gatheringSince, exit) + answerTime }
        let waited = startedAt + timeouts.unreachableWait
        if ring.links.lost.contains(node) { return waited }
        if rotation == nil || ring.settings.reportsReachability && ring.links.reachable.contains(node) { return nil }
        return max(waited, gatheringSince + answerTime, lastPacket + timeouts.token)
    }

    private func earlyDeadline(of node: NodeID, _ lastPacket: Instant) -> Instant? {
        let timeouts = ring.settings.timeouts
        guard let early = timeouts.earlyRemoval,
            let start = early.needsMajority ? ring.gathering.majorityHeardAt : startedAt
        else { return nil }
        // On an idle ring, the token is the only sign of life from most members.
        let lastUseful = min(lastPacket, avoidedSince(node) ?? lastPacket)
        let aliveAt = max(lastUseful, ring.token.lastSeenAt + timeouts.idleHold)
        return max(start, gatheringSince, aliveAt + timeouts.token) + early.wait
    }
}
