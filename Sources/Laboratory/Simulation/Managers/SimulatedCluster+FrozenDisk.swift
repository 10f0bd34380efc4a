internal import APIMessages
internal import ClusterTypes
internal import ResourceManager

/// A disk that completes no write until it is thawed, as during a snapshot or after the loss of a storage path.
struct FrozenDisk {
    let node: Int
    /// The completions that wait for the thaw, in order.
    var held: [WorldEvent] = []
    /// By request, the nodes that the answer to a change named as unable to store it.
    var answers: [RequestID: [String]] = [:]
}

// After everything has settled, one disk freezes for up to minutes. Recovery must go on, and changes must be answered.
extension SimulatedCluster {
    /// Keeps the end of a write for the thaw. Returns whether it did.
    func holdForThaw(_ event: WorldEvent, of node: Int) -> Bool {
        guard frozenDisk?.node == node else { return false }
        frozenDisk?.held.append(event)
        return true
    }

    /// Runs the episode in some hard worlds. Returns `false` after a violation.
    func surviveFrozenDisk() -> Bool {
        var chance = SeededGenerator(seed: options.seed ^ 0x6672_6F7A_656E)
        guard options.selfTest == .waitForDisk || faultProfile.isPresent && chance.chance(0.15) else { return true }
        // The episode relies on the fence device to switch the lost machine on again.
        if options.hasWatchdogs { return true }
        let node = chance.below(nodes.count)
        // Simulated minutes are expensive, so most freezes last only as long as the checks.
        let thawTime = now + (chance.chance(0.1) ? .seconds(150) : .zero)
        trace(node, "its disk freezes")
        frozenDisk = FrozenDisk(node: node)
        defer { thaw() }
        guard isChangeAnswered(on: chance.below(nodes.count), naming: node) else { return false }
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

    private func isChangeAnswered(on asked: Int, naming frozen: Int) -> Bool {
        askForChange(asked)
        let request = RequestID(UInt64(changeCount))
        guard wait(until: { frozenDisk?.answers[request] != nil }) else {
            violations.append(.init(.recoveryWithoutDisk, at: now, "change-\(request) waits for a frozen disk"))
            return false
        }
        if frozenDisk?.answers[request] == [name(frozen)] { return true }
        violations.append(.init(.honestAnswers, at: now, "the answer to change-\(request) omits the frozen disk"))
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
