internal import AISClient
internal import AISServices
internal import Basics
internal import CommandSession
internal import Glibc
internal import Linux
internal import ToolSupport

/// The process between `lockstep lock` and its command. It stops the command when the lock is lost.
///
/// Both processes have the connection that holds the lock, so the lock survives either of them. The survivor stops the
/// command. The guardian also keeps working while the terminal has suspended the other processes.
final class LockGuardian {
    /// What `lockstep lock` passes to the guardian on its command line.
    struct Settings: Equatable {
        /// The descriptor of the AIS connection.
        var connection: Int32
        /// The descriptor of a pipe from `lockstep lock`. Each byte is a signal for the command, or `interruptNotice`.
        var control: Int32
        var gracePeriod: Duration
        var isInherited: Bool
        var command: [String]

        var words: [String] {
            ["\(connection)", "\(control)", "\(gracePeriod.milliseconds)", "\(isInherited)"] + command
        }
    }

    /// Reports a signal from the terminal, which the command has received already.
    static let interruptNotice: UInt8 = 0
    /// The exit status if the lock was lost.
    static let lostStatus = ExitCode.temporaryFailure

    private let settings: Settings
    private let client: AISClient
    private let loop: EventLoop
    private var tree: ProcessTree
    private var command: Int32?
    private var termination: Subprocess.Termination?
    /// Whether the command was asked to exit. Its background processes are then not waited for.
    private var isInterrupted = false
    private var isStopping = false
    /// Why the lock was lost, if it was.
    private var loss: String?

    init(_ settings: Settings) throws(SystemCallFailure) {
        self.settings = settings
        client = AISClient(adopting: settings.connection)
        loop = try EventLoop()
        tree = try ProcessTree()
    }

    /// Runs the command until none of its processes is left, releases the lock, and returns the exit status.
    func run() throws -> Int32 {
        // Only SIGKILL ends the guardian. `lockstep lock` passes on the signals that are meant for the command.
        try EventLoop.blockSignals(GuardedCommand.forwardedSignals + [SIGTSTP, SIGTTIN, SIGTTOU])
        try loop.watchSignals([SIGCHLD]) { [unowned self] _ in reap() }
        try loop.watch(settings.control, for: .readable) { [unowned self] _ in readControl() }
        try loop.watch(settings.connection, for: .readable) { [unowned self] _ in readConnection() }
        defer { release() }
        readConnection()
        if loss == nil {
            try start()
            loop.run()
        }
        guard let loss else { return termination?.shellStatus ?? 128 + SIGKILL }
        let name = getenv(GuardedCommand.nameVariable).map { String(cString: $0) } ?? ""
        throw CommandFailure(
            Self.lostStatus,
            "lock \(name) was lost because \(loss); the command was \(command == nil ? "not run" : "stopped")")
    }

    private func start() throws(CommandFailure) {
        _ = fcntl(settings.control, F_SETFD, FD_CLOEXEC)
        if !settings.isInherited { _ = fcntl(settings.connection, F_SETFD, FD_CLOEXEC) }
        var process = Subprocess(settings.command[0], Array(settings.command.dropFirst()), mode: .supervised)
        process.searchesPath = true
        do { command = try process.start() } catch { throw CommandFailure(.unavailable, "cannot run \(error)") }
        // The command stays in the terminal's process group. SIGKILL or SIGSTOP for that group must miss the guardian.
        setsid()
    }

    private func release() {
        if loss == nil {
            // The reply means that the lock is free on all nodes. Without one, disconnecting releases it just the same.
            _ = try? client.call(.session, SessionOperation.finalize.rawValue, timeout: .seconds(2))
        }
        shutdown(settings.connection, Int32(SHUT_RDWR))
    }

    private func readConnection() {
        do throws(AISClientFailure) {
            while let frame = try client.nextFrame(timeout: .zero) {
                guard frame.kind == .revocation else { continue }
                loss = loss ?? frame.reason ?? "it was revoked"
                stop()
            }
        } catch {
            // Another node may get the lock at any moment, so there is no time for a grace period.
            loss = loss ?? error.description
            kill()
        }
    }

    private func readControl() {
        var byte: UInt8 = 0
        let count = read(settings.control, &byte, 1)
        if count == 0 {
            loop.unwatch(settings.control)
            return stop()
        }
        guard count == 1 else { return }
        let signal = Int32(byte)
        if byte != Self.interruptNotice, termination == nil, let command { Glibc.kill(command, signal) }
        isInterrupted = isInterrupted || signal != SIGUSR1 && signal != SIGUSR2
        reap()
    }

    private func reap() {
        termination = tree.reap(lookingFor: termination == nil ? command : nil) ?? termination
        if tree.isEmpty { return loop.stop() }
        guard let termination else { return }
        if case .exited = termination, settings.isInherited, !isInterrupted { return }
        stop()
    }

    /// Asks all processes to exit, and kills them after the grace period.
    private func stop() {
        guard !isStopping else { return }
        isStopping = true
        tree.send(SIGTERM, SIGCONT)
        loop.schedule(after: settings.gracePeriod) { [unowned self] in kill() }
    }

    private func kill() {
        tree.killAll()
        loop.stop()
    }
}

extension LockGuardian.Settings {
    init?(words: [String]) {
        guard words.count > 4, let connection = Int32(words[0]), let control = Int32(words[1]),
            let milliseconds = Int64(words[2]), let isInherited = Bool(words[3])
        else { return nil }
        self.init(
            connection: connection, control: control, gracePeriod: .milliseconds(milliseconds),
            isInherited: isInherited, command: Array(words.dropFirst(4)))
    }
}
