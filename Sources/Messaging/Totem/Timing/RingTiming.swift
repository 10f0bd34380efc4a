internal import ClusterTypes

/// Derives the timeouts in effect from the configured ones and the members of the ring.
///
/// A ring with a node that runs Corosync or Lockstep 1.0.0 uses the configured timeouts. Every member knows what the
/// others run before it joins them, so all members of a ring come to the same result.
struct RingTiming: Sendable {
    /// The number of members from which a silent one has at least three observers.
    private static let wellObserved = 4

    var configured: TotemTimeouts
    /// See `RingSettings.flatToken`.
    var flatToken: Duration?
    var isolation = MembershipHints().isolation
    /// The nodes that run a release after 1.0.0, apart from this one.
    var reporting = NodeSet()

    func timeouts(for members: NodeSet, node: NodeID) -> TotemTimeouts {
        var timeouts = configured
        guard members.count > 1, members.nodes.allSatisfy({ $0 == node || reporting.contains($0) }) else {
            return timeouts
        }
        timeouts.holdsPromptly = true
        // Each member wakes up once per rotation. A watchdog's lease has a quarter of the token timeout to spare, and
        // loses up to two holds.
        let hold = min(timeouts.longestIdleHold * (members.count - 2), .milliseconds(400), configured.token / 16)
        timeouts.longestIdleHold = max(timeouts.longestIdleHold, hold)
        guard let token = flatToken, token < configured.token, isolation != .resetsItself else { return timeouts }
        timeouts.token = token
        timeouts.tokenRetransmit = min(configured.tokenRetransmit, TotemTimeouts.derived(token: token).tokenRetransmit)
        timeouts.tokenWarning = configured.tokenWarning.map { token * ($0 / configured.token) }
        timeouts.earlyRemoval = TotemTimeouts.EarlyRemoval(
            wait: token * (members.count < Self.wellObserved ? 6 : 2) / 5, needsMajority: isolation == .poweredOff)
        return timeouts
    }
}
