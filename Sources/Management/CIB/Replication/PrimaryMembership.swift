package import Basics

/// Determines whether a partition is primary, meaning that no other partition can act for the cluster at the same time.
/// Only nodes whose resource manager has joined count as members.
///
/// - If quorum requires more than half of the votes, a quorate majority is primary. Any two majorities share a node,
///   which carries the CIB from the earlier one to the later one.
/// - If fewer votes suffice (`two_node`), two partitions can be quorate at once. A lone node is then primary only after
///   all other nodes were fenced or shut down cleanly. `wait_for_all` holds back a node that restarts alone until it
///   has rejoined a node that stayed up.
/// - A quorum device ensures that only one partition is quorate, but not that this partition shares a node with the
///   next quorate one. Changes made in it may be lost; `isDurable` is then false.
///
/// A node with a new disk cannot carry the CIB from one majority to the next, because it has lost what it stored
/// earlier. Until it has taken part in reserving a generation number (see `CIBLineage`), it counts only if no node is
/// missing.
package struct PrimaryMembership {
    /// The nodes whose resource manager belongs to this membership.
    private let nodes: [NodeID]
    /// The number of members whose disk records that they have been in a partition that was allowed to change the CIB
    /// (`CIBLineage.isRemembered`). A member with a new disk is not counted, because it may have lost acknowledged
    /// changes. In a new cluster, all members count.
    private let intactDiskCount: Int
    /// Whether none of the members has ever been in a primary partition, as in a new cluster.
    private let isNew: Bool
    /// The quorum state and vote counts of the Totem ring that the members are in.
    private let view: QuorumView
    /// Whether all other configured nodes are known to be down.
    private let othersAreDown: Bool

    package init(nodes: [NodeID], intactDiskCount: Int, isNew: Bool = false, view: QuorumView, othersAreDown: Bool) {
        self.isNew = isNew
        self.nodes = nodes
        self.intactDiskCount = intactDiskCount
        self.view = view
        self.othersAreDown = othersAreDown
    }

    package var isPrimary: Bool {
        guard view.isQuorate else { return false }
        // The quorum device may have chosen a node with a new disk while the other nodes still have an older CIB.
        if isNew, view.deviceVotes > 0, votesOfNodes * 2 <= expectedOfNodes { return false }
        let isWholeRing = view.members.allSatisfy(nodes.contains)
        if !isMajority(view.quorum) { return othersAreDown || isWholeRing && isMajority(view.votes) }
        if isWholeRing && (intactDiskCount == nodes.count || votesOfNodes >= expectedOfNodes) { return true }
        // Some nodes in the ring have no resource manager (it just left or has not joined yet) or have a new disk, so
        // count only the others. Their votes are known only if every node has one vote.
        return votesOfNodes == view.members.count && isMajority(intactDiskCount + view.deviceVotes)
    }

    /// Whether CIB changes made in this partition are durable. They are if the partition is primary and shares a node
    /// with every partition that can become quorate later. Without a quorum device, being primary is enough.
    package var isDurable: Bool {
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
