internal import Basics
internal import Messaging
internal import ResourceManager

extension SimulatedCluster {
    func scheduleFault() { schedule(.faultIsDue, after: generator.duration(in: faultInterval)) }

    /// Injects a random fault and schedules its repair.
    func injectRandomFault() {
        outcome.faultCount += 1
        let node = generator.below(nodes.count)
        let duration = generator.duration(in: token / 5...token * 5)
        if faultInjection.restartsAtOnce, adversary.chance(0.2) {
            return killDaemonFor(adversary.duration(in: .milliseconds(1)...token / 4), node)
        }
        switch generator.below(hasManagers ? 25 : 20) {
        case 0...3: crashFor(duration, node)
        case 4, 5: stopCleanly(node, duration)
        case 6...9: partition(duration)
        case 10, 11: isolate(node, duration)
        case 12...14: cutOneWay(node, duration)
        case 15, 16: degrade(duration)
        case 17, 18: pause(node, duration / 2)
        case 19: loseAllPower()
        case 20...22: breakResource(node)
        default: killDaemonFor(duration, node)
        }
    }

    func crashFor(_ duration: Duration, _ node: Int) {
        powerOff(node)
        schedule(.machineStarts(node: node), after: duration)
    }

    /// Simulates a cluster-wide power failure. Only data on disk survives, and the nodes restart at different times.
    private func loseAllPower() {
        traceCluster("all power is lost")
        for node in nodes.indices { crashFor(generator.duration(in: token / 5...token * 2), node) }
    }

    func stopCleanly(_ node: Int, _ duration: Duration) {
        if hasManagers {
            nodes[node].isAskedToStop = true
            feedManager(node, .shutdownRequested)
        } else {
            feed(node, .leaveRequested)
            crashFor(duration, node)
        }
    }

    private func killDaemonFor(_ duration: Duration, _ node: Int) {
        stopDaemon(node)
        schedule(.machineStarts(node: node), after: duration)
    }

    func partition(_ duration: Duration) {
        let order = generator.shuffled(Array(nodes.indices))
        let cut = 1 + generator.below(nodes.count - 1)
        let directions = order[..<cut].flatMap { one in
            order[cut...].flatMap { other in [(from: one, to: other), (from: other, to: one)] }
        }
        block(directions, for: duration, disturbing: order)
    }

    func isolate(_ node: Int, _ duration: Duration) {
        let others = nodes.indices.filter { $0 != node }
        let directions = others.flatMap { [(from: node, to: $0), (from: $0, to: node)] }
        // Isolating a node that is already down does not disturb its peer.
        block(directions, for: duration, disturbing: nodes.count == 2 && nodes[node].isUp ? [0, 1] : [node])
    }

    private func cutOneWay(_ node: Int, _ duration: Duration) {
        let peer = (node + 1 + generator.below(nodes.count - 1)) % nodes.count
        block([(from: node, to: peer)], for: duration, disturbing: [node, peer])
    }

    private func block(_ directions: [(from: Int, to: Int)], for duration: Duration, disturbing disturbed: [Int]) {
        for node in disturbed { groundTruth.disturbed(nodes[node].id, for: duration, at: now) }
        traceCluster(
            "cut \(directions.map { "\(nodes[$0.from].id)→\(nodes[$0.to].id)" }.joined(separator: " ")) for \(duration)"
        )
        for (from, to) in directions { network.block(from: from, to: to) }
        updateLinks()
        schedule(.repaired(.unblock(directions)), after: duration)
    }

    private func degrade(_ duration: Duration) {
        var conditions = SimulatedNetwork.Conditions()
        conditions.loss = Double(generator.below(30)) / 100
        conditions.duplication = Double(generator.below(20)) / 100
        conditions.delay = .microseconds(50)...(.microseconds(500 + generator.below(20_000)))
        network.conditions = conditions
        for node in nodes { groundTruth.disturbed(node.id, for: max(duration, token * 2), at: now) }
        traceCluster("bad network for \(duration): \(conditions)")
        schedule(.repaired(.goodNetwork), after: duration)
    }

    func pause(_ node: Int, _ duration: Duration) {
        trace(node, "pauses for \(duration)")
        nodes[node].pausedUntil = max(nodes[node].pausedUntil, now + duration)
        groundTruth.disturbed(nodes[node].id, for: duration, at: now)
    }

    func perform(_ repair: SimulationEvent.Repair) {
        switch repair {
        case .unblock(let directions):
            for (from, to) in directions { network.unblock(from: from, to: to) }
            updateLinks()
        case .goodNetwork: network.conditions = .good
        }
    }

    /// Ends the fault phase: starts every node and heals the network.
    func repairEverything() {
        traceCluster("everything is repaired")
        isInFaultPhase = false
        network.heal()
        if options.selfTest == .leaveCut { network.block(from: 0, to: 1) }
        for node in nodes.indices {
            nodes[node].pausedUntil = min(nodes[node].pausedUntil, now)
            nodes[node].daemonSuspendedUntil = min(nodes[node].daemonSuspendedUntil, now)
            start(node)
        }
        deviceIsBrokenUntil = now
        groundTruth.allRepaired(at: now)
        updateLinks()
    }
}
