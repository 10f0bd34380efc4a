internal import AISNode
internal import APIMessages
internal import Agents
internal import Basics
internal import CIB
internal import CorosyncConf
internal import CorosyncIPC
internal import CorosyncServices
internal import Executor
internal import Fencing
internal import Glibc
internal import Linux
internal import LocalServers
internal import Messaging
internal import ResourceHost
internal import ResourceManager
internal import StateStorage
internal import TLSSessions
internal import Transport

/// A running node. It starts and stops the daemon's threads in the right order.
///
/// | thread    | owns                                                                      |
/// |-----------|---------------------------------------------------------------------------|
/// | main      | signals and the decision to exit                                          |
/// | messaging | Totem, process groups, quorum and links; real-time where permitted        |
/// | manager   | the resource manager and the scheduler's worker process                   |
/// | agents    | agent processes, their output and their timeouts                          |
/// | watchdog  | the watchdog device, if one is configured                                 |
/// | witness   | requests to the witness, if one is configured                             |
/// | ring disk | the stored ring sequence number                                           |
/// | remote    | connections to remote nodes; a second thread resolves their names         |
/// | CIB disk  | the stored CIB                                                            |
/// | work      | `WorkQueue`s: log output, secrets, configuration files, starting agents   |
/// | API       | local API connections                                                     |
/// | AIS       | the AIS services and their clients; idle until a client connects          |
/// | programs  | connections from Pacemaker clients                                        |
///
/// The threads share no state and communicate through mailboxes. The messaging thread never waits for another thread.
/// Once the node is running, the main, messaging, manager and agent threads never wait for a disk.
final class Node {
    /// Messages from other threads to the main thread.
    enum Message: Sendable {
        /// The messaging layer failed, for example because its links cannot be opened or Corosync is not running.
        case messagingFailed(String)
        case managerExited(ExitReason)
        case messagingStopped
        case nodeRequest(NodeRequest)
        case ringFormed(String)
        case membersChanged([NodeID])
        case threadAnswered
        case changeFiles(ClusterFileRequest)
        case stopLockHolders
    }

    /// The signals that the daemon handles as events. SIGUSR1, SIGUSR2 and SIGTRAP are included so that they do not
    /// kill the daemon: administrators send them to Corosync and Pacemaker to get blackbox dumps and statistics. A
    /// SIGTRAP caused by a run-time error in the daemon itself still kills it.
    static let signals = [SIGTERM, SIGINT, SIGHUP, SIGUSR1, SIGUSR2, SIGTRAP]
    /// The time allowed for sending the last messages and closing the links after the resource manager has finished.
    private static let endLimit: Duration = .seconds(5)

    var settings: NodeSettings
    /// The command-line options, which are needed again for a reload.
    let options: DaemonOptions
    let log: Log
    let host: HostIdentity
    let loop: EventLoop
    /// The queue that reads and writes corosync.conf and the cluster key. The main thread must not block on the disk,
    /// because it serves the systemd watchdog and resets a fenced node.
    let configurationDisk: WorkQueue
    let addresses: AddressGuard
    var messaging: MessagingHandle?
    var manager: Mailbox<ManagerDriver.Message>?
    private(set) var ais: AISThread?
    private var stopAgents: (@Sendable () -> Void)?
    private var server: LocalServer?
    private var programs: Mailbox<PacemakerIPCServer.Message>?
    private var threads: [EventLoopThread] = []
    /// The members of the built-in ring. Corosync reloads its own node list.
    private var members: [NodeID] = []
    /// Settings that clients have changed since the configuration was last read.
    var runtimeOverrides = RuntimeOverrides()
    private var failure: DaemonFailure?
    private var hangDetector: HangDetector?
    private var isEnding = false
    private(set) var isShutdownRequested = false
    var serviceManager = ServiceManager()

    init(_ settings: NodeSettings, options: DaemonOptions, log: Log) throws(DaemonFailure) {
        self.settings = settings
        self.options = options
        self.log = log
        host = .local(linkAddress: settings.transport?.ownAddresses.min { $0.key < $1.key }?.value.host)
        do {
            loop = try EventLoop()
            configurationDisk = try WorkQueue(name: "config disk")
            addresses = try AddressGuard(path: settings.directory.addressRecord) { log.warning($0) }
        } catch { throw DaemonFailure(.system, error.description) }
        addresses.protect(settings.linkAddresses)
    }

