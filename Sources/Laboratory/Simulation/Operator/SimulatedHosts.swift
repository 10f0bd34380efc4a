internal import APIMessages
internal import Basics
internal import CorosyncConf
internal import CorosyncServices
internal import Messaging
internal import ResourceManager

/// What surrounds the daemons of a cluster with a random operator: the service manager, the power button, corosync.conf
/// and the faults that separate a host from its daemon.
final class SimulatedHosts {
    /// What the service manager does once a daemon has stopped.
    enum Sequel { case nothing, restart, reboot }

    /// A virtual machine that was cut off for good when a clone took its address. Its resources keep running until it
    /// is powered off.
    private struct Original {
        let node: Int
        let machine: MachineState
        let watchdog: UInt32?
    }

    private unowned let cluster: SimulatedCluster
    private var generator: SeededGenerator
    private var sequels: [Int: Sequel] = [:]
    /// The hosts on which the daemon cannot start, for example because a package is broken.
    private var broken: Set<Int> = []
    /// For each host that the operator keeps powered off, the condition on which it may be powered on.
    private var keptOff: [(node: Int, isOver: () -> Bool)] = []
    /// The hosts whose daemon has exited because another host may be running as the same node.
    private var refused: Set<Int> = []
    /// The hosts that have been removed from the cluster. As `cluster remove` advises, the operator discards their
    /// configuration before a daemon can start there again.
    var retired: Set<Int> = []
    private var originals: [Original] = []

    init(_ cluster: SimulatedCluster) {
        self.cluster = cluster
        generator = SeededGenerator(seed: cluster.options.seed ^ 0x686F_7374)
    }

    // MARK: - The service manager

    /// Powers a host on if that is allowed, and returns whether its daemon starts.
    func boot(_ node: Int) -> Bool {
        keptOff.removeAll { $0.isOver() }
        if keptOff.contains(where: { $0.node == node }) {
            cluster.schedule(.machineStarts(node: node), after: .milliseconds(500))
            return false
        }
        cluster.nodes[node].machine.isOn = true
        sequels[node] = nil
        refused.remove(node)
        if retired.contains(node) { cluster.nodes[node].file = nil }
        // Only running daemons remember which host a node had, so a new one could not recognize a clone.
        originals.removeAll { $0.node != node }
        return cluster.nodes[node].file != nil && !broken.contains(node)
    }

    /// Asks a daemon to shut down, with a request from `client` or else with SIGTERM.
    func stop(_ node: Int, then sequel: Sequel, through client: OperatorClient? = nil) {
        guard cluster.nodes[node].isUp else { return perform(sequel, on: node) }
        sequels[node] = sequel
        guard let client else { return cluster.stopCleanly(node, .zero) }
        let wasAsked = cluster.nodes[node].isAskedToStop
        cluster.nodes[node].isAskedToStop = true
        client.send(node.isMultiple(of: 2) ? .shutDown : .shutDownLast, to: node) { [unowned self] response in
            if case .refused = response { cluster.nodes[node].isAskedToStop = wasAsked }
        }
    }

    /// Does what follows the exit of a daemon.
    ///
    /// - Source: `Node.receive`, and `Restart` and `RestartPreventExitStatus` in the daemon's systemd unit.
    func daemonExited(on node: Int, _ reason: ExitReason) {
        switch (reason, sequels.removeValue(forKey: node)) {
        case (.fenced(_, resetsMachine: true), _): cluster.crashFor(generator.time(upTo: 3), node)
        case (_, let sequel?): perform(sequel, on: node)
        case (.shutDown, nil), (.shutDownBeforeJoining, nil), (.failed, nil): perform(.restart, on: node)
        case (.duplicateHost, nil): refused.insert(node)
        case (.fenced, nil), (.incompatible, nil): break
        }
    }

    private func perform(_ sequel: Sequel, on node: Int) {
        switch sequel {
        case .nothing: break
        case .restart: cluster.schedule(.machineStarts(node: node), after: generator.time(upTo: 2))
        case .reboot:
            // Services that the daemon has left running stop only at the end of the host's shutdown.
            let boot = cluster.nodes[node].machine.powerCycle
            let reset = { [unowned self] in
                if cluster.nodes[node].machine.powerCycle == boot { cluster.crashFor(generator.time(upTo: 4), node) }
            }
            cluster.schedule(.application(reset), after: generator.time(upTo: generator.chance(0.3) ? 8 : 1))
        }
    }

    /// Returns whether the host's last daemon was refused as a duplicate, and forgets that.
    func takeRefusal(of node: Int) -> Bool { refused.remove(node) != nil }

    func setBroken(_ isBroken: Bool, _ node: Int) {
        if isBroken { broken.insert(node) } else { broken.remove(node) }
    }

    /// Powers a host off, and keeps it off until `isOver` holds or the faults end.
    func keepOff(_ node: Int, until isOver: @escaping () -> Bool) {
        powerOffOriginals(of: node)
        cluster.crashFor(generator.time(upTo: 8), node)
        keptOff.append((node, isOver))
    }

