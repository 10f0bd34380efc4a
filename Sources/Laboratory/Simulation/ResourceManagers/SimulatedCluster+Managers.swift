internal import Agents
internal import Basics
internal import CIB
internal import CorosyncServices
internal import Executor
internal import Messaging
internal import ResourceManager
internal import Scheduler
internal import TransitionGraph

/// An event between a daemon's resource manager and its environment. Nodes are identified by index.
enum ManagerEvent {
    case input(ResourceManagerNode.Event)
    /// The queued messaging requests are due to be sent.
    case sendingIsDue
    case timerExpires(ResourceManagerNode.Timer, generation: UInt32)
    case documentStored(CIBStoreID, CIBDocument?, CIBLineage)
    case scheduleDone(ScheduleID, SchedulerInput)
    case agentDone(AgentRun, AgentTask, ending: AgentOutcome.Ending, powerCycle: UInt32)
    /// The result of an agent that completed while its daemon was suspended.
    case agentReported(AgentRun, AgentOutcome)
}

extension SimulatedCluster {
    var hasManagers: Bool { options.scope == .cluster }

    func name(_ node: Int) -> String { "n\(node + 1)" }

    func named(_ node: Int) -> NamedNode { NamedNode(id: nodes[node].id, name: name(node)) }

    func startManager(_ node: Int) {
        let member = GroupMember(node: nodes[node].id, processID: nextProcessID)
        nextProcessID += 1
        var settings = ManagerSettings(
            member: member, nodeName: name(node),
            nodes: nodeList(of: node), clusterName: "simulated",
            seed: options.seed &+ UInt64(member.processID))
        configureProtocol(&settings.replication, node: node)
        settings.watchdog = watchdogLimits(of: node)
        settings.host = nodes[node].identity
        // Short enough that it often expires while the faults continue.
        settings.lateNodeGrace = token * 2
        let hosts = randomOperator?.hosts
        let interrupted = nodes[node].machine.actions.endInterrupted { hosts?.drawFate() ?? .killed }
        let journal = nodes[node].machine.actions
        // As `CrashRecord` does. A daemon that it keeps down is one of the simulated faults anyway.
        settings.inheritance = Inheritance(
            items: Array(journal.inventory.values), interruptedActions: interrupted,
            crashReport: journal.memories[.daemon]
        ) { journal.memories[$0] }
        for note in settings.inheritance.corrections { nodes[node].machine.actions.note(note) }
        settings.restartWait = token * 22 / 10
        nodes[node].machine.actions.note(.remember(.daemon, "crash-daemon.txt"))
        nodes[node].lastMember = member
        nodes[node].manager = SimulatedManager(
            core: ResourceManagerNode(settings: settings), member: member,
            followsCrash: settings.inheritance.crashReport != nil)
        feed(node, .clientConnected(processID: member.processID))
        feedManager(
            node,
            .started(
                document: nodes[node].storedDocument, lineage: nodes[node].storedLineage,
                incarnation: UInt64(member.processID)))
    }

    /// Schedules an event for the node's current daemon. Events that are due at the same time keep their order.
    func scheduleForManager(_ node: Int, _ event: ManagerEvent, after delay: Duration = .zero) {
        schedule(.manager(node: node, incarnation: nodes[node].incarnation, event), after: delay)
    }

    func handleManagerEvent(_ node: Int, _ incarnation: UInt32, _ event: ManagerEvent) {
        let isAlive = nodes[node].incarnation == incarnation && nodes[node].manager != nil
        switch event {
        case .agentDone(let run, let task, let ending, let powerCycle):
            var outcome = finish(task, on: node, incarnation: incarnation, powerCycle: powerCycle, ending: ending)
            if isAlive { outcome = checkMounts(after: task, outcome, on: node) }
            if isAwake(node) {
                handleManagerEvent(node, incarnation, .agentReported(run, outcome))
            } else if isAlive {
                // A later daemon numbers its runs from 1 again, and would take this result for one of its own.
                scheduleForManager(node, .agentReported(run, outcome))
            }
        case .agentReported(let run, let outcome):
            if isAlive, nodes[node].manager?.openRuns.remove(run) != nil {
                feedManager(node, .agentFinished(run, outcome))
            }
        case .documentStored(let id, let document, let lineage):
            guard isAlive else { return }
            if let document, options.selfTest != .forgetDocuments { nodes[node].storedDocument = document }
            nodes[node].storedLineage = lineage
            feedManager(node, .documentStored(id))
        case .input(let input): if isAlive { feedManager(node, input) }
        case .sendingIsDue:
            guard isAlive, let member = nodes[node].manager?.member, let unsent = nodes[node].manager?.unsent else {
                return
            }
            let time = nodes[node].localTime(now)
            nodes[node].manager?.unsent = []
            nodes[node].manager?.batching.sent(at: time)
            request(unsent, by: member, on: node)
        case .timerExpires(let timer, let generation):
            if isAlive, let end = hangEnd(node) { return scheduleForManager(node, event, after: end - now) }
            guard isAlive, nodes[node].manager?.timers[timer] == generation else { return }
            nodes[node].manager?.timers[timer] = nil
            feedManager(node, .timerFired(timer))
        case .scheduleDone(let id, let input):
            guard isAlive, nodes[node].manager?.wantedSchedule == id else { return }
            feedManager(node, .scheduleComputed(id, compute(input)))
        }
    }

