internal import ClusterTypes
internal import EventLoop
internal import SystemAccess

/// Notices a `restore_command` that does not return, as when the archive's file server is down.
struct ArchiveWatch {
    /// How long one call may take.
    static let limit = Duration.seconds(10)

    private let server: LocalServer
    private var nextLook = Instant.now() + .seconds(1)
    private var call: (process: Int32, since: Instant)?

    init(_ server: LocalServer) { self.server = server }

    /// Looks at the server's processes, at most once a second.
    mutating func hasStalled() -> Bool {
        let now = Instant.now()
        guard nextLook <= now else { return false }
        nextLook = now + .seconds(1)
        // The command is a child of the startup process.
        let startup = server.processes.first { $0.title.contains(" startup") }
        let process = ProcessStatus.all().first { $0.parent == startup?.id && !$0.hasExited }?.id
        if process != call?.process { call = process.map { ($0, now) } }
        return call.map { now - $0.since >= Self.limit } ?? false
    }
}

extension ProcessStatus {
    /// What a PostgreSQL process says that it is doing, such as `postgres: startup recovering 0000…`.
    var title: String { procStrings("/proc/\(id)/cmdline").first.map { String(decoding: $0, as: UTF8.self) } ?? "" }
}
