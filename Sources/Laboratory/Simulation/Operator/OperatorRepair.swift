internal import APIMessages
internal import Basics
internal import CIB
internal import CIBReading
internal import CorosyncConf
internal import ResourceManager
internal import XMLTree

/// The end of a run with a random operator, who puts everything back by safe means. The cluster must then recover.
struct OperatorRepair {
    /// The operator looks at the cluster this often, and takes the next step.
    private static let interval = Duration.seconds(4)
    private static let rounds = 20

    let cluster: SimulatedCluster
    let client: OperatorClient
    let hosts: SimulatedHosts
    let procedures: NodeProcedures
    let truth: TruthChecker

    func run() {
        hosts.repair()
        cluster.repairEverything()
        let start = cluster.now
        var (isRestored, isChecked) = (false, false)
        for _ in 0..<Self.rounds {
            if repairHosts(), repairNodeList(), let local = client.reachable.first {
                // The restored configuration and the cleanup would hide what the commands and faults have left behind.
                if !isChecked { checkPresentState() }
                isChecked = true
                if isRestored, isStable(), truth.checkWhenQuiet(within: .zero) {
                    cluster.outcome.settlingTime = cluster.now - start
                    truth.checkThatRefreshIsHarmless(client: client)
                    cluster.randomOperator?.outageChecker.finish(client: client)
                    cluster.isSending = false
                    cluster.checkReplicas()
                    cluster.ais?.finish()
                    return
                }
                restoreConfiguration(on: local) { isRestored = true }
            }
            cluster.advance(to: cluster.now + Self.interval)
        }
        for node in client.reachable.prefix(1) {
            cluster.trace(node, "has this CIB:\n\(cluster.nodes[node].manager?.core.document.root.formatted() ?? "")")
        }
        let text =
            "not stable \(cluster.now - start) after the operator began to repair everything: \(cluster.unsettled)"
        cluster.violations.append(.init(.convergence, at: cluster.now, text))
    }

    private func checkPresentState() {
        guard truth.checkWhenQuiet(within: .seconds(20)), cluster.options.seed.isMultiple(of: 3) else { return }
        // Among the random faults, the next one would hide nearly every failure that the cluster has overlooked.
        cluster.nodes.indices.forEach(cluster.breakResource)
        truth.checkWhenQuiet(within: .seconds(20))
    }

    /// Starts the daemons. A host that is cut off from its storage must reboot first. Returns whether all were running.
    private func repairHosts() -> Bool {
        hosts.repair()
        procedures.pushNewestFile()
        for node in cluster.nodes.indices where isCutOffUnnoticed(node) { cluster.powerOff(node) }
        let stopped = cluster.nodes.indices.filter { !cluster.nodes[$0].isUp && cluster.nodes[$0].file != nil }
        for node in stopped {
            // The daemon's error says to confirm that the host which ran as this node is down.
            if hosts.takeRefusal(of: node), let local = client.reachable.first {
                procedures.confirmDown(node, on: local)
                continue
            }
            let machine = cluster.nodes[node].machine
            if !machine.hasStorage || machine.needsReboot { cluster.powerOff(node) }
            cluster.start(node)
        }
        return stopped.isEmpty
    }

    /// guarantees.md: if the daemons that knew of a storage fencing have crashed, the node stays cut off until it is rebooted.
    private func isCutOffUnnoticed(_ node: Int) -> Bool {
        let host = cluster.nodes[node]
        guard !host.machine.hasStorage, let core = host.manager?.core else { return false }
        return core.document.recordedNodes.first { $0.nodeID == host.id }?.attributes["#node-unfenced"] != nil
            && host.manager?.followsCrash == true
            && !cluster.nodes.contains { $0.lastMember == host.fencedBy }
    }

    /// Lets a removed host join again, or sets up the witness. Returns whether there was nothing left to do.
    private func repairNodeList() -> Bool {
        guard let file = procedures.newestFile,
            let local = client.reachable.first(where: { file.lists(cluster.nodes[$0].id) })
        else { return false }
        if let missing = cluster.nodes.indices.first(where: { !file.lists(cluster.nodes[$0].id) }) {
            procedures.join(missing, on: local)
            return false
        }
        guard cluster.witness != nil, file.settings.witness == nil else { return true }
        procedures.setUpWitness(on: local)
        return false
    }

    private func restoreConfiguration(on local: Int, then completion: @escaping () -> Void) {
        guard let original = cluster.initialDocument() else { return }
        cluster.trace(local, "operator restores the original configuration")
        client.change(ConfigurationEdits.restore(original), on: local) { [cluster, client, truth] response in
            guard case .changed(_, isDurable: true, _) = response else { return }
            for name in cluster.nodes.indices.map(cluster.name) {
                client.send(.setAttribute(.init(node: name, name: "standby", value: nil, lifetime: .reboot)), to: local)
            }
            if let document = client.document(on: local) { truth.historyCleared(of: nil, in: document) }
            client.send(.cleanup(resource: nil, node: nil), to: local) { _ in completion() }
        }
    }

    /// Whether the cluster is settled, and stays so for as long as a monitor needs to notice anything.
    private func isStable() -> Bool {
        !cluster.advance(by: .milliseconds(100), atMost: .seconds(3)) {
            !cluster.isSettled || cluster.nodes.contains { !$0.machine.actions.isEmpty }
        }
    }
}