    private func compute(_ input: SchedulerInput) -> ScheduleOutcome {
        outcome.scheduleCount += 1
        var input = input
        if options.selfTest == .trustAgents { input.options.matchesPacemaker = true }
        let schedule = ComputedSchedule(Scheduler.schedule(input), for: input)
        restraintChecker.scheduled(schedule.graph, for: input.cib, at: now)
        return .computed(schedule)
    }

    var wallTime: WallTime {
        WallTime(
            seconds: 1_800_000_000 + now.nanoseconds / 1_000_000_000,
            nanoseconds: Int32(now.nanoseconds % 1_000_000_000))
    }

    /// What the node's own clock shows, which may be wrong.
    func wallTime(on node: Int) -> WallTime {
        WallTime(seconds: wallTime.seconds + (site?.clockError(of: node) ?? 0), nanoseconds: wallTime.nanoseconds)
    }

    func feedManager(_ node: Int, _ event: ResourceManagerNode.Event) {
        guard nodes[node].manager != nil else { return }
        if let end = hangEnd(node) { return scheduleForManager(node, .input(event), after: end - now) }
        if options.trace != nil { traceManager(node, event) }
        if case .messaging(.groupChanged(let group)) = event {
            for member in group.members { nodes[node].manager?.met[member.node] = member }
        }
        var effects: [ResourceManagerNode.Effect] = []
        let time = nodes[node].localTime(now)
        nodes[node].manager?.core.receive(event, at: time, wallTime: wallTime(on: node), into: &effects)
        waitChecker.saw(event, effects, on: node, at: now)
        for effect in effects { perform(effect, forManagerOf: node) }
        ais?.managerChanged(node)
        randomOperator?.outageChecker.saw(effects, on: node)
        if options.selfTest == .exitUnfenced, selfTestIsDue, now > .origin + faultTime / 4, nodes[node].manager != nil {
            selfTestIsDue = false
            perform(.exit(.fenced(by: name(node), resetsMachine: true)), forManagerOf: node)
        }
    }

    private func perform(_ effect: ResourceManagerNode.Effect, forManagerOf node: Int) {
        switch effect {
        case .messaging(let request): send(request, on: node)
        case .arm(let timer, let duration):
            let generation = nextGeneration()
            nodes[node].manager?.timers[timer] = generation
            scheduleForManager(
                node, .timerExpires(timer, generation: generation), after: nodes[node].simulatedDuration(duration))
        case .cancel(let timer): nodes[node].manager?.timers[timer] = nil
        case .store(let id, let document, let lineage):
            let delay = generator.duration(in: .microseconds(200)...(.milliseconds(10)))
            scheduleForManager(node, .documentStored(id, document, lineage), after: delay)
        case .runAgent(let run, let invocation): runAgent(run, invocation, on: node)
        case .noteInJournal(let note): nodes[node].machine.actions.note(note)
        case .terminateAgent(let run):
            if nodes[node].manager?.openRuns.remove(run) != nil {
                scheduleForManager(node, .input(.agentFinished(run, AgentOutcome(.terminated))))
            }
        case .configureUnit, .watchLinks, .planLeases: break  // No simulated resource is a systemd unit or an address.
        case .watchResource, .unwatchResource: break  // `breakResource` reports events for all resources.
        case .computeSchedule(let id, let snapshot, let time):
            nodes[node].manager?.wantedSchedule = id
            checkPrediction(of: SchedulerInput(cib: snapshot, now: time), on: node)
            scheduleForManager(
                node, .scheduleDone(id, SchedulerInput(cib: snapshot, now: time)),
                after: generator.duration(in: .milliseconds(1)...(.milliseconds(10))))
        case .storeSecret, .readSecrets: break  // Secrets are not simulated.
        case .changeFiles(let request): randomOperator?.hosts.changeFiles(request, on: node)
        case .remoteConnection(.open(let connection, let address)):
            scheduleForManager(
                node, .input(.remoteConnectionChanged(.closed(connection, reason: "no simulated host at \(address)"))))
        case .remoteConnection, .remoteClientMessage, .remoteClientsDisconnected: break
        case .stopLockHolders:
            ais?.shutDown(node)
            scheduleForManager(node, .input(.lockHoldersStopped))
        case .respond(let id, let response):
            if randomOperator?.client.received(response, to: id, from: node) != true {
                answered(id, response, by: node)
            }
        case .publish(let event):
            trace(node, "timeline \(event.name) \(event.fields.map { "\($0.name)=\($0.value)" })")
            watchFencing(event, on: node)
            if case .nodeJoined(let joined) = event.kind, let other = nodes.indices.first(where: { name($0) == joined })
            {
                activityChecker.met(nodes[other].id, running: nodes[other].machine.active)
            }
        case .report(let level, let text): trace(node, "manager logs \(level): \(text)")
        case .exit(let reason):
            trace(node, "daemon exits: \(reason)")
            exitDaemon(node, reason)
        }
    }

