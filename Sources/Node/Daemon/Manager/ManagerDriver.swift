internal import APIMessages
internal import Agents
internal import Basics
internal import CIB
internal import Executor
internal import Fencing
internal import Glibc
internal import Linux
internal import LocalServers
internal import Messaging
internal import PacketCryptography
internal import ResourceManager
internal import XMLTree

/// Runs a node's resource manager on its own thread. The resource manager is a state machine without I/O: this driver
/// passes events to it and performs the resulting effects in order. The driver makes no decisions itself.
final class ManagerDriver {
    /// Messages from other threads.
    enum Message: Sendable {
        /// Starts the resource manager with the CIB from disk, which is `nil` on a new node. The `CIBLineage` was
        /// stored with the CIB, and tells how recent this copy is compared with those of other nodes.
        case start(CIBDocument?, CIBLineage)
        case messaging(MessagingEvent)
        case stored(CIBStoreID)
        case storeFailed(CIBStoreID, String)
        case agentFinished(AgentRun, AgentOutcome)
        case resourceChanged(ResourceEvent)
        case bootSettingRead(isEnabled: Bool)
        case carrierRead(Bool)
        case defectsRead(NodeDefects)
        case unitsRead([String: UnitCondition])
        case linksRead(dead: [String: LinkLoss])
        case leasesChanged(LeaseReport)
        case secretsRead([Secret])
        case remoteConnection(RemoteSocketEvent)
        case client(RequestID, ClientRequest, by: ClientIdentity)
        /// A reply from the Pacemaker IPC server, to be forwarded to a client on a remote node. `of` is the name of the
        /// remote node.
        case remoteClientReply(XMLElement, of: String)
        /// A new Totem ring has formed, which is recorded in the event timeline. The string describes the new
        /// membership, and `interruption` is how long there was no working ring.
        case ringFormed(String, interruption: Duration)
        /// corosync.conf was reloaded. The payload contains the configured nodes and the timeouts for watchdog fencing.
        /// `watchdog` is `nil` if watchdog fencing is off, and `links` has this node's addresses.
        case configured([NamedNode], watchdog: WatchdogLimits?, links: [String])
        case linksProtected(LinkProtection)
        /// A liveness check of this thread and the agent thread: the closure is passed on to the agent thread, which
        /// calls it.
        case livenessCheck(@Sendable () -> Void)
        /// A liveness check of this thread only: the driver calls the closure.
        case probed(@Sendable () -> Void)
        /// The result of changing corosync.conf or the cluster key on this node. `refusal` is the error message, or
        /// `nil` on success.
        case filesChanged(ClusterFileRequest, refusal: String?)
        /// From now on, calls the closure whenever the fencing state has changed.
        case followFencing(@Sendable (FencingState) -> Void)
        case shutDown
        case lockHoldersStopped
        /// Stops immediately, without stopping resources.
        case stop
    }

    /// The callbacks through which the driver passes work to other threads.
    struct Callbacks: Sendable {
        /// Sends a batch of requests to the messaging layer, in order.
        var send: @Sendable ([MessagingRequest]) -> Void
        /// Writes the CIB to disk, together with its `CIBLineage`, which tells how recent this copy is. If the CIB is
        /// `nil`, only the lineage is written. The result arrives as a `.stored` or `.storeFailed` message.
        var store: @Sendable (CIBStoreID, CIBDocument?, CIBLineage) -> Void
        /// The mailbox of the thread that runs agents and stores secrets. Its results arrive as `.agentFinished` and
        /// `.secretsRead`.
        var agents: Mailbox<AgentDriver.Message>
        /// Writes a memory to the journal at once, so that no later message can overtake it.
        var remember: @Sendable (JournalNote.Memory, String) -> Void
        /// The mailbox of the thread that watches resources. Its events arrive as `.resourceChanged`.
        var watcher: Mailbox<WatcherThread.Message>
        /// Reaches the leases, whose states arrive as `.leasesChanged`. It is `nil` if the messaging layer has none.
        var leases: (@Sendable (LeaseDriver.Message) -> Void)?
        /// Passes a request to the thread that manages the connections to remote nodes. Connection events arrive as
        /// `.remoteConnection`.
        var remoteConnection: @Sendable (RemoteSocketRequest) -> Void
        var respond: @Sendable (RequestID, ClientResponse) -> Void
        var publish: @Sendable (ClusterEvent) -> Void
        /// Passes messages from clients on remote nodes to the Pacemaker IPC server. Its replies arrive as
        /// `.remoteClientReply`.
        var forwardToIPCServer: @Sendable (PacemakerIPCServer.Message) -> Void
        /// Changes corosync.conf or the cluster key on this node. The result arrives as `.filesChanged`.
        var changeFiles: @Sendable (ClusterFileRequest) -> Void
        /// Stops the commands that run under a lock. `.lockHoldersStopped` follows.
        var stopLockHolders: @Sendable () -> Void
        /// Asks the daemon to exit.
        var exit: @Sendable (ExitReason) -> Void
    }

