internal import Basics
internal import CLinux
internal import Glibc
internal import Linux
internal import URLTransfers

/// The main loop of the check worker. It reads requests from standard input and replies on standard output until the input
/// ends. It parses what services send, so it has no privileges.
struct URLCheckProgram {
    private struct Attempt {
        let number: UInt64
        let timeout: Duration
        /// `lostTime` at its beginning.
        let lostBefore: Duration
    }

    static let name = "lockstep-checks"

    private let probes = Result { () throws(TransferFailure) in try ServiceProbes<Attempt>() }
    private var reader = WorkerFrameReader()
    private var buffer = [UInt8](repeating: 0, count: 16 << 10)
    private var replies: [UInt8] = []
    /// For how long the process was paused, starved or blocked while it had attempts to attend to.
    private var lostTime = Duration.zero
    /// Among the attempts since the process was last idle.
    private var shortestTimeout: Duration?

    /// Returns the exit status.
    static func run() -> Int32 {
        lockstep_name_thread(name)
        signal(SIGPIPE, SIG_IGN)
        // A lack of sockets would look like a service that refuses connections.
        var files = rlimit()
        if getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &files) == 0 {
            files.rlim_cur = files.rlim_max
            setrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &files)
        }
        var program = URLCheckProgram()
        guard geteuid() != 0 || dropPrivileges() else { return DaemonFailure.Status.system.rawValue }
        program.serve()
        return 0
    }

    /// `hacluster` would not do, because it controls the cluster.
    private static func dropPrivileges() -> Bool {
        let account = Account(name: "nobody")
        return setgroups(0, nil) == 0 && setgid(account?.primaryGroup ?? 65534) == 0
            && setuid(account?.number ?? 65534) == 0
    }

    private mutating func serve() {
        let probes = try? probes.get()
        var lastLook = Instant.now()
        while true {
            // Short waits show whether the process runs.
            if probes?.isIdle != false { shortestTimeout = nil }
            let wait = shortestTimeout.map { $0 / 8 }
            if let wait {
                probes?.wait(atMost: wait, orFor: STDIN_FILENO)
            } else {
                var input = pollfd(fd: STDIN_FILENO, events: Int16(POLLIN), revents: 0)
                poll(&input, 1, -1)
                lastLook = .now()
            }
            guard (try? takeRequests()) == true else { return }
            let (ended, now) = (probes?.proceed() ?? [], Instant.now())
            lostTime += max(.zero, now - lastLook - (wait ?? .zero))
            lastLook = now
            for (attempt, problem) in ended {
                let isDoubtful = problem != nil && lostTime - attempt.lostBefore > attempt.timeout / 4
                reply(isDoubtful ? .interrupted : .checked, to: attempt.number, problem ?? "")
            }
            guard writeAll(STDOUT_FILENO, replies) else { return }
            replies = []
        }
    }

    /// Returns `false` once the daemon has gone.
    private mutating func takeRequests() throws -> Bool {
        let count = recv(STDIN_FILENO, &buffer, buffer.count, Int32(MSG_DONTWAIT))
        guard count > 0 else { return count < 0 && [EAGAIN, EINTR].contains(errno) }
        reader.append(buffer[..<count])
        while let frame = try reader.next() {
            var request = ByteReader(frame.content[...])
            let timeout = Duration.milliseconds(try request.read(UInt32.self))
            shortestTimeout = min(shortestTimeout ?? timeout, timeout)
            do throws(TransferFailure) {
                try probes.get().add(
                    String(decoding: frame.content.dropFirst(4), as: UTF8.self), timeout: timeout,
                    as: Attempt(number: frame.number, timeout: timeout, lostBefore: lostTime))
            } catch { reply(.failed, to: frame.number, error.description) }
        }
        return true
    }

    private mutating func reply(_ kind: WorkerFrame.Kind, to number: UInt64, _ text: String) {
        replies += WorkerFrame(kind: kind, number: number, content: Array(text.utf8)).bytes
    }
}
