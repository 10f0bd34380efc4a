/// The timeouts that make `watchdog_fencing` safe: how long an isolated node may keep pinging its watchdog, and
/// therefore how long the other nodes must wait before they consider it fenced.
///
/// All nodes derive these timeouts from the same corosync.conf. The reasoning is in docs/how-to/fencing.md, "Fencing by
/// watchdog".
package struct WatchdogTimeouts: Sendable, Equatable {
    /// How long the watchdog waits for a ping before it resets the node (`watchdog_timeout`).
    package let timeout: Duration
    /// How long a node keeps pinging its watchdog after it last confirmed that it was in a quorate ring. This is long
    /// enough for a healthy node to detect a failure, form a new ring and get the quorum device's vote.
    package let grace: Duration
    /// The lowest `stonith-watchdog-timeout` that is accepted.
    package let shortestSetting: Duration
    /// The time after which a lost node is guaranteed to have been reset by its watchdog. It counts from the moment
    /// when the other nodes form a membership without that node.
    package let shortestWait: Duration

    /// Derives the timeouts from the cluster's settings.
    ///
    /// - Parameters:
    ///   - timeout: the value of `watchdog_timeout`.
    ///   - token: the effective token timeout.
    ///   - consensus: the effective consensus timeout.
    ///   - device: `timeout` and `sync_timeout` of the quorum device; `nil` if there is no device.
    package init(
        timeout: Duration, token: Duration, consensus: Duration, device: (timeout: Duration, sync: Duration)?
    ) {
        self.timeout = timeout
        let ringChange = token + consensus
        let deviceAnswer = device?.sync ?? .zero
        // corosync-qdevice keeps repeating its last vote until qnetd has missed two heartbeats (2 × 0.8 × the device
        // timeout). If it hangs at that moment, the vote counts for one more device timeout: 2.6 timeouts in total.
        let staleVote = (device?.timeout ?? .zero) * 26 / 10
        grace = ringChange + deviceAnswer
        // Count the watchdog timeout twice: a ping can be delayed by almost one timeout, and it then starts another.
        shortestSetting = Self.roundedUp(timeout * 2 + deviceAnswer + staleVote)
        // Add 5%, because NTP daemons can slew a clock by a few percent.
        shortestWait = Self.roundedUp((shortestSetting + ringChange) * 105 / 100)
    }

    private static func roundedUp(_ duration: Duration) -> Duration {
        .seconds(duration.components.seconds + (duration.components.attoseconds > 0 ? 1 : 0))
    }
}

extension ClusterSettings {
    /// The timeouts for watchdog self-fencing; `nil` if `watchdog_fencing` is off.
    package var watchdogFencingTimeouts: WatchdogTimeouts? {
        guard resources.fencesByWatchdog else { return nil }
        return WatchdogTimeouts(
            timeout: resources.timeout, token: effectiveToken,
            consensus: totem.effectiveConsensus(nodeCount: nodes.count),
            device: quorum.device.map { ($0.timeout, $0.synchronizationTimeout) })
    }
}
