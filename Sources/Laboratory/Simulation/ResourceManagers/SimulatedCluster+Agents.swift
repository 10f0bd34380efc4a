internal import APIMessages
internal import Agents
internal import Basics
internal import CIB
internal import ResourceManager
internal import XMLTree

extension SimulatedCluster {
    /// Starts an agent. Its duration and result are chosen now, and its effect is applied when it completes.
    func runAgent(_ run: AgentRun, _ invocation: AgentInvocation, on node: Int) {
        var task: AgentTask
        switch run {
        case .executor: task = AgentTask(operation: invocation)
        case .fencer: task = AgentTask(fencing: invocation)
        case .alert, .task: task = .query
        }
        nodes[node].manager?.openRuns.insert(run)
        if case .powerStatus(let target) = task { return reportPower(of: target, run, on: node) }
        var duration = generator.duration(in: .milliseconds(2)...(.milliseconds(40)))
        if case .operation(let resource, let name, _, _) = task, ["start", "stop"].contains(name) {
            nodes[node].manager?.startsAndStops[run] = resource
        }
        if case .operation(let resource, let name, _, _) = task,
            let answer = wrongAnswer(to: name, of: resource, invocation, on: node)
        {
            return scheduleForManager(node, .agentReported(run, AgentOutcome(answer)), after: duration)
        }
        var ending = AgentOutcome.Ending.exited(0)
        if isInFaultPhase {
            if generator.chance(0.03) { duration = generator.duration(in: .milliseconds(500)...(.seconds(3))) }
            if case .power = task, generator.chance(0.25) { ending = .exited(1) }
            if case .power = task, options.hasSlowFenceDevice {
                duration = generator.duration(in: .zero...(.seconds(10)))
            }
            if case .operation(let resource, "stop", _, _) = task, faultProfile.failsStops, adversary.chance(0.1) {
                trace(node, "cannot stop \(resource)")
                witness?.failingStopEnds.append(now + duration)
                ending = .exited(1)
            }
        }
        if case .power = task, deviceIsBrokenUntil > now { ending = .exited(1) }
        if let action = invocation.resourceAction {
            let hosts = isInFaultPhase ? randomOperator?.hosts : nil
            duration = hosts?.beginAction(on: node, usually: duration) ?? duration
            let activates = action.operation == (action.resource == MachineState.replicated ? "promote" : "start")
            let isDeferred = activates && hosts?.chance(0.7) == true
            if activates, hosts?.chance(0.03) == true { ending = .exited(1) }
            let migrates = action.operation.hasPrefix("migrate_")
            if migrates, hosts?.chance(0.1) == true { ending = .exited(1) }
            let migration = action.operation == "migrate_to" ? beginMigration(invocation, from: node) : nil
            if action.operation != "stop" {
                nodes[node].machine.attempted.insert(action.resource)
                restraintChecker.activated(action.resource, on: name(node))
            }
            if let migration { nodes[migration.target].machine.attempted.insert(action.resource) }
            if action.operation == "stop" { duration = slowStop(of: action.resource, invocation, on: node) ?? duration }
            let parameter = invocation.stateParameter
            if activates { beginStart(action.resource, on: node) }
            if activates, !isDeferred { nodes[node].machine.activate(action.resource, with: parameter) }
            // Without an operator, no action outlives its daemon.
            let deadline = nodes[node].localTime(now) + (options.hasOperator ? invocation.timeout : .zero)
            let id = nodes[node].machine.actions.begin(
                action, isDeferred: isDeferred, migration: migration, deadline: deadline)
            task = .operation(resource: action.resource, name: action.operation, parameter: parameter, action: id)
        }
        if duration > invocation.timeout {
            duration = invocation.timeout
            ending = .timedOut
        }
        if case .power = task { deviceIsBusyUntil = max(deviceIsBusyUntil, now + duration) }
        if case .power(let action, let target, _) = task, ending == .exited(0),
            let victim = nodes.indices.first(where: { name($0) == target })
        {
            // The fencer learns of a new member only once the membership has settled.
            let targetView = AgentTask.TargetView(
                isMember: counts(victim, asMemberOn: node) && nodes[node].manager?.core.status.phase != .joining,
                incarnation: nodes[node].manager?.met[nodes[victim].id],
                time: now)
            task = .power(action: action, target: target, targetView: targetView)
            if faultProfile.isPresent || options.hasSlowFenceDevice, site?.fencesStorageOnly != true {
                task = beginPowerSwitch(action, victim, by: node, targetView, duration)
            }
        }
        scheduleForManager(
            node, .agentDone(run, task, ending: ending, powerCycle: nodes[node].machine.powerCycle), after: duration)
    }

