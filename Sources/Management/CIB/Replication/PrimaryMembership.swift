package import ClusterTypes

/// Determines whether a membership of resource managers is primary, meaning that no other can act for the cluster at
/// the same time.
///
/// If quorum requires more than half of the votes, a quorate majority is primary, and any two such majorities share a
/// node. If fewer votes suffice (`two_node`), two partitions can be quorate at once. A lone node is then primary only
/// after all others are known to be down, by fencing or a clean shutdown. A node that restarts alone is held back by
/// `wait_for_all` until it has rejoined one that stayed up.
///
/// A quorum device ensures that only one partition is quorate, but not that it shares a node with the next one. Changes
/// made in such a partition may be lost, which `isLasting` reports.
///
/// A node with a new disk cannot serve as the shared node, because it has forgotten its earlier memberships. Until it
/// has taken part in reserving a lineage number (see `CIBLineage`), it counts only if no node is missing.
package struct PrimaryMembership {
    /// The nodes whose resource manager belongs to this membership.
    private let nodes: [NodeID]
    /// The number of member nodes whose disk records an earlier primary membership. In a new cluster, this is the
    /// number of all member nodes.
    private let remembering: Int
    /// Whether no member has ever been in a primary membership, as in a new cluster.
    private let isNew: Bool
    /// The quorum state and vote counts of the Totem ring that the members are in.
    private let view: QuorumView
    /// Whether all other configured nodes are known to be down.
    private let othersAreOff: Bool

    package init(nodes: [NodeID], remembering: Int, isNew: Bool = false, view: QuorumView, othersAreOff: Bool) {
        self.isNew = isNew
        self.nodes = nodes
        self.remembering = remembering
        self.view = view
        self.othersAreOff = othersAreOff
    }

    package var isPrimary: Bool {
        guard view.isQuorate else { return false }
        // The quorum device may have chosen a node with a new disk while the other nodes still have an older CIB.
        if isNew, view.deviceVotes > 0, votesOfNodes * 2 <= expectedOfNodes { return false }
        let isWholeRing = view.members.allSatisfy(nodes.contains)
        if !isMajority(view.quorum) { return othersAreOff || isWholeRing && isMajority(view.votes) }
        if isWholeRing && (remembering == nodes.count || votesOfNodes >= expectedOfNodes) { return true }
        // Some nodes in the ring have no resource manager (it just left or has not joined yet) or have a new disk, so
        // count only the others. Their votes are known only if every node has one vote.
        return votesOfNodes == view.members.count && isMajority(remembering + view.deviceVotes)
    }

    /// Whether this membership is primary and shares a node with every partition that can become quorate later. Only
    /// then are its changes durable. Without a quorum device, this follows from the majority.
    package var isLasting: Bool {
        guard isPrimary, view.expectedDeviceVotes > 0 else { return isPrimary }
        let nodeVotesNeeded = max(0, view.expectedVotes / 2 + 1 - view.expectedDeviceVotes)
        let votesOfEach = votesOfNodes == view.members.count ? 1 : 0
        let votes = view.members.allSatisfy(nodes.contains) ? votesOfNodes : nodes.count * votesOfEach
        return votes + nodeVotesNeeded > expectedOfNodes
    }

    /// The votes of the nodes in the ring, without those of a quorum device.
    private var votesOfNodes: Int { view.votes - view.deviceVotes }
    private var expectedOfNodes: Int { view.expectedVotes - view.expectedDeviceVotes }

    private func isMajority(_ votes: Int) -> Bool { votes > view.expectedVotes / 2 }
}
