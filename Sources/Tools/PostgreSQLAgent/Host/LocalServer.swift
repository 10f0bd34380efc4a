internal import Basics
internal import CLibPQ
internal import Glibc
internal import Linux
internal import PostgreSQLRules
internal import ToolSupport

/// The PostgreSQL server of a data directory on this node, even if it was started by hand.
struct LocalServer {
    /// The server's main process, from `postmaster.pid`.
    struct Postmaster {
        let id: Int32
        let port: UInt16?
        let socketDirectory: String
        let isStopping: Bool
    }

    /// The settings that a standby may not have lower than its primary, with their names in `pg_controldata`.
    static let limits = [
        "max_connections": "max_connections", "max_worker_processes": "max_worker_processes",
        "max_wal_senders": "max_wal_senders", "max_prepared_transactions": "max_prepared_xacts",
        "max_locks_per_transaction": "max_locks_per_xact",
    ]
    /// How long a primary that has written its last checkpoint may wait for standbys and the archiver.
    private static let farewellLimit = Duration.seconds(10)
    /// How long a shutdown may wait for other clients to confirm its last WAL.
    private static let subscriberLimit = Duration.milliseconds(250)

    let settings: DatabaseSettings
    let directory: DataDirectory
    var user: DatabaseUser { directory.user }

    init(_ settings: DatabaseSettings) throws(CommandFailure) {
        self.settings = settings
        directory = DataDirectory(path: settings.dataDirectory, user: try DatabaseUser(name: settings.user))
    }

    // MARK: - Programs

    func program(_ name: String, _ arguments: [String], variables: [String: String] = [:]) -> Subprocess {
        let all = environment.merging(variables) { $1 }.merging(["LC_ALL": "C"]) { $1 }
        return user.process("\(settings.binDirectory)/\(name)", arguments, variables: all)
    }

    /// Runs one of PostgreSQL's programs, and returns its output.
    func output(of name: String, _ arguments: [String]) throws -> String {
        let result = try program(name, arguments).capture(includingErrors: true, timeout: .seconds(40), limit: 1 << 20)
        let text = String(String(decoding: result.output, as: UTF8.self).dropLast())
        guard result.termination == .exited(0) else { throw databaseFailure("\(name) failed: \(text)") }
        return text
    }

    /// Returns the major release of the programs, such as 15.
    func release() throws(CommandFailure) -> Int {
        let words = (try? output(of: "postgres", ["--version"]))?.split(separator: " ") ?? []
        guard let release = words.lazy.compactMap({ Int($0.prefix(while: \.isNumber)) }).first else {
            throw CommandFailure(.notInstalled, "PostgreSQL is not installed in \(settings.binDirectory)")
        }
        guard release >= DatabaseSettings.oldestRelease else {
            throw CommandFailure(
                .notInstalled,
                "PostgreSQL \(release) is too old; the agent needs \(DatabaseSettings.oldestRelease) or later")
        }
        return release
    }

    func controlData() throws -> ControlData { ControlData(text: try output(of: "pg_controldata", [directory.path])) }

    /// Returns the value that the configuration files give a setting.
    func configured(_ name: String) throws -> String {
        let text = try output(
            of: "postgres", ["-C", name, "-D", directory.path, "--config-file=" + settings.configFile])
        // Warnings may precede the value.
        return String(text.split(separator: "\n", omittingEmptySubsequences: false).last ?? "")
    }

    /// Appends a line to the server's log, where an administrator sees it next to its effects.
    func log(_ message: String) {
        let line = "\(CivilTime(epoch: WallTime.now().seconds).text()) [\(getpid())] lockstep: \(message)\n"
        try? user.acting {
            try File(settings.logFile, flags: O_WRONLY | O_CREAT | O_APPEND | O_NONBLOCK).write(Array(line.utf8))
        }
    }

    /// The last error in the server's log.
    var lastError: String? {
        let tail = try? user.acting {
            String(decoding: try File.regular(settings.logFile).read(last: 2048), as: UTF8.self)
        }
        return tail?.split(separator: "\n").reversed().lazy.compactMap { line in
            (line.firstRange(of: "FATAL: ") ?? line.firstRange(of: "PANIC: ")).map {
                trimmed(String(line[$0.upperBound...]))
            }
        }.first { !$0.hasPrefix("the database system") }
    }

    // MARK: - Processes

