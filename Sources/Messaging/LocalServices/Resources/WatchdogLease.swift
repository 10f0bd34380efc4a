internal import ClusterTypes

/// Whether a node whose reset the others count on (`watchdog_fencing`) may ping its watchdog.
///
/// A node that may run resources pings only while it has quorum, and only for a bounded time after its quorate ring was last
/// confirmed. So its reset never depends on a new ring forming, or on an answer from the quorum device.
package struct WatchdogLease: Sendable, Equatable {
    /// `WatchdogTimes.grace`.
    var grace: Duration
    /// Resources may run on this machine. Before its first quorum it has none, and a reset would gain nothing.
    private(set) var isRequired: Bool
    private(set) var isQuorate = false
    private var expiry: Instant?

    /// - Parameter wasLeftArmed: an earlier daemon ended without disarming the watchdog, and the machine has not been reset since.
    ///   Its resources may still run, and the other nodes may be waiting for the reset.
    package init(grace: Duration, wasLeftArmed: Bool = false) {
        self.grace = grace
        isRequired = wasLeftArmed
    }

    mutating func quorumChanged(_ isQuorate: Bool) {
        self.isQuorate = isQuorate
        if isQuorate { isRequired = true }
    }

    /// The node was in a quorate ring at that moment.
    mutating func renew(confirmedAt moment: Instant) { expiry = max(expiry ?? moment, moment + grace) }

    func allowsPing(at now: Instant) -> Bool { !isRequired || (isQuorate && now < expiry ?? now) }
}
