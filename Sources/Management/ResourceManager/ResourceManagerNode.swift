internal import APIMessages
internal import AccessControl
internal import Agents
package import Basics
package import CIB
internal import CIBReading
import Executor
import Fencing
package import Replication
internal import TransitionGraph
internal import XMLTree

/// The resource manager of one node. It combines the replicated CIB, the controller, the executor and fencing.
///
/// It is a pure state machine, with no clock, no I/O and no randomness apart from the seed in its settings. The daemon
/// and the simulator use it in the same way: they pass in events, and it returns effects (requests such as "run this
/// agent") that they perform in order.
///
/// All state is private to the components stored in this type's properties, and this type only routes calls between
/// them. A component is called with a read-only `ClusterView` and returns `ComponentEffect`s; components never call
/// each other's mutating methods.
package struct ResourceManagerNode: Sendable {
    var configuration: ActiveConfiguration
    var lifecycle = NodeLifecycle()
    var channel: GroupChannel<ClusterMessage>
    var replica: CIBReplica
    var pendingChanges = PendingCIBChanges()
    var membership: ClusterMembership
    var quorum = QuorumTracker()
    var health = MemberHealth()
    var detection = FailureDetection()
    var pacemaker = PacemakerPresence()
    var controller: Controller
    var transitions = TransitionTracker()
    var operations: OperationRunner
    var remotes: RemoteNodes
    var fencing: ClusterFencing
    var attributes = NodeAttributes()
    var alerts = Alerts()
    var tasks = NodeTasks()
    var clusterFiles = ClusterFileChanges()
    var requests = ClientRequests()
    /// The time of the current event.
    private(set) var now = Instant.origin
    private(set) var wallTime = WallTime(seconds: 0)
    /// The effects collected so far while handling the current event. `receive` hands them to its caller.
    private var pending: [Effect] = []
    /// The scheduler run that the current event has called for.
    private var dueSchedule: ScheduleID?

    package init(settings: ManagerSettings, cryptography: (any GroupCryptography)? = nil) {
        configuration = ActiveConfiguration(settings: settings)
        channel = GroupChannel(member: settings.member, settings: settings.replication, cryptography: cryptography)
        replica = CIBReplica(member: settings.member, document: CIBDocument(), storedVersion: nil)
        membership = ClusterMembership(own: settings.member)
        controller = Controller(lastSchedule: settings.lastSchedule)
        operations = OperationRunner(settings: settings.executor, inheriting: settings.inheritance)
        remotes = RemoteNodes(host: settings.nodeName, defaultPort: settings.remotePort)
        fencing = ClusterFencing(settings: settings)
    }

    /// Handles one event, and appends the resulting effects (messages to send, agents to run and so on) to `effects`.
    /// The caller must perform them in order.
    ///
    /// - Parameter now: The monotonic clock. It must not decrease from call to call.
    /// - Parameter wallTime: The wall clock, for records that people read.
    package mutating func receive(
        _ event: Event, at now: Instant, wallTime: WallTime, into effects: inout [Effect]
    ) {
        if lifecycle.phase == .ended { return }
        self.now = now
        self.wallTime = wallTime
        handle(event)
        // A request that is refused must have no effect, even if it arrives just before a timer.
        let isRequest = if case .clientRequested = event { true } else { false }
        if fencing.lateNodes.isActive, !isRequest {
            perform(fencing.updateLateNodes(ring: quorum.view?.members ?? [], in: cluster))
        }
        // A successor must have resigned before a hint says that its node runs nothing.
        if operations.leases.isInUse, !isRequest { updateLeases() }
        if quorum.view?.witness != nil { sendWitnessHints() }
        if membership.members.count < settings.nodes.count, !isRequest {
            perform(membership.crash.noteDownNodes(in: cluster))
        }
        if lifecycle.phase == .leaving { advanceShutdown() }
        if fencing.hasApplications, settings.watchdog != nil { awaitWatchdogsForLocks() }
        if alerts.outages.isDue, !isRequest { updateOutages() }
        if requests.hasWatches {
            // Each request is checked again, because the ACLs may have changed while it waited.
            for watch in requests.removeWatches(ifNot: document.version) {
                serve(.awaitCIB(after: watch.version), id: watch.id, for: watch.client)
            }
        }
        while let id = dueSchedule.take() { computeSchedule(id) }
        effects.append(contentsOf: pending)
        pending.removeAll(keepingCapacity: true)
    }

    /// The time zone of rules and alert timestamps, in seconds east of UTC.
    package var utcOffset: Int64 {
        get { settings.utcOffset }
        set { configuration.setUTCOffset(newValue) }
    }

    /// This node's current CIB.
    package var document: CIBDocument { replica.document }

    var settings: ManagerSettings { configuration.settings }

    /// Whether all members have exchanged their state and have the same CIB.
    var isSettled: Bool { membership.isEstablished && replica.isSynchronized }

    var isSettledDC: Bool { isSettled && membership.controller == settings.node }

    var cluster: ClusterView {
        ClusterView(
            settings: settings, document: document, configuration: configuration.running,
            options: configuration.options, secrets: configuration.secrets.values, phase: lifecycle.phase,
            incarnation: lifecycle.incarnation,
            groupMembers: channel.view?.members ?? [], members: membership.members, isSettled: isSettled,
            isSettledDC: isSettledDC, isControllerActive: controller.isActive, isQuorate: quorum.isQuorate,
            ring: quorum.view?.ring.sequence ?? 0, holdings: fencing.fencer.holdings,
            clocks: health.clocks,
            hasApplications: fencing.hasApplications, witness: quorum.view?.witness,
            now: now, wallTime: wallTime)
    }

    // MARK: - Events

    private mutating func handle(_ event: Event) {
        switch event {
        case .started(let document, let lineage, let incarnation): start(document, lineage, incarnation: incarnation)
        case .messaging(let event): handle(event)
        case .timerFired(let timer): handle(timer)
        case .documentStored(let id):
            emit(.cancel(.store))
            tellReplica(.stored(id))
        case .storeFailed(let id, let reason):
            emit(.arm(.store, after: CIBReplica.storeTimeout))
            tellReplica(.storeFailed(id, reason))
        case .agentFinished(let run, let outcome): agentFinished(run, configuration.secrets.values.masking(outcome))
        case .linksRead(let dead):
            perform(operations.links.linksRead(dead: dead, in: cluster))
            operations.leases.reconsider()
        case .leasesChanged(let report): perform(operations.leases.reported(report))
        case .resourceChanged(let event):
            guard operations.watched.triggersMonitor(event) else { break }
            report(.info, "running the monitor of \(event.resource) because \(event.reason)")
            tellExecutor(of: nil, .monitorTriggered(event))
        case .scheduleComputed(let id, let outcome):
            let isCurrent = controller.pendingSchedule == id
            control(.computed(id, outcome))
            if isCurrent, case .computed(let schedule) = outcome {
                perform(operations.leases.name(schedule.successors, in: cluster))
            }
        case .remoteConnectionChanged(let change): tellConnection(to: change.socket.node, .socketChanged(change))
        case .remoteClientReply(let message, let name): tellConnection(to: name, .answered(message))
        case .secretsRead(let secrets):
            configuration.secrets.learn(secrets, areCopies: true)
            if channel.view != nil { for secret in secrets { send(.secret(secret, number: 0)) } }
        case .filesChanged(let order, let refusal):
            if channel.view != nil { send(.changedFiles(order, refusal: refusal)) }
        case .clientRequested(let id, let request, let client): serve(request, id: id, for: client)
        case .nodesConfigured(let nodes): nodeListReloaded(nodes)
        case .linksProtected(let protection):
            channel.areLinksEncrypted = protection == .encrypted
            clusterFiles.lacksKey = protection == .unprotected
        case .watchdogConfigured(let limits):
            guard configuration.setWatchdogLimits(limits) else { return }
            evaluateRules()
            perform(configuration.watchdog?.logEntry ?? [])
            if controller.isActive, isSettledDC { perform(DCOwnedFields.corrections(in: cluster)) }
        case .loadMeasured(let average):
            if channel.view != nil { perform(health.loadMeasured(average, in: cluster)) }
        case .ringFormed(let description, let interruption):
            publish(.ringFormed(description: description, interruption: interruption))
        case .carrierRead(let isPresent): tellFencer(.carrierRead(isPresent))
        case .defectsRead(let defects): perform(health.defectsRead(defects, in: cluster))
        case .unitsRead(let conditions):
            perform(operations.units.conditionsRead(conditions, transitions.maintenance, in: cluster))
            perform(health.findings.replace(.units, with: operations.units.problems(conditions), in: cluster))
        case .bootSettingRead(let isEnabled): perform(health.bootSettingRead(isEnabled, in: cluster))
        case .applicationsConnected: fencing.applicationsConnected()
        case .shutdownRequested: beginShutdown()
        case .lockHoldersStopped: lifecycle.shutdown.lockHoldersStopped()
        }
    }

    private mutating func updateLeases() {
        let old = channel.members(below: AddressLeases.firstVersion).map(\.node)
        perform(
            operations.leases.update(isIdle: activity == .idle, links: operations.links, oldMembers: old, in: cluster))
    }

    private mutating func agentFinished(_ run: AgentRun, _ outcome: AgentOutcome) {
        switch run {
        case .executor(let run):
            // The DC must know that this node's clock has been set before it reads a time from it.
            if isSettled { perform(health.reportClock(at: now, wallTime: wallTime)) }
            tellExecutor(of: nil, .agentFinished(run, outcome))
        case .fencer(let run): tellFencer(.agentFinished(run, outcome))
        case .alert(let run): alertFinished(run, outcome)
        case .task(let run): perform(tasks.finished(run, outcome, isConfidential: channel.isConfidential, in: cluster))
        }
    }

    private mutating func start(_ document: CIBDocument?, _ lineage: CIBLineage, incarnation: UInt64) {
        guard lifecycle.phase == .unstarted else { return }
        lifecycle.start(incarnation: incarnation)
        // A file that an administrator has put in place may have an outdated status section.
        replica = CIBReplica(
            member: settings.member, document: document?.withoutStatus ?? CIBDocument(),
            storedVersion: document?.version, lineage: lineage)
        // The messaging layer may have reported quorum already.
        if let view = quorum.view { tellReplica(.quorumChanged(view)) }
        membership.start(as: settings.member, incarnation: incarnation)
        membership.crash = CrashRecovery(settings.inheritance)
        if let inherited = settings.inheritance.attributes {
            attributes.inherit(inherited, of: settings.node)
            membership.joining.inherit(inherited.state(of: cluster.named(settings.node)))
        }
        loadConfiguration()
        alerts.outages.cibChanged(nil, in: cluster)
        emit(.messaging(.join(.resourceManager)))
    }

    private mutating func handle(_ timer: Timer) {
        switch timer {
        case .startWait:
            membership.endStartWait()
            report(.info, "some configured nodes have not joined yet; continuing without them")
            actAsDC()
        case .recheck, .retry, .pause, .transitionDelay, .restartBackoff, .failureRetry: control(.timerFired(timer))
        case .restartWait: endRestartWait(in: nil)
        case .joinReports: joinTimedOut()
        case .lateNodes: fencing.lateNodes.timerFired()
        case .action(let key): perform(transitions.actionTimedOut(key, in: cluster))
        case .attribute(let name): perform(attributes.dampeningElapsed(name, in: cluster))
        case .readiness: perform(tasks.readinessIsDue(isClusterIdle: activity == .idle, in: cluster))
        case .gates: perform(tasks.gatesAreDue(in: cluster))
        case .outageCopies: perform(tasks.outageCopiesAreDue(in: cluster))
        case .patrol: perform(operations.patrolIsDue(isClusterIdle: activity == .idle, in: cluster))
        case .leases: operations.leases.reconsider()
        case .notifications: tellNotifications(.timerFired)
        case .outages: alerts.outages.timerFired()
        case .heartbeat: perform(channel.heartbeatDue())
        case .pacemakerGrace: perform(pacemaker.graceEnded(in: cluster))
        case .store: tellReplica(.storeTimedOut)
        case .departure: exit(lifecycle.phase == .departing ? .shutDown : .shutDownBeforeJoining)
        case .shutdownEscalation: perform(lifecycle.shutdownTimedOut(after: configuration.options.shutdownEscalation))
        case .executor(let timer, let remote):
            if !isRecorded(timer.operation, on: remote) { tellExecutor(of: remote, .reportWanted(timer.operation)) }
            tellExecutor(of: remote, .timerFired(timer))
        case .remote(let name, let timer): tellConnection(to: name, .timerFired(timer))
        case .fencer(let timer): tellFencer(.timerFired(timer))
        }
    }

    // MARK: - Effects

    mutating func perform(_ effects: [ComponentEffect]) {
        for effect in effects {
            switch effect {
            case .emit(let effect): emit(effect)
            case .publish(let kind): publish(kind)
            case .exit(let reason): exit(reason)
            case .send(let message): send(message)
            case .change(let operations, let requester): change(operations, for: requester)
            case .controller(let event): control(event)
            case .fencer(let event): tellFencer(event)
            case .orderFencing(let request): orderFencing(request)
            case .fencingConcluded(let outcome): fencingConcluded(outcome)
            case .failureProved(let suspicion, let evidence): perform(detection.proved(suspicion, by: evidence))
            case .networkReturned: fencing.lateNodes.networkReturned(at: now)
            case .lateNodeIsOff(let name): lateNodeIsOff(name)
            case .executor(let event, let remote): tellExecutor(of: remote, event)
            case .connection(let event, let remote): tellConnection(to: remote, event)
            case .dropConnection(let remote): perform(remotes.drop(remote, inFlight: transitions.inFlight, in: cluster))
            case .alert(let event): if !alerts.isEmpty { perform(alerts.notify(of: event, in: cluster)) }
            case .findings(let source, let list): perform(health.findings.replace(source, with: list, in: cluster))
            case .applicationFailed(let resource): perform(tasks.operationFailed(of: resource, in: cluster))
            case .runTask(let task, let node, let id): perform(tasks.request(task, on: node, for: id))
            case .reevaluateRules: if configuration.hasRules { evaluateRules() }
            case .changeForClient(let change, let id, let request): submit(change, for: .client(id, request))
            case .respondWithStatus(let id): emit(.respond(id, .status(status)))
            case .respondWithNetwork(let id): emit(.respond(id, .network(networkMap)))
            case .changeFiles(let change, let id): perform(clusterFiles.propose(change, for: id, in: cluster))
            case .beginShutdown(let leavesLast): beginShutdown(leavesLast: leavesLast)
            }
        }
    }

    mutating func emit(_ effect: Effect) {
        guard lifecycle.phase != .ended else { return }
        guard case .respond(let id, let response) = effect else { return pending.append(effect) }
        pending.append(.respond(id, requests.filter(response, to: id, in: document)))
    }

    mutating func scheduleAfterEvent(_ id: ScheduleID) { dueSchedule = id }

    mutating func report(_ level: LogLevel, _ text: String) { emit(.report(level, text)) }

    mutating func publish(_ kind: ClusterEvent.Kind) {
        let event = ClusterEvent(time: wallTime, kind: kind)
        emit(.publish(event))
        alerts.outages.note(kind, at: now)
        switch kind {
        case .outage, .nodeJoined: perform(tasks.historyChanged(in: cluster))
        default: break
        }
        tellNotifications(.published(event))
    }

    /// Requests the daemon's exit. After this call, the resource manager ignores all events and produces no more
    /// effects.
    mutating func exit(_ reason: ExitReason) {
        emit(.exit(reason))
        lifecycle.end()
    }

    // MARK: - Operations and clients

    // Performing an effect of an executor or a connection can cause another event for it at once. Each effect is
    // therefore interpreted only after the previous one has been performed.

    /// Passes an event to an operation executor and performs the resulting effects.
    ///
    /// - Parameter remote: The name of a remote node, or `nil` for this node's executor.
    mutating func tellExecutor(of remote: String?, _ event: OperationExecutor.Event) {
        let policy = CrashRecovery.interruptionPolicy(haveAllCrashed: membership.haveAllCrashed, in: cluster)
        let effects =
            remote.map { remotes.tellExecutor(of: $0, event, at: now, wallTime: wallTime) }
            ?? operations.tellExecutor(event, policy: policy, at: now, wallTime: wallTime)
        for effect in effects {
            let isConnected = remote.map { remotes.isConnected(to: $0) } ?? true
            perform(
                operations.handle(
                    effect, on: remote, isConnected: isConnected, hasAlerts: !alerts.isEmpty,
                    inFlight: transitions.inFlight, in: cluster))
        }
        if remote == nil { perform(operations.updateWatch(after: event)) }
    }

    /// Returns `false` if the CIB should show the last result of a recurring operation by now, but does not.
    private func isRecorded(_ key: OperationKey, on remote: String?) -> Bool {
        guard isSettled, !membership.joining.owesReport, !pendingChanges.hasOwnHistory else { return true }
        let history = document.history(of: key.resource, on: OperationTarget(member: settings.node, remote: remote))
        return remote.map { remotes.isRecorded(key, on: $0, in: history) } ?? operations.isRecorded(key, in: history)
    }

    private mutating func tellConnection(to name: String, _ event: RemoteConnection.Event) {
        var event = event
        if case .executionRequested(let run, let request) = event {
            event = .executionRequested(run, remotes.adding(configuration.secrets, to: request, for: name, in: cluster))
        }
        for effect in remotes.tellConnection(to: name, event) {
            perform(remotes.handle(effect, of: name, monitors: operations.recurringOperations(of: name), in: cluster))
        }
    }

    private mutating func serve(_ request: ClientRequest, id: RequestID, for client: ClientIdentity) {
        let access = ClientAccess(
            client: client, cluster: cluster, isSynchronized: replica.isSynchronized,
            hasPendingChanges: !pendingChanges.isEmpty, durability: DurabilityRule(replica, diskFailures: diskFailures))
        perform(requests.serve(request, id: id, access: access, attributes: attributes, fencing: fencing))
    }
}
