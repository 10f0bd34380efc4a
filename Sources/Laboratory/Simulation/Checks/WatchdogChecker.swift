internal import ClusterTypes

/// Checks that no node counts as fenced by its watchdog before its machine has really been reset.
struct WatchdogChecker {
    private struct Wait: Hashable {
        var waiter: NodeID
        var target: NodeID
    }

    /// Nodes that may run resources: they have had quorum since their machine started, and have not shut down cleanly.
    private var active: Set<NodeID> = []
    /// For each wait, whether its target was active when it began and has been ever since.
    private var waits: [Wait: Bool] = [:]
    private(set) var violations: [Violation] = []

    mutating func becameQuorate(_ node: NodeID) { active.insert(node) }

    /// The machine has lost power or was reset, or its daemon has shut down cleanly.
    mutating func ended(_ node: NodeID) {
        active.remove(node)
        for wait in waits.keys where wait.target == node { waits[wait] = false }
    }

    mutating func waitBegan(for target: NodeID, on waiter: NodeID) {
        waits[Wait(waiter: waiter, target: target)] = active.contains(target)
    }

    /// - Returns: whether this node is the one that waited.
    mutating func countedAsFenced(_ target: NodeID, on node: NodeID, at time: Instant) -> Bool {
        guard let isStillActive = waits.removeValue(forKey: Wait(waiter: node, target: target)) else { return false }
        if isStillActive {
            violations.append(.init(.fencedMeansOff, at: time, "\(node) counts \(target) as fenced before its reset"))
        }
        return true
    }
}
