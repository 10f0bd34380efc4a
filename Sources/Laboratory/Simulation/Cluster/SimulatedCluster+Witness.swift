internal import Basics
internal import CorosyncConf
internal import CorosyncServices
internal import Fencing
internal import Messaging
internal import ResourceManager
internal import WitnessProtocol

/// The witness of a simulated pair, and the network between it and the nodes.
struct SimulatedWitness {
    static let timeouts = WitnessTimeouts(watchdog: .seconds(1))
    static let firstID = "simulated"

    var generator: SeededGenerator
    /// Whether the cluster has a fence device as well.
    let hasFenceDevice: Bool
    /// The ID under which the cluster is registered, if it is. Requests with any other ID fail.
    private(set) var id: String? = firstID
    var record: WitnessRecord?
    /// An earlier record, to be restored from a backup.
    var backup: WitnessRecord?
    /// Until when each node cannot reach the witness.
    var unreachableUntil = [Instant.origin, .origin]
    /// What each node has on its own disk.
    var memories = [WitnessMemory(), WitnessMemory()]
    /// When the stop operations end that the simulator has made fail.
    var failingStopEnds: [Instant] = []

    init(seed: UInt64) {
        generator = SeededGenerator(seed: seed ^ 0x7769_746E)
        hasFenceDevice = generator.chance(0.3)
    }

    /// Registers the cluster under another ID, or unregisters it. Either deletes its record.
    mutating func register(_ newID: String?) {
        if newID != id { (id, record, backup) = (newID, nil, nil) }
    }

    /// Returns the time that a packet takes, or `nil` if it is lost. Some packets arrive after several takeovers.
    mutating func delay(of node: Int, at now: Instant, isFaulty: Bool) -> Duration? {
        if isFaulty, now < unreachableUntil[node] || generator.chance(0.03) { return nil }
        let longest: Duration = isFaulty && generator.chance(0.05) ? .seconds(8) : .milliseconds(40)
        return generator.duration(in: .microseconds(100)...longest)
    }
}

// Pairs that rely on a witness and their watchdogs.
extension SimulatedCluster {
    func witnessConfiguration(_ node: Int) -> WitnessConfiguration? {
        guard witness != nil, let peer = nodeList(of: node).first(where: { $0.id != nodes[node].id }) else {
            return nil
        }
        let usual = WitnessSettings(location: .directory("/witness"), id: SimulatedWitness.firstID)
        let settings = if let file = nodes[node].file { file.settings.witness } else { Optional(usual) }
        return settings.map { WitnessConfiguration(settings: $0, token: token, peer: peer.id) }
    }

    func witnessStart(_ node: Int) -> WitnessStart {
        var start = WitnessStart()
        guard let witness else { return start }
        start.configuration = witnessConfiguration(node)
        start.memory = witness.memories[node]
        start.author = UInt64(nextGeneration())
        start.wasLeftArmed = nodes[node].watchdog.wasLeftArmed
        start.machine = UInt32(truncatingIfNeeded: nodes[node].identity.machine)
        return start
    }

    func perform(_ task: WitnessTask, on node: Int) {
        switch task {
        case .exchange(let number, let request, let settings):
            step(on: node, after: .seconds(1)) { [unowned self] in
                self.feedDaemon(node, .witness(.failed(number, reason: "no reply")))
            }
            // The client sends each request several times.
            for attempt in 0..<2 {
                send(request, number: number, as: settings.id, from: node, after: .milliseconds(150) * attempt)
            }
        case .store(let number, let memory):
            let start = max(now, nodes[node].diskIsFreeAt, nodes[node].diskHangsUntil)
            nodes[node].diskIsFreeAt = start + .milliseconds(3)
            step(on: node, after: nodes[node].diskIsFreeAt - now) { [unowned self] in
                self.witness?.memories[node] = memory
                self.feedDaemon(node, .witness(.memoryStored(number)))
            }
        case .problemChanged(let problem):
            trace(node, "has the witness problem \(problem ?? "none")")
            step(on: node, after: .zero) { [unowned self] in
                self.feedManager(node, .messaging(.failureDetection(.witnessProblem(problem))))
            }
        case .leave: step(on: node, after: .zero) { [unowned self] in self.endDaemon(node, .shutDown) }
        }
    }

