internal import ClusterTypes

/// Decides whether a node may ping its watchdog when other nodes rely on its reset (`watchdog_fencing`).
///
/// A node that may run resources pings only while it has quorum, and only for a bounded time after its quorate ring was
/// last confirmed. Its reset therefore never depends on a new ring forming or on a response from the quorum device.
package struct WatchdogLease: Sendable, Equatable {
    /// How long the node may keep pinging its watchdog after it last confirmed that it was in a quorate ring.
    var grace: Duration
    /// Whether pings depend on the lease. They do not until the node first gains quorum, because it runs no cluster
    /// resources before then and a reset would be pointless.
    private(set) var isRequired: Bool
    private(set) var isQuorate = false
    private var expiry: Instant?

    /// Creates a lease that has not been granted yet.
    ///
    /// - Parameter wasLeftArmed: whether an earlier daemon exited without disarming the watchdog and the node has not
    ///   been reset since. Its resources may still be running, and the other nodes may be waiting for the reset.
    package init(grace: Duration, wasLeftArmed: Bool = false) {
        self.grace = grace
        isRequired = wasLeftArmed
    }

    mutating func quorumChanged(_ isQuorate: Bool) {
        self.isQuorate = isQuorate
        if isQuorate { isRequired = true }
    }

    /// Extends the lease, given that the node was in a quorate ring at `moment`.
    mutating func renew(confirmedAt moment: Instant) { expiry = max(expiry ?? moment, moment + grace) }

    func allowsPing(at now: Instant) -> Bool { !isRequired || (isQuorate && now < expiry ?? now) }
}
