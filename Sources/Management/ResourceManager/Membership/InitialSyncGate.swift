import ClusterTypes

/// Keeps a newly started node from acting until it has compared its CIB with another node's.
///
/// `wait_for_all` keeps a node that starts alone from acting until it has seen the other nodes, which may have CIB
/// changes that it lacks. However, quorum is granted as soon as the nodes have been in one ring. If the others leave
/// again before the CIBs are compared, the node still lacks those changes. It must then keep waiting until one of them
/// returns or an administrator confirms that they are down.
///
/// This matters only if half of the votes or fewer are enough for quorum, as in a two-node cluster. Otherwise every
/// quorate partition has a node in common with the partition that made a change.
struct InitialSyncGate: Sendable {
    private enum Stage {
        case alone
        /// This node has been in a ring with other nodes. `inGroup` is true if their resource managers were also in the
        /// CPG group.
        case met(inGroup: Bool)
        /// The wait is over: the CIBs have been compared, or this node was allowed to act without comparing them.
        case made
    }
    private var stage = Stage.alone

    /// Notes the current ring and the members of the process group.
    mutating func learn(_ view: QuorumView?, _ members: [GroupMember]) {
        if members.count > 1 {
            if case .made = stage { return }
            stage = .met(inGroup: true)
        } else if case .alone = stage, let view {
            if view.members.count > 1 {
                stage = .met(inGroup: false)
            } else if view.isQuorate {
                stage = .made
            }
        }
    }

    /// Ends the wait, because all members have compared their CIBs or the absent nodes are confirmed to be down.
    mutating func make() { stage = .made }

    /// Whether this node must not act although its ring has quorum.
    func mustWait(in view: QuorumView, with members: [GroupMember]) -> Bool {
        guard case .met(let inGroup) = stage, members.count < 2 else { return false }
        return view.isQuorate && view.quorum <= view.expectedVotes / 2 && (inGroup || view.members.count < 2)
    }
}
