internal import APIMessages
internal import Basics
internal import CIB
internal import CRMCommands
internal import CorosyncConf
internal import ResourceManager
internal import Scheduler
internal import XMLTree

/// Checks that `check survive` foretells what the loss of a node does.
///
/// A prediction holds only if nothing else goes wrong, so this runs after the cluster has recovered from the random
/// faults. It restores one of the configurations that the operator had made, may stop a node, asks the command's own code,
/// takes a node's power away, and then looks at what runs on the hosts.
struct SurvivalChecker {
    /// How long nothing may change before the cluster counts as quiet. A monitor notices anything within that time.
    private static let calm = Duration.seconds(4)
    /// How long a failover may take. The longest wait is that for a watchdog behind a quorum device.
    private static let patience = Duration.seconds(90)

    private let cluster: SimulatedCluster
    private let client: OperatorClient
    private let hosts: SimulatedHosts
    private var generator: SeededGenerator
    /// Whether the clone had a promoted instance before the fault.
    private var wasPromoted = false

    init(_ cluster: SimulatedCluster, _ client: OperatorClient, _ hosts: SimulatedHosts) {
        (self.cluster, self.client, self.hosts) = (cluster, client, hosts)
        generator = SeededGenerator(seed: cluster.options.seed ^ 0x7375_7276)
    }

    /// Makes one trial, unless the chosen configuration is refused or never lets the cluster come to rest.
    mutating func run(configurations: [CIBDocument]) {
        guard let original = cluster.initialDocument() else { return }
        let hasBMC = cluster.hasFenceDevice && cluster.site?.fencesStorageOnly == false && generator.chance(0.6)
        guard configure(generator.pick(configurations + [original]), hasBMC: hasBMC) else { return }
        if generator.chance(0.2) {
            let node = generator.below(cluster.nodes.count)
            hosts.setBroken(true, node)
            hosts.stop(node, then: .nothing)
        }
        guard waitUntilQuiet(), !client.reachable.isEmpty else { return }
        let (victim, losesBMC) = (generator.pick(client.reachable), hasBMC && generator.chance(0.6))
        guard let prediction = predict(lossOf: victim, withPower: losesBMC) else { return }
        let fault = "\(cluster.name(victim)) \(losesBMC ? "loses power with its BMC" : "crashes")"
        cluster.trace(victim, "check survive predicts, if \(fault): \(prediction.sorted { $0.key < $1.key })")
        cluster.outcome.predictionCount += 1
        wasPromoted = cluster.nodes.contains { $0.machine.runs(MachineState.replicated) }
        hosts.setBroken(true, victim)
        if losesBMC { cluster.deviceIsBrokenUntil = cluster.now + .seconds(3600) }
        cluster.powerOff(victim)
        // A resource that is predicted to stay down must be given the time to prove that wrong.
        let isDownExpected = prediction.values.contains(false) && !client.reachable.isEmpty
        cluster.advance(to: cluster.now + .seconds(isDownExpected ? 15 : 2))
        let end = cluster.now + Self.patience
        while cluster.now < end, !mistakes(in: prediction).isEmpty || !holds(prediction) {
            cluster.advance(to: cluster.now + .seconds(1))
        }
        for resource in mistakes(in: prediction) {
            let claim = prediction[resource] == true ? "survives, but it is down" : "stops, but it runs"
            cluster.violations.append(
                .init(.truePredictions, at: cluster.now, "if \(fault), check survive says that \(resource) \(claim)"))
        }
    }

    /// Returns whether the change was accepted.
    private func configure(_ document: CIBDocument, hasBMC: Bool) -> Bool {
        var edits = ConfigurationEdits.restore(document)
        if hasBMC { edits.append(.modify(XMLElement("primitive", ["id": "fence", "type": "fence_ipmilan"]))) }
        var isAccepted: Bool?
        cluster.trace(0, "operator restores version \(document.version) to try check survive")
        client.change(edits, on: 0) { if case .changed = $0 { isAccepted = true } else { isAccepted = false } }
        cluster.advance(by: .milliseconds(100), atMost: .seconds(20)) { isAccepted != nil }
        return isAccepted == true
    }

    private func predict(lossOf victim: Int, withPower: Bool) -> [String: Bool]? {
        guard let core = cluster.nodes[victim].manager?.core, let file = cluster.nodes[victim].file,
            let input = cluster.toolInput(on: victim, at: cluster.wallTime(on: victim))
        else { return nil }
        let isPowerConsidered = withPower && cluster.options.selfTest != .ignorePowerLoss
        var settings = file.settings
        settings.resources.fencesByWatchdog = cluster.watchdogFencingTimeouts != nil
        let prediction = predictSurvivors(
            ofLosing: cluster.name(victim), withPower: isPowerConsidered, input, settings, core.status)
        var failed: Set<String> = []
        core.document.status.forEachDescendant {
            if let failure = $0["name"].flatMap(FailureAttribute.parse) { failed.insert(String(failure.resource)) }
        }
        // All nodes share the simulated device, so a survivor without quorum then cannot fence itself either.
        let failsAtSuicide =
            withPower && core.document.configuration.firstDescendant(id: "no-quorum-policy")?["value"] == "suicide"
        return prediction.filter { resource, survives in
            // The cluster retries a resource where it has failed, but no prediction can count on that.
            (survives || !failed.contains(resource) && !failsAtSuicide)
                // What a stopped daemon has left running is beyond the cluster's knowledge.
                && !cluster.nodes.contains { !$0.isUp && runs(resource, on: $0.machine, inAnyRole: true) }
        }
    }

    /// Returns the resources whose state on the hosts contradicts the prediction.
    private func mistakes(in prediction: [String: Bool]) -> [String] {
        prediction.keys.sorted().filter { resource in
            // The prediction for a clone is about its promoted instance, if it had one.
            cluster.nodes.contains { $0.machine.hasStorage && runs(resource, on: $0.machine, inAnyRole: !wasPromoted) }
                != prediction[resource]
        }
    }

    private func runs(_ resource: String, on machine: MachineState, inAnyRole: Bool) -> Bool {
        machine.runs(resource) || inAnyRole && resource == MachineState.replicated && machine.hasReplica
    }

    /// Returns whether the prediction stays true for a while.
    private func holds(_ prediction: [String: Bool]) -> Bool {
        !cluster.advance(by: .milliseconds(250), atMost: Self.calm) { !mistakes(in: prediction).isEmpty }
    }

    private func waitUntilQuiet() -> Bool {
        func versions() -> [CIBVersion?] { cluster.nodes.map { $0.manager?.core.document.version } }
        return (0..<10).contains { _ in
            let before = versions()
            cluster.advance(to: cluster.now + Self.calm)
            return versions() == before
                && cluster.nodes.compactMap(\.manager?.core.status).allSatisfy {
                    $0.phase == .member && $0.activity == .idle && $0.fencing.isEmpty
                }
        }
    }
}
