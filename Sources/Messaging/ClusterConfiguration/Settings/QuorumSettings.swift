package import ClusterTypes

/// The `quorum` section of corosync.conf(5) and votequorum(5).
package struct QuorumSettings: Sendable, Equatable {
    package enum Provider: String, Sendable, CaseIterable { case votequorum = "corosync_votequorum" }

    /// Decides which partition keeps quorum in an even split.
    package enum TieBreaker: Sendable, Equatable {
        case none, lowestNode, highestNode
        /// The first listed node that is alive.
        case listed([NodeID])
    }

    /// `nil` means that every partition is quorate, as in Corosync.
    package var provider: Provider?
    /// Defaults to the total votes of all nodes and the quorum device.
    package var expectedVotes: Int?
    package var isTwoNode = false
    /// Defaults to `isTwoNode`.
    package var waitForAll: Bool?
    package var tieBreaker = TieBreaker.none
    package var lastManStanding = false
    /// Default 10 s.
    package var lastManStandingWindow: Duration = .seconds(10)
    package var allowsDownscale = false
    package var tracksExpectedVotes = false
    package var device: QuorumDeviceSettings?

    package init() {}

    package var waitsForAll: Bool { waitForAll ?? isTwoNode }
}
