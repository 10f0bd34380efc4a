internal import Basics
internal import CLinux
internal import Glibc
internal import Linux
internal import Supervision

/// One run of the supervised command: its process, its heartbeat, and the cleanup of its descendants.
final class SupervisedInstance {
    private enum State {
        case running(pid_t, watch: Int32)
        /// The command has exited, and its remaining descendants are being killed.
        case sweeping(InstanceEnd, until: Instant)
        case over
    }

    /// The file descriptor to which the command writes its heartbeats.
    static let heartbeatDescriptor: Int32 = 3
    /// How long to wait for killed processes, which may be in uninterruptible sleep, before reporting the exit anyway.
    private static let vanishGrace = Duration.seconds(1)

    private let loop: EventLoop
    private let report: (SupervisorEvent) -> Void
    private let commandEnded: () -> Void
    private var state = State.over
    private var heartbeats: Int32 = -1

    /// Creates an instance that has not been started yet.
    ///
    /// - Parameter commandEnded: called before leftover children are killed, so that the caller can stop its own
    ///   children first.
    init(loop: EventLoop, commandEnded: @escaping () -> Void, report: @escaping (SupervisorEvent) -> Void) {
        self.loop = loop
        self.commandEnded = commandEnded
        self.report = report
    }

    /// The command's PID, until it is reaped.
    var process: pid_t? { if case .running(let process, _) = state { process } else { nil } }

    /// Starts the command.
    ///
    /// - Returns: `nil` on success, or the reason for the failure and the status that a shell would report.
    func start(_ command: [String], environment: [String: String], hasHeartbeat: Bool) -> (
        reason: String, status: Int32
    )? {
        guard let name = command.first else { return ("no command was given", 127) }
        var ends: [Int32] = [-1, -1]
        if hasHeartbeat, lockstep_pipe(&ends) != 0 { return (SystemCallFailure.latest("pipe2").description, 126) }
        defer { if ends[1] >= 0 { close(ends[1]) } }
        let variables = environment.map { "\($0.key)=\($0.value)" }
        var child = Subprocess(name, Array(command.dropFirst()), environment: variables, mode: .supervised)
        child.searchesPath = true
        if hasHeartbeat { child.extraDescriptor = .descriptor(ends[1]) }
        let process: pid_t
        do { process = try child.start() } catch {
            if ends[0] >= 0 { close(ends[0]) }
            return (error.description, error.code == ENOENT ? 127 : 126)
        }
        if hasHeartbeat { listen(to: ends[0]) }
        let descriptor = lockstep_pidfd_open(process)
        do {
            if descriptor < 0 { throw SystemCallFailure.latest("pidfd_open") }
            try loop.watch(descriptor, for: .readable) { [unowned self] _ in processEnded() }
        } catch {
            if descriptor >= 0 { close(descriptor) }
            Glibc.kill(process, SIGKILL)
            waitpid(process, nil, 0)
            stopListening()
            return ("cannot monitor \(name): \(error)", 126)
        }
        state = .running(process, watch: descriptor)
        return nil
    }

    func send(_ signal: Int32) { if let process { Glibc.kill(process, signal) } }

    /// Handles SIGCHLD, which may come from one of the leftover processes being killed.
    func childEnded() { sweep() }

    // MARK: - Exit

    private func processEnded() {
        guard case .running(let process, let descriptor) = state else { return }
        loop.unwatch(descriptor)
        close(descriptor)
        stopListening()
        let end: InstanceEnd =
            switch (try? Subprocess.wait(for: process)) ?? .exited(0) {
            case .exited(let code): .exited(code)
            case .signaled(let signal): .killed(signal: signal)
            }
        state = .sweeping(end, until: .now() + Self.vanishGrace)
        commandEnded()
        sweep()
    }

    /// Kills the command's leftover children, which have been reparented to this process. Their children are then
    /// reparented too, and are killed by a later call.
    private func sweep() {
        guard case .sweeping(let end, let limit) = state else { return }
        Children.reap(except: [])
        let remaining = Children.all()
        if remaining.isEmpty || Instant.now() > limit {
            state = .over
            return report(.instanceEnded(end))
        }
        for process in remaining { Glibc.kill(process, SIGKILL) }
        loop.schedule(after: .milliseconds(20)) { [weak self] in self?.sweep() }
    }

    // MARK: - Heartbeats

    private func listen(to descriptor: Int32) {
        heartbeats = descriptor
        do { try loop.watch(descriptor, for: .readable) { [unowned self] _ in readHeartbeats() } } catch {
            stopListening()
        }
    }

    private func readHeartbeats() {
        var bytes = [UInt8](repeating: 0, count: 4096)
        let count = read(heartbeats, &bytes, bytes.count)
        if count > 0 { return report(.heartbeatReceived) }
        if count < 0, errno == EAGAIN || errno == EINTR { return }
        // The command closed the pipe. The heartbeat timeout will detect this.
        stopListening()
    }

    private func stopListening() {
        guard heartbeats >= 0 else { return }
        loop.unwatch(heartbeats)
        close(heartbeats)
        heartbeats = -1
    }
}
