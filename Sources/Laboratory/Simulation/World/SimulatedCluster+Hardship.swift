internal import APIMessages
internal import CIB
internal import ClusterTypes
internal import Fencing
internal import Messaging
internal import ResourceManager
internal import Totem

// What machines and people do to a cluster of whole nodes at the worst moment.
extension SimulatedCluster {
    /// - Parameter duration: how long the last one lasts, which a quiet world waits for.
    func scheduleHardship(after duration: Duration = .zero) {
        guard let interval = faultProfile.interval else { return }
        let pause = faultProfile.isQuiet ? duration : .zero
        schedule(.hardshipStrikes, after: pause + adversary.duration(in: interval))
    }

    func strikeHard() {
        outcome.faultCount += 1
        if faultProfile.hangsDisks, diskTrouble.chance(0.4) { hangDisk(diskTrouble.below(nodes.count)) }
        if let hang = protocolFaults.drawHang(nodeCount: nodes.count) {
            hangManager(hang.node, for: min(hang.duration, .origin + faultTime - now))
        }
        if adversary.chance(0.3) { breakResource(adversary.below(nodes.count)) }
        let node = adversary.below(nodes.count)
        // Nobody may take this for a failure.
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
            putDaemonToSleep(node, duration)
        case 5, 6: putDaemonToSleep(node, longTime)
        case 7...10: duration = leaveForSomeTime(node)
        case 11, 12: returnAlone(node, longTime)
        case 13, 14: duration = replaceDisk(node)
        case 15, 16: partition(longTime)
        case 17:
            deviceIsBrokenUntil = now + longTime
            crashFor(longTime, node)
        case 18: askForFencing(node)
        default: break
        }
        scheduleHardship(after: duration)
    }

    /// The daemon does nothing for some time; its agents go on.
    func putDaemonToSleep(_ node: Int, _ duration: Duration) {
        trace(node, "its daemon sleeps for \(duration)")
        nodes[node].daemonSleepsUntil = max(nodes[node].daemonSleepsUntil, now + duration)
        groundTruth.disturbed(nodes[node].id, for: duration, at: now)
    }

    /// What is written comes to the disk late, or never when the machine loses power before. Nothing else is wrong with the node.
    private func hangDisk(_ node: Int) {
        let duration = diskTrouble.duration(in: .seconds(2)...(.seconds(12)))
        trace(node, "its disk hangs for \(duration)")
        nodes[node].diskHangsUntil = min(now + duration, .origin + faultTime)
    }

    /// An administrator gives the node another address, and has all nodes read the configuration again.
    private func changeAddress(_ node: Int, _ duration: Duration) {
        guard isAwake(node) else { return }
        trace(node, "is to get another address")
        nodes[node].isolationByMoving = duration
        feed(node, .administered(.reload(requester: 0)))
    }

    /// The node has read it. As corosync and libknet do, it leaves the old address, where its machine now rejects packets, some time before
    /// the others know the new one.
    func leaveAddress(_ node: Int) {
        guard isBreaking, let duration = nodes[node].isolationByMoving else { return }
        nodes[node].isolationByMoving = nil
        trace(node, "has another address")
        nodes[node].rejectsUntil = now + duration
        isolate(node, duration)
    }

    /// A clean stop; when the machine comes back the others cannot be reached yet.
    private func leaveForSomeTime(_ node: Int) -> Duration {
        guard nodes[node].manager != nil else { return .zero }
        let absence = adversary.duration(in: .milliseconds(50)...(.seconds(5)))
        let isolation = adversary.chance(0.5) ? adversary.duration(in: .milliseconds(100)...(.seconds(4))) : .zero
        (nodes[node].absence, nodes[node].isolation) = (absence, isolation)
        stopCleanly(node, .zero)
        return absence + isolation
    }

    /// The machine loses power, and cannot reach the others when it is back with what its disk had.
    private func returnAlone(_ node: Int, _ duration: Duration) {
        crashFor(adversary.duration(in: .milliseconds(10)...duration), node)
        if adversary.chance(0.5) { isolate(node, duration) }
    }

    /// The machine comes back with an empty disk, perhaps alone for a moment.
    private func replaceDisk(_ node: Int) -> Duration {
        guard canReplaceDisk(node) else { return .zero }
        powerOff(node)
        trace(node, "gets a new disk")
        nodes[node].storedDocument = nil
        nodes[node].storedLineage = .none
        // A real node draws one; so rarely twice the same that no world shall.
        nodes[node].storedRingSequence = UInt64(nodes[node].life) % RingSettings.newNodeSequences.upperBound
        nodes[node].storedExpectedVotes = 0
        nodes[node].hasNewDisk = true
        let absence = token * 3 + adversary.duration(in: .milliseconds(100)...(.seconds(2)))
        let isolation = adversary.chance(0.7) ? adversary.duration(in: token...token * 2 + .seconds(2)) : .zero
        if isolation > .zero { isolate(node, absence + isolation) }
        schedule(.machineStarts(node: node), after: absence)
        return absence + isolation + .seconds(2)
    }

    /// Whoever replaces the disks of a majority one after the other, faster than they are filled, loses what was on them.
    private func canReplaceDisk(_ node: Int) -> Bool {
        let atStake = documentChecker.acknowledgedChanges.union(DocumentChecker.content(of: nodes[node].storedDocument))
        let others = nodes.indices.filter { $0 != node }.map { DocumentChecker.content(of: nodes[$0].storedDocument) }
        return atStake.allSatisfy { change in others.count { !$0.contains(change) } < nodes.count / 2 }
    }

    /// Another node's operator wants the node to be fenced.
    private func askForFencing(_ target: Int) {
        let node = (target + 1 + adversary.below(nodes.count - 1)) % nodes.count
        guard nodes[node].manager != nil, isAwake(node) else { return }
        trace(node, "its operator wants \(name(target)) to be fenced")
        fencingChecker.isWanted(nodes[target].id)
        fencingRequestCount += 1
        feedManager(
            node,
            .clientRequested(
                RequestID(UInt64.max - fencingRequestCount), .fence(node: name(target), action: .reboot),
                by: ClientIdentity(user: "root", client: "simulator")))
    }

    // MARK: What the cluster remembers

    /// A node has started with an empty disk: what the others know must outlast that.
    func expectMemory(_ newcomer: Int) {
        guard nodes[newcomer].hasNewDisk else { return }
        nodes[newcomer].hasNewDisk = false
        let witness = nodes.indices.first { $0 != newcomer && groundTruth.wellSince(nodes[$0].id, at: now) != nil }
        guard let witness, let document = nodes[witness].manager?.core.document else { return }
        memoryChecker.joins(nodes[newcomer].id, a: document, at: now)
        schedule(.memoryIsTested, after: .seconds(1))
    }

    func testMemory() {
        guard let newcomer = memoryChecker.newcomer else { return }
        // Who has left since has taken its failures along.
        let hasLost = nodes.contains { !groundTruth.isUp($0.id) && groundTruth.lastTrouble($0.id) > newcomer.since }
        guard !hasLost, groundTruth.areOthersWell(than: newcomer.node, since: newcomer.since, at: now) else {
            memoryChecker.giveUp()
            return
        }
        guard groundTruth.areOthersWell(since: now + .seconds(-2), at: now) else {
            schedule(.memoryIsTested, after: .milliseconds(500))
            return
        }
        for node in nodes {
            if let document = node.manager?.core.document { memoryChecker.judge(document, of: node.id, at: now) }
        }
        memoryChecker.giveUp()
    }
}
