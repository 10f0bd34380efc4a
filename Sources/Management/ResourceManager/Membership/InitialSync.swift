import Basics

/// Keeps a newly started node from running resources until it has compared its CIB with another node's.
///
/// The other nodes may have CIB changes that this node missed while it was down. Corosync's `wait_for_all` covers most
/// of that risk, by withholding quorum until all nodes have been in one ring. However, the other nodes may leave again
/// before the CIBs have been compared, and this node would then have quorum with an outdated CIB. In that case, it
/// waits until another node returns or an administrator confirms that the others are down.
///
/// This matters only if half of the votes or fewer are enough for quorum, as in a two-node cluster. With majority
/// quorum, every quorate partition includes a node that has the latest change.
struct InitialSync: Sendable {
    private enum Stage {
        case alone
        /// This node has been in a Totem ring with other nodes, but has not compared CIBs with them yet. `inGroup` is
        /// true if their resource managers had also joined the CPG group.
        case contacted(inGroup: Bool)
        /// The wait is over: the CIBs have been compared, or this node was allowed to act without comparing them.
        case over
    }
    private var stage = Stage.alone

    /// Updates whether this node has been in contact with other nodes since it started.
    ///
    /// - Parameters:
    ///   - view: The current Totem ring and its quorum state.
    ///   - members: The members of the resource managers' CPG group.
    mutating func observe(_ view: QuorumView?, _ members: [GroupMember]) {
        if members.count > 1 {
            if case .over = stage { return }
            stage = .contacted(inGroup: true)
        } else if case .alone = stage, let view {
            if view.members.count > 1 {
                stage = .contacted(inGroup: false)
            } else if view.isQuorate {
                stage = .over
            }
        }
    }

    /// Ends the startup wait, so that this node may run resources. Call this when all members have compared their CIBs,
    /// or when the absent nodes are confirmed to be down.
    mutating func endWait() { stage = .over }

    /// Returns whether this node must behave as if it had no quorum, because its peers left before it could compare its
    /// CIB with theirs.
    func mustWait(in view: QuorumView, with members: [GroupMember]) -> Bool {
        guard case .contacted(let inGroup) = stage, members.count < 2 else { return false }
        return view.isQuorate && view.quorum <= view.expectedVotes / 2 && (inGroup || view.members.count < 2)
    }
}
