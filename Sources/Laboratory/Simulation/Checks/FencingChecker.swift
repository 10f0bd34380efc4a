internal import Basics

/// Checks each fencing action against the injected faults: there must be a reason to fence the target, and it must not
/// be fenced twice for the same reason.
struct FencingChecker {
    /// How long fencing is still justified after a fault has ended, to allow for a slow fence device.
    var grace = Duration.seconds(5)

    private struct FencingRecord {
        var time: Instant
        var executor: NodeID
        /// The first time after this fencing action that the node that ran the fence agent joined a new Totem ring, or
        /// `nil` if it has not done so yet.
        var ringFormed: Instant?
    }

    /// The most recent fencing action against each node. An action is left out if the other nodes cannot learn its
    /// result, because fencing the node again is then justified.
    private var lastFencings: [NodeID: FencingRecord] = [:]
    /// Nodes that must be fenced even though they are up, because a resource failed to stop or an operator requested
    /// it.
    private var wanted: Set<NodeID> = []
    private(set) var violations: [Violation] = []

    mutating func expectFencing(_ node: NodeID) { wanted.insert(node) }

    /// Checks that a fencing action is justified, just before the device powers off the node.
    ///
    /// - Parameters:
    ///   - isForCurrentIncarnation: whether the fencing was requested after the target last started. It is `false` if a
    ///     slow device acts only after the target has come back.
    ///   - isReported: whether the other nodes will learn the result. They will if the daemon that called the device is
    ///     still running and the target has not already rejoined.
    ///   - orderedAt: when the device was called. If the first executor was lost, a second may call a slow device before
    ///     the first order takes effect.
    mutating func fenced(
        _ node: NodeID, by executor: NodeID, isForCurrentIncarnation: Bool, isReported: Bool, orderedAt: Instant,
        _ groundTruth: GroundTruth, at time: Instant
    ) {
        // A node that fences itself cannot report the result either.
        defer {
            lastFencings[node] = isReported && executor != node ? FencingRecord(time: time, executor: executor) : nil
        }
        if wanted.remove(node) != nil { return }
        if isForCurrentIncarnation, let last = lastFencings[node]?.time, groundTruth.lastFaultEnd(node) <= last,
            groundTruth.areOthersHealthy(than: node, since: min(last, orderedAt), at: time)
        {
            violations.append(
                .init(
                    .oneFencing, at: time,
                    "\(executor) fences \(node) again, although nothing has happened since it was fenced at \(last) ms")
            )
            return
        }
        if groundTruth.isUp(node), groundTruth.areOthersHealthy(since: time + (.zero - grace), at: time) {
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

    /// Records that a node's daemon has exited. If that daemon had just fenced another node and had no time to report
    /// the result, fencing the same target again is not counted as a violation.
    mutating func ended(_ node: NodeID, _ groundTruth: GroundTruth, at time: Instant) {
        lastFencings = lastFencings.filter { _, record in
            let told = record.ringFormed.map { $0 + .milliseconds(50) } ?? record.time + groundTruth.ringFormation
            return record.executor != node || told < time
        }
    }
}