    private func send(_ request: MessagingRequest, on node: Int) {
        checkSize(of: request, on: node)
        let time = nodes[node].localTime(now)
        if nodes[node].manager?.unsent.isEmpty == true, let turn = nodes[node].manager?.batching.next(at: time) {
            scheduleForManager(node, .sendingIsDue, after: turn - time)
        }
        nodes[node].manager?.unsent.append(request)
    }

    private func exitDaemon(_ node: Int, _ reason: ExitReason) {
        let isExpected =
            switch reason {
            case .shutDown, .shutDownBeforeJoining: nodes[node].isAskedToStop
            // The operator may fence a node that keeps running, or is powered on again before it receives the result.
            case .fenced where options.hasOperator: true
            case .fenced(_, let resetsMachine): resetsMachine && watchdogChecker.mustReset(nodes[node].id)
            // The operator may shorten `shutdown-escalation`.
            case .failed where options.hasOperator && nodes[node].isAskedToStop: true
            case .duplicateHost where nodes[node].machine.cloneCount > 0: true
            case .failed, .incompatible, .duplicateHost: protocolFaults.explains(reason, of: node)
            }
        if !isExpected {
            violations.append(.init(.noEndByItself, at: now, "the daemon on \(nodes[node].id) exited: \(reason)"))
        }
        if case .fenced = reason { nodes[node].machine.needsReboot = true }
        if reason == .shutDown { ais?.leave(node) }
        if reason == .shutDown, witness != nil { handOver(node) } else { endDaemon(node, reason) }
    }

    /// Ends a daemon whose resource manager has exited, and starts it again later.
    func endDaemon(_ node: Int, _ reason: ExitReason) {
        if faultProfile.isPresent { feed(node, .leaveRequested) }
        // As in `MessagingHandle.Departure`.
        let disarms =
            switch reason {
            case .shutDown: true
            case .shutDownBeforeJoining, .duplicateHost: !nodes[node].watchdog.wasLeftArmed
            case .fenced, .failed, .incompatible: false
            }
        if disarms { operateWatchdog(.disarm, on: node) }
        nodes[node].machine.actions.note(.remember(.daemon, ""))
        stopDaemon(node)
        if let randomOperator { return randomOperator.hosts.daemonExited(on: node, reason) }
        let usual = Duration.milliseconds(500 + generator.below(1500))
        let absence = isInFaultPhase ? nodes[node].absence ?? usual : usual
        if isInFaultPhase, nodes[node].isolation > .zero { isolate(node, absence + nodes[node].isolation) }
        (nodes[node].absence, nodes[node].isolation) = (nil, .zero)
        schedule(.machineStarts(node: node), after: absence)
    }

    private func traceManager(_ node: Int, _ event: ResourceManagerNode.Event) {
        switch event {
        case .messaging(.messageDelivered(let message)):
            trace(node, "manager receives \(message.payload.count) bytes from \(message.sender)")
        case .messaging(.groupChanged(let configuration)): trace(node, "manager's group is \(configuration.members)")
        case .messaging(.quorumChanged(let view)):
            trace(node, "manager's quorum is \(view.isQuorate) in \(view.members)")
        case .agentFinished(let run, let outcome): trace(node, "\(run) ended: \(outcome.ending)")
        case .started, .messaging, .documentStored, .storeFailed, .scheduleComputed, .clientRequested, .secretsRead,
            .filesChanged, .lockHoldersStopped, .applicationsConnected, .defectsRead, .unitsRead, .carrierRead,
            .linksRead, .leasesChanged, .linksProtected, .ringFormed,
            .remoteConnectionChanged, .remoteClientReply, .loadMeasured, .bootSettingRead, .watchdogConfigured:
            break
        case .resourceChanged(let event): trace(node, "\(event.resource): \(event.reason)")
        case .timerFired(let timer): trace(node, "manager's timer \(timer)")
        case .nodesConfigured(let nodes): trace(node, "the node list is \(nodes.map(\.name))")
        case .shutdownRequested: trace(node, "shutdown requested")
        }
    }
}
