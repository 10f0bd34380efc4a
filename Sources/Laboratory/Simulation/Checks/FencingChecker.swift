internal import ClusterTypes

/// Checks each fencing action against the injected faults: there must be a reason to fence the target, and it must not
/// be fenced twice for the same reason.
struct FencingChecker {
    /// How long after the end of a fault fencing is still legitimate, because the fence device may be slow. It is
    /// negative so that it can be added to the current time.
    private static let grace = Duration.seconds(-5)

    private struct FencingRecord {
        var time: Instant
        var executor: NodeID
        /// When the node that ran the fence agent first joined a new ring afterwards.
        var ringFormed: Instant?
    }

    /// For each target, the last fencing action whose result reaches the other nodes.
    private var lastFencings: [NodeID: FencingRecord] = [:]
    /// Nodes that must be fenced even though they are up, because a resource failed to stop or an operator requested
    /// it.
    private var wanted: Set<NodeID> = []
    private(set) var violations: [Violation] = []

    mutating func expectFencing(_ node: NodeID) { wanted.insert(node) }

    /// Checks a fencing action just before the device powers off the node.
    ///
    /// - Parameters:
    ///   - isForCurrentIncarnation: whether the device was called after the node last started. A slow one may act after the
    ///     node is back.
    ///   - isReported: whether the other nodes learn the result. They do if the daemon that called the device is still
    ///     running and the target has not already rejoined.
    mutating func fenced(
        _ node: NodeID, by executor: NodeID, isForCurrentIncarnation: Bool, isReported: Bool,
        _ groundTruth: GroundTruth,
        at time: Instant
    ) {
        // A node that fences itself cannot report the result either.
        defer {
            lastFencings[node] = isReported && executor != node ? FencingRecord(time: time, executor: executor) : nil
        }
        if wanted.remove(node) != nil { return }
        if isForCurrentIncarnation, let last = lastFencings[node]?.time, groundTruth.lastFaultEnd(node) <= last,
            groundTruth.areOthersHealthy(than: node, since: last, at: time)
        {
            violations.append(
                .init(
                    .oneFencing, at: time,
                    "\(executor) fences \(node) again, although nothing has happened since it was fenced at \(last) ms")
            )
            return
        }
        if groundTruth.isUp(node), groundTruth.areOthersHealthy(since: time + Self.grace, at: time) {
            violations.append(
                .init(
                    .noNeedlessFencing, at: time,
                    "\(executor) fences \(node), which has been healthy since \(groundTruth.healthySince(node, at: time) ?? time) ms"
                ))
        }
    }

    mutating func ringFormed(on node: NodeID, at time: Instant) {
        for (target, record) in lastFencings where record.executor == node && record.ringFormed == nil {
            lastFencings[target]?.ringFormed = time
        }
    }

    /// Records that a daemon exited. If it ran a fence agent and exits before a new ring forms, the result is lost, so
    /// fencing the target again is legitimate.
    mutating func ended(_ node: NodeID, _ groundTruth: GroundTruth, at time: Instant) {
        lastFencings = lastFencings.filter { _, record in
            let told = record.ringFormed.map { $0 + .milliseconds(50) } ?? record.time + groundTruth.ringFormation
            return record.executor != node || told < time
        }
    }
}
