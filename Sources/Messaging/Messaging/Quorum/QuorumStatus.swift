package import ClusterConfiguration
package import ClusterTypes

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
        /// The quorum device status on this node.
        package var device: QuorumDevice.Word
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
    /// Whether the partition is currently waiting for all nodes.
    package var isWaitingForAll: Bool
    package var isLastManStanding: Bool
    package var tieBreaker: QuorumSettings.TieBreaker
    package var allowsDownscale: Bool
    /// The lower limit on expected votes for `allow_downscale`.
    package var expectedVotesBarrier: UInt32
    /// The highest expected votes stored on disk; 0 if tracking is off.
    package var trackedExpectedVotes: UInt32
    /// The lowest and highest node IDs of the last quorate partition; `nil` if there has not been one.
    package var lowestNode: NodeID?
    package var highestNode: NodeID?
    /// The quorum device's name; empty if no device is registered on any node.
    package var deviceName: String
    package var deviceVotes: UInt32
    /// Whether the other quorum settings are compatible with a quorum device.
    package var allowsDevice: Bool
}
