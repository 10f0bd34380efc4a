internal import APIMessages
internal import Basics
internal import CIB
internal import CorosyncConf
internal import CorosyncServices
internal import Fencing
internal import Messaging
internal import ResourceManager
internal import WitnessProtocol

/// The commands that take several steps, without the checks that the real commands make between them. Each runs on the
/// host `local`.
final class NodeProcedures {
    private unowned let cluster: SimulatedCluster
    private let client: OperatorClient
    private let hosts: SimulatedHosts
    private var generator: SeededGenerator

    init(_ cluster: SimulatedCluster, _ client: OperatorClient, _ hosts: SimulatedHosts) {
        (self.cluster, self.client, self.hosts) = (cluster, client, hosts)
        generator = SeededGenerator(seed: cluster.options.seed ^ 0x7072_6F63)
    }

    // MARK: - Fencing

    /// `node clearstate`. The confirmation is true, because the operator has powered the host off first.
    func confirmDown(_ node: Int, on local: Int) {
        guard node != local, cluster.nodes[local].manager != nil else { return }
        let (incarnation, confirmer) = (cluster.nodes[local].incarnation, cluster.nodes[local].id)
        let name = cluster.name(node)
        var answeredAt: Instant?
        hosts.keepOff(node) { [unowned self] in
            // The guide says to keep a host off until its peer has reached the witness.
            let hasWitness = cluster.nodes[node].file?.settings.witness != nil
            guard !hasWitness || cluster.witness?.record?.owner == confirmer else { return false }
            return answeredAt.map { cluster.now - $0 > .seconds(2) }
                ?? (cluster.nodes[local].incarnation != incarnation)
        }
        let status = { [unowned self] in cluster.nodes[local].manager?.core.status }
        client.when({ status()?.memberNodes.contains { $0.name == name } != true }, within: .seconds(2)) {
            [unowned self] in
            guard cluster.nodes[local].incarnation == incarnation, let status = status() else { return }
            sendConfirmation(for: node, on: local, status) { [unowned self] in answeredAt = cluster.now }
        }
    }

    private func sendConfirmation(
        for node: Int, on local: Int, _ status: NodeStatus, then next: @escaping () -> Void
    ) {
        // In a pair, the operator accepts the loss of the changes that only that host has.
        if cluster.nodes[local].file?.nodes.count == 2 {
            cluster.cibChecker.forgetChanges(missingFrom: cluster.nodes[local].storedDocument)
            // If that host has run alone, its CIB can still win when it returns, over changes that are yet to be made.
            if cluster.nodes[node].storedLineage.reserved > cluster.nodes[local].storedLineage.reserved {
                cluster.cibChecker.ignoreLaterChanges()
            }
        }
        if status.isWaitingForAll, status.members.count + 1 == cluster.nodes[local].file?.nodes.count {
            cluster.feed(local, .quorumChangeRequested(.cancelWaitForAll))
        }
        client.send(.confirmFenced(node: cluster.name(node)), to: local) { if $0 != nil { next() } }
    }

    /// `fencing setup witness`.
    func setUpWitness(on local: Int) {
        guard let file = cluster.nodes[local].file, file.nodes.count == 2, let witness = cluster.witness else { return }
        let enable = { [client] in client.change(ConfigurationEdits.setWatchdogFencing(true), on: local) }
        guard file.settings.witness == nil else { return enable() }
        let id = witness.id ?? "witness-\(cluster.nextGeneration())"
        cluster.witness?.register(id)
        let change = file.change(.setWitness(SimulatedCorosyncFile.witness(id: id)))
        client.send(.changeFiles(change), to: local) { [unowned self] response in
            if response == .done { client.after(generator.time(upTo: 2), enable) }
        }
    }

    /// `fencing remove witness`.
    func removeWitness(on local: Int) {
        guard let file = cluster.nodes[local].file, file.settings.witness != nil else { return }
        client.change(ConfigurationEdits.setWatchdogFencing(false), on: local) { [unowned self] response in
            guard case .changed = response else { return }
            client.send(.changeFiles(file.change(.setWitness(nil))), to: local) { [unowned self] response in
                guard response == .done else { return }
                let isUnused = { [unowned self] in cluster.nodes[local].manager?.core.status.witness == nil }
                client.when(isUnused) { [unowned self] in if isUnused() { cluster.witness?.register(nil) } }
            }
        }
    }

    // MARK: - The node list

    /// `cluster remove`. If the daemon refuses, the node is stopped and the request is repeated.
    func remove(_ node: Int, on local: Int, mayStop: Bool = true) {
        let target = cluster.named(node)
        guard node != local, !hosts.retired.contains(local), let file = cluster.nodes[local].file, file.lists(target.id)
        else {
            return
        }
        client.send(.changeFiles(file.change(.remove(target))), to: local) { [unowned self] response in
            if response == .done { return forget(node, on: local, hadWitness: file.settings.witness != nil) }
            guard mayStop, case .refused(let failure) = response, failure.code == .invalid else { return }
            hosts.stop(node, then: .nothing)
            client.when({ [unowned self] in !cluster.nodes[node].isUp }) { [unowned self] in
                client.after(generator.time(upTo: 3)) { [unowned self] in remove(node, on: local, mayStop: false) }
            }
        }
    }

