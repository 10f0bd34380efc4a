package import Basics

/// The `quorum` section of corosync.conf(5) and votequorum(5).
package struct QuorumSettings: Sendable, Equatable {
    package enum Provider: String, Sendable, CaseIterable { case votequorum = "corosync_votequorum" }

    /// Decides which partition keeps quorum in an even split.
    package enum TieBreaker: Sendable, Equatable {
        case none, lowestNode, highestNode
        /// A list of nodes in order of priority. The first listed node that was alive before the split decides: its
        /// partition keeps quorum.
        case listed([NodeID])
    }

    /// The quorum provider; `nil` if there is none, in which case every partition is quorate, as in Corosync.
    package var provider: Provider?
    /// The value of `expected_votes`; `nil` if it is not set. The default is the total votes of all nodes and the
    /// quorum device.
    package var expectedVotes: Int?
    package var isTwoNode = false
    /// The value of `wait_for_all`; `nil` if it is not set. By default, it is on if `two_node` is on.
    package var waitForAll: Bool?
    package var tieBreaker = TieBreaker.none
    package var lastManStanding = false
    /// How long `last_man_standing` waits after losing a node before it lowers the expected votes. Default 10 s.
    package var lastManStandingWindow: Duration = .seconds(10)
    package var allowsDownscale = false
    package var tracksExpectedVotes = false
    package var device: QuorumDeviceSettings?

    package init() {}

    package var waitsForAll: Bool { waitForAll ?? isTwoNode }
}