    private let nodeName: String
    private let loop: EventLoop
    private let log: Log
    private let callbacks: Callbacks
    private var manager: ResourceManagerNode
    private let worker: SchedulerWorker.Settings
    private lazy var scheduler = SchedulerWorker(worker, loop: loop, log: log) { [unowned self] id, outcome in
        process(.scheduleComputed(id, outcome))
    }
    /// The alert agents that are running.
    private var alerts: Set<AgentRun> = []
    private var timers: [ResourceManagerNode.Timer: TimerID] = [:]
    /// The requests waiting to be sent to the messaging layer. They wait at least until the end of this loop iteration,
    /// so that many operation results share one packet.
    private var unsent: [MessagingRequest] = []
    private var batching = SendBatching()
    /// The time at which the requests in `unsent` will be sent.
    private var sendTime = Instant.origin
    /// Events from this loop iteration that are not published yet. Waking other threads for each one would cost more
    /// than the event itself.
    private var unpublishedEvents: [ClusterEvent] = []
    private var unprivileged = RequestQueue<ResourceManagerNode.Event>()
    private var fencingFollower: (report: (FencingState) -> Void, last: FencingState?, isScheduled: Bool)?
    /// Whether any address has had a lease. From then on, the leases carry out all operations on addresses, in one order.
    private var usesLeases = false
    private var hasEnded = false
    /// The reason why the resource manager exited. It is reported only after the running alert agents have finished.
    private var pendingExit: ExitReason?
    /// The 15-minute period in which the local UTC offset was last looked up, as the Unix time divided by 900. The
    /// offset is looked up again in each new period. `nil` before the first lookup.
    private var utcOffsetPeriod: Int64?

    init(_ settings: ManagerSettings, worker: SchedulerWorker.Settings, loop: EventLoop, log: Log, callbacks: Callbacks)
    {
        nodeName = settings.nodeName
        self.loop = loop
        self.log = log
        self.callbacks = callbacks
        self.worker = worker
        manager = ResourceManagerNode(settings: settings, cryptography: newMessageCryptography())
    }

    func receive(_ message: Message) {
        switch message {
        case .start(let document, let lineage): start(document, lineage)
        case .messaging(let event):
            if event.mayFollowCarrierChange { callbacks.watcher.post(.readCarrier) }
            process(.messaging(event))
        case .carrierRead(let isPresent): process(.carrierRead(isPresent))
        case .stored(let id): process(.documentStored(id))
        case .storeFailed(let id, let reason): process(.storeFailed(id, reason))
        case .agentFinished(let run, let outcome):
            alerts.remove(run)
            process(.agentFinished(run, outcome))
        case .resourceChanged(let event): process(.resourceChanged(event))
        case .bootSettingRead(let isEnabled): process(.bootSettingRead(isEnabled: isEnabled))
        case .unitsRead(let conditions): process(.unitsRead(conditions))
        case .linksRead(let dead): process(.linksRead(dead: dead))
        case .leasesChanged(let report): process(.leasesChanged(report))
        case .defectsRead(let defects): process(.defectsRead(defects))
        case .secretsRead(let secrets): process(.secretsRead(secrets))
        case .remoteConnection(let change): process(.remoteConnectionChanged(change))
        case .client(let id, let request, let client): take(request, id, from: client)
        case .remoteClientReply(let message, let remote): process(.remoteClientReply(message, of: remote))
        case .ringFormed(let description, let interruption):
            process(.ringFormed(description: description, interruption: interruption))
        case .configured(let nodes, let watchdog, let links):
            callbacks.watcher.post(.linksConfigured(links))
            process(.nodesConfigured(nodes))
            process(.watchdogConfigured(watchdog))
        case .linksProtected(let protection): process(.linksProtected(protection))
        case .livenessCheck(let answer): callbacks.agents.post(.livenessCheck(answer))
        case .probed(let answer): answer()
        case .filesChanged(let order, let refusal): process(.filesChanged(order, refusal: refusal))
        case .followFencing(let report):
            fencingFollower = (report, nil, false)
            process(.applicationsConnected)
        case .shutDown: process(.shutdownRequested)
        case .lockHoldersStopped: process(.lockHoldersStopped)
        case .stop: stop()
        }
    }

