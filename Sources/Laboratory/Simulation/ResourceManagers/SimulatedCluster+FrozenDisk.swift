internal import APIMessages
internal import Basics
internal import ResourceManager

/// A disk that completes no write until it is thawed, as during a snapshot or after the loss of a storage path.
struct FrozenDisk {
    let node: Int
    /// The write completions that are held until the thaw, in order.
    var held: [SimulationEvent] = []
    /// For each configuration change requested during the freeze, the names of the nodes that the response listed as
    /// having a failing disk.
    var answers: [RequestID: [String]] = [:]
}

// Once the cluster is stable, one disk freezes for up to a few minutes. Recovery must continue, and changes must get a
// response.
extension SimulatedCluster {
    /// Holds a write completion until the thaw if the node's disk is frozen. Returns whether it was held.
    func holdForThaw(_ event: SimulationEvent, of node: Int) -> Bool {
        guard frozenDisk?.node == node else { return false }
        frozenDisk?.held.append(event)
        return true
    }

    /// Freezes one node's disk and checks that recovery and configuration changes still work. This is done only in some
    /// runs with `--hard`. Returns `false` if a check failed.
    func surviveFrozenDisk() -> Bool {
        var chance = SeededGenerator(seed: options.seed ^ 0x6672_6F7A_656E)
        guard options.selfTest == .waitForDisk || faultProfile.isPresent && chance.chance(0.15) else { return true }
        // The scenario relies on the fence device to power the lost node on again.
        if options.reliesOnWatchdogs { return true }
        // A daemon cannot start without its disk, so a shutdown left over from the fault phase must not follow.
        if nodes.contains(where: \.isAskedToStop) { return true }
        let node = chance.below(nodes.count)
        // Simulated minutes are expensive, so most freezes last only as long as the checks.
        let thawTime = now + (chance.chance(0.1) ? .seconds(150) : .zero)
        trace(node, "its disk freezes")
        frozenDisk = FrozenDisk(node: node)
        defer { thaw() }
        let fencings = outcome.fencingCount
        askForChange(chance.below(nodes.count))
        let request = RequestID(UInt64(changeCount))
        _ = wait { frozenDisk?.answers[request] != nil || outcome.fencingCount > fencings }
        // A slow device from the fault phase may have powered off the node that was asked. `FencingChecker` checks that.
        if frozenDisk?.answers[request] == nil, outcome.fencingCount > fencings {
            thaw()
            return waitUntilSettled(for: .seconds(1)) != nil
        }
        guard isAnswered(request, naming: node) else { return false }
        powerOff((node + 1 + chance.below(nodes.count - 1)) % nodes.count)
        guard waitUntilSettled(for: .seconds(1), or: .recoveryWithoutDisk) != nil else { return false }
        advance(to: max(now, thawTime))
        breakResource(nodes[node].machine.active.isEmpty ? nodes.firstIndex { !$0.machine.active.isEmpty } ?? 0 : node)
        guard waitUntilSettled(for: .seconds(1), or: .recoveryWithoutDisk) != nil else { return false }
        thaw()
        let isForgotten = wait { nodes.allSatisfy { $0.manager?.core.status.diskFailures.isEmpty ?? false } }
        if !isForgotten {
            violations.append(.init(.honestAnswers, at: now, "a thawed disk is still reported as failing"))
        }
        return isForgotten
    }

    private func isAnswered(_ request: RequestID, naming frozen: Int) -> Bool {
        guard frozenDisk?.answers[request] != nil else {
            violations.append(.init(.recoveryWithoutDisk, at: now, "change-\(request) waits for a frozen disk"))
            return false
        }
        if frozenDisk?.answers[request] == [name(frozen)] { return true }
        violations.append(.init(.honestAnswers, at: now, "the response to change-\(request) omits the frozen disk"))
        return false
    }

    /// Returns whether the condition came true within 15 s.
    private func wait(until condition: () -> Bool) -> Bool {
        advance(by: .milliseconds(100), atMost: .seconds(15), until: condition)
    }

    private func thaw() {
        guard let disk = frozenDisk else { return }
        trace(disk.node, "its disk thaws")
        frozenDisk = nil
        for event in disk.held { schedule(event, after: .zero) }
    }
}
