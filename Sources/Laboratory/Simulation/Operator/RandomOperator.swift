internal import APIMessages
internal import Basics
internal import CIB
internal import Fencing
internal import Messaging
internal import ResourceManager
internal import XMLTree

/// An administrator who gives random commands while faults happen.
///
/// Each command is sent as the requests that the real command sends, but without its checks, because the daemon must
/// enforce the rules. The operator never forces, never turns fencing off, and never gives a false confirmation. Each run
/// uses its own selection of commands, so that rare combinations of a few of them are frequent in some runs.
///
/// - Source: Groce et al., "Swarm Testing", ISSTA 2012.
final class RandomOperator {
    private typealias Edits = ConfigurationEdits

    let hosts: SimulatedHosts
    let client: OperatorClient
    let outageChecker: OutageChecker
    private unowned let cluster: SimulatedCluster
    private let procedures: NodeProcedures
    private let truth: TruthChecker
    private var generator: SeededGenerator
    private let commands: [OperatorCommand]
    private let longestPause: Int
    private var backups: [CIBDocument] = []
    private var reversals: [CIBOperation] = []

    init(_ cluster: SimulatedCluster) {
        self.cluster = cluster
        (hosts, client) = (SimulatedHosts(cluster), OperatorClient(cluster))
        outageChecker = OutageChecker(cluster)
        procedures = NodeProcedures(cluster, client, hosts)
        truth = TruthChecker(cluster)
        var generator = SeededGenerator(seed: cluster.options.seed ^ 0x6F70_6572)
        let subjects = generator.shuffled(OperatorCommand.subjects).prefix(3 + generator.below(6))
        commands = cluster.options.operatorCommands ?? subjects.flatMap { [generator.pick($0), generator.pick($0)] }
        longestPause = generator.pick([1, 2, 3])
        self.generator = generator
    }

    /// Gives commands and injects faults until the fault phase ends.
    func begin() {
        let file = SimulatedCorosyncFile(
            nodes: cluster.nodes.indices.map(cluster.named), device: cluster.votes.device,
            hasWitness: cluster.witness != nil)
        for host in cluster.nodes { host.file = file }
        client.after(.seconds(2)) { [unowned self] in act() }
        outageChecker.begin()
        scheduleFault()
        reportConnectivity()
    }

    /// Abandons the commands in progress, repairs everything, and checks that the cluster recovers.
    func repair() {
        client.interrupt()
        OperatorRepair(cluster: cluster, client: client, hosts: hosts, procedures: procedures, truth: truth).run()
        guard cluster.outcome.settlingTime != nil else { return }
        var checker = SurvivalChecker(cluster, client, hosts)
        checker.run(configurations: backups)
    }

    /// Sets or deletes an attribute now and then, as an agent does, so that resources move without a command.
    private func reportConnectivity() {
        client.after(generator.time(upTo: 10)) { [unowned self] in
            let (node, value) = (generator.below(cluster.nodes.count), generator.pick(["1", nil]))
            let change = NodeAttributeChange(
                node: cluster.name(node), name: Edits.connectivity, value: value, lifetime: .reboot)
            client.send(.setAttribute(change), to: node)
            reportConnectivity()
        }
    }

    private func scheduleFault() {
        client.after(generator.duration(in: cluster.faultInterval)) { [unowned self] in
            hosts.injectFault(on: generator.below(cluster.nodes.count))
            scheduleFault()
        }
    }

    private func act() {
        client.after(generator.time(upTo: longestPause)) { [unowned self] in act() }
        let command = generator.pick(commands)
        let (node, resource) = (generator.below(cluster.nodes.count), generator.pick(cluster.resources))
        give(command, node, resource)
        guard let counterpart = command.counterpart, generator.chance(0.85) else { return }
        client.after(generator.time(upTo: generator.pick([3, 12]))) { [unowned self] in
            give(counterpart, node, resource)
        }
    }