    private var pidFileLines: [Substring] {
        directory.text(of: "postmaster.pid")?.split(separator: "\n", omittingEmptySubsequences: false) ?? []
    }

    /// `nil` if the server is not running. After a crash or a reboot, another process may have the ID in the file.
    var postmaster: Postmaster? {
        let lines = pidFileLines
        guard let id = lines.first.flatMap({ Int32($0) }), ProcessStatus(id).map(owns) == true else { return nil }
        return Postmaster(
            id: id, port: lines.count > 4 ? UInt16(lines[3]) : nil,
            socketDirectory: lines.count > 4 ? String(lines[4]) : "",
            isStopping: lines.count > 7 && lines[7] == "stopping")
    }

    /// All of the server's processes, including those that have outlived its postmaster.
    var processes: [ProcessStatus] { ProcessStatus.all().filter(owns) }

    private func owns(_ process: ProcessStatus) -> Bool {
        var (own, other) = (stat(), stat())
        // The user could make the directory a link to that of another user's server.
        return ["postgres", "postmaster"].contains(process.name) && !process.hasExited
            && user.owns("/proc/\(process.id)") && stat(directory.path, &own) == 0
            && stat("/proc/\(process.id)/cwd", &other) == 0 && (own.st_dev, own.st_ino) == (other.st_dev, other.st_ino)
    }

    /// Whether the server's files in /dev/shm have been deleted, as systemd's `RemoveIPC` does. It then refuses every
    /// new connection until it is restarted.
    var hasLostSharedMemory: Bool {
        guard let postmaster, let maps = try? File.readText("/proc/\(postmaster.id)/maps") else { return false }
        return maps.split(separator: "\n").contains { $0.contains("/PostgreSQL.") && $0.hasSuffix("(deleted)") }
    }

    /// Returns whether a lock on a catalog, as from `VACUUM FULL`, keeps the agent out. A session that the agent has given up
    /// keeps waiting for it, unless `lock_timeout` has ended its login.
    ///
    /// - Parameter refusal: Why the last attempt to connect has failed.
    func isCatalogLocked(refusal: String? = nil) -> Bool {
        refusal?.contains("lock timeout") == true || !waitingSessions(in: "postgres").isEmpty
    }

    /// Returns whether a login like the agent's is waiting for a lock. Another would only take up one more connection.
    func hasWaitingLogin(to database: String = "postgres") -> Bool {
        waitingSessions(in: database).contains { ["authentication", "startup"].contains($0.dropLast().last) }
    }

    private func waitingSessions(in database: String) -> [[Substring]] {
        processes.map(\.activity).filter {
            $0.starts(with: [settings.user[...], database[...]]) && $0.last == "waiting"
        }
    }

    /// The positions that commits are waiting for a standby to confirm.
    var waitingCommits: [WALPosition] {
        processes.map(\.activity).filter { $0.suffix(3).starts(with: ["waiting", "for"]) }
            .compactMap { WALPosition(walText: String($0.last ?? "")) }
    }

    /// For a standby, whether it lacks the `ServerOptions`.
    var wasStartedByHand: Bool {
        let words = postmaster.map { procStrings("/proc/\($0.id)/cmdline") } ?? []
        return !words.isEmpty && !words.contains { $0.elementsEqual("recovery_end_command=".utf8) }
    }

    func reload() { if let postmaster { kill(postmaster.id, SIGHUP) } }

    // MARK: - Connections

    private func address(timeout: Duration) throws(CommandFailure) -> ConnectionString {
        guard let postmaster, let port = postmaster.port else { throw databaseFailure("PostgreSQL is not running") }
        // Something may have cleaned the socket's directory. TCP then still tells whether the server is up.
        let sockets = postmaster.socketDirectory
        let hasSocket = sockets.hasPrefix("@") || !sockets.isEmpty && fileExists("\(sockets)/.s.PGSQL.\(port)")
        // The options override settings for the application's sessions, which would end ours or fill the log.
        return ConnectionString([
            "host": hasSocket ? sockets : "localhost", "port": String(port),
            "user": settings.user, "dbname": "postgres", "application_name": "lockstep agent",
            "connect_timeout": String(max(2, timeout.components.seconds)),
            "options":
                "-c statement_timeout=0 -c lock_timeout=0 -c log_statement=none -c log_min_duration_statement=-1 "
                + "-c default_transaction_read_only=off -c default_transaction_isolation=read\\ committed "
                + "-c client_min_messages=error -c search_path=pg_catalog",
        ])
    }

