internal import CLinux
internal import Glibc

/// A program to run as a child process, with its arguments, environment and standard streams.
package struct Subprocess: Sendable {
    /// How much the child inherits, and whether it can outlive its parent.
    package enum Mode: Sendable {
        /// The child inherits the session, the signal mask, ignored signals and every descriptor that is not
        /// close-on-exec.
        case attached
        /// Like `attached`, but in a new session, so that the terminal's signals do not reach it.
        case detached
        /// Like `attached`, but with an empty signal mask and the default action for SIGPIPE. It is killed when the calling
        /// thread exits.
        case supervised
        /// Inherits nothing, as agents require. The child leads a new session and process group, and has no other
        /// descriptors, default signal actions, an empty signal mask, normal scheduling, no OOM adjustment, umask 026 and `/`
        /// as its working directory. It is killed when the calling thread exits.
        case isolated
    }

    /// What one of the child's descriptors is connected to.
    package enum Stream: Sendable {
        case inherited
        case null
        /// A descriptor of the caller, which remains responsible for closing it.
        case descriptor(Int32)
        /// Input from a file in memory, so that neither process ever waits for the other.
        case bytes([UInt8])
        /// Output appended to a file, which is created if necessary.
        case appendingTo(String)
    }

    /// How a process ended.
    package enum Termination: Sendable, Equatable {
        case exited(Int32)
        case signaled(Int32)

        /// Decodes a status from waitpid(2).
        package init(waitStatus status: Int32) {
            self = status & 0x7F == 0 ? .exited(status >> 8 & 0xFF) : .signaled(status & 0x7F)
        }

        /// The status that a shell would report: the exit code, or 128 plus the signal number.
        package var shellStatus: Int32 {
            switch self {
            case .exited(let code): code
            case .signaled(let signal): 128 + signal
            }
        }
    }

    package var program: String
    /// The whole argument vector, starting with the name that the program sees as its own.
    package var commandLine: [String]
    /// `NAME=value` entries, or `nil` to inherit the caller's environment.
    package var environment: [String]?
    package var mode: Mode
    /// Whether to look for `program` in `PATH`, as execvp(3) does.
    package var searchesPath = false
    /// The user and group to run as, or `nil` to keep the caller's.
    package var account: (user: UInt32, group: UInt32)?
    /// Whether a child with another `account` keeps the caller's supplementary groups. Otherwise it has none.
    package var keepsGroups = false
    /// The directories of the control groups that the child joins before it executes the program, at most one in each
    /// hierarchy. A group that cannot be joined is skipped.
    package var controlGroups: [String] = []
    package var input = Stream.inherited
    package var output = Stream.inherited
    package var errorOutput = Stream.inherited
    /// What file descriptor 3 of the child is connected to. It is ignored in the `isolated` mode.
    package var extraDescriptor = Stream.inherited

    package init(_ program: String, _ arguments: [String] = [], environment: [String]? = nil, mode: Mode = .attached) {
        self.program = program
        commandLine = [program] + arguments
        self.environment = environment
        self.mode = mode
    }

    /// Starts the program and returns its process ID. The caller must reap the process.
    ///
    /// - Throws: if the program could not be executed or its streams could not be opened. Only in the first case is the
    ///   error's `operation` equal to `program`.
    package func start() throws(SystemCallFailure) -> Int32 {
        var opened: [Int32] = []
        defer { for descriptor in opened { close(descriptor) } }
        var options = lockstep_spawn_options()
        options.descriptors = (
            try Self.open(input, O_RDONLY, &opened), try Self.open(output, O_WRONLY, &opened),
            try Self.open(errorOutput, O_WRONLY, &opened), try Self.open(extraDescriptor, O_RDWR, &opened)
        )
        options.searches_path = searchesPath
        options.new_session = mode == .detached || mode == .isolated
        options.supervised = mode == .supervised || mode == .isolated
        options.isolated = mode == .isolated
        if let account { (options.changes_account, options.user, options.group) = (true, account.user, account.group) }
        options.keeps_groups = keepsGroups
        var process: pid_t = 0
        let code = withCStrings(commandLine) { arguments in
            withCStrings(environment ?? []) { variables in
                withCStrings(controlGroups.map { $0 + "/cgroup.procs" }) { groups in
                    options.control_groups = groups
                    return lockstep_spawn(program, arguments, environment == nil ? nil : variables, &options, &process)
                }
            }
        }
        guard code == 0 else { throw SystemCallFailure(program, code: code) }
        return process
    }

    /// Starts the program and waits for it to end.
    package func run() throws(SystemCallFailure) -> Termination { try Self.wait(for: try start()) }

    /// Runs the program and collects its standard output.
    ///
    /// - Parameter includingErrors: whether to collect standard error as well.
    /// - Throws: `ETIMEDOUT` if the output has not ended within `timeout`, or `EFBIG` if it exceeds `limit` bytes. The program
    ///   is then killed.
    package func capture(
        includingErrors: Bool = false, timeout: Duration? = nil, limit: Int = .max
    ) throws(SystemCallFailure) -> (termination: Termination, output: [UInt8]) {
        let pipe = try Self.makePipe()
        defer { close(pipe.read) }
        var child = self
        child.output = .descriptor(pipe.write)
        if includingErrors { child.errorOutput = child.output }
        let started = Result { () throws(SystemCallFailure) in try child.start() }
        close(pipe.write)
        let process = try started.get()
        let output: [UInt8]
        do throws(SystemCallFailure) {
            output = try drain(pipe.read, of: process, timeout: timeout, limit: limit)
        } catch {
            kill(process, SIGKILL)
            _ = try? Self.wait(for: process)
            throw error
        }
        return (try Self.wait(for: process), output)
    }

    /// Blocks until a child process has ended, and reaps it.
    package static func wait(for process: Int32) throws(SystemCallFailure) -> Termination {
        var status: Int32 = 0
        while waitpid(process, &status, 0) < 0 { if errno != EINTR { throw .latest("waitpid") } }
        return Termination(waitStatus: status)
    }

    /// Creates a close-on-exec pipe whose read end does not block.
    package static func makePipe() throws(SystemCallFailure) -> (read: Int32, write: Int32) {
        var ends: [Int32] = [-1, -1]
        guard lockstep_pipe(&ends) == 0 else { throw .latest("pipe2") }
        return (ends[0], ends[1])
    }

    /// Replaces the current process with a program from `PATH`. Returns only if that fails.
    package static func execute(_ program: String, _ arguments: [String]) -> SystemCallFailure {
        withCStrings([program] + arguments) { words in
            execvp(program, words)
            return .latest("cannot run \(program)")
        }
    }

    /// Returns the descriptor for a stream, or -1 if it is inherited. Newly opened descriptors are added to `opened`.
    private static func open(
        _ stream: Stream, _ access: Int32, _ opened: inout [Int32]
    ) throws(SystemCallFailure) -> Int32 {
        func keep(_ descriptor: Int32, _ name: String) throws(SystemCallFailure) -> Int32 {
            guard descriptor >= 0 else { throw .latest("cannot open \(name)") }
            opened.append(descriptor)
            return descriptor
        }
        switch stream {
        case .inherited: return -1
        case .descriptor(let descriptor): return descriptor
        case .null: return try keep(Glibc.open("/dev/null", access | O_CLOEXEC), "/dev/null")
        case .appendingTo(let path):
            return try keep(Glibc.open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o644), path)
        case .bytes(let bytes):
            let descriptor = try keep(lockstep_memory_file("input"), "an in-memory file")
            try File(borrowing: descriptor, name: "an in-memory file").write(bytes)
            lseek(descriptor, 0, SEEK_SET)
            return descriptor
        }
    }

    private func drain(_ pipe: Int32, of process: Int32, timeout: Duration?, limit: Int) throws(SystemCallFailure)
        -> [UInt8]
    {
        let deadline = timeout.map { ContinuousClock.now + $0 }
        var output: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 64 << 10)
        while output.count <= limit {
            let remaining = deadline.map { ($0 - .now) / .milliseconds(1) }
            if let remaining, remaining < 0 { throw SystemCallFailure(program, code: ETIMEDOUT) }
            var request = pollfd(fd: pipe, events: Int16(POLLIN), revents: 0)
            // A daemon that the program has started may keep the pipe open.
            let isOver =
                poll(&request, 1, Int32(min(remaining ?? 500, 500)) + 1) == 0
                && ProcessStatus(process)?.hasExited == true
            let count = read(pipe, &buffer, buffer.count)
            if count == 0 || count < 0 && isOver { return output }
            if count < 0, errno != EINTR, errno != EAGAIN { throw .latest("cannot read the output of \(program)") }
            output += buffer.prefix(max(0, count))
        }
        throw SystemCallFailure(program, code: EFBIG)
    }
}
