internal import APIMessages
internal import Agents
internal import ClusterTypes
internal import ResourceManager

extension SimulatedCluster {
    /// Begins a run of an agent: how long it takes and how it will end is drawn now, what it does is done then.
    func runAgent(_ run: AgentRun, _ invocation: AgentInvocation, on node: Int) {
        var task: AgentTask
        switch run {
        case .executor: task = AgentTask(operation: invocation)
        case .fencer: task = AgentTask(fencing: invocation)
        case .alert: task = .query
        }
        nodes[node].manager?.openRuns.insert(run)
        var duration = generator.duration(in: .milliseconds(2)...(.milliseconds(40)))
        var ending = AgentOutcome.Ending.exited(0)
        if isBreaking {
            if generator.chance(0.03) { duration = generator.duration(in: .milliseconds(500)...(.seconds(3))) }
            if case .power = task, generator.chance(0.25) { ending = .exited(1) }
            if case .operation(let resource, "stop") = task, faultProfile.failsStops, adversary.chance(0.1) {
                trace(node, "cannot stop \(resource)")
                ending = .exited(1)
            }
        }
        if case .power = task, deviceIsBrokenUntil > now { ending = .exited(1) }
        if case .operation(let resource, "start") = task { beginStart(resource, on: node) }
        if duration > invocation.timeout {
            duration = invocation.timeout
            ending = .timedOut
        }
        if case .power(let action, let target, _) = task, ending == .exited(0),
            let victim = nodes.indices.first(where: { name($0) == target })
        {
            let sight = AgentTask.Sight(
                isMember: counts(victim, asMemberOn: node), life: nodes[node].manager?.met[nodes[victim].id])
            task = .power(action: action, target: target, sight: sight)
            if faultProfile.isPresent { task = beginPowerSwitch(action, victim, by: node, sight, duration) }
        }
        scheduleForManager(
            node, .agentDone(run, task, ending: ending, powerCycle: nodes[node].machine.powerCycle), after: duration)
    }

    /// A device switches before it says that it has; meanwhile the machine may be back, and who called the device asleep.
    private func beginPowerSwitch(
        _ action: String, _ victim: Int, by node: Int, _ sight: AgentTask.Sight, _ duration: Duration
    ) -> AgentTask {
        let moment = adversary.duration(in: .zero...duration)
        schedule(
            .powerSwitched(
                action: action, target: victim, by: node, life: nodes[node].life,
                powerCycle: nodes[node].machine.powerCycle, sight: sight),
            after: moment)
        if faultProfile.delaysNews, isBreaking, adversary.chance(0.5) {
            putDaemonToSleep(node, duration + adversary.duration(in: .milliseconds(1)...token * 3 / 2))
        }
        return .query
    }

    /// A resource may be active from the moment its start begins.
    private func beginStart(_ resource: String, on node: Int) {
        trace(node, "begins to start \(resource)")
        let otherHosts = nodes.indices.filter { $0 != node && nodes[$0].machine.runs(resource) }.map { nodes[$0].id }
        activityChecker.startBegan(resource, on: nodes[node].id, alsoOn: otherHosts, at: now)
        nodes[node].machine.activate(resource)
    }

    /// Does what the agent does at its end, unless its machine lost power meanwhile.
    ///
    /// - Parameter life: of the daemon that called it.
    func finish(
        _ task: AgentTask, on node: Int, life: UInt32, powerCycle: UInt32, ending: AgentOutcome.Ending
    ) -> AgentOutcome {
        guard nodes[node].machine.powerCycle == powerCycle else { return AgentOutcome(ending) }
        guard ending == .exited(0) else {
            if case .operation(_, "stop") = task { fencingChecker.isWanted(nodes[node].id) }
            return AgentOutcome(ending)
        }
        switch task {
        case .metadata(let text): return AgentOutcome(.exited(0), output: text)
        case .query: return AgentOutcome(.exited(0))
        case .power(let action, let target, let sight):
            if let victim = nodes.indices.first(where: { name($0) == target }) {
                switchPower(action, victim, by: node, life: life, sight)
            }
            return AgentOutcome(.exited(0))
        case .operation(let resource, "monitor"):
            let isActive = nodes[node].machine.runs(resource)
            if !isActive { activityChecker.foundInactive(resource, on: nodes[node].id) }
            return AgentOutcome(.exited(isActive ? 0 : 7))
        case .operation(let resource, "stop"):
            trace(node, "has stopped \(resource)")
            nodes[node].machine.deactivate(resource)
            activityChecker.stopped(resource, on: nodes[node].id)
            return AgentOutcome(.exited(0))
        case .operation: return AgentOutcome(.exited(0))
        }
    }

    /// Whether a node has another one among its members.
    private func counts(_ other: Int, asMemberOn node: Int) -> Bool {
        nodes[node].manager?.core.status.memberNodes.contains { $0.id == nodes[other].id } ?? false
    }

    /// - Parameter sight: what the node knew of the victim when it called the device.
    func switchPower(_ action: String, _ victim: Int, by node: Int, life: UInt32, _ sight: AgentTask.Sight) {
        outcome.fencingCount += 1
        trace(node, "fences \(name(victim)): \(action)")
        if options.selfTest == .fenceNothing { return }
        if action != "on" {
            // Who is back when a slow device acts is lost to the others anew.
            let isBelated = !sight.isMember && counts(victim, asMemberOn: node)
            // Who had not met a node since it started when it called the device vouches for the end of an earlier life only.
            let hasMet = sight.life == nodes[victim].lastMember
            let isTold = nodes[node].life == life && nodes[node].manager != nil && hasMet && !isBelated
            fencingChecker.shot(
                nodes[victim].id, by: nodes[node].id, isForPresentLife: hasMet, isTold: isTold, groundTruth, at: now)
            powerOff(victim)
            activityChecker.fenced(nodes[victim].id)
        }
        if action == "off" { return }
        let isQuick = faultProfile.returnsAtOnce && adversary.chance(0.7)
        let absence =
            isQuick ? adversary.duration(in: .zero...(.milliseconds(60))) : .milliseconds(200 + generator.below(1500))
        schedule(.machineStarts(node: victim), after: absence)
    }

    /// A resource dies by itself; its monitor will find out.
    func breakResource(_ node: Int) {
        let active = nodes[node].machine.active
        guard !active.isEmpty else { return }
        let resource = active[generator.below(active.count)]
        trace(node, "\(resource) dies")
        nodes[node].machine.deactivate(resource)
    }
}
