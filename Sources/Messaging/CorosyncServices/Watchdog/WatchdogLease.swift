internal import Basics

/// A time-limited permission to ping the watchdog. It is used with `watchdog_fencing`, where the other nodes rely on
/// the watchdog to reset a node that they have lost.
///
/// A node that may be running resources pings only while it has quorum, and only for a limited time after it last
/// confirmed that it was in a quorate ring. An isolated node is therefore reset even if it never forms a new ring or
/// gets a response from the quorum device.
package struct WatchdogLease: Sendable, Equatable {
    /// How long the node may keep pinging its watchdog after it last confirmed that it was in a quorate ring.
    var grace: Duration
    /// Whether the watchdog may be pinged only while this lease is valid. This normally becomes true when the node
    /// first gains quorum. Before then, the node runs no cluster resources, so a reset would be pointless.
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
