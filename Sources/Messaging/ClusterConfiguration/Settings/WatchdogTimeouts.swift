/// The timeouts that make `watchdog_fencing` safe: how long an isolated node may keep pinging its watchdog, and
/// therefore how long the other nodes must wait before they consider it fenced.
///
/// Both sides derive them from the same corosync.conf. The reasoning is in docs/fencing.md, "Fencing by watchdog".
package struct WatchdogTimeouts: Sendable, Equatable {
    /// `watchdog_timeout`.
    package let timeout: Duration
    /// How long a node keeps pinging after it last confirmed that it was in a quorate ring. This is long enough for a
    /// healthy node to detect a failure, form a new ring and get the quorum device's vote.
    package let grace: Duration
    /// The lowest `stonith-watchdog-timeout` that is accepted.
    package let shortestSetting: Duration
    /// The time from the formation of a ring without a node until that node is guaranteed to have been reset.
    package let shortestWait: Duration

    /// - Parameters:
    ///   - token: the effective token timeout.
    ///   - consensus: the effective consensus timeout.
    ///   - device: `timeout` and `sync_timeout` of the quorum device; `nil` without one.
    package init(
        timeout: Duration, token: Duration, consensus: Duration, device: (timeout: Duration, sync: Duration)?
    ) {
        self.timeout = timeout
        let ringChange = token + consensus
        let deviceAnswer = device?.sync ?? .zero
        // corosync-qdevice repeats its last vote until two heartbeats, each 0.8 of the timeout, have passed without an answer from
        // qnetd. If it stalls just then, that vote counts for one more timeout.
        let staleVote = (device?.timeout ?? .zero) * 26 / 10
        grace = ringChange + deviceAnswer
        // Count the timeout twice: a ping can be delayed by almost one timeout, and then extends the deadline by
        // another.
        shortestSetting = Self.roundedUp(timeout * 2 + deviceAnswer + staleVote)
        // Time daemons slew clocks by a few percent.
        shortestWait = Self.roundedUp((shortestSetting + ringChange) * 105 / 100)
    }

    private static func roundedUp(_ duration: Duration) -> Duration {
        .seconds(duration.components.seconds + (duration.components.attoseconds > 0 ? 1 : 0))
    }
}

extension ClusterSettings {
    /// `nil` without `watchdog_fencing`.
    package var watchdogTimes: WatchdogTimeouts? {
        guard resources.fencesByWatchdog else { return nil }
        return WatchdogTimeouts(
            timeout: resources.timeout, token: effectiveToken,
            consensus: totem.effectiveConsensus(nodeCount: nodes.count),
            device: quorum.device.map { ($0.timeout, $0.synchronisationTimeout) })
    }
}
