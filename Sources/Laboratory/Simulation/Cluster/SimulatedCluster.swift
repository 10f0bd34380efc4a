internal import Basics
internal import CIB
internal import CorosyncConf
internal import Messaging

/// A deterministic simulation of a cluster in one process. The network, disks and clocks are all driven by a seed.
///
/// The first phase injects random faults and checks safety properties. The second phase repairs everything and requires
/// the nodes to converge within a time limit.
final class SimulatedCluster {
    let options: SimulationOptions
    var generator: SeededGenerator
    var queue = EventQueue<SimulationEvent>()
    var now = Instant.origin
    var network: SimulatedNetwork
    let nodes: [SimulatedNode]
    let faultInjection: FaultInjection
    let faultProfile: FaultProfile
    /// The random generator for the extra faults, such as network attacks and the faults of `--hard`. It is separate
    /// from `generator`, so that those faults do not change the other random choices.
    var adversary: SeededGenerator
    var capturedPackets = CapturedPackets()
    /// A separate generator for disk faults.
    var diskFaultGenerator: SeededGenerator
    /// A separate generator for probes and for the answers of fence devices to status queries.
    var evidenceGenerator: SeededGenerator
    var frozenDisk: FrozenDisk?
    var protocolFaults: ProtocolFaults
    /// Whether a test message for Totem's "safe" delivery guarantee is being sent right now (see `sendProbe`).
    var isProbing = false
    var orderChecker = OrderChecker()
    var ringChecker = RingChecker()
    var quorumChecker: QuorumChecker
    var viewChecker = ViewChecker()
    var departureChecker = DepartureChecker()
    var retransmissionChecker = RetransmissionChecker()
    var groundTruth: GroundTruth
    var activityChecker = ActivityChecker()
    var fencingChecker = FencingChecker()
    var restraintChecker = RestraintChecker()
    var waitChecker = WaitChecker()
    var watchdogChecker = WatchdogChecker()
    var failCountChecker = FailCountChecker()
    var cibChecker = CIBChecker()
    lazy var ais = options.usesAIS ? AISSimulation(self) : nil
    lazy var transport = options.runsTransport || options.hasBrokenNetwork ? SimulatedTransport(self) : nil
    let site: OperatedSite?
    var wrongAgents: WrongAgents
    lazy var randomOperator = options.hasOperator ? RandomOperator(self) : nil
    var violations: [Violation] = []
    var outcome: SimulationOutcome
    var isInFaultPhase = true
    var isSending = true
    var nextProcessID: UInt32 = 100
    var nextMessageID: UInt64 = 1
    var changeCount = 0
    var fencingRequestCount: UInt64 = 0
    /// All fence devices fail until this time.
    var deviceIsBrokenUntil = Instant.origin
    /// When the last fence agent that has been started will report its result.
    var deviceIsBusyUntil = Instant.origin
    /// In the `wide-area` simulation, the ring that all nodes must stay in. `nil` until that ring has formed, and in
    /// other simulations.
    var expectedRing: RingID?
    let resourceCount: Int
    var selfTestIsDue: Bool
    let token: Duration
    /// See `TotemSettings.timerBase`. It is `nil` if the token timeout counts as configured.
    let defaultTimerBase: Duration?
    let faultInterval: ClosedRange<Duration>
    let faultTime: Duration
    let waitsForAll: Bool
    let votes: SimulatedVotes
    /// The simulated qnetd server, or `nil` if the cluster has no quorum device.
    var qnetd: SimulatedQnetd?
    var witness: SimulatedWitness?
    let firstSequence: UInt32
    /// Whether unnecessary retransmissions are checked, which is the case in all scopes except `cluster`.
    let checksRetransmissions: Bool
    /// The timeouts for watchdog fencing, or `nil` if the cluster uses a fence device.
    let watchdogFencingTimeouts: WatchdogTimeouts?

