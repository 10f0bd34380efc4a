internal import Basics

/// Checks that no node counts as fenced by its watchdog before it has actually been reset.
struct WatchdogChecker {
    private struct Wait: Hashable {
        var waiter: NodeID
        var target: NodeID
    }

    /// Nodes that may be running resources: they have had quorum since they booted, and have not shut down cleanly.
    private var active: Set<NodeID> = []
    /// The watchdog timeouts that nodes are currently waiting out, keyed by the waiting node and its fencing target.
    /// The value is `true` if the target may have been running resources ever since the wait began.
    private var waits: [Wait: Bool] = [:]
    /// The nodes whose running daemon has been told that it is being fenced by its watchdog.
    private var ordered: Set<NodeID> = []
    private(set) var violations: [Violation] = []

    mutating func becameQuorate(_ node: NodeID) { active.insert(node) }

    /// Records that the node lost power or was reset, or that its daemon shut down cleanly.
    mutating func ended(_ node: NodeID) {
        active.remove(node)
        for wait in waits.keys where wait.target == node { waits[wait] = false }
    }

    mutating func resetOrdered(on node: NodeID) { ordered.insert(node) }

    mutating func daemonStopped(on node: NodeID) { ordered.remove(node) }

    /// Returns whether the node's daemon has to exit, because the others rely on the node resetting itself.
    func mustReset(_ node: NodeID) -> Bool { ordered.contains(node) }

    mutating func waitBegan(for target: NodeID, on waiter: NodeID) {
        waits[Wait(waiter: waiter, target: target)] = active.contains(target)
    }

    /// Records that `node` considers `target` fenced, which is a violation if the target has not been reset yet.
    ///
    /// - Returns: whether `node` was waiting for the target's watchdog.
    mutating func countedAsFenced(_ target: NodeID, on node: NodeID, at time: Instant) -> Bool {
        guard let isStillActive = waits.removeValue(forKey: Wait(waiter: node, target: target)) else { return false }
        if isStillActive {
            violations.append(.init(.fencedMeansOff, at: time, "\(node) counts \(target) as fenced before its reset"))
        }
        return true
    }
}
