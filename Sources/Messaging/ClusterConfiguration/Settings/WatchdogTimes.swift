/// The times that make `watchdog_fencing` safe: how long a node that has lost the others may go on pinging its watchdog, and
/// therefore how long the others must wait before they count it as fenced.
///
/// Both sides derive them from the same corosync.conf. The reasoning is in docs/fencing.md, "Fencing by watchdog".
package struct WatchdogTimes: Sendable, Equatable {
    /// `watchdog_timeout`.
    package let timeout: Duration
    /// How long a node goes on pinging after it last knew that it was in a quorate ring. It is long enough for a healthy node to
    /// notice a failure, form a new ring and hear from the quorum device.
    package let grace: Duration
    /// The lowest `stonith-watchdog-timeout` that is accepted.
    package let shortestSetting: Duration
    /// The time from a ring without a node until that node must have been reset.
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
        // Twice: a ping may be delayed by almost one timeout after it was decided on, and then counts for another.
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
    package var watchdogTimes: WatchdogTimes? {
        guard resources.fencesByWatchdog else { return nil }
        return WatchdogTimes(
            timeout: resources.timeout, token: effectiveToken,
            consensus: totem.effectiveConsensus(nodeCount: nodes.count),
            device: quorum.device.map { ($0.timeout, $0.synchronisationTimeout) })
    }
}