    private func start(_ document: CIBDocument?, _ lineage: CIBLineage) {
        let now = WallTime.now()
        publish(ClusterEvent(time: now, kind: .daemonStarted(node: nodeName, version: lockstepVersion)))
        let nanoseconds = UInt64(clamping: now.seconds) &* 1_000_000_000 &+ UInt64(clamping: now.nanoseconds)
        process(.started(document: document, lineage: lineage, incarnation: nanoseconds))
        watchLoad()
    }

    private func take(_ request: ClientRequest, _ id: RequestID, from client: ClientIdentity) {
        let event = ResourceManagerNode.Event.clientRequested(id, request, by: client)
        guard let user = client.subject?.user else { return process(event) }
        let wasIdle = unprivileged.isEmpty
        guard unprivileged.add(event, of: user) else {
            let text =
                "user \"\(user)\" has reached the limit of \(type(of: unprivileged).limit) waiting requests; try again later"
            return callbacks.respond(id, .refused(ClientFailure(.unavailable, text)))
        }
        if wasIdle { serveUnprivileged() }
    }

    private func serveUnprivileged() {
        let start = Instant.now()
        if let event = unprivileged.take(at: start) {
            process(event)
            unprivileged.served(from: start, to: .now())
        }
        if !unprivileged.isEmpty { loop.schedule(at: unprivileged.nextTurn) { [unowned self] in serveUnprivileged() } }
    }

    private func watchLoad() {
        if hasEnded { return }
        if let load = SystemLoad.recentLoad { process(.loadMeasured(load)) }
        _ = loop.schedule(after: .seconds(30)) { [unowned self] in watchLoad() }
    }

    private func process(_ event: ResourceManagerNode.Event) {
        if hasEnded {
            if case .clientRequested(let id, _, _) = event {
                callbacks.respond(id, .refused(ClientFailure(.unavailable, "this node has left the cluster")))
            }
            exitAfterAlerts()
            return
        }
        let wallTime = WallTime.now()
        if wallTime.seconds / 900 != utcOffsetPeriod {
            utcOffsetPeriod = wallTime.seconds / 900
            manager.utcOffset = WorkerProgram.utcOffset(at: wallTime)
        }
        var effects: [ResourceManagerNode.Effect] = []
        manager.receive(event, at: .now(), wallTime: wallTime, into: &effects)
        for effect in effects where !hasEnded { perform(effect) }
        reportFencingSoon()
        // A loop iteration with many results can take a long time, especially under load.
        if !unsent.isEmpty, .now() >= sendTime + SendBatching.pause { sendAll() }
    }

    private func reportFencingSoon() {
        guard fencingFollower?.isScheduled == false else { return }
        fencingFollower?.isScheduled = true
        loop.schedule(after: .zero) { [unowned self] in
            fencingFollower?.isScheduled = false
            guard let state = manager.fencingState, state != fencingFollower?.last else { return }
            fencingFollower?.last = state
            fencingFollower?.report(state)
        }
    }