    /// Removes every obstacle to starting the daemons.
    func repair() {
        (broken, keptOff, originals) = ([], [], [])
    }

    // MARK: - corosync.conf

    /// Carries out a `changeFiles` effect, as `Node.changeFiles` does.
    func changeFiles(_ request: ClusterFileRequest, on node: Int) {
        let write = { [unowned self] in
            var refusal: String?
            do throws(ClusterFileFailure) {
                let changed = try cluster.nodes[node].file?.applying(request.change)
                if let changed, !request.isDryRun { install(changed, on: node) }
            } catch { refusal = "\(error)" }
            cluster.scheduleForManager(node, .input(.filesChanged(request, refusal: refusal)))
        }
        cluster.schedule(
            .daemonStep(node: node, incarnation: cluster.nodes[node].incarnation, write), after: .milliseconds(5))
    }

    /// Writes corosync.conf, and reloads it if the daemon is running.
    func install(_ file: SimulatedCorosyncFile, on node: Int) {
        cluster.trace(node, "has version \(file.version) of corosync.conf, with \(file.nodes.map(\.name))")
        cluster.nodes[node].file = file
        let reloaded = MessagingDaemon.Reloaded(
            map: cluster.configurationMap, ring: cluster.ringSettings(node), quorum: cluster.quorumRules(node),
            version: file.version)
        cluster.feedDaemon(node, .reloaded(reloaded, requester: 0))
        cluster.feedDaemon(node, .witness(.configured(cluster.witnessConfiguration(node))))
        cluster.scheduleForManager(node, .input(.watchdogConfigured(cluster.watchdogLimits(of: node))))
        cluster.scheduleForManager(node, .input(.nodesConfigured(file.nodes)))
        cluster.ais?.nodesConfigured(on: node)
        cluster.updateLinks()
    }

    // MARK: - Faults

    /// Injects a fault that affects a daemon and its host differently.
    func injectFault(on node: Int) {
        cluster.outcome.faultCount += 1
        switch generator.below(15) {
        case 0, 1: cluster.isolate(node, generator.time(upTo: 10))
        case 2:
            // The host's BMC is on the same switch.
            let duration = generator.time(upTo: 10)
            cluster.deviceIsBrokenUntil = max(cluster.deviceIsBrokenUntil, cluster.now + duration)
            cluster.isolate(node, duration)
        case 3: cluster.crashFor(generator.time(upTo: 10), node)
        case 4: stop(node, then: .restart)
        case 7, 12: cluster.breakResource(node)
        case 13, 14:
            // The node wakes up before it can be fenced.
            let duration = generator.time(upTo: 6)
            cluster.deviceIsBrokenUntil = max(cluster.deviceIsBrokenUntil, cluster.now + duration + .seconds(1))
            cluster.pause(node, duration)
        case 5 where cluster.site?.hasClonedHosts == true, 6 where cluster.site?.hasClonedHosts == true: clone(node)
        default:
            guard cluster.nodes[node].isUp else { return }
            cluster.stopDaemon(node)
            let absence = generator.time(upTo: generator.chance(0.8) ? 1 : 10)
            cluster.schedule(.machineStarts(node: node), after: absence)
        }
    }

    /// Returns how long a start, stop, promotion or demotion takes, and may schedule a fault for that time.
    func beginAction(on node: Int, usually usual: Duration) -> Duration {
        guard let site = cluster.site else { return usual }
        let duration = generator.chance(site.slowShare) ? generator.time(upTo: site.longestAction) : usual
        guard generator.chance(site.interruptedShare) else { return duration }
        let interrupt = { [unowned self] in if cluster.isInFaultPhase { injectFault(on: node) } }
        cluster.schedule(.application(interrupt), after: generator.duration(in: .zero...duration))
        return duration
    }

    func drawFate() -> RunningActions.Fate { generator.pick([.killed, .killed, .delegated, .delegated, .survives]) }

    /// Returns `true` with the given probability.
    func chance(_ probability: Double) -> Bool { generator.chance(probability) }

    // MARK: - Cloned virtual machines

    /// Boots a copy of a host's disk in its place. The original's daemon is gone, but not its resources.
    private func clone(_ node: Int) {
        let host = cluster.nodes[node]
        guard cluster.isAgreed else { return }
        cluster.trace(node, "is replaced by a clone, and still runs \(host.machine.held)")
        originals.append(Original(node: node, machine: host.machine, watchdog: host.watchdog.generation))
        host.machine.cloneCount += 1
        cluster.crashFor(generator.time(upTo: 2), node)
    }

    /// The fence device and the operator know all copies of a host.
    func powerOffOriginals(of node: Int) { originals.removeAll { $0.node == node } }

    func watchdogExpired(generation: UInt32) { originals.removeAll { $0.watchdog == generation } }

    /// Returns the names of the replaced originals that still run a resource.
    func originals(holding resource: String) -> [String] {
        originals.filter { $0.machine.holds(resource) }.map { "the original of \(cluster.name($0.node))" }
    }
}