    /// Returns the answer of an agent that does not look at its service, or `nil` if it works. See `WrongAgents`.
    private func wrongAnswer(to operation: String, of resource: String, _ invocation: AgentInvocation, on node: Int)
        -> AgentOutcome.Ending?
    {
        guard isInFaultPhase, options.hasOperator else { return nil }
        let isProbe = operation == "monitor" && ["", "0"].contains(invocation.variable("OCF_RESKEY_CRM_meta_interval"))
        var answer =
            wrongAgents.answer(of: resource, on: node, at: now) ?? wrongAgents.mayBreak(resource, on: node, at: now)
        if answer == nil, isProbe, wrongAgents.probeIsBlind() { answer = .exited(7) }
        guard let answer else { return nil }
        trace(node, "the agent of \(resource) answers the \(operation) action without looking: \(answer)")
        if nodes[node].machine.runs(resource) { randomOperator?.outageChecker.agentWasWrong(about: resource) }
        // A start that fails for no stated reason may have done some of its work.
        if answer == .exited(1), operation != "monitor", operation != "stop" {
            nodes[node].machine.attempted.insert(resource)
        }
        if operation == "migrate_to", let migration = beginMigration(invocation, from: node) {
            nodes[migration.target].machine.attempted.insert(resource)
        }
        if operation == "stop" { stopFailed(resource, on: node, answer) }
        return answer
    }

    private func stopFailed(_ resource: String, on node: Int, _ ending: AgentOutcome.Ending) {
        fencingChecker.expectFencing(nodes[node].id)
        let wasLaunched = if case .notStarted = ending { false } else { true }
        restraintChecker.stopFailed(
            resource, on: name(node), justifiesFencing: wasLaunched && nodes[node].machine.attempted.contains(resource))
    }

    /// Returns how long a slow stop takes, and checks that it has its configured timeout.
    private func slowStop(of resource: String, _ invocation: AgentInvocation, on node: Int) -> Duration? {
        guard isInFaultPhase, options.hasOperator, nodes[node].machine.runs(resource),
            let duration = wrongAgents.slowStop(of: resource)
        else { return nil }
        if invocation.timeout != WrongAgents.slowStopTimeout {
            let text = "the stop of \(resource) on \(name(node)) has a timeout of \(invocation.timeout)"
            violations.append(.init(.stoppedAsDefined, at: now, text))
        }
        return duration
    }

    /// Answers a power status query. While faults are injected, the answer may be late, and in hard runs wrong. It
    /// describes the moment of the query, so a late answer can also be out of date.
    private func reportPower(of target: String, _ run: AgentRun, on node: Int) {
        guard let subject = nodes.indices.first(where: { name($0) == target }) else { return }
        let isOn = site?.fencesStorageOnly == true ? nodes[subject].machine.hasStorage : nodes[subject].machine.isOn
        var status: Int32 = deviceIsBrokenUntil > now ? 1 : isOn ? 0 : 2
        var delay = evidenceGenerator.duration(in: .milliseconds(1)...(.milliseconds(30)))
        if isInFaultPhase, evidenceGenerator.chance(0.2) { delay = evidenceGenerator.duration(in: .zero...token * 3) }
        if isInFaultPhase, faultProfile.isPresent, evidenceGenerator.chance(0.2) {
            status = status == 2 ? 0 : 2
            trace(node, "the fence device misreports the power of \(target)")
        }
        // A false "off" can get a node that is merely slow excluded and fenced, and its accuser too, but must
        // never break safety.
        if status == 2, nodes[subject].isUp {
            for each in [subject, node] { groundTruth.disturbed(nodes[each].id, for: max(delay, token * 2), at: now) }
        }
        let powerCycle = nodes[node].machine.powerCycle
        scheduleForManager(node, .agentDone(run, .query, ending: .exited(status), powerCycle: powerCycle), after: delay)
    }