    init(_ options: SimulationOptions) {
        self.options = options
        var generator = SeededGenerator(seed: options.seed)
        let drawnNodes =
            options.hasWitness
            ? 2 : options.nodeCount ?? (options.hasBrokenNetwork ? 3 + generator.below(7) : 2 + generator.below(4))
        if options.hasWitness { witness = SimulatedWitness(seed: options.seed) }
        // A quorum device needs an even number of nodes, so that the cluster can split evenly. Two nodes can use
        // watchdog fencing only with a quorum device.
        let fewest = options.hasWatchdogs && !options.hasQuorumDevice ? 3 : 2
        let count = max(fewest, min(128, options.hasQuorumDevice ? drawnNodes / 2 * 2 : drawnNodes))
        if options.hasQuorumDevice { qnetd = SimulatedQnetd(nodeCount: count) }
        adversary = SeededGenerator(seed: options.seed ^ 0x6164_7665_7273)
        diskFaultGenerator = SeededGenerator(seed: options.seed ^ 0x6469_736B)
        evidenceGenerator = SeededGenerator(seed: options.seed ^ 0x6576_6964)
        faultInjection = FaultInjection(isDisabled: options.scope != .messaging, &adversary)
        site = options.hasOperator ? OperatedSite(options) : nil
        wrongAgents = WrongAgents(seed: options.seed, kinds: options.wrongAgentKinds)
        let isHard = options.scope == .cluster && !options.isMild
        faultProfile =
            options.hasOperator
            ? FaultProfile(forOperator: &adversary) : isHard ? FaultProfile(&adversary) : FaultProfile()
        protocolFaults = ProtocolFaults(seed: options.seed, isHard: faultProfile.isPresent)
        // With watchdogs, the token timeout must be long enough for a stalled quorum device to outlast two watchdog
        // timeouts, but short enough to simulate quickly.
        let tokens = options.hasWatchdogs ? [300] : options.hasWitness ? [300, 1000] : [150, 300, 1000]
        let drawnToken = Duration.milliseconds(tokens[generator.below(tokens.count)])
        // The `wide-area` scope uses the default token timeout and `token_coefficient`.
        let extended = Duration.milliseconds(650 * (count - 2))
        // Most runs on a broken network have the default timeouts, and the others a fixed token timeout.
        let hasDefaults = options.hasBrokenNetwork && options.seed % 4 != 0
        defaultTimerBase = hasDefaults ? .seconds(1) + extended : nil
        let brokenToken: Duration? = options.hasBrokenNetwork ? .seconds(3) + (hasDefaults ? extended : .zero) : nil
        token = options.scope == .wideArea ? .seconds(1) + extended : brokenToken ?? drawnToken
        let typicalInterval = Duration.milliseconds([200, 600, 1500][generator.below(3)]) * (site?.calm ?? 1)
        faultInterval = typicalInterval / 4...typicalInterval * 2
        // With watchdogs, the two device timeouts keep their default ratio, which determines how dangerous a stalled
        // device is.
        let device =
            options.hasQuorumDevice
            ? QuorumDevice.Rules(
                votes: 1, timeout: token * 8, synchronizationTimeout: token * (options.hasWatchdogs ? 24 : 16)) : nil
        watchdogFencingTimeouts = options.hasWatchdogs ? .simulated(token: token, device: device) : nil
        let drawnFaultTime =
            Duration.milliseconds(4000 + generator.below(6000)) + faultProfile.time
            + (watchdogFencingTimeouts?.shortestWait ?? .zero) * 2 + (options.hasWitness ? .seconds(15) : .zero)
        faultTime = options.faultTime ?? (options.scope == .wideArea ? .seconds(3600) : drawnFaultTime)
        waitsForAll = generator.chance(0.5) && !options.hasQuorumDevice && !options.hasBrokenNetwork
        // In half of the runs, the 32-bit sequence numbers wrap around.
        firstSequence = generator.chance(0.5) ? 0 : 0xFFFF_FE00
        checksRetransmissions = options.scope != .cluster && !options.runsTransport
        network = SimulatedNetwork(nodeCount: count)
        nodes = (0..<count).map { index in
            SimulatedNode(
                id: NodeID(UInt32(index + 1)), nodeCount: count,
                clockOffset: generator.duration(in: .zero ... .seconds(1000)),
                clockRate: 1 + Double(generator.below(2001) - 1000) / 100_000)
        }
        // Use a separate generator, so that existing seeds still produce the same runs.
        var votesGenerator = SeededGenerator(seed: options.seed ^ 0x766F_7465)
        votes = SimulatedVotes(
            nodes: nodes.map(\.id), isPlain: options.scope == .cluster || options.hasQuorumDevice,
            device: device, &votesGenerator)
        quorumChecker = QuorumChecker(
            .init(
                votes: Dictionary(uniqueKeysWithValues: zip(nodes.map(\.id), votes.votes)),
                allowsPairs: votes.isTwoNode, breaksTies: votes.breaksTies || options.hasQuorumDevice))
        groundTruth = GroundTruth(
            nodes: nodes.map(\.id), token: token,
            isPatient: !options.hasWitness && !options.hasWatchdogs && !options.hasImpatientNodes)
        for index in nodes.indices { nodes[index].storedRingSequence = faultInjection.firstRingSequence }
        outcome = SimulationOutcome(seed: options.seed)
        outcome.nodeCount = count
        if options.hasSlowFenceDevice { fencingChecker.grace += .seconds(10) }
        selfTestIsDue = options.selfTest != nil
        let drawnCount = 1 + generator.below(4)
        if let counts = options.resourceCounts {
            var resourceGenerator = SeededGenerator(seed: options.seed ^ 0x6D61_6E79)
            resourceCount = counts.lowerBound + resourceGenerator.below(counts.count)
        } else {
            resourceCount = drawnCount
        }
        self.generator = generator
    }