    private func perform(_ effect: ResourceManagerNode.Effect) {
        switch effect {
        case .messaging(let request): send(request)
        case .arm(let timer, let delay): arm(timer, after: delay)
        case .cancel(let timer): timers.removeValue(forKey: timer).map(loop.cancel)
        case .store(let id, let document, let lineage): callbacks.store(id, document, lineage)
        case .runAgent(let run, let invocation) where usesLeases && invocation.isBuiltInAddress:
            callbacks.leases?(.run(run, invocation))
        case .planLeases(let plan): planLeases(plan)
        case .runAgent(let run, let invocation):
            if case .alert = run { alerts.insert(run) }
            callbacks.agents.post(.run(run, invocation))
        case .terminateAgent(let run): callbacks.agents.post(.terminate(run))
        case .noteInJournal(.remember(.downNodes, let text)): callbacks.remember(.downNodes, text)
        case .noteInJournal(let note): callbacks.agents.post(.note(note))
        case .watchResource(let watch): callbacks.watcher.post(.watch(watch))
        case .configureUnit(let unit, let control): callbacks.watcher.post(.configureUnit(unit, control))
        case .watchLinks(let addresses): callbacks.watcher.post(.watchLinks(addresses))
        case .unwatchResource(let resource): callbacks.watcher.post(.unwatch(resource))
        case .remoteConnection(let request): callbacks.remoteConnection(request)
        case .remoteClientMessage(let message, let remote):
            callbacks.forwardToIPCServer(.remoteClientSent(message, of: remote))
        case .remoteClientsDisconnected(let remote): callbacks.forwardToIPCServer(.remoteLeft(remote))
        case .computeSchedule(let id, let snapshot, let now): scheduler.compute(id, document: snapshot, now: now)
        case .storeSecret(let secret, let isCopy, let request):
            callbacks.agents.post(.storeSecret(secret, isCopy: isCopy, request))
        case .readSecrets: callbacks.agents.post(.readSecrets)
        case .respond(let id, let response):
            // A client must see the events for a request before it sees the response.
            publishPendingEvents()
            callbacks.respond(id, response)
        case .changeFiles(let order): callbacks.changeFiles(order)
        case .stopLockHolders: callbacks.stopLockHolders()
        case .publish(let event):
            log.info("event \(event.rendered)")
            publish(event)
        case .report(let level, let text): log.write(level, text)
        case .exit(let reason):
            hasEnded = true
            pendingExit = reason
            exitAfterAlerts()
        }
    }

    private func planLeases(_ plan: LeasePlan) {
        if let leases = callbacks.leases {
            usesLeases = true
            return leases(.plan(plan))
        }
        let state = LeaseState.unprotected("Corosync carries the cluster's messages")
        let report = LeaseReport(states: Dictionary(plan.addresses.map { ($0.resource, state) }) { $1 })
        loop.schedule(after: .zero) { [unowned self] in process(.leasesChanged(report)) }
    }

    private func send(_ request: MessagingRequest) {
        if unsent.isEmpty {
            sendTime = batching.next(at: .now())
            loop.schedule(at: sendTime) { [unowned self] in sendAll() }
        }
        unsent.append(request)
    }

    private func sendAll() {
        if unsent.isEmpty { return }
        callbacks.send(unsent)
        unsent = []
        batching.sent(at: .now())
    }

    private func publish(_ event: ClusterEvent) {
        if unpublishedEvents.isEmpty { loop.schedule(after: .zero) { [unowned self] in publishPendingEvents() } }
        unpublishedEvents.append(event)
    }

    private func publishPendingEvents() {
        if unpublishedEvents.isEmpty { return }
        log.keep(unpublishedEvents)
        for event in unpublishedEvents { callbacks.publish(event) }
        unpublishedEvents = []
    }

    /// Tells the daemon that the resource manager has exited. After a clean shutdown, it first waits for running alert
    /// agents, each of which has a timeout.
    private func exitAfterAlerts() {
        guard let reason = pendingExit else { return }
        if reason == .shutDown && !alerts.isEmpty { return }
        pendingExit = nil
        sendAll()
        publishPendingEvents()
        callbacks.exit(reason)
    }

    private func arm(_ timer: ResourceManagerNode.Timer, after delay: Duration) {
        timers[timer].map(loop.cancel)
        let fire = { [unowned self] in
            timers[timer] = nil
            process(.timerFired(timer))
        }
        // A DC that has been paused must first read the results that have arrived meanwhile.
        let isTimeout = if case .action = timer { true } else { false }
        timers[timer] = isTimeout ? loop.scheduleTimeout(after: delay, fire) : loop.schedule(after: delay, fire)
    }

    private func stop() {
        hasEnded = true
        scheduler.close()
        loop.stop()
    }
}

extension ClusterEvent {
    /// The event as one line: its name followed by its fields.
    var rendered: String {
        fields.reduce(into: name) { line, field in
            let value =
                switch field.value {
                case .text(let text): text
                case .number(let number): String(number)
                case .flag(let flag): flag ? "yes" : "no"
                case .list(let parts): parts.joined(separator: ", ")
                }
            line += " \(field.name)=\(value.contains(" ") ? "\"\(value)\"" : value)"
        }
    }
}