    /// Schedules the power change of a fencing action for a random time before the fence agent reports success. Between
    /// the two, the target may reboot and rejoin, and the daemon that ran the agent may be suspended.
    private func beginPowerSwitch(
        _ action: String, _ victim: Int, by node: Int, _ targetView: AgentTask.TargetView, _ duration: Duration
    ) -> AgentTask {
        let moment = adversary.duration(in: .zero...duration)
        schedule(
            .powerSwitched(
                action: action, target: victim, by: node, incarnation: nodes[node].incarnation,
                powerCycle: nodes[node].machine.powerCycle, targetView: targetView),
            after: moment)
        if faultProfile.delaysFencingResults, isInFaultPhase, adversary.chance(0.5) {
            suspendDaemon(node, duration + adversary.duration(in: .milliseconds(1)...token * 3 / 2))
        }
        return .query
    }

    /// Records that a start or promotion has begun, and checks that the resource is not running elsewhere. The resource
    /// counts as active from this moment, even before the operation completes.
    func beginStart(_ resource: String, on node: Int) {
        trace(node, "is starting \(resource)")
        activityChecker.startBegan(
            resource, on: nodes[node].id, alsoOn: trustedRivals(of: node, for: resource), at: now)
    }

    /// guarantees.md: a minority that ignores quorum cannot know whether a third node has powered a fenced one on again.
    private func trustedRivals(of node: Int, for resource: String) -> [String] {
        let all = rivals(of: node, for: resource)
        guard !all.isEmpty, nodes.count > 2, let core = nodes[node].manager?.core, !core.status.isQuorate else {
            return all
        }
        return core.document.configuration.firstDescendant(id: "no-quorum-policy")?["value"] == "ignore" ? [] : all
    }

    /// Returns the names of the other hosts that could write to the resource's data together with `node`.
    private func rivals(of node: Int, for resource: String) -> [String] {
        guard nodes[node].machine.hasStorage else { return [] }
        return nodes.indices.filter { $0 != node && nodes[$0].machine.holds(resource) }.map(name)
            + (randomOperator?.hosts.originals(holding: resource) ?? [])
    }

