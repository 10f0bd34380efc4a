internal import CIB
internal import ClusterConfiguration
internal import ClusterTypes
internal import Messaging
internal import Totem

/// A cluster of whole nodes in one process, on a simulated network, disk and clock, all drawn from a seed.
///
/// Phase one breaks things at random and watches the safety promises; phase two repairs everything and demands that the
/// nodes agree within a bound.
final class SimulatedCluster {
    let options: SimulationOptions
    var generator: SeededGenerator
    var queue = EventQueue<WorldEvent>()
    var now = Instant.origin
    var network: SimulatedNetwork
    let nodes: [SimulatedNode]
    let faultInjection: FaultInjection
    let faultProfile: FaultProfile
    /// Of its own, so that it changes nothing else.
    var adversary: SeededGenerator
    var seenPackets = SeenPackets()
    /// Of its own, too.
    var diskTrouble: SeededGenerator
    var frozenDisk: FrozenDisk?
    var protocolFaults: ProtocolFaults
    /// What a node sends now is a probe.
    var isProbing = false
    var orderChecker = OrderChecker()
    var ringChecker = RingChecker()
    var quorumChecker: QuorumChecker
    var viewChecker = ViewChecker()
    var absenceChecker = AbsenceChecker()
    var repetitionChecker = RepetitionChecker()
    var groundTruth: GroundTruth
    var activityChecker = ActivityChecker()
    var fencingChecker = FencingChecker()
    var watchdogChecker = WatchdogChecker()
    var memoryChecker = MemoryChecker()
    var documentChecker = DocumentChecker()
    var violations: [Violation] = []
    var outcome: SimulationOutcome
    var isBreaking = true
    var isSending = true
    var nextProcessID: UInt32 = 100
    var nextMessageID: UInt64 = 1
    var changeCount = 0
    var fencingRequestCount: UInt64 = 0
    /// No fence device works before this moment.
    var deviceIsBrokenUntil = Instant.origin
    /// The ring that must last, while the wide-area network is endured.
    var enduredRing: RingID?
    let resourceCount: Int
    var sabotageIsDue: Bool
    let token: Duration
    let faultInterval: ClosedRange<Duration>
    let faultTime: Duration
    let waitsForAll: Bool
    let votes: SimulatedVotes
    /// `nil` without a quorum device.
    var arbiter: SimulatedArbiter?
    let firstSequence: UInt32
    /// Only where messages are the load.
    let watchesRepetitions: Bool
    /// `nil` without watchdog fencing.
    let watchdogTimes: WatchdogTimeouts?

    init(_ options: SimulationOptions) {
        self.options = options
        var generator = SeededGenerator(seed: options.seed)
        let drawnNodes = options.nodeCount ?? 2 + generator.below(4)
        // Two or four nodes can be halved.
        // A pair can rely on its watchdogs only with a quorum device.
        let fewest = options.hasWatchdogs && !options.hasQuorumDevice ? 3 : 2
        let count = max(fewest, min(128, options.hasQuorumDevice ? drawnNodes / 2 * 2 : drawnNodes))
        if options.hasQuorumDevice { arbiter = SimulatedArbiter(nodeCount: count) }
        adversary = SeededGenerator(seed: options.seed ^ 0x6164_7665_7273)
        diskTrouble = SeededGenerator(seed: options.seed ^ 0x6469_736B)
        faultInjection = FaultInjection(isCalm: options.scope != .messaging, &adversary)
        faultProfile = options.scope == .cluster && !options.isMild ? FaultProfile(&adversary) : FaultProfile()
        protocolFaults = ProtocolFaults(seed: options.seed, isHard: faultProfile.isPresent)
        // With watchdogs: long enough for a stalled quorum device to outlast two watchdog timeouts, short enough to simulate quickly.
        let tokens = options.hasWatchdogs ? [300] : [150, 300, 1000]
        let drawnToken = Duration.milliseconds(tokens[generator.below(tokens.count)])
        // The default, with the default `token_coefficient`.
        token = options.scope == .wideArea ? .milliseconds(1000 + 650 * (count - 2)) : drawnToken
        let pace = Duration.milliseconds([200, 600, 1500][generator.below(3)])
        faultInterval = pace / 4...pace * 2
        // With watchdogs the two timeouts have the ratio of their defaults, on which the danger of a stalled device depends.
        let device =
            options.hasQuorumDevice
            ? QuorumDevice.Rules(
                votes: 1, timeout: token * 8, synchronisationTimeout: token * (options.hasWatchdogs ? 24 : 16)) : nil
        watchdogTimes = options.hasWatchdogs ? .simulated(token: token, device: device) : nil
        let drawnFaultTime =
            Duration.milliseconds(4000 + generator.below(6000)) + faultProfile.time
            + (watchdogTimes?.shortestWait ?? .zero) * 2
        faultTime = options.faultTime ?? (options.scope == .wideArea ? .seconds(3600) : drawnFaultTime)
        waitsForAll = generator.chance(0.5) && !options.hasQuorumDevice
        // Half of the runs cross the end of the 32-bit sequence numbers.
        firstSequence = generator.chance(0.5) ? 0 : 0xFFFF_FE00
        watchesRepetitions = options.scope != .cluster
        network = SimulatedNetwork(nodeCount: count)
        nodes = (0..<count).map { index in
            SimulatedNode(
                id: NodeID(UInt32(index + 1)), nodeCount: count,
                clockOffset: generator.duration(in: .zero ... .seconds(1000)),
                clockRate: 1 + Double(generator.below(2001) - 1000) / 100_000)
        }
        // Of its own generator: seeds that once found something else still tell the same story.
        var votesGenerator = SeededGenerator(seed: options.seed ^ 0x766F_7465)
        votes = SimulatedVotes(
            nodes: nodes.map(\.id), isPlain: options.scope == .cluster || options.hasQuorumDevice,
            device: device, &votesGenerator)
        quorumChecker = QuorumChecker(
            .init(
                votes: Dictionary(uniqueKeysWithValues: zip(nodes.map(\.id), votes.votes)),
                allowsPairs: votes.isTwoNode, breaksTies: votes.breaksTies || options.hasQuorumDevice))
        groundTruth = GroundTruth(nodes: nodes.map(\.id), token: token)
        for index in nodes.indices { nodes[index].storedRingSequence = faultInjection.firstRingSequence }
        outcome = SimulationOutcome(seed: options.seed)
        outcome.nodeCount = count
        sabotageIsDue = options.selfTest != nil
        let drawnCount = 1 + generator.below(4)
        if let counts = options.resourceCounts {
            var resourceGenerator = SeededGenerator(seed: options.seed ^ 0x6D61_6E79)
            resourceCount = counts.lowerBound + resourceGenerator.below(counts.count)
        } else {
            resourceCount = drawnCount
        }
        self.generator = generator
    }