    private func forget(_ node: Int, on local: Int, hadWitness: Bool) {
        cluster.trace(node, "has been removed from the cluster")
        hosts.retired.insert(node)
        // guarantees.md: no member can tell a host that is off from one that has booted and is cut off.
        if cluster.nodes[node].isUp, cluster.qnetd != nil { cluster.powerOff(node) }
        client.change(ConfigurationEdits.delete(cluster.nodes[node].id), on: local)
        client.send(.forgetFencing(node: cluster.name(node)), to: local)
        guard hadWitness else { return }
        client.change(ConfigurationEdits.setWatchdogFencing(false), on: local)
        cluster.witness?.register(nil)
    }

    /// `cluster join` of a host that is not in the node list. It discards its old configuration, and gets a new node ID.
    func join(_ node: Int, on local: Int) {
        let host = cluster.nodes[node]
        guard node != local, !hosts.retired.contains(local), let file = cluster.nodes[local].file,
            !file.nodes.contains(where: { $0.name == cluster.name(node) })
        else { return }
        hosts.retired.insert(node)
        // A daemon whose cluster has gone may be unable to stop. The host's watchdog must not outlive it either.
        if host.isUp || host.watchdog.generation != nil { cluster.powerOff(node) }
        host.file = nil
        cluster.eraseDisk(node)
        let joiner = NamedNode(id: file.settings.unusedNodeID, name: cluster.name(node))
        let change = file.change(.add(joiner, addresses: [SimulatedCorosyncFile.address(joiner)]))
        client.send(.changeFiles(change), to: local) { [unowned self] response in
            guard response == .done, let changed = cluster.nodes[local].file else { return }
            push(changed, to: node)
            cluster.start(node)
        }
    }

    /// `corosync push` of the newest file to the hosts that it lists.
    func pushNewestFile() {
        guard let file = newestFile else { return }
        for node in cluster.nodes.indices { push(file, to: node) }
    }

    var newestFile: SimulatedCorosyncFile? { cluster.nodes.compactMap(\.file).max { $0.version < $1.version } }

    private func push(_ file: SimulatedCorosyncFile, to node: Int) {
        let host = cluster.nodes[node]
        guard let entry = file.nodes.first(where: { $0.name == cluster.name(node) }),
            host.file.map({ $0.version < file.version && entry.id == host.id }) ?? true
        else { return }
        host.id = entry.id
        hosts.retired.remove(node)
        hosts.install(file, on: node)
    }

    // MARK: - Rolling upgrades

    /// `cluster upgrade` of the given nodes. The new daemon may fail to start, and the operator may abort at any step.
    ///
    /// - Parameter drains: whether each node is put in standby. Otherwise the cluster is put in maintenance mode.
    func upgrade(_ nodes: ArraySlice<Int>, drains: Bool) {
        guard let node = nodes.first else { return }
        hold(node, true, drains: drains) { [unowned self] in
            step(of: node, drains: drains) { [unowned self] in
                hosts.setBroken(generator.chance(0.25), node)
                let incarnation = cluster.nodes[node].incarnation
                hosts.stop(node, then: drains && generator.chance(0.5) ? .reboot : .restart)
                let isBack = { [unowned self] in cluster.nodes[node].incarnation != incarnation }
                client.when(isBack, within: generator.time(upTo: 10)) { [unowned self] in
                    guard isBack() else { return abortUpgrade(of: node, drains: drains) }
                    step(of: node, drains: drains) { [unowned self] in
                        hold(node, false, drains: drains) { [unowned self] in upgrade(nodes.dropFirst(), drains: drains)
                        }
                    }
                }
            }
        }
    }

    private func step(of node: Int, drains: Bool, _ next: @escaping () -> Void) {
        client.after(generator.time(upTo: 3)) { [unowned self] in
            if generator.chance(0.1) { abortUpgrade(of: node, drains: drains) } else { next() }
        }
    }

    /// `cluster upgrade --abort`, which may follow the command's advice to fence a node that is down.
    private func abortUpgrade(of node: Int, drains: Bool) {
        cluster.trace(node, "operator aborts the upgrade")
        let release = { [unowned self] in
            hold(node, false, drains: drains) {}
            client.after(generator.time(upTo: 15)) { [unowned self] in
                hosts.setBroken(false, node)
                cluster.start(node)
            }
        }
        guard !cluster.nodes[node].isUp, let local = client.reachable.first, generator.chance(0.5) else {
            return release()
        }
        client.send(.fence(node: cluster.name(node), action: .reboot), to: local) { _ in release() }
    }

    private func hold(_ node: Int, _ isOn: Bool, drains: Bool, then next: @escaping () -> Void) {
        guard let local = client.reachable.first(where: { !hosts.retired.contains($0) }) else { return }
        let edit =
            drains
            ? ConfigurationEdits.set("standby", "\(isOn)", of: cluster.named(node))
            : ConfigurationEdits.setOption("maintenance-mode", "\(isOn)")
        client.change([edit], on: local) { if case .changed = $0 { next() } }
    }
}