    /// Runs the simulation to completion.
    func run() -> SimulationOutcome {
        for index in nodes.indices { schedule(.machineStarts(node: index), after: .milliseconds(generator.below(200))) }
        if hasManagers {
            let document = addHostileUsers(to: initialDocument())
            for index in nodes.indices {
                nodes[index].storedDocument = document
                // Act as if all nodes had run with this CIB before, so that a node that loses its disk is behind the
                // others.
                nodes[index].storedLineage = CIBLineage(1, reserved: 1)
            }
            if let randomOperator { randomOperator.begin() } else { scheduleOperator() }
            if faultProfile.hasBusyOperators {
                for number in 0...1 { schedule(.busyOperatorActs(number: number), after: token) }
            }
        }
        if options.scope == .wideArea {
            runWideArea()
        } else if options.hasBrokenNetwork, let transport {
            var scenario = BrokenNetworkScenario(self, transport)
            scenario.run()
        } else {
            if !faultProfile.isQuiet { scheduleFault() }
            scheduleHardFault()
            if faultInjection.hasNetworkAttacker { scheduleAdversary() }
            advance(to: .origin + faultTime)
            if let randomOperator {
                randomOperator.repair()
            } else {
                repairEverything()
                converge()
            }
        }
        let present = nodes.flatMap(\.clients).filter { $0.isJoined && !$0.isLeaving }.map(\.member)
        orderChecker.finish(at: now, present: present)
        ringChecker.finish(at: now, calmSince: now + .seconds(-2), isStill: !hasManagers)
        outcome.violations = foundSoFar + viewChecker.violations(at: now) + retransmissionChecker.violations(at: now)
        // A run that was cut short fails the checks at its end, which would hide the check that stopped it.
        if shouldStopEarly { outcome.violations.removeAll { $0.promise != options.stopAtCheck } }
        if options.isMild {
            outcome.violations.removeAll { Violation.Promise.onlyInHardRuns.contains($0.promise) }
        }
        if options.hasOperator {
            outcome.violations.removeAll { Violation.Promise.notWithOperator.contains($0.promise) }
        }
        if faultInjection.forgesPackets { outcome.violations.removeAll { $0.promise != .convergence } }
        outcome.aisRequestCount = ais?.checker.successCount ?? 0
        outcome.startCount = activityChecker.startCount
        outcome.acknowledgedCount = cibChecker.acknowledgedCount
        outcome.simulatedTime = now - .origin
        outcome.deliveredCount = orderChecker.deliveredCount
        return outcome
    }

    /// The violations found by the checks that run during the simulation.
    private var foundSoFar: [Violation] {
        violations + quorumChecker.violations + ringChecker.violations + orderChecker.violations
            + departureChecker.violations + activityChecker.violations + fencingChecker.violations
            + failCountChecker.violations + watchdogChecker.violations + restraintChecker.violations
            + waitChecker.violations + (ais?.checker.violations ?? [])
    }

    private var shouldStopEarly: Bool {
        guard let promise = options.stopAtCheck else { return false }
        return foundSoFar.contains { $0.promise == promise }
    }

    func schedule(_ event: SimulationEvent, after delay: Duration) { queue.push(event, at: now + delay) }

    /// Processes all events up to the given time.
    func advance(to end: Instant) {
        while !shouldStopEarly, let (time, event) = queue.pop(until: end) {
            now = time
            happen(event)
        }
        now = end
    }

    func trace(_ node: Int, _ text: @autoclosure () -> String) {
        options.trace?("\(now) \(nodes[node].id) \(text())")
    }

    func traceCluster(_ text: @autoclosure () -> String) {
        options.trace?("\(now) * \(text())")
    }

