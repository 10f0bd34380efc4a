internal import CIB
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
    let adversity: Adversity
    let hardship: Hardship
    /// Of its own, so that it changes nothing else.
    var adversary: SeededGenerator
    var seenPackets = SeenPackets()
    /// Of its own, too.
    var diskTrouble: SeededGenerator
    /// What a node sends now is a probe.
    var isProbing = false
    var orderChecker = OrderChecker()
    var ringChecker = RingChecker()
    var quorumChecker: QuorumChecker
    var viewChecker = ViewChecker()
    var absenceChecker = AbsenceChecker()
    var repetitionChecker = RepetitionChecker()
    var wellbeing: Wellbeing
    var activityChecker = ActivityChecker()
    var fencingChecker = FencingChecker()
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
    private var effects: [MessagingNode.Effect] = []

    init(_ options: SimulationOptions) {
        self.options = options
        var generator = SeededGenerator(seed: options.seed)
        let drawnNodes = options.nodeCount ?? 2 + generator.below(4)
        // Two or four nodes can be halved.
        let count = max(2, min(128, options.hasQuorumDevice ? drawnNodes / 2 * 2 : drawnNodes))
        if options.hasQuorumDevice { arbiter = SimulatedArbiter(nodeCount: count) }
        adversary = SeededGenerator(seed: options.seed ^ 0x6164_7665_7273)
        diskTrouble = SeededGenerator(seed: options.seed ^ 0x6469_736B)
        adversity = Adversity(isCalm: options.scope != .messaging, &adversary)
        hardship = options.scope == .cluster && !options.isMild ? Hardship(&adversary) : Hardship()
        let drawnToken = Duration.milliseconds([150, 300, 1000][generator.below(3)])
        // The default, with the default `token_coefficient`.
        token = options.scope == .wideArea ? .milliseconds(1000 + 650 * (count - 2)) : drawnToken
        let pace = Duration.milliseconds([200, 600, 1500][generator.below(3)])
        faultInterval = pace / 4...pace * 2
        let drawnFaultTime = Duration.milliseconds(4000 + generator.below(6000)) + hardship.time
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
            deviceTimeout: options.hasQuorumDevice ? token * 8 : nil, &votesGenerator)
        quorumChecker = QuorumChecker(
            .init(
                votes: Dictionary(uniqueKeysWithValues: zip(nodes.map(\.id), votes.votes)),
                allowsPairs: votes.isTwoNode, breaksTies: votes.breaksTies || options.hasQuorumDevice))
        wellbeing = Wellbeing(nodes: nodes.map(\.id), token: token)
        for index in nodes.indices { nodes[index].storedRingSequence = adversity.firstRingSequence }
        outcome = SimulationOutcome(seed: options.seed)
        outcome.nodeCount = count
        sabotageIsDue = options.sabotage != nil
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
            if hardship.hasBusyOperators {
                for number in 0...1 { schedule(.busyOperatorActs(number: number), after: token) }
            }
        }
        if options.scope == .wideArea {
            endure()
        } else {
            if !hardship.isQuiet { scheduleFault() }
            scheduleHardship()
            if adversity.actsInTheNetwork { scheduleAdversary() }
            advance(to: .origin + faultTime)
            repairEverything()
            converge()
        }
        let present = nodes.flatMap(\.clients).filter { $0.isJoined && !$0.isLeaving }.map(\.member)
        orderChecker.finish(at: now, present: present)
        ringChecker.finish(at: now, calmSince: now + .seconds(-2), isStill: !hasManagers)
        outcome.violations = foundSoFar + viewChecker.violations(at: now) + repetitionChecker.violations(at: now)
        if options.isMild { outcome.violations.removeAll { Violation.Promise.ofHardWorlds.contains($0.promise) } }
        if adversity.forgesPackets { outcome.violations.removeAll { $0.promise != .convergence } }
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
            + memoryChecker.violations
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
            if adversity.losesWhatSleepersMiss, nodes[node].pausedUntil > now { return }
            guard !isPaused(node, event) else { return }
            feed(node, .packetReceived(packet, from: nodes[from].id))
        case .timerExpires(let node, let life, let timer, let generation):
            guard isAlive(node, life), !isPaused(node, event), nodes[node].timers[timer] == generation else { return }
            nodes[node].timers[timer] = nil
            feed(node, .timerFired(timer))
        case .linkChanges(let node, let life, let peer, let isUp, let generation):
            guard isAlive(node, life), nodes[node].linkGeneration[peer] == generation, !isPaused(node, event) else {
                return
            }
            nodes[node].trustedLinks[peer] = isUp
            feed(node, .reachabilityChanged(nodes[peer].id, isReachable: isUp))
        case .ringSequenceStored(let node, let life, let sequence):
            guard isAlive(node, life), !isWaitingForDisk(node, event) else { return }
            // The disk works on while the machine's processes do not.
            if options.sabotage != .forgetRingSequence { nodes[node].storedRingSequence = sequence }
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
        case .faultStrikes:
            guard isBreaking else { return }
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
        queue.push(event, at: max(nodes[node].pausedUntil, nodes[node].daemonSleepsUntil))
        return true
    }

    /// Keeps the end of a write for later when the disk hangs.
    private func isWaitingForDisk(_ node: Int, _ event: WorldEvent) -> Bool {
        if nodes[node].diskHangsUntil <= now { return false }
        queue.push(event, at: nodes[node].diskHangsUntil)
        return true
    }

    /// Hands an event to a node's messaging and performs what it asks for.
    func feed(_ node: Int, _ event: MessagingNode.Event) {
        guard nodes[node].messaging != nil else { return }
        if options.trace != nil { traceEvent(node, event) }
        effects.removeAll(keepingCapacity: true)
        let time = nodes[node].localTime(now)
        nodes[node].messaging?.receive(event, at: time, into: &effects)
        watchRing(node)
        let asked = effects
        for effect in asked { perform(effect, on: node) }
    }

    private func perform(_ effect: MessagingNode.Effect, on node: Int) {
        switch effect {
        case .send(let packet, let target):
            if let peer = nodes.firstIndex(where: { $0.id == target }) { transmit(packet, from: node, to: peer) }
        case .broadcast(let packet):
            var reachesAll = true
            for peer in nodes.indices where peer != node {
                if !transmit(packet, from: node, to: peer) { reachesAll = false }
            }
            if watchesRepetitions, packet.count > 3, packet[3] == 1 {
                repetitionChecker.sent(packet, reachesAll: reachesAll)
            }
        case .arm(let timer, let duration):
            let generation = nextGeneration()
            nodes[node].timers[timer] = generation
            schedule(
                .timerExpires(node: node, life: nodes[node].life, timer, generation: generation),
                after: nodes[node].worldDuration(duration))
        case .cancel(let timer): nodes[node].timers[timer] = nil
        case .storeRingSequence(let sequence):
            // One after the other, as a disk does.
            nodes[node].diskIsFreeAt = max(now, nodes[node].diskIsFreeAt) + diskDelay()
            schedule(
                .ringSequenceStored(node: node, life: nodes[node].life, sequence),
                after: nodes[node].diskIsFreeAt - now)
        case .deliver(let event, let processID): deliver(event, to: processID, on: node)
        case .synchronised(let membership):
            absenceChecker.synchronised(membership.ring, on: nodes[node].id, at: now)
        // For programs of corosync.
        case .deliverMessages, .deliverPiece, .quorumChanged, .flowControlChanged: break
        case .votingBegan(let ring, _): votingBegan(ring, on: node)
        case .storeExpectedVotes(let votes): nodes[node].storedExpectedVotes = votes
        case .administration(.reload, _):
            schedule(.configurationRead(node: node, life: nodes[node].life), after: .milliseconds(5))
        case .administration, .configurationVersion, .configurationOutdated: break
        case .report(let report): trace(node, "says \(report)")
        }
    }

    private var generationCounter: UInt32 = 0
    func nextGeneration() -> UInt32 {
        generationCounter &+= 1
        return generationCounter
    }

    private func diskDelay() -> Duration {
        let usual = generator.duration(in: .microseconds(100)...(.milliseconds(8)))
        guard adversity.hasSlowDisks, adversary.chance(0.3) else { return usual }
        return adversary.duration(in: usual...token * 3)
    }

    /// - Returns: whether it arrives.
    @discardableResult private func transmit(_ packet: [UInt8], from: Int, to: Int) -> Bool {
        outcome.packetCount += 1
        guard nodes[from].trustedLinks[to] else { return false }
        if hardship.isPresent, rejectsPackets(to, from: from) {
            let answer = WorldEvent.packetRejected(node: from, life: nodes[from].life, by: to)
            schedule(answer, after: .microseconds(200))
            return false
        }
        if adversity.actsInTheNetwork, isBreaking, adversary.chance(0.05) {
            seenPackets.note(.init(bytes: packet, from: from, to: to))
        }
        let (first, second) = network.arrivals(from: from, to: to, &generator)
        if let first { schedule(.packetArrives(node: to, from: from, packet), after: first) }
        if let second { schedule(.packetArrives(node: to, from: from, packet), after: second) }
        return first != nil
    }

    /// A machine that runs without a daemon, or at another address than the others know, says so.
    private func rejectsPackets(_ node: Int, from peer: Int) -> Bool {
        if nodes[node].rejectsUntil > now { return true }
        return !nodes[node].isUp && nodes[node].machine.isOn && network.isLinked(peer, node)
    }

    private func traceEvent(_ node: Int, _ event: MessagingNode.Event) {
        switch event {
        case .packetReceived(let packet, let sender):
            trace(
                node,
                "packet of type \(packet.dropFirst(3).first ?? 0) from \(sender?.description ?? "?"), \(packet.count) bytes"
            )
        case .started, .timerFired, .reachabilityChanged, .daemonMissing, .clientConnected, .clientDisconnected,
            .requested, .groupRequested, .ringSequenceStored, .quorumChangeRequested, .quorumDeviceRequested,
            .quorumRulesChanged, .probeRequested, .leaveRequested, .administered, .reconfigured, .newRingRequested:
            trace(node, "event \(event)")
        }
    }
}
