/// The `quorum.device` section: extra votes that an external arbitrator gives to one partition.
///
/// corosync-qdevice(8) runs on each node and requests the votes from the arbitrator. lockstepd only counts them, so
/// this type omits the settings that only corosync-qdevice needs.
/// - Source: votequorum(5), corosync-qdevice(8).
package struct QuorumDeviceSettings: Sendable, Equatable {
    /// The number of votes that the device contributes; `nil` selects the default, which is the number of nodes minus
    /// one.
    package var votes: Int?
    /// The device is considered lost if corosync-qdevice has not polled for this long. Default 10 s.
    package var timeout: Duration = .seconds(10)
    /// `sync_timeout`: how long to wait for the device's vote after a membership change. Default 30 s.
    package var synchronizationTimeout: Duration = .seconds(30)
    /// `net.algorithm`: how the arbitrator chooses a partition.
    package var algorithm: Algorithm?
    /// `net.tie_breaker`: chooses between two partitions of equal size. Defaults to the one with the lowest node ID.
    package var tieBreaker = QuorumSettings.TieBreaker.lowestNode

    package enum Algorithm: String, Sendable, CaseIterable {
        /// The larger partition gets the votes. In an even split, the tie breaker decides.
        case evenSplit = "ffsplit"
        /// Last man standing: even a single node keeps quorum if it is the only one that can reach the arbitrator.
        case lastManStanding = "lms"
        case lastOfTwo = "2nodelms"
        case test
    }

    package init() {}
}
