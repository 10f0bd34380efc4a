internal import Basics

/// Derives how an idle ring holds the token from the configured timeouts and the members of the ring.
///
/// A ring with a node that runs Corosync uses the configured timeouts. Every member knows what the
/// others run before it joins them, so all members of a ring come to the same result.
struct RingTiming: Sendable {
    var configured: TotemTimeouts
    /// The nodes that run Lockstep, apart from this one.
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
        return timeouts
    }
}