    /// Runs the whole story.
    func run() -> SimulationOutcome {
        for index in nodes.indices { schedule(.machineStarts(node: index), after: .milliseconds(generator.below(200))) }
        if hasManagers {
            let document = inviteHostileUsers(to: initialDocument(resourceCount: resourceCount))
            for index in nodes.indices {
                nodes[index].storedDocument = document
                // As if all had run with it before: whoever loses its disk then has less than the others.
                nodes[index].storedLineage = CIBLineage(1, drawn: 1)
            }
            scheduleOperator()
            if faultProfile.hasBusyOperators {
                for number in 0...1 { schedule(.busyOperatorActs(number: number), after: token) }
            }
        }
        if options.scope == .wideArea {
            endure()
        } else {
            if !faultProfile.isQuiet { scheduleFault() }
            scheduleHardship()
            if faultInjection.actsInTheNetwork { scheduleAdversary() }
            advance(to: .origin + faultTime)
            repairEverything()
            converge()
        }
        let present = nodes.flatMap(\.clients).filter { $0.isJoined && !$0.isLeaving }.map(\.member)
        orderChecker.finish(at: now, present: present)
        ringChecker.finish(at: now, calmSince: now + .seconds(-2), isStill: !hasManagers)
        outcome.violations = foundSoFar + viewChecker.violations(at: now) + repetitionChecker.violations(at: now)
        if arbiter?.hasGivenUpOnLiveNode == true {
            // A partition may then have the device's vote while another has not noticed yet that it lost it.
            outcome.violations.removeAll { $0.promise == .oneQuorum }
        }
        if options.isMild || options.hasWatchdogs {
            outcome.violations.removeAll { Violation.Promise.ofHardWorlds.contains($0.promise) }
        }
        if faultInjection.forgesPackets { outcome.violations.removeAll { $0.promise != .convergence } }
        outcome.startCount = activityChecker.startCount
        outcome.acknowledgedCount = documentChecker.acknowledgedCount
        outcome.simulatedTime = now - .origin
        outcome.deliveredCount = orderChecker.deliveredCount
        return outcome
    }

    /// What can be told before the end.
    private var foundSoFar: [Violation] {
        violations + quorumChecker.violations + ringChecker.violations + orderChecker.violations
            + absenceChecker.violations + activityChecker.violations + fencingChecker.violations
            + memoryChecker.violations + watchdogChecker.violations
    }

    private var hasFoundWhatIsSought: Bool {
        guard let promise = options.soughtPromise else { return false }
        return foundSoFar.contains { $0.promise == promise }
    }

    func schedule(_ event: WorldEvent, after delay: Duration) { queue.push(event, at: now + delay) }

    /// Lets everything happen up to a moment.
    func advance(to end: Instant) {
        while !hasFoundWhatIsSought, let (time, event) = queue.pop(until: end) {
            now = time
            happen(event)
        }
        now = end
    }