    /// Connects as the superuser, by peer authentication.
    ///
    /// - Parameter isReplication: Whether the connection also takes replication commands.
    func connect(database: String = "postgres", isReplication: Bool = false, timeout: Duration = .seconds(2)) throws
        -> SQLConnection
    {
        let address = try address(timeout: timeout).adding([
            "dbname": database, "replication": isReplication ? "database" : "false",
        ])
        let began = Instant.now()
        do { return try user.acting { try SQLConnection(address) } } catch {
            // Applications can use up all ordinary connections, but not those for replication.
            guard !isReplication, Instant.now() - began < .seconds(1), ping() == PQPING_OK,
                !concernsEveryone(reason(for: error)),
                let spare = try? connect(database: database, isReplication: true)
            else { throw error }
            return spare
        }
    }

    func ping(timeout: Duration = .seconds(2)) -> PGPing {
        guard let address = try? address(timeout: timeout) else { return PQPING_NO_RESPONSE }
        return (try? user.acting { try SQLConnection.ping(address) }) ?? PQPING_NO_ATTEMPT
    }

    /// Returns why `connect` has failed with a message.
    func refusal(with message: String) -> Refusal {
        if postmaster?.isStopping == true { return .shuttingDown }
        if directory.isStandby || processes.contains(where: { $0.activity.first == "startup" }) { return .recovering }
        return [PQPING_OK, PQPING_NO_ATTEMPT].contains(ping()) && !concernsEveryone(message) ? .ofAgent : .ofEveryone
    }

    /// Returns whether an error names something that every session loads. The rest of it may be in any language.
    private func concernsEveryone(_ message: String) -> Bool {
        let libraries = ((try? configured("session_preload_libraries")) ?? "").split { ", \"".contains($0) }
        return message.contains("global/")
            || libraries.contains { message.contains("\"\($0)\"") || message.contains("\($0).so") }
    }

    // MARK: - Starting and stopping

    /// Returns the limits that the configuration has lower than the last primary had them, with the primary's values.
    func raisedLimits() throws -> [String: Int] {
        let control = try controlData()
        return try Self.limits.reduce(into: [:]) { raised, limit in
            let needed = Int(control.setting(limit.value)) ?? 0
            if try Int(configured(limit.key)) ?? 0 < needed { raised[limit.key] = needed }
        }
    }

    /// Starts the server, and waits until it accepts connections.
    func start(overrides: [String: String] = [:], variables: [String: String] = [:], within limit: Duration) throws {
        let starter = try launch(overrides: overrides, variables: variables)
        guard waitUntil(within: limit, { starter.poll() != nil }), starter.poll() == true else {
            throw databaseFailure("PostgreSQL did not start: \(lastError ?? starter.failure)")
        }
    }

    /// Runs the `pg_ctl` that starts the server. It exits when the server accepts connections or has failed.
    ///
    /// - Parameters:
    ///   - overrides: Settings for the command line.
    ///   - variables: Additions to the server's environment.
    func launch(overrides: [String: String] = [:], variables: [String: String]) throws -> BackgroundProgram {
        try stop(within: .zero)
        try user.createDirectory(parentDirectory(of: settings.logFile))
        for path in try configured("unix_socket_directories").split(separator: ",").map({ trimmed(String($0)) })
        where path.hasPrefix("/") {
            // Without systemd, nothing recreates it after a reboot.
            if ["/run/postgresql", "/var/run/postgresql"].contains(path) { try user.createDirectory(path) }
        }
        var options = overrides.merging(["config_file": settings.configFile, "data_directory": directory.path]) { $1 }
        // When a lock keeps the agent out, only the titles of the processes say so.
        options["update_process_title"] = "on"
        let adjustment = "/proc/self/oom_score_adj"
        var environment = environment.merging(variables) { $1 }.merging(["PG_OOM_ADJUST_FILE": adjustment]) { own, _ in
            own
        }
        if settings.debianInstance != nil, environment["LANG"] == nil {
            environment["LANG"] = try configured("lc_messages")
        }
        if directory.isStandby { options.merge(try raisedLimits().mapValues(String.init)) { $1 } }
        let arguments = [
            "start", "--silent", "--timeout=1000000", "--pgdata=" + directory.path, "--log=" + settings.logFile,
            "--options=" + options.map { "-c " + shellWord("\($0)=\($1)") }.sorted().joined(separator: " "),
        ]
        // As under the distributions' units, the OOM killer should pick a backend, and not the postmaster.
        try? File(adjustment, flags: O_WRONLY).write(Array("-900".utf8))
        defer { try? File(adjustment, flags: O_WRONLY).write(Array("0".utf8)) }
        return try BackgroundProgram(user.process(settings.binDirectory + "/pg_ctl", arguments, variables: environment))
    }

