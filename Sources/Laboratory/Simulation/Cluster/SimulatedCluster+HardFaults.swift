internal import APIMessages
internal import Basics
internal import CIB
internal import Fencing
internal import Messaging
internal import ResourceManager
internal import Totem
internal import WitnessProtocol
internal import XMLTree

// The faults of hard runs: badly timed failures and administrator actions. See `FaultProfile`.
extension SimulatedCluster {
    /// Schedules the next of the extra faults that `--hard` adds (see `FaultProfile`). Does nothing if the run has
    /// none.
    ///
    /// - Parameter duration: how long the previous fault lasts. If the profile tests faults in isolation (`isQuiet`),
    ///   the next fault is delayed until then.
    func scheduleHardFault(after duration: Duration = .zero) {
        guard let interval = faultProfile.interval else { return }
        let pause = faultProfile.isQuiet ? duration : .zero
        schedule(.hardFaultIsDue, after: pause + adversary.duration(in: interval))
    }

    func injectHardFault() {
        outcome.faultCount += 1
        if faultProfile.hangsDisks, diskFaultGenerator.chance(0.4) { hangDisk(diskFaultGenerator.below(nodes.count)) }
        if let hang = protocolFaults.drawHang(nodeCount: nodes.count) {
            hangManager(hang.node, for: min(hang.duration, .origin + faultTime - now))
        }
        if adversary.chance(0.3) { breakResource(adversary.below(nodes.count)) }
        let node = adversary.below(nodes.count)
        // This is too short for any node to treat it as a failure.
        let moment = adversary.duration(in: token / 10...token / 2)
        let longTime = adversary.duration(in: token...token * 3 + .seconds(3))
        var duration = longTime
        switch adversary.below(20) {
        case 0, 1:
            duration = moment
            isolate(node, duration)
        case 2, 3:
            duration = moment
            changeAddress(node, duration)
        case 4:
            duration = moment
            suspendDaemon(node, duration)
        case 5, 6: suspendDaemon(node, longTime)
        case 7...10: duration = stopTemporarily(node)
        case 11, 12: crashAndRestart(node, longTime)
        case 13, 14: duration = replaceDisk(node)
        case 15, 16: partition(longTime)
        case 17:
            deviceIsBrokenUntil = now + longTime
            crashFor(longTime, node)
        case 18: askForFencing(node)
        default: break
        }
        scheduleHardFault(after: duration)
    }

    /// Suspends the daemon for a while. Its agents keep running.
    func suspendDaemon(_ node: Int, _ duration: Duration) {
        trace(node, "its daemon is suspended for \(duration)")
        nodes[node].daemonSuspendedUntil = max(nodes[node].daemonSuspendedUntil, now + duration)
        groundTruth.disturbed(nodes[node].id, for: duration, at: now)
    }

    /// Delays the node's disk writes, which are lost if it loses power first. The node is otherwise healthy.
    private func hangDisk(_ node: Int) {
        let duration = diskFaultGenerator.duration(in: .seconds(2)...(.seconds(12)))
        trace(node, "its disk hangs for \(duration)")
        nodes[node].diskHangsUntil = min(now + duration, .origin + faultTime)
    }

    /// Simulates an administrator who changes the node's address and reloads the configuration on all nodes.
    private func changeAddress(_ node: Int, _ duration: Duration) {
        guard isAwake(node) else { return }
        trace(node, "is given a new address")
        nodes[node].addressChangeIsolation = duration
        feed(node, .administered(.reload(requester: 0)))
    }

    /// Switches a node to its new network address after a configuration reload. As with Corosync and libknet, the node
    /// is unreachable at its old address for some time before the other nodes learn the new one.
    func leaveAddress(_ node: Int) {
        guard isInFaultPhase, let duration = nodes[node].addressChangeIsolation else { return }
        nodes[node].addressChangeIsolation = nil
        trace(node, "switches to its new address")
        isolate(node, duration)
    }

    /// Shuts the node down cleanly. It may be isolated for a while after it restarts.
    private func stopTemporarily(_ node: Int) -> Duration {
        guard nodes[node].manager != nil else { return .zero }
        let absence = adversary.duration(in: .milliseconds(50)...(.seconds(5)))
        let isolation = adversary.chance(0.5) ? adversary.duration(in: .milliseconds(100)...(.seconds(4))) : .zero
        (nodes[node].absence, nodes[node].isolation) = (absence, isolation)
        stopCleanly(node, .zero)
        return absence + isolation
    }