    func trace(_ node: Int, _ text: @autoclosure () -> String) {
        options.trace?("\(now) \(nodes[node].id) \(text())")
    }

    func traceWorld(_ text: @autoclosure () -> String) {
        options.trace?("\(now) * \(text())")
    }

    private func happen(_ event: WorldEvent) {
        switch event {
        case .packetArrives(let node, let from, let packet):
            guard nodes[node].isUp else { return }
            if faultInjection.losesWhatSleepersMiss, nodes[node].pausedUntil > now { return }
            guard !isPaused(node, event) else { return }
            feed(node, .packetReceived(packet, from: nodes[from].id))
        case .timerExpires(let node, let life, let timer, let generation):
            guard isAlive(node, life), !isPaused(node, event), nodes[node].timers[timer] == generation else { return }
            nodes[node].timers[timer] = nil
            feedDaemon(node, timer.event)
        case .linkChanges(let node, let life, let peer, let isUp, let generation):
            guard isAlive(node, life), nodes[node].linkGeneration[peer] == generation, !isPaused(node, event) else {
                return
            }
            nodes[node].trustedLinks[peer] = isUp
            feed(node, .reachabilityChanged(nodes[peer].id, isReachable: isUp))
        case .ringSequenceStored(let node, let life, let sequence):
            guard isAlive(node, life), !isWaitingForDisk(node, event) else { return }
            // The disk works on while the machine's processes do not.
            if options.selfTest != .forgetRingSequence { nodes[node].storedRingSequence = sequence }
            guard !isPaused(node, event) else { return }
            feed(node, .ringSequenceStored(sequence))
        case .machineStarts(let node): start(node)
        case .clientActs(let node, let life):
            guard isAlive(node, life), !isPaused(node, event) else { return }
            actAsClient(node)
        case .packetRejected(let node, let life, let peer):
            guard isAlive(node, life), !isPaused(node, event) else { return }
            feed(node, .daemonMissing(nodes[peer].id))
        case .configurationRead(let node, let life):
            guard isAlive(node, life), !isPaused(node, event) else { return }
            leaveAddress(node)
        case .manager(let node, let life, let happening):
            if case .documentStored = happening, isWaitingForDisk(node, event) { return }
            if case .scheduleDone = happening, options.selfTest == .waitForDisk, isWaitingForDisk(node, event) {
                return
            }
            if case .agentDone = happening, nodes[node].pausedUntil <= now {
                // Agents go on while only their daemon sleeps.
            } else if isPaused(node, event) {
                return
            }
            managerHappens(node, life, happening)
        case .operatorActs: actAsOperator()
        case .busyOperatorActs(let number): actAsBusyOperator(number)
        case .hostileUserActs(let users): act(as: users)
        case .powerSwitched(let action, let target, let node, let life, let powerCycle, let sight):
            if nodes[node].machine.powerCycle == powerCycle {
                switchPower(action, target, by: node, life: life, sight)
            }
        case .memoryIsTested: testMemory()
        case .adversaryActs: actAsAdversary()
        case .deviceSpeaks(let node, let life, let repeats):
            guard isAlive(node, life), !isPaused(node, event) else { return }
            deviceSpeaks(node, repeats: repeats)
        case .watchdogExpires(let node, let generation): watchdogExpires(node, generation: generation)
        case .faultStrikes:
            guard isBreaking else { return }
            if let calm = strikeForLong() { return schedule(.faultStrikes, after: calm) }
            strike()
            scheduleFault()
        case .hardshipStrikes:
            guard isBreaking else { return }
            strikeHard()
        case .repaired(let repair):
            guard isBreaking else { return }
            perform(repair)
        }
    }

    private func isAlive(_ node: Int, _ life: UInt32) -> Bool { nodes[node].isUp && nodes[node].life == life }

    func isAwake(_ node: Int) -> Bool { max(nodes[node].pausedUntil, nodes[node].daemonSleepsUntil) <= now }

    /// Keeps an event for later when the machine is paused, or its daemon sleeps.
    private func isPaused(_ node: Int, _ event: WorldEvent) -> Bool {
        if isAwake(node) { return false }
        let end = max(nodes[node].pausedUntil, nodes[node].daemonSleepsUntil)
        // The repair wakes every node, and its timers must fire then: without heartbeats it would be excluded.
        let afterRepair = Instant.origin + faultTime + .nanoseconds(1)
        queue.push(event, at: now < afterRepair ? min(end, afterRepair) : end)
        return true
    }

    /// Keeps the end of a write for later when the disk hangs.
    private func isWaitingForDisk(_ node: Int, _ event: WorldEvent) -> Bool {
        if holdForThaw(event, of: node) { return true }
        if nodes[node].diskHangsUntil <= now { return false }
        queue.push(event, at: nodes[node].diskHangsUntil)
        return true
    }

    private var generationCounter: UInt32 = 0
    func nextGeneration() -> UInt32 {
        generationCounter &+= 1
        return generationCounter
    }
}