    /// Runs the node until it has left the cluster or failed.
    func run() throws(DaemonFailure) {
        log.notice("lockstepd \(lockstepVersion) starting as node \(settings.local.name) (id \(settings.local.id))")
        for warning in settings.warnings { log.warning(warning) }
        do {
            try loop.watchSignals(Self.signals) { [unowned self] in take(signal: $0.number) }
            try start()
        } catch let error as DaemonFailure {
            throw error
        } catch { throw DaemonFailure(.system, "\(error)") }
        loop.run()
        unlink(settings.directory.aisSocket)
        server?.stop()
        programs?.post(.ended)
        for thread in threads { thread.handle.stop() }
        for thread in threads { thread.join() }
        if let failure { throw failure }
    }

    // MARK: Startup

    private func start() throws {
        let own = loop.makeMailbox { [unowned self] (message: Message) in receive(message) }
        let aisWorker = try LoopWorker<AISDriver.Message>()
        let aisMailbox = aisWorker.mailbox
        let messaging = try startClusterLayers(own, ais: aisMailbox)
        let ais = AISThread(mailbox: aisMailbox, loop: loop, log: log)
        let thread = try ais.start(aisWorker, settings: settings, messaging: messaging, manager: manager) {
            own.post(.nodeRequest(.end(reason: $0)))
        }
        threads.append(thread)
        self.ais = ais
        beginReporting(to: own)
    }

    /// Starts the messaging layer and, unless it is disabled, the resource manager.
    private func startClusterLayers(_ own: Mailbox<Message>, ais: Mailbox<AISDriver.Message>) throws -> MessagingHandle
    {
        let starter = MessagingThreads(settings, host: host, log: log)
        defer { threads.insert(contentsOf: starter.threads, at: 0) }
        guard settings.cluster.lockstep.runsResourceManager else {
            guard let transport = settings.transport else {
                throw DaemonFailure(
                    .configuration,
                    "nothing to run: corosync.conf sets both messaging: corosync and resource_manager: none")
            }
            log.notice("the resource manager is disabled (resource_manager: none)")
            let messaging = try starter.startBuiltIn(
                transport, own, ais: ais, manager: nil,
                ringFormed: { ring, _ in own.post(.ringFormed(ring)) })
            self.messaging = messaging
            messaging.start()
            return messaging
        }
        let loopWorker = try LoopWorker<ManagerDriver.Message>()
        let manager = loopWorker.mailbox
        let messaging =
            if let transport = settings.transport {
                try starter.startBuiltIn(
                    transport, own, ais: ais, manager: manager,
                    ringFormed: { ring, interruption in
                        manager.post(.ringFormed(ring, interruption: interruption))
                        own.post(.ringFormed(ring))
                    })
            } else {
                try starter.startOnCorosync(manager, ais, own)
            }
        self.messaging = messaging
        try startManagement(loopWorker, messaging, own, server: makeServer(manager, ais))
        hangDetector = HangDetector(
            loop: loop, timeout: settings.cluster.lockstep.memberTimeout, probe: { manager.post(.probed($0)) },
            hung: { own.post(.managerExited(.failed("the resource manager has not responded for \($0.timeText)"))) })
        return messaging
    }

