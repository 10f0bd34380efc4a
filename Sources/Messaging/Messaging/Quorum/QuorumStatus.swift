package import Basics
package import CorosyncConf

/// The full quorum status, as reported by votequorum_getinfo(3) and the `runtime.votequorum.*` keys.
package struct QuorumStatus: Sendable, Equatable {
    package enum NodeState: UInt8, Sendable {
        case member = 1
        case dead = 2
        case leaving = 3
    }

    package struct Node: Sendable, Equatable {
        package var id: NodeID
        package var state: NodeState
        package var votes: UInt32
        package var expectedVotes: UInt32
        /// The quorum device's status flags, as reported by the device's client on this node.
        package var device: QuorumDevice.StatusFlags
    }

    /// The current quorum decision.
    package var view: QuorumView
    /// Every node ever seen, sorted by ID.
    package var nodes: [Node]
    /// The highest expected votes of any member.
    package var highestExpectedVotes: UInt32
    /// The total votes of the members, excluding the quorum device.
    package var memberVotes: UInt32
    package var quorum: UInt32
    package var isTwoNode: Bool
    package var waitsForAll: Bool
    /// Whether `wait_for_all` is currently withholding quorum until all nodes are present.
    package var isWaitingForAll: Bool
    package var isLastManStanding: Bool
    package var tieBreaker: QuorumSettings.TieBreaker
    package var allowsDownscale: Bool
    /// The lower limit on expected votes for `allow_downscale`.
    package var expectedVotesBarrier: UInt32
    /// The highest expected votes so far, as stored on disk; 0 if `expected_votes_tracking` is off.
    package var trackedExpectedVotes: UInt32
    /// The lowest node ID in the last quorate partition; `nil` if there has not been one. `highestNode` is its
    /// counterpart.
    package var lowestNode: NodeID?
    package var highestNode: NodeID?
    /// The quorum device's name; empty if no device is registered on any node.
    package var deviceName: String
    package var deviceVotes: UInt32
    /// Whether a quorum device may be used. `two_node`, `auto_tie_breaker`, `last_man_standing` and `allow_downscale`
    /// conflict with it.
    package var allowsDevice: Bool
}