    /// Gives a command on a random host. The command uses whichever of `node` and `resource` it needs.
    private func give(_ command: OperatorCommand, _ node: Int, _ resource: String) {
        let reachable = client.reachable.filter { !hosts.retired.contains($0) }
        let local = reachable.isEmpty ? node : generator.pick(reachable)
        let (target, document) = (cluster.named(node), client.document(on: local))
        let isRenamed = document?.section(.resources)?.firstDescendant(id: Edits.otherName(of: resource)) != nil
        let resource = isRenamed ? Edits.otherName(of: resource) : resource
        cluster.trace(local, "operator runs: \(command.rawValue) (\(target.name), \(resource))")
        cluster.outcome.commandCount += 1
        func change(_ operations: CIBOperation...) { self.change(operations, on: local) }
        func send(_ request: ClientRequest) { client.send(request, to: local) }
        switch command {
        case .maintenanceOn, .maintenanceOff:
            change(Edits.setOption("maintenance-mode", "\(command == .maintenanceOn)"))
        case .nodeMaintenance, .nodeReady: change(Edits.set("maintenance", "\(command != .nodeReady)", of: target))
        case .nodeStandby, .nodeOnline: change(Edits.set("standby", "\(command == .nodeStandby)", of: target))
        case .nodeStatusAttribute:
            let (name, value) = (generator.pick(["standby", Edits.connectivity]), generator.pick(["1", "1", nil]))
            send(.setAttribute(.init(node: target.name, name: name, value: value, lifetime: .reboot)))
        case .nodeFence: send(.fence(node: target.name, action: generator.pick([.reboot, .reboot, .off])))
        case .fencingTest: send(.fence(node: target.name, action: .reboot, isFencingTest: true))
        case .nodeClearState: procedures.confirmDown(node, on: local)
        case .nodeDelete: self.change(Edits.delete(target.id), on: local)
        case .resourceMaintenance: change(Edits.set("maintenance", "\(generator.chance(0.5))", of: resource))
        case .resourceUnmanage, .resourceManage:
            change(Edits.set("is-managed", "\(command == .resourceManage)", of: resource))
        case .resourceStop: change(Edits.set("target-role", "Stopped", of: resource))
        case .resourceStart: change(Edits.set("target-role", "Started", of: resource))
        case .resourceRestart:
            give(.resourceStop, node, resource)
            client.after(generator.time(upTo: 1)) { [unowned self] in give(.resourceStart, node, resource) }
        case .resourceDemote: change(Edits.set("target-role", "Unpromoted", of: MachineState.replicated))
        case .resourcePromote: change(Edits.set("target-role", "Promoted", of: MachineState.replicated))
        case .resourceMove, .resourceBan:
            change(Edits.locate(resource, on: target.name, isBan: command == .resourceBan))
        case .resourceClear: change(Edits.clear(resource))
        case .resourceCleanup, .resourceRefresh:
            let (id, name) = (generator.pick([resource, nil]), generator.pick([target.name, nil]))
            if let document { truth.historyCleared(of: id, in: document) }
            send(command == .resourceCleanup ? .cleanup(resource: id, node: name) : .refresh(resource: id, node: name))
        case .resourceMeta:
            let (name, values) = generator.pick(Edits.metaAttributes)
            change(Edits.set(name, generator.pick(values), of: resource))
        case .resourceParameter:
            change(Edits.set("state", "\(generator.below(3))", of: resource, in: "instance_attributes"))
        case .configureDelete: self.change(Edits.delete(resource), on: local)
        case .configureRename: if resource != MachineState.replicated { self.change(Edits.rename(resource), on: local) }
        case .configurePrimitive: change(.create(Edits.definition(of: resource), in: .section(.resources)))
        case .configureProperty:
            let (name, values) = generator.pick(Edits.options)
            let value = generator.pick(values)
            cluster.trace(local, "operator sets \(name)=\(value)")
            change(Edits.setOption(name, value))
        case .configureLoad: if !backups.isEmpty { self.change(Edits.restore(generator.pick(backups)), on: local) }
        case .historyUndo: if !reversals.isEmpty { change(generator.pick(reversals.suffix(4))) }
        case .clusterStop: stop(node)
        case .clusterStart: cluster.start(node)
        case .clusterRestart: for each in selection(node) { hosts.stop(each, then: .restart) }
        case .reboot: hosts.stop(node, then: .reboot)
        case .clusterUpgrade:
            procedures.upgrade(generator.shuffled(Array(cluster.nodes.indices))[...], drains: generator.chance(0.5))
        case .clusterRemove: procedures.remove(node, on: local)
        case .clusterJoin: procedures.join(node, on: local)
        case .corosyncPush: procedures.pushNewestFile()
        case .fencingSetup: setUpFencing(on: local)
        // Without a fence device, this would turn fencing off.
        case .fencingRemove: if cluster.hasFenceDevice { procedures.removeWitness(on: local) }
        }
    }

    /// Returns the node or, as with `--all`, all nodes.
    private func selection(_ node: Int) -> [Int] { generator.chance(0.15) ? Array(cluster.nodes.indices) : [node] }

    /// `cluster stop` sends a request to the local daemon, and `systemctl stop` a signal.
    private func stop(_ node: Int) {
        for each in selection(node) {
            hosts.stop(each, then: .nothing, through: generator.chance(0.5) ? client : nil)
            if each != node { client.after(generator.time(upTo: 12)) { [unowned self] in cluster.start(each) } }
        }
    }

    private func setUpFencing(on local: Int) {
        procedures.setUpWitness(on: local)
        guard cluster.hasFenceDevice else { return }
        let delay = generator.pick(OperatedSite.fencingDelays)
        change([.replace(cluster.fenceDevice(delay: delay), in: .section(.resources))], on: local)
    }

    private func change(_ operations: [CIBOperation], on local: Int) {
        // A host that has just joined has no configuration yet. Restoring that would turn fencing off.
        guard let document = client.document(on: local), CIBChecker.isConfigured(document) else { return }
        backups.append(document)
        if commands.contains(.historyUndo), let reversal = Edits.undo(operations, of: document) {
            reversals.append(reversal)
        }
        client.change(operations, on: local)
    }
}