    /// Starts the last part of a clean shutdown, in which a node hands over to its peer.
    func handOver(_ node: Int) {
        nodes[node].manager = nil
        step(on: node, after: .seconds(2)) { [unowned self] in self.endDaemon(node, .shutDown) }
        feedDaemon(node, .witness(.shutdownRequested))
    }

    /// Runs `work` later, when the node is not paused, unless its daemon has exited by then.
    func step(on node: Int, after delay: Duration, _ work: @escaping () -> Void) {
        schedule(.daemonStep(node: node, incarnation: nodes[node].incarnation, work), after: delay)
    }

    private func send(_ request: WitnessRequest, number: UInt64, as id: String, from node: Int, after wait: Duration) {
        guard let delay = witness?.delay(of: node, at: now, isFaulty: isInFaultPhase) else { return }
        let incarnation = nodes[node].incarnation
        let arrive = { [unowned self] in
            guard witness?.id == id else { return }
            var record = request.applied(to: witness?.record)
            if options.selfTest == .acceptEveryClaim, case .replace(_, let new) = request { record = new }
            if record != witness?.record { traceCluster("the witness holds \(record.map { "\($0)" } ?? "nothing")") }
            witness?.record = record
            guard let delay = witness?.delay(of: node, at: now, isFaulty: isInFaultPhase) else { return }
            let reply = { [unowned self] in feedDaemon(node, .witness(.replied(number, record))) }
            schedule(.daemonStep(node: node, incarnation: incarnation, reply), after: delay)
        }
        schedule(.application(arrive), after: wait + delay)
    }

    /// Sometimes cuts one or both nodes off from the witness, or makes it lose its state.
    func disturbWitness() {
        guard var witness else { return }
        defer { self.witness = witness }
        let until = now + witness.generator.duration(in: .milliseconds(200)...(.seconds(5)))
        switch witness.generator.below(25) {
        case 0, 1: witness.unreachableUntil = [until, until]
        case 2...4: witness.unreachableUntil[witness.generator.below(2)] = until
        case 5: witness.record = nil
        case 6:
            witness.record = witness.backup
            witness.record?.isRestored = true
        case 7...12: return witness.backup = witness.record
        default: return
        }
        traceCluster("the witness holds \(witness.record as Any), and is unreachable until \(witness.unreachableUntil)")
    }

    /// Takes a node out of a stable pair, and checks that the right node recovers all resources. In a network partition,
    /// that is the one with more resources.
    func surviveLossWithWitness() -> Bool {
        guard let isPartition = witness?.generator.chance(0.5), var loser = witness?.generator.below(2) else {
            return true
        }
        // A shutdown or a failed stop that is left over from the fault phase would take out the other node too. After a
        // lost request to the witness, the record can take over two seconds to open.
        if nodes.contains(where: \.isAskedToStop) || witness?.record?.owner != nil
            || witness?.failingStopEnds.contains(where: { now - $0 < token }) == true
        {
            advance(to: now + .seconds(3))
            guard waitUntilSettled(for: .seconds(2)) != nil else { return false }
        }
        // Like a BMC that has lost power together with its node, a fence device must not hold up the recovery.
        deviceIsBrokenUntil = now + .seconds(60)
        let counts = nodes.map(\.machine.active.count)
        if isPartition { loser = counts[0] >= counts[1] ? 1 : 0 } else { powerOff(loser) }
        isolate(loser, .seconds(10))
        let (winner, incarnation) = (nodes[1 - loser], nodes[1 - loser].incarnation)
        let hasRecovered = advance(by: .milliseconds(50), atMost: .seconds(10)) {
            winner.machine.active.count == resourceCount && winner.messaging?.node.quorumView?.witness == .peerDown
        }
        guard hasRecovered, winner.incarnation == incarnation else {
            violations.append(
                .init(.convergence, at: now, "\(winner.id) does not recover all resources alone: \(unsettled)"))
            return false
        }
        advance(to: now + .seconds(2))
        repairEverything()
        return waitUntilSettled(for: .seconds(2)) != nil
    }

    /// Checks that a node counts its peer as down only if that peer runs nothing.
    func checkWitness(_ view: QuorumView, on node: Int) {
        guard !options.hasOperator, view.witness?.isPeerDown == true, case let running = nodes[1 - node].machine.active
        else { return }
        activityChecker.met(nodes[1 - node].id, running: running)
        if running.isEmpty { return outcome.fencingCount += 1 }
        violations.append(
            .init(.fencedMeansOff, at: now, "\(nodes[node].id) counts its peer as down while it runs \(running)"))
    }
}