    /// Applies the effect of an agent that has finished, and returns its result. The agent has no effect if its node
    /// has lost power since it was started.
    ///
    /// - Parameter incarnation: identifies the run of the daemon that started the agent.
    func finish(
        _ task: AgentTask, on node: Int, incarnation: UInt32, powerCycle: UInt32, ending: AgentOutcome.Ending
    ) -> AgentOutcome {
        guard nodes[node].machine.powerCycle == powerCycle else { return AgentOutcome(ending) }
        if case .operation(let resource, let name, let parameter, let id?) = task {
            // An agent dies with its daemon, but the command that it waits for may continue.
            let isOrphan = nodes[node].incarnation != incarnation || nodes[node].manager == nil
            guard let action = nodes[node].machine.actions.end(id, isOrphan: isOrphan),
                !isOrphan || randomOperator?.hosts.chance(0.3) != true
            else { return AgentOutcome(.terminated) }
            // A command that fails may have done its work nevertheless.
            if action.isDeferred, resource != MachineState.replicated || nodes[node].machine.hasReplica {
                trace(node, "has started \(resource)")
                nodes[node].machine.activate(resource, with: parameter)
            }
            // A target that has rebooted meanwhile cannot know that the guest will not arrive.
            if let migration = action.migration { nodes[migration.target].machine.attempted.insert(resource) }
            if let migration = action.migration, ending == .exited(0) || migration.arrivesAnyway,
                !completeMigration(migration, of: resource, with: parameter, from: node)
            {
                return AgentOutcome(.exited(1))
            }
            if name == "stop", ending == .exited(0) {
                nodes[node].machine.actions.stopped(resource)
                if !isOrphan, !nodes[node].machine.actions.mayStillStart(resource, at: now) {
                    nodes[node].machine.attempted.remove(resource)
                }
            }
        }
        guard ending == .exited(0) else {
            if case .operation(let resource, "stop", _, _) = task { stopFailed(resource, on: node, ending) }
            return AgentOutcome(ending)
        }
        switch task {
        case .metadata(let text): return AgentOutcome(.exited(0), output: text)
        case .query, .powerStatus: return AgentOutcome(.exited(0))
        case .power(let action, let target, let targetView):
            // As with SCSI reservations, only a node that has access to the storage can revoke another's.
            if action != "on", !nodes[node].machine.hasStorage { return AgentOutcome(.exited(1)) }
            if let victim = nodes.indices.first(where: { name($0) == target }) {
                switchPower(action, victim, by: node, incarnation: incarnation, targetView)
            }
            return AgentOutcome(.exited(0))
        case .operation(MachineState.replicated, let name, _, _): return finishForClone(name, on: node)
        case .operation(let resource, "monitor", let parameter, _):
            let isActive = nodes[node].machine.parameters[resource]?.contains(parameter) == true
            if isActive { randomOperator?.outageChecker.monitorPassed(resource, on: node) }
            if !isActive { activityChecker.foundInactive(resource, on: nodes[node].id) }
            return AgentOutcome(.exited(isActive ? 0 : 7))
        case .operation(let resource, "migrate_from", let parameter, _):
            return AgentOutcome(.exited(nodes[node].machine.parameters[resource]?.contains(parameter) == true ? 0 : 1))
        case .operation(let resource, "stop", let parameter, _):
            let isMount = resource == WrongAgents.fileSystem && site?.hasGuests == false
            let leavesMount = isMount && isInFaultPhase && wrongAgents.stopLeavesMount()
            trace(node, leavesMount ? "has left the mount of \(resource)" : "has stopped \(resource)")
            if options.selfTest != .ignoreStops, !leavesMount {
                nodes[node].machine.deactivate(resource, with: parameter)
            }
            activityChecker.stopped(resource, on: nodes[node].id)
            return AgentOutcome(.exited(0))
        case .operation: return AgentOutcome(.exited(0))
        }
    }

    /// Does what `MountGuard` does with the outcome of an agent.
    func checkMounts(after task: AgentTask, _ outcome: AgentOutcome, on node: Int) -> AgentOutcome {
        guard case .operation(WrongAgents.fileSystem, let name, let directory, _) = task, site?.hasGuests == false,
            options.selfTest != .ignoreStops
        else { return outcome }
        let (resource, table, isSuccess) = (
            WrongAgents.fileSystem, nodes[node].machine.mounts, outcome.ending == .exited(0)
        )
        guard name == "stop" else {
            nodes[node].machine.mountLedger.note(
                resource, present: table.filter { $0.directory == directory }, before: name == "start" ? [] : nil,
                isRunning: isSuccess)
            return outcome
        }
        guard isSuccess, !nodes[node].machine.mountLedger.leftovers(of: resource, in: table).isEmpty else {
            return outcome
        }
        nodes[node].machine.attempted.insert(resource)
        stopFailed(resource, on: node, .exited(1))
        return AgentOutcome(.exited(1))
    }

