internal import ClusterTypes

/// Judges every shot by what really happened to its target: whether it gave a reason, and whether it was shot for that before.
struct FencingChecker {
    /// How long ago a trouble must be over: a device may still be at work because of it.
    private static let grace = Duration.seconds(-5)

    private struct Shot {
        var time: Instant
        var shooter: NodeID
        /// When the shooter was first in a ring that formed afterwards.
        var ringFormed: Instant?
    }

    /// The last shot at each node of which the others learn.
    private var lastShots: [NodeID: Shot] = [:]
    /// Nodes that must be shot although they live: an agent could not stop a resource there, or an operator wants it.
    private var wanted: Set<NodeID> = []
    private(set) var violations: [Violation] = []

    mutating func isWanted(_ node: NodeID) { wanted.insert(node) }

    /// A device is about to take a node's power away.
    ///
    /// - Parameters:
    ///   - isForPresentLife: whether the device was called since the node started last; a slow one may strike when it is back.
    ///   - isTold: whether the others learn that it is done: the daemon that called the device is still there, and the device not so
    ///     slow that the node was back.
    mutating func shot(
        _ node: NodeID, by shooter: NodeID, isForPresentLife: Bool, isTold: Bool, _ groundTruth: GroundTruth,
        at time: Instant
    ) {
        // Nor does a node tell anybody that it has shot itself.
        defer { lastShots[node] = isTold && shooter != node ? Shot(time: time, shooter: shooter) : nil }
        if wanted.remove(node) != nil { return }
        if isForPresentLife, let last = lastShots[node]?.time, groundTruth.lastTrouble(node) <= last,
            groundTruth.areOthersWell(than: node, since: last, at: time)
        {
            violations.append(
                .init(
                    .oneFencing, at: time,
                    "\(shooter) shoots \(node) for what it was shot for at \(last) ms, and nothing has happened since"))
            return
        }
        if groundTruth.isUp(node), groundTruth.areOthersWell(since: time + Self.grace, at: time) {
            violations.append(
                .init(
                    .noNeedlessFencing, at: time,
                    "\(shooter) shoots \(node), which has been well since \(groundTruth.wellSince(node, at: time) ?? time) ms"
                ))
        }
    }

    mutating func ringFormed(on node: NodeID, at time: Instant) {
        for (target, shot) in lastShots where shot.shooter == node && shot.ringFormed == nil {
            lastShots[target]?.ringFormed = time
        }
    }

    /// Who ends before there was a ring that it could tell takes the news along, and the others must shoot again.
    mutating func ended(_ node: NodeID, _ groundTruth: GroundTruth, at time: Instant) {
        lastShots = lastShots.filter { _, shot in
            let told = shot.ringFormed.map { $0 + .milliseconds(50) } ?? shot.time + groundTruth.ringFormation
            return shot.shooter != node || told < time
        }
    }
}
