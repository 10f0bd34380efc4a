internal import Agents
internal import Basics
internal import CLinux
package import CorosyncIPC
internal import Glibc
internal import Linux
internal import ResourceHost
package import Supervision

/// Runs a command under a ``Supervisor``. This is the I/O layer, which starts processes, runs timers and talks to the
/// daemon.
package final class ProcessSupervisor {
    private static let signals = [SIGTERM, SIGINT, SIGQUIT, SIGHUP, SIGUSR1, SIGUSR2, SIGCHLD]
    /// How long to wait at exit for the daemon to apply the final cmap changes.
    private static let exitTimeout = Duration.seconds(2)

    private let settings: SupervisionSettings
    private let command: [String]
    private let environment: [String: String]
    private let loop: EventLoop
    private let complain: (String) -> Void
    private var supervisor: Supervisor
    private var timers: [SupervisorTimer: TimerID] = [:]
    private lazy var instance = SupervisedInstance(
        loop: loop, commandEnded: { [unowned self] in checks.killAll() }, report: { [unowned self] in receive($0) })
    private lazy var checks = AgentRunner<Int>(loop: loop) { [unowned self] in checkEnded($0, $1) }
    private var lastCheck = 0
    private var link: Mailbox<SupervisorDaemonConnection.Message>?
    private var hasBegun = false
    private var status: Int32?

    /// Supervises the command until the supervisor finishes.
    ///
    /// - Parameters:
    ///   - command: the program, which is searched for in PATH, and its arguments.
    ///   - environment: the command's environment.
    ///   - place: the location of the daemon's sockets.
    ///   - complain: receives messages for the user.
    /// - Returns: the command's exit status, as a shell would report it.
    package static func run(
        _ command: [String], _ settings: SupervisionSettings, environment: [String: String],
        place: ServiceSocketLocation,
        complain: @escaping (String) -> Void
    ) -> Int32 {
        do {
            let runner = try ProcessSupervisor(command, settings, environment, complain)
            return try runner.run(place)
        } catch {
            complain("\(error)")
            return 71
        }
    }

    private init(
        _ command: [String], _ settings: SupervisionSettings, _ environment: [String: String],
        _ complain: @escaping (String) -> Void
    ) throws(SystemCallFailure) {
        self.command = command
        self.settings = settings
        self.environment = environment
        self.complain = complain
        supervisor = Supervisor(settings)
        loop = try EventLoop()
    }

    private func run(_ place: ServiceSocketLocation) throws -> Int32 {
        if lockstep_adopt_orphans() != 0 { throw SystemCallFailure.latest("prctl") }
        // Do this before starting any thread, so that signals are delivered to this loop.
        try loop.watchSignals(Self.signals) { [unowned self] in signalReceived($0) }
        let thread = try startLink(place)
        if !settings.followsQuorum { begin(isQuorate: false) }
        loop.run()
        thread.handle.stop()
        // Do not join the thread: a hung daemon would block it, and the process can exit without it.
        return status ?? 70
    }

    private func begin(isQuorate: Bool) {
        hasBegun = true
        receive(.began(isQuorate: isQuorate))
    }

    // MARK: - The daemon

    private func startLink(_ place: ServiceSocketLocation) throws -> EventLoopThread {
        let own = loop.makeMailbox { [unowned self] (notice: SupervisorDaemonConnection.Notice) in
            handleDaemonNotice(notice)
        }
        let loopWorker = try LoopWorker<SupervisorDaemonConnection.Message>()
        let link = SupervisorDaemonConnection(place: place, settings: settings, loop: loopWorker.loop) { own.post($0) }
        loopWorker.setReceiver { link.receive($0) }
        self.link = loopWorker.mailbox
        if settings.followsQuorum { loopWorker.loop.schedule(after: .zero) { link.connect() } }
        return try LoopWorker.start(loopWorker, name: "cluster")
    }

    private func handleDaemonNotice(_ notice: SupervisorDaemonConnection.Notice) {
        switch notice {
        case .quorum(let isQuorate) where hasBegun: receive(.quorumChanged(isQuorate: isQuorate))
        case .quorum(let isQuorate): begin(isQuorate: isQuorate)
        case .unreachable(let text):
            complain(text + (settings.followsQuorum ? "" : "; the command's state is not published in the cmap"))
            if settings.followsQuorum, !hasBegun { begin(isQuorate: false) }
        case .ended: loop.stop()
        }
    }

    // MARK: - Signals

    private func signalReceived(_ signal: ReceivedSignal) {
        switch signal.number {
        case SIGCHLD:
            Children.reap(except: checks.processIDs + (instance.process.map { [$0] } ?? []))
            instance.childEnded()
        case SIGTERM, SIGINT, SIGQUIT:
            receive(.endRequested(signal: signal.number, isDelivered: signal.isFromKernel))
        // SIGHUP from the kernel means that the terminal closed. From a process, it is the usual request to reload.
        case SIGHUP where signal.isFromKernel: receive(.endRequested(signal: SIGHUP, isDelivered: true))
        default: receive(.signalReceived(signal.number))
        }
    }

    // MARK: - Effects

    private func receive(_ event: SupervisorEvent) {
        for effect in supervisor.receive(event, at: .now()) { perform(effect) }
    }

    private func perform(_ effect: SupervisorEffect) {
        switch effect {
        case .startInstance(let number): start(number)
        case .sendSignal(let signal): instance.send(signal)
        case .kill: instance.send(SIGKILL)
        case .runCheck: runCheck()
        case .abandonCheck: checks.killAll()
        case .setTimer(let timer, let delay): set(timer, delay)
        case .cancelTimer(let timer): if let set = timers.removeValue(forKey: timer) { loop.cancel(set) }
        case .publish(let state): link?.post(.publish(state))
        case .publishHealth: link?.post(.publishHealth)
        case .withdraw: link?.post(.withdraw)
        case .say(let text): complain(text)
        case .end(let status):
            self.status = status
            link?.post(.end)
            loop.schedule(after: Self.exitTimeout) { [unowned self] in loop.stop() }
        }
    }

    private func start(_ number: Int) {
        var environment = self.environment
        environment["LOCKSTEP_INSTANCE"] = String(number)
        let hasHeartbeat = settings.healthCheck == .heartbeat
        if hasHeartbeat {
            environment["LOCKSTEP_HEARTBEAT_FD"] = String(SupervisedInstance.heartbeatDescriptor)
            environment["LOCKSTEP_HEARTBEAT_MS"] = String(settings.interval.milliseconds)
        }
        if let failure = instance.start(command, environment: environment, hasHeartbeat: hasHeartbeat) {
            receive(.instanceNotStarted(reason: failure.reason, status: failure.status))
        } else {
            receive(.instanceStarted)
        }
    }

    private func set(_ timer: SupervisorTimer, _ delay: Duration) {
        if let old = timers[timer] { loop.cancel(old) }
        timers[timer] = loop.schedule(after: delay) { [unowned self] in
            timers[timer] = nil
            receive(.timerExpired(timer))
        }
    }

    // MARK: - Checks

    private func runCheck() {
        guard case .command(let text) = settings.healthCheck else { return }
        lastCheck += 1
        checks.run(lastCheck, checkInvocation(text))
    }

    /// Returns the health check's invocation, which uses the command's working directory and environment.
    private func checkInvocation(_ text: String) -> AgentInvocation {
        let directory = getcwd(nil, 0)
        defer { free(directory) }
        let path = directory.map { String(cString: $0) } ?? "/"
        var variables = environment
        variables["LOCKSTEP_PID"] = String(instance.process ?? 0)
        return AgentInvocation(
            executables: ["/bin/sh"], arguments: ["-c", "cd -- \"$0\" && exec /bin/sh -c \"$1\"", path, text],
            environment: variables.map { AgentInvocation.Variable($0.key, $0.value) },
            timeout: settings.interval, outputLimit: 4096)
    }

    private func checkEnded(_ number: Int, _ outcome: AgentOutcome) {
        guard number == lastCheck else { return }
        receive(.checkEnded(failure: checkFailure(outcome)))
    }

    private func checkFailure(_ outcome: AgentOutcome) -> String? {
        let said = (outcome.errorOutput + "\n" + outcome.output).split(whereSeparator: \.isNewline).last
        let detail = said.map { " (\($0))" } ?? ""
        switch outcome.ending {
        case .exited(0): return nil
        case .exited(let status): return "exit status \(status)\(detail)"
        case .signaled(let signal): return "killed by signal \(signal)\(detail)"
        case .timedOut: return "timed out after \(settings.interval.timeText)\(detail)"
        case .terminated: return "terminated before it finished"
        case .notStarted(let failure): return failure.description
        }
    }
}