    private func happen(_ event: SimulationEvent) {
        switch event {
        case .packetArrives(let node, let from, let packet):
            guard nodes[node].isUp, knows(node, from) else { return }
            if faultInjection.dropsPacketsWhilePaused, nodes[node].pausedUntil > now { return }
            guard !isPaused(node, event) else { return }
            feed(node, .packetReceived(packet, from: nodes[from].id))
        case .datagramArrives(let node, let from, let link, let bytes):
            if faultInjection.dropsPacketsWhilePaused, nodes[node].pausedUntil > now { return }
            if nodes[node].isUp, !isPaused(node, event) {
                transport?.receive(bytes, at: node, from: from, link: Int(link))
            }
        case .probeArrives(let node, let from, let isAnswer):
            if nodes[node].isUp, !isPaused(node, event) { probeArrives(at: node, from: from, isAnswer: isAnswer) }
        case .timerExpires(let node, let incarnation, let timer, let generation):
            guard isAlive(node, incarnation), !isPaused(node, event), nodes[node].timers[timer] == generation else {
                return
            }
            nodes[node].timers[timer] = nil
            feedDaemon(node, timer.event)
        case .linkChanges(let node, let incarnation, let peer, let isUp, let generation):
            guard isAlive(node, incarnation), nodes[node].linkGeneration[peer] == generation, !isPaused(node, event)
            else {
                return
            }
            nodes[node].trustedLinks[peer] = isUp
            feed(node, .reachabilityChanged(nodes[peer].id, isReachable: isUp))
        case .ringSequenceStored(let node, let incarnation, let sequence):
            guard isAlive(node, incarnation), !isWaitingForDisk(node, event) else { return }
            // The disk keeps working while the node's processes are paused.
            if options.selfTest != .forgetRingSequence { nodes[node].storedRingSequence = sequence }
            guard !isPaused(node, event) else { return }
            feed(node, .ringSequenceStored(sequence))
        case .machineStarts(let node): start(node)
        case .clientActs(let node, let incarnation):
            guard isAlive(node, incarnation), !isPaused(node, event) else { return }
            actAsClient(node)
        case .configurationRead(let node, let incarnation):
            guard isAlive(node, incarnation), !isPaused(node, event) else { return }
            leaveAddress(node)
        case .manager(let node, let incarnation, let happening):
            if case .documentStored = happening, isWaitingForDisk(node, event) { return }
            if case .scheduleDone = happening, options.selfTest == .waitForDisk, isWaitingForDisk(node, event) {
                return
            }
            if case .agentDone = happening, nodes[node].pausedUntil <= now {
                // Agents keep running if only their daemon is suspended.
            } else if isPaused(node, event) {
                return
            }
            handleManagerEvent(node, incarnation, happening)
        case .daemonStep(let node, let incarnation, let step):
            if isAlive(node, incarnation), !isPaused(node, event) { step() }
        case .application(let step): step()
        case .operatorActs: actAsOperator()
        case .busyOperatorActs(let number): actAsBusyOperator(number)
        case .hostileUserActs(let users): act(as: users)
        case .powerSwitched(let action, let target, let node, let incarnation, let powerCycle, let targetView):
            let isAwaited = nodes[node].manager?.runsFenceAgent
            let wasTerminated =
                options.hasSlowFenceDevice && nodes[node].incarnation == incarnation && isAwaited == false
            if nodes[node].machine.powerCycle == powerCycle, !wasTerminated {
                switchPower(action, target, by: node, incarnation: incarnation, targetView)
            } else if options.hasSlowFenceDevice {
                finishOrphanedOrder(action, target, by: node, incarnation: incarnation, targetView)
            }
        case .failCountCheckIsDue: checkFailCounts()
        case .adversaryActs: actAsAdversary()
        case .quorumDevicePolls(let node, let incarnation, let repeats):
            guard isAlive(node, incarnation), !isPaused(node, event) else { return }
            quorumDevicePolls(node, repeats: repeats)
        case .watchdogExpires(let node, let generation): watchdogExpires(node, generation: generation)
        case .faultIsDue:
            guard isInFaultPhase else { return }
            disturbWitness()
            if let calm = injectLongIsolation() { return schedule(.faultIsDue, after: calm) }
            injectRandomFault()
            scheduleFault()
        case .hardFaultIsDue:
            guard isInFaultPhase else { return }
            injectHardFault()
        case .repaired(let repair):
            guard isInFaultPhase else { return }
            perform(repair)
        }
    }

    private func isAlive(_ node: Int, _ incarnation: UInt32) -> Bool {
        nodes[node].isUp && nodes[node].incarnation == incarnation
    }

    func isAwake(_ node: Int) -> Bool { max(nodes[node].pausedUntil, nodes[node].daemonSuspendedUntil) <= now }

    /// Returns whether the node is paused or its daemon is suspended. If so, it also requeues `event` for the time when
    /// the node resumes.
    private func isPaused(_ node: Int, _ event: SimulationEvent) -> Bool {
        if isAwake(node) { return false }
        let end = max(nodes[node].pausedUntil, nodes[node].daemonSuspendedUntil)
        // The repair resumes every node. Its timers must fire then, or it would be excluded for missing heartbeats.
        let afterRepair = Instant.origin + faultTime + .nanoseconds(1)
        queue.push(event, at: now < afterRepair ? min(end, afterRepair) : end)
        return true
    }

    /// Returns whether the node's disk is hung or frozen. If so, it also postpones `event`, the completion of a disk
    /// write, until the disk works again.
    private func isWaitingForDisk(_ node: Int, _ event: SimulationEvent) -> Bool {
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