    /// Requests a fast shutdown, and waits until that has finished, or only waits for a standby or the archiver.
    func shutDownFast(within limit: Duration) {
        guard let id = postmaster?.id else { return }
        var (deadline, nextLook) = (Instant.now() + limit, Instant.now() + .seconds(1))
        var nextDisconnection = Instant.now() + Self.subscriberLimit
        for signal in [SIGINT, SIGCONT] { kill(id, signal) }
        _ = waitUntil(within: limit) {
            if nextDisconnection <= .now() {
                // A sender whose socket is full needs a second signal.
                for process in processes where process.isForeignSender { kill(process.id, SIGTERM) }
                nextDisconnection = .now() + Self.subscriberLimit
            }
            if nextLook <= .now() {
                if (try? controlData())?.isShutDown == true {
                    deadline = min(deadline, .now() + Self.farewellLimit)
                }
                nextLook = .now() + .seconds(1)
            }
            return ProcessStatus(id)?.hasExited ?? true || deadline <= .now()
        }
    }

    /// Ends all of the server's processes: by a fast shutdown for up to `limit`, then an immediate one, then SIGKILL.
    ///
    /// - Throws: If a process survives that for a minute, as when it waits for a dead disk.
    func stop(within limit: Duration) throws {
        let unit = unit
        // The unit's stop command would otherwise run late, and hit the next server.
        defer { _ = unit.map { runShellLine("timeout 60 systemctl stop \"$1\" >/dev/null 2>&1", $0) } }
        if let id = postmaster?.id {
            let hasExited = { ProcessStatus(id)?.hasExited ?? true }
            shutDownFast(within: limit)
            if !hasExited() {
                log("the fast shutdown has not finished; requesting an immediate one")
                kill(id, SIGQUIT)
                _ = waitUntil(within: .seconds(2), hasExited)
            }
        }
        // A postmaster removes the file only after all its children have exited.
        guard directory.contains("postmaster.pid") else { return }
        let isGone = waitUntil(within: .seconds(60)) {
            let left = processes
            for process in left { kill(process.id, SIGKILL) }
            return left.isEmpty
        }
        guard isGone else { throw databaseFailure("PostgreSQL's processes cannot be killed") }
        try removeLockFiles()
    }

    /// PostgreSQL would not start if the process ID in them has been reused, or its parent is slow to reap it.
    private func removeLockFiles() throws {
        let lines = pidFileLines
        try user.acting {
            if lines.count > 4, case let lock = "\(lines[4])/.s.PGSQL.\(lines[3]).lock",
                user.text(of: lock)?.hasPrefix("\(lines[0])\n\(lines[1])\n") == true
            {
                unlink(lock)
            }
            unlink(directory.path + "/postmaster.pid")
        }
    }
}

extension ProcessStatus {
    /// The words of a PostgreSQL process's title after its prefixes, as in `startup recovering 0000…`.
    var activity: [Substring] {
        let title = procStrings("/proc/\(id)/cmdline").first.map { String(decoding: $0, as: UTF8.self) } ?? ""
        return title.split(separator: ": ", maxSplits: 2).last?.split(separator: " ") ?? []
    }

    /// Whether it sends WAL to anything other than a node of the cluster.
    fileprivate var isForeignSender: Bool {
        let words = activity
        return words.first == "walsender" && words.dropFirst().first != DatabaseSettings.replicationRole[...]
    }
}

/// Polls a condition, at first every millisecond. Returns whether it has come true in time.
func waitUntil(within limit: Duration, _ condition: () throws -> Bool) rethrows -> Bool {
    let began = Instant.now()
    while try !condition() {
        let elapsed = Instant.now() - began
        guard elapsed < limit else { return false }
        usleep(UInt32(min(max(elapsed / 50, .milliseconds(1)), .milliseconds(100)).nanoseconds / 1000))
    }
    return true
}