    /// Powers the node off. It restarts with the data on its disk and may be isolated for a while.
    private func crashAndRestart(_ node: Int, _ duration: Duration) {
        crashFor(adversary.duration(in: .milliseconds(10)...duration), node)
        if adversary.chance(0.5) { isolate(node, duration) }
    }

    /// Restarts the node with an empty disk, possibly isolated at first.
    private func replaceDisk(_ node: Int) -> Duration {
        guard canReplaceDisk(node) else { return .zero }
        powerOff(node)
        trace(node, "gets a new disk")
        eraseDisk(node)
        let absence = token * 3 + adversary.duration(in: .milliseconds(100)...(.seconds(2)))
        let isolation = adversary.chance(0.7) ? adversary.duration(in: token...token * 2 + .seconds(2)) : .zero
        if isolation > .zero { isolate(node, absence + isolation) }
        schedule(.machineStarts(node: node), after: absence)
        return absence + isolation + .seconds(2)
    }

    /// Deletes the state that the node's daemon has stored.
    func eraseDisk(_ node: Int) {
        nodes[node].storedDocument = nil
        nodes[node].storedLineage = .none
        // A real node chooses a random number. Collisions are so rare that the simulation avoids them.
        nodes[node].storedRingSequence = UInt64(nodes[node].incarnation) % RingSettings.newNodeSequences.upperBound
        nodes[node].storedExpectedVotes = 0
        nodes[node].hasNewDisk = true
        witness?.memories[node] = WitnessMemory()
    }

    /// Returns whether the node's disk can be replaced without destroying too many copies of a configuration change. If
    /// the disks of a majority are replaced faster than they resynchronize, even a correct cluster loses changes, so
    /// the simulator avoids that.
    private func canReplaceDisk(_ node: Int) -> Bool {
        // The count below assumes that the node list has never changed.
        if nodes.contains(where: { options.hasOperator && $0.file?.version != 1 }) { return false }
        // A pair with a witness can stay apart for so long that the other node has not recovered from its own new disk.
        if witness != nil, nodes[1 - node].storedDocument?.section(.resources)?.children.first == nil { return false }
        let atStake = cibChecker.acknowledgedChanges.union(CIBChecker.content(of: nodes[node].storedDocument))
        let others = nodes.indices.filter { $0 != node }.map { CIBChecker.content(of: nodes[$0].storedDocument) }
        return atStake.allSatisfy { change in others.count { !$0.contains(change) } < nodes.count / 2 }
    }

    /// Simulates an operator on another node who requests fencing of the target.
    private func askForFencing(_ target: Int) {
        let node = (target + 1 + adversary.below(nodes.count - 1)) % nodes.count
        guard nodes[node].manager != nil, isAwake(node) else { return }
        trace(node, "its operator requests fencing of \(name(target))")
        fencingChecker.expectFencing(nodes[target].id)
        fencingRequestCount += 1
        feedManager(
            node,
            .clientRequested(
                RequestID(UInt64.max - fencingRequestCount), .fence(node: name(target), action: .reboot),
                by: ClientIdentity(user: "root", client: "simulator")))
    }

    // MARK: Fail count retention

    /// If the node has started with an empty disk, schedules a check that the other nodes keep their fail counts.
    func scheduleFailCountCheck(_ newcomer: Int) {
        guard nodes[newcomer].hasNewDisk else { return }
        nodes[newcomer].hasNewDisk = false
        let witness = nodes.indices.first { $0 != newcomer && groundTruth.healthySince(nodes[$0].id, at: now) != nil }
        guard let witness, let document = nodes[witness].manager?.core.document else { return }
        failCountChecker.joins(nodes[newcomer].id, a: document, down: nodes.filter { !$0.isUp }.map(\.id), at: now)
        schedule(.failCountCheckIsDue, after: .seconds(1))
    }

    func checkFailCounts() {
        guard let newcomer = failCountChecker.newcomer else { return }
        // A node that has left since then has legitimately lost its fail counts.
        let hasLost = nodes.contains { !groundTruth.isUp($0.id) && groundTruth.lastFaultEnd($0.id) > newcomer.since }
        guard !hasLost, groundTruth.areOthersHealthy(than: newcomer.node, since: newcomer.since, at: now) else {
            failCountChecker.giveUp()
            return
        }
        guard groundTruth.areOthersHealthy(since: now + .seconds(-2), at: now) else {
            schedule(.failCountCheckIsDue, after: .milliseconds(500))
            return
        }
        for node in nodes {
            if let document = node.manager?.core.document { failCountChecker.check(document, of: node.id, at: now) }
        }
        failCountChecker.giveUp()
    }
}