    /// Starts the resource manager, the CIB store and the local API.
    private func startManagement(
        _ loopWorker: sending LoopWorker<ManagerDriver.Message>, _ messaging: MessagingHandle, _ own: Mailbox<Message>,
        server: LocalServer
    ) throws {
        let manager = loopWorker.mailbox
        let store = CIBFileStore(directory: settings.directory.cib)
        if let note = try settings.directory.pacemakerCIB.adoptChanges() { log.warning(note) }
        let loaded = store.load()
        for note in loaded.notes { log.warning(note) }
        let disk = try startCIBWriter(store, manager)
        let variables = PacemakerEnvironment.present
        let keys = [variables.remoteKey, settings.directory.remoteKey].compactMap { $0 }
        let remotes = try RemoteNodeThreads(
            keys: keys,
            security: TLSPolicy(priorities: variables.securityPriorities, minimumPrimeBits: variables.minimumPrimeBits),
            manager: manager)
        threads += remotes.threads
        let remoteConnections = remotes.mailbox
        let journal = ActionJournal(directory: settings.directory.runningActions, boot: host.boot)
        let managerSettings = managerSettings(inheriting: journal, isNewCluster: loaded.lineage == .none)
        let programThread = try PacemakerThread(settings, agents: managerSettings, log: log, manager: manager)
        threads.append(programThread.thread)
        let programs = programThread.mailbox
        let respond: @Sendable (RequestID, ClientResponse) -> Void = { id, response in
            if id.isOfPacemakerClient { programs.post(.responded(id, response)) } else { server.respond(id, response) }
        }
        let ledger = ProcessLedger(labels: ProcessLabels(node: settings.local.name, root: settings.directory.root))
        let watcher = try WatcherThread(directory: settings.directory, ledger: ledger, log: log, manager: manager)
        threads.append(watcher.thread)
        watcher.mailbox.post(.linksConfigured(settings.linkAddresses))
        let (agents, stopAgents) = try startAgents(
            journal, ledger,
            AgentDriver.Callbacks(
                finished: { manager.post(.agentFinished($0, $1)) }, secretsRead: { manager.post(.secretsRead($0)) },
                respond: respond,
                monitorSucceeded: { [watcher = watcher.mailbox] in watcher.post(.monitorSucceeded($0)) }))
        try startManager(
            loopWorker, managerSettings,
            ManagerDriver.Callbacks(
                send: { messaging.send($0) },
                store: { disk.post(CIBWriteRequest(id: $0, document: $1, lineage: $2)) },
                agents: agents, watcher: watcher.mailbox, remoteConnection: { remoteConnections.post($0) },
                respond: respond,
                publish: {
                    server.publish($0)
                    programs.post(.published($0))
                },
                forwardToIPCServer: { programs.post($0) }, changeFiles: { own.post(.changeFiles($0)) },
                stopLockHolders: { own.post(.stopLockHolders) },
                exit: {
                    stopAgents()
                    own.post(.managerExited($0))
                }))
        self.manager = manager
        self.stopAgents = stopAgents
        self.programs = programs
        messaging.start()
        manager.post(.start(loaded.document, loaded.lineage))
        try server.start()
        self.server = server
    }

    private func makeServer(_ manager: Mailbox<ManagerDriver.Message>, _ ais: Mailbox<AISDriver.Message>) -> LocalServer
    {
        var serverSettings = LocalServer.Settings(socketPath: settings.directory.socket)
        serverSettings.group = settings.cluster.lockstep.group
        serverSettings.extensions = [.ais(ais)]
        return LocalServer(settings: serverSettings) { manager.post(.client($0, $1, by: $2)) }
    }

    private func startCIBWriter(
        _ store: CIBFileStore, _ manager: Mailbox<ManagerDriver.Message>
    ) throws -> Mailbox<CIBWriteRequest> {
        let loopWorker = try LoopWorker<CIBWriteRequest>()
        let mailbox = loopWorker.mailbox
        CIBWriteRequest.serve(
            loopWorker, in: store, shownIn: settings.directory.pacemakerCIB, log: log, answering: manager)
        threads.append(try LoopWorker.start(loopWorker, name: "CIB disk"))
        return mailbox
    }

    private func startManager(
        _ loopWorker: sending LoopWorker<ManagerDriver.Message>, _ managerSettings: ManagerSettings,
        _ callbacks: ManagerDriver.Callbacks
    ) throws {
        let files = WorkerFiles(
            inputDirectory: settings.directory.schedulerInputs, crashReport: settings.directory.schedulerCrashReport,
            log: Daemon.logSettings(settings).file)
        let driver = ManagerDriver(
            managerSettings, worker: .init(files: files), loop: loopWorker.loop, log: log, callbacks: callbacks)
        loopWorker.setReceiver { driver.receive($0) }
        threads.append(try LoopWorker.start(loopWorker, name: "manager"))
    }

