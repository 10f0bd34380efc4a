internal import Basics

// The `wide-area` scope: a poor network with no other faults, so any ring change is a false failure detection.
extension SimulatedCluster {
    /// Waits for all nodes to form a ring, and then checks for an hour that the ring does not change.
    func runWideArea() {
        isInFaultPhase = false
        network.conditions = .wideArea(lossPercent: options.lossPercent)
        let bound = token * 30
        while !isAgreed, now < .origin + bound { advance(to: now + .milliseconds(20)) }
        guard isAgreed else {
            violations.append(.init(.convergence, at: now, "the nodes did not all join one ring within \(bound)"))
            return
        }
        outcome.convergenceTime = now - .origin
        expectedRing = quorumChecker.view(of: nodes[0].id)?.ring
        if options.selfTest == .suspendNode { nodes[0].pausedUntil = now + token * 3 }
        advance(to: now + faultTime)
        isSending = false
        advance(to: now + token * 4)
        checkGroups()
    }

    /// In the `wide-area` simulation, reports a violation if a node has entered a new ring. No node fails in that
    /// simulation, so a ring change means that a healthy node was declared dead.
    func note(_ view: QuorumView, on node: NodeID) {
        guard let expectedRing, view.ring != expectedRing else { return }
        violations.append(
            .init(.noFalseAlarm, at: now, "\(node) is in ring \(view.ring) of \(view.members), not in \(expectedRing)"))
    }
}
