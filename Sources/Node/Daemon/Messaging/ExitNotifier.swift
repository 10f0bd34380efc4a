internal import CLinux
internal import Glibc
internal import Linux
internal import Transport

/// A child process that outlives the daemon and then sends its `ExitNotice`, so that the other nodes need not wait for
/// their timeouts after a crash or SIGKILL.
///
/// The child sleeps until the kernel closes the daemon's end of a socket. The notice is in a file in memory that both
/// share, so the daemon never waits for the child.
struct ExitNotifier: Sendable {
    /// The child's name. It differs from the daemon's, so that `killall lockstepd` spares it.
    private static let name = "lockstep-exit"
    private static let noticeDescriptor: Int32 = 3

    private let process: pid_t
    private let connection: Int32
    private let noticeFile: Int32

    /// Starts the child. Its descriptors stay open until the daemon exits.
    init() throws(SystemCallFailure) {
        let file = lockstep_memory_file("exit notice")
        if file < 0 { throw .latest("memfd_create") }
        var ends: [Int32] = [-1, -1]
        guard lockstep_socket_pair(&ends) == 0 else {
            let failure = SystemCallFailure.latest("socketpair")
            close(file)
            throw failure
        }
        defer { close(ends[1]) }
        // The child keeps the daemon's blocked signals and its protection from the OOM killer.
        var child = Subprocess("/proc/self/exe", mode: .detached)
        child.commandLine = [Self.name, DaemonOptions.exitNotifierArgument]
        (child.input, child.output, child.errorOutput) = (.descriptor(ends[1]), .null, .null)
        child.extraDescriptor = .descriptor(file)
        do { process = try child.start() } catch {
            for descriptor in [file, ends[0]] { close(descriptor) }
            throw error
        }
        (connection, noticeFile) = (ends[0], file)
    }

    /// Logs a warning if the child ends before the daemon does.
    func watch(on loop: EventLoop, log: Log) {
        try? loop.watch(connection, for: .readable) { [unowned loop] _ in
            loop.unwatch(connection)
            loop.reapLater(process)
            log.warning("the process \(Self.name) has ended. \(Self.consequence)")
        }
    }

    /// What it means that there is no child, as a sentence for the log.
    static let consequence = "Until lockstepd is restarted, the other nodes will take longer to notice if it crashes"

    /// Replaces the notice. A notice that is cut short by a crash is not sent, or fails authentication.
    func prepare(_ notice: ExitNotice) {
        let bytes = notice.bytes
        _ = pwrite(noticeFile, bytes, bytes.count, 0)
    }

    /// Runs in the child: waits until the daemon has exited, and sends the notice.
    static func run() {
        lockstep_name_thread(name)
        var byte: UInt8 = 0
        var count: Int
        repeat { count = read(STDIN_FILENO, &byte, 1) } while count < 0 && errno == EINTR
        guard count == 0, let bytes = try? File(borrowing: noticeDescriptor, name: "the exit notice").readAll() else {
            return
        }
        try? ExitNotice(bytes: bytes).send()
    }
}
