package import Basics
package import CorosyncConf

/// This node's votequorum(5) settings.
package struct VoteQuorumSettings: Sendable, Equatable {
    /// Whether a quorum provider is configured. If not, every partition is quorate.
    package var isEnabled = true
    /// This node's votes. A node with 0 votes never counts toward quorum.
    package var votes: UInt32 = 1
    /// The total votes of all nodes.
    package var expectedVotes: UInt32
    /// `two_node`: each node stays quorate when the other fails, and fencing resolves a network partition.
    package var isTwoNode = false
    /// `wait_for_all`: after startup, the partition is not quorate until all votes have been present at the same time.
    package var waitsForAll = false
    /// Whether corosync.conf leaves `wait_for_all` unset. In that case, it is on whenever `two_node` is on.
    package var waitForAllFollowsTwoNode = false
    package var tieBreaker = QuorumSettings.TieBreaker.none
    /// `last_man_standing_window`: after this long without losing a node, a quorate partition lowers its expected votes
    /// to the votes present. `nil` disables this.
    package var lastManStandingWindow: Duration?
    /// `allow_downscale`: when a node leaves cleanly, the expected votes are reduced, but not below `expectedVotes`.
    package var allowsDownscale = false
    /// `expected_votes_tracking`: the highest expected votes so far are stored on disk.
    package var tracksExpectedVotes = false
    /// The expected votes stored on disk; 0 if there are none.
    package var trackedExpectedVotes: UInt32 = 0
    /// The quorum device's votes and timeouts; `nil` if no device is configured.
    package var device: QuorumDevice.Rules?

    /// Whether a quorum device may be used. `two_node`, `auto_tie_breaker`, `last_man_standing` and `allow_downscale`
    /// conflict with it.
    var allowsDevice: Bool {
        !(isTwoNode && device != nil) && tieBreaker == .none && lastManStandingWindow == nil && !allowsDownscale
    }

    package init(expectedVotes: UInt32) { self.expectedVotes = expectedVotes }

    /// The expected votes at startup. With `expected_votes_tracking`, the value stored on disk is used if it is higher
    /// than the configured one.
    var initialExpectedVotes: UInt32 { tracksExpectedVotes ? max(expectedVotes, trackedExpectedVotes) : expectedVotes }
}

extension VoteQuorumSettings {
    /// Creates the quorum rules for one node.
    ///
    /// - Parameter trackedExpectedVotes: the expected votes stored on disk.
    package init(_ settings: ClusterSettings, localNode: NodeID, trackedExpectedVotes: UInt32 = 0) {
        let quorum = settings.quorum
        self.init(expectedVotes: UInt32(clamping: settings.expectedVotes))
        isEnabled = quorum.provider != nil
        votes = settings.node(localNode).map { UInt32(clamping: $0.votes) } ?? 1
        isTwoNode = quorum.isTwoNode
        waitsForAll = quorum.waitsForAll
        waitForAllFollowsTwoNode = quorum.waitForAll == nil
        tieBreaker = quorum.tieBreaker
        lastManStandingWindow = quorum.lastManStanding ? quorum.lastManStandingWindow : nil
        allowsDownscale = quorum.allowsDownscale
        tracksExpectedVotes = quorum.tracksExpectedVotes || quorum.allowsDownscale
        self.trackedExpectedVotes = trackedExpectedVotes
        device = quorum.device.map {
            QuorumDevice.Rules(
                votes: UInt32(clamping: settings.deviceVotes), timeout: $0.timeout,
                synchronizationTimeout: $0.synchronizationTimeout)
        }
    }

    /// Returns the names of the settings that differ from `other` and require a restart to change.
    ///
    /// - Source: votequorum(5): only votes, expected votes and two_node change while the cluster runs.
    func fixedSettings(thatDifferFrom other: VoteQuorumSettings) -> [String] {
        var keys: [String] = []
        if isEnabled != other.isEnabled { keys.append("provider") }
        let follows = (waitForAllFollowsTwoNode, other.waitForAllFollowsTwoNode)
        if follows.0 != follows.1 || (!follows.0 && waitsForAll != other.waitsForAll) { keys.append("wait_for_all") }
        if tieBreaker != other.tieBreaker { keys.append("auto_tie_breaker") }
        if lastManStandingWindow != other.lastManStandingWindow { keys.append("last_man_standing") }
        if allowsDownscale != other.allowsDownscale { keys.append("allow_downscale") }
        if tracksExpectedVotes != other.tracksExpectedVotes { keys.append("expected_votes_tracking") }
        return keys
    }
}