    private func finishForClone(_ operation: String, on node: Int) -> AgentOutcome {
        let (resource, machine) = (MachineState.replicated, nodes[node].machine)
        if operation == "monitor" {
            return AgentOutcome(.exited(machine.runs(resource) ? 8 : machine.hasReplica ? 0 : 7))
        }
        trace(node, "has finished the \(operation) of \(resource)")
        if ["demote", "stop"].contains(operation) { nodes[node].machine.deactivate(resource) }
        if ["start", "stop"].contains(operation) { nodes[node].machine.hasReplica = operation == "start" }
        return AgentOutcome(.exited(0))
    }

    /// Returns whether `node` considers `other` a member.
    private func counts(_ other: Int, asMemberOn node: Int) -> Bool {
        nodes[node].manager?.core.status.memberNodes.contains { $0.id == nodes[other].id } ?? false
    }

    /// Carries out a fencing action on `victim` and checks that it was justified.
    ///
    /// - Parameter targetView: what `node` knew about the victim when it ran the fence agent.
    func switchPower(
        _ action: String, _ victim: Int, by node: Int, incarnation: UInt32, _ targetView: AgentTask.TargetView
    ) {
        outcome.fencingCount += 1
        trace(node, "fences \(name(victim)): \(action)")
        if options.selfTest == .fenceNothing { return }
        if site?.fencesStorageOnly == true {
            nodes[victim].fencedBy = nodes[node].lastMember
            return nodes[victim].machine.switchStorage(isOn: action == "on")
        }
        if action != "on" {
            randomOperator?.hosts.powerOffOriginals(of: victim)
            // If the target has rejoined before a slow device acts, the other nodes see a new failure.
            let isBelated = !targetView.isMember && counts(victim, asMemberOn: node)
            // If the caller had not seen the target's current incarnation, the result confirms only that an earlier one
            // is gone.
            let hasMet = targetView.incarnation == nodes[victim].lastMember
            let isReported =
                nodes[node].incarnation == incarnation && nodes[node].manager != nil && hasMet && !isBelated
            fencingChecker.fenced(
                nodes[victim].id, by: nodes[node].id, isForCurrentIncarnation: hasMet, isReported: isReported,
                orderedAt: targetView.time ?? now, groundTruth, at: now)
            powerOff(victim)
            activityChecker.fenced(nodes[victim].id)
        }
        // A node that has cut its own power cannot send the `on`. The repair would power it on, but is over.
        if action == "off", victim == node, !isInFaultPhase, randomOperator == nil {
            trace(node, "an administrator will power it on")
            schedule(.machineStarts(node: victim), after: .milliseconds(500))
        }
        if action == "off" || nodes[victim].machine.isOn { return }
        let isQuick = faultProfile.rebootsImmediately && adversary.chance(0.7)
        let absence =
            isQuick ? adversary.duration(in: .zero...(.milliseconds(60))) : .milliseconds(200 + generator.below(1500))
        schedule(.machineStarts(node: victim), after: absence)
    }

    /// A slow device carries out its order even if its agent was terminated, or has lost power. The simulated pairs have
    /// no sufficient head start, so that can leave both nodes off, until an administrator powers them on.
    func finishOrphanedOrder(
        _ action: String, _ victim: Int, by node: Int, incarnation: UInt32, _ targetView: AgentTask.TargetView
    ) {
        if action != "on" { fencingChecker.expectFencing(nodes[victim].id) }
        switchPower(action, victim, by: node, incarnation: incarnation, targetView)
        guard action == "off", randomOperator == nil else { return }
        for each in [victim, node] { schedule(.machineStarts(node: each), after: .seconds(1)) }
    }

    /// Makes a random resource on the node fail. Its monitor will detect the failure, in half of the cases at once.
    func breakResource(_ node: Int) {
        let active = nodes[node].machine.active
        guard !active.isEmpty else { return }
        let resource = active[generator.below(active.count)]
        trace(node, "\(resource) fails")
        nodes[node].machine.deactivate(resource)
        if evidenceGenerator.chance(0.5) {
            scheduleForManager(node, .input(.resourceChanged(.init(resource, reason: "its process exited"))))
        }
    }
}
