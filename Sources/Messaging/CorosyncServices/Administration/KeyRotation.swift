internal import Basics

/// Tracks each node's progress while the cluster changes its authkey.
///
/// A node may send with the new key only when all members have loaded it. It may discard the old key only when all
/// members send with the new one. All nodes receive the progress messages in the same order, so they take each step at
/// the same point.
///
/// - Source: the phases in cfg.c of corosync 3.1.7, where each node takes a step when its own message is delivered.
///   Corosync blocks later messages while it reads the file; Lockstep does not.
struct KeyRotation: Sendable, Equatable {
    enum Step: Equatable {
        /// Send with the new key, because every member has it.
        case use
        /// Discard the old key, because no member sends with it any more.
        case forget
    }

    private var nodesWithKey: Set<NodeID> = []
    private var using: Set<NodeID> = []

    /// Forgets which nodes have the new key. Call this on a cluster-wide reload, after which each node announces its
    /// key again.
    mutating func began() { nodesWithKey = [] }

    /// Records that a node has the new key (phase 1) or is sending with it (phase 2).
    mutating func reached(phase: UInt32, by node: NodeID) {
        switch phase {
        case 1: nodesWithKey.insert(node)
        case 2: using.insert(node)
        default: break
        }
    }

    /// Returns the next step of the key change that this node can safely take now, or `nil` if there is none. Call this
    /// repeatedly until it returns `nil`.
    mutating func next(members: [NodeID], localNode: NodeID) -> Step? {
        if nodesWithKey.contains(localNode), members.allSatisfy(nodesWithKey.contains) {
            nodesWithKey = []
            return .use
        }
        if using.contains(localNode), members.allSatisfy(using.contains) {
            using = []
            return .forget
        }
        return nil
    }

    /// Returns the members that have not loaded the new key yet. The result is empty unless this node has loaded the
    /// new key and is waiting to use it.
    func missing(of members: [NodeID], localNode: NodeID) -> [NodeID] {
        nodesWithKey.contains(localNode) ? members.filter { !nodesWithKey.contains($0) } : []
    }
}