    /// Starts the agent thread. Returns its mailbox, and a `stop` closure that any thread can call to stop all running
    /// and queued agents.
    private func startAgents(
        _ journal: ActionJournal, _ ledger: ProcessLedger, _ callbacks: AgentDriver.Callbacks
    ) throws -> (Mailbox<AgentDriver.Message>, stop: @Sendable () -> Void) {
        let loopWorker = try LoopWorker<AgentDriver.Message>()
        let mailbox = loopWorker.mailbox
        let secrets = SecretDirectory(path: settings.directory.secrets)
        let driver = try AgentDriver(
            secrets: secrets, journal: journal, addresses: addresses, ledger: ledger, loop: loopWorker.loop, log: log,
            callbacks: callbacks)
        let stop: @Sendable () -> Void = { [ending = driver.ending] in
            ending.begin()
            mailbox.post(.killAll)
        }
        loopWorker.setReceiver { driver.receive($0) }
        threads.append(try LoopWorker.start(loopWorker, name: "agents"))
        return (mailbox, stop)
    }

    // MARK: Shutdown

    private func take(signal: Int32) {
        switch signal {
        case SIGTERM, SIGINT: leave()
        case SIGHUP:
            log.reopen()
            log.notice("SIGHUP received: reloading the configuration")
            reload(requester: 0, keeping: members)
        default:
            log.notice(
                "ignoring signal \(signal), which has no meaning here. For recent events, run: crm history events")
        }
    }

    private func leave() {
        if isShutdownRequested {
            log.warning("second shutdown signal received: exiting without stopping resources. This node may be fenced.")
            failure = DaemonFailure(.failure, "exited before all resources had stopped or moved")
            end()
        } else {
            isShutdownRequested = true
            serviceManager.reportStopping("Stopping or moving resources before leaving the cluster")
            if let manager {
                log.notice("shutdown requested: stopping or moving resources before leaving the cluster")
                manager.post(.shutDown)
            } else {
                log.notice("shutdown requested: leaving the cluster")
                ais?.revokeLocks { [unowned self] in endCleanly() }
            }
        }
    }

    private func receive(_ message: Message) {
        switch message {
        case .nodeRequest(.reload(let requester)): reload(requester: requester, keeping: members)
        case .membersChanged(let members): self.members = members
        case .nodeRequest(.tune(let changes)): tune(changes)
        case .changeFiles(let order): changeFiles(order)
        case .nodeRequest(.reopenLogs): log.reopen()
        case .nodeRequest(.leave): if !isShutdownRequested { leave() }
        case .messagingFailed(let reason):
            failure = DaemonFailure(.unavailable, reason)
            end()
        case .stopLockHolders: ais?.revokeLocks { [manager] in manager?.post(.lockHoldersStopped) }
        case .managerExited(.shutDown): endCleanly()
        case .managerExited(.shutDownBeforeJoining): end(.uninvolved)
        case .managerExited(.duplicateHost(let reason)):
            failure = DaemonFailure(.configuration, reason)
            end(.uninvolved)
        case .managerExited(.fenced(let peer, let resetsMachine)):
            if resetsMachine {
                log.error("this node was fenced by \(peer) but is still running: resetting it now")
                let reset = EmergencyReset(
                    trigger: settings.directory.sysrqTriggerPath,
                    action: settings.cluster.lockstep.panicAction ?? PacemakerEnvironment.present.panicAction
                        ?? .reboot,
                    mayRebootHost: settings.directory.root == nil)
                log.error("cannot reset this node: \(reset.perform())")
            }
            failure = DaemonFailure(.fenced, "this node was fenced by \(peer)")
            end()
        case .nodeRequest(.end(let reason)), .managerExited(.failed(let reason)):
            failure = DaemonFailure(.failure, reason)
            end()
        case .managerExited(.incompatible(let reason)):
            failure = DaemonFailure(.configuration, reason)
            end()
        case .messagingStopped:
            // A hung thread cannot be joined.
            if hangDetector?.hasHung == true || ais?.hasHung == true {
                abandon(failure?.description ?? "")
            } else {
                loop.stop()
            }
        case .ringFormed(let ring): report(ring: ring)
        case .threadAnswered: serviceManager.awaitedAnswers -= 1
        }
    }

    private func endCleanly() { ais?.leave { [unowned self] in end(.clean) } }

    private func end(_ departure: MessagingHandle.Departure = .failure) {
        if isEnding { return }
        isEnding = true
        stopAgents?()
        manager?.post(.stop)
        messaging?.stop(departure)
        loop.schedule(after: Self.endLimit) { [unowned self] in abandon("the shutdown is taking too long") }
    }

    private func abandon(_ reason: String) -> Never {
        log.error("exiting immediately: \(reason)")
        log.close()
        _exit(DaemonFailure.Status.failure.rawValue)
    }
}
