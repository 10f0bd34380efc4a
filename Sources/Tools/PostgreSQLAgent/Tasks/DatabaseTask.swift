internal import APIMessages
internal import Agents
internal import CIBReading
package import ClusterSession
package import CommandLineSupport
internal import Glibc
package import JSONText
internal import PostgreSQLRules
internal import SystemAccess

/// What the commands ask of a node about a database. Each is a `NodeTask`, which runs there as root.
package enum DatabaseTask: String {
    /// Completes the parameters. The answer is an object with all of them.
    case discover
    /// The answer is a `DatabaseSurvey`. With the number of nodes as the argument, it covers the settings.
    case survey
    /// Creates a database, without starting it.
    case create
    /// Changes the settings of the future primary. The argument is the number of nodes.
    case prepare
    /// Asks the server to shut down, without waiting for that.
    case stop
    /// Readies a stopped node to become a standby. The argument is the first record.
    case enlist
    /// Has the keeper of the primitive in the argument replace the data with a new copy.
    case rebuild
    /// Turns the stopped primary into a database of its own, and has systemd start it.
    case release

    /// Runs the task on a member.
    ///
    /// - Throws: With the name of the node in the message.
    @discardableResult
    package func run(on node: String, _ parameters: [String: String], _ argument: String? = nil, _ session: Session)
        throws(CommandFailure) -> JSON
    {
        let input = JSON.object(
            parameters.filter { $0.key != "password" }.map { JSON.Member($0.key, .string($0.value)) })
        let task = NodeTask(.postgreSQL, [rawValue] + (argument.map { [$0] } ?? []), input: input.text)
        let answer: String
        do { answer = try session.connection().ask(node, task) } catch {
            throw CommandFailure(error.code, "\(node): \(error.message)")
        }
        return (try? JSON(parsing: answer.utf8)) ?? .null
    }

    /// Carries out a task that `run` has sent, and returns its output.
    ///
    /// - Parameter systemd: Runs `systemctl` with some arguments, if systemd manages this node.
    package static func perform(_ arguments: [String], input: String, _ session: Session, systemd: ([String]) -> Void)
        throws -> String
    {
        guard let task = arguments.first.flatMap(DatabaseTask.init) else {
            throw databaseFailure("this node does not know the task \"\(arguments.first ?? "")\"; upgrade it")
        }
        let (json, argument) = (try JSON(parsing: input.utf8), arguments.dropFirst().first ?? "")
        let parameters = DatabaseSettings.names.reduce(into: [String: String]()) { $0[$1] = json[$1]?.string }
        if task == .discover {
            return JSON.object(
                try Installation(completing: parameters).parameters.map { JSON.Member($0.key, .string($0.value)) }
            ).text
        }
        let server = try LocalServer(try DatabaseSettings(parameters))
        switch task {
        case .discover: break
        case .survey: return try DatabaseSurvey(server, nodeCount: Int(argument)).json.text
        case .create: try create(server)
        case .prepare:
            try prepare(server, nodeCount: Int(argument) ?? 2, session)
            try disableAtBoot(server, systemd)
        case .stop:
            if let unit = server.unit {
                systemd(["stop", "--no-block", unit])
            } else if let id = server.postmaster?.id {
                kill(id, SIGINT)
            }
        case .enlist:
            guard let record = ReplicationRecord(argument) else { throw databaseFailure("the record is invalid") }
            try disableAtBoot(server, systemd)
            return JSON.object(["former": try enlist(server, record, as: try session.localNodeName()).map(JSON.string)])
                .text
        case .rebuild: KeeperProcess(resource: argument, session).isRebuildRequested = true
        case .release: try release(server, systemd)
        }
        return "{}"
    }

    private static func create(_ server: LocalServer) throws {
        let (settings, directory) = (server.settings, server.directory)
        var process = server.user.process(
            settings.binDirectory + "/initdb",
            ["--pgdata=" + directory.path, "--locale=C.UTF-8", "--auth-local=peer", "--auth-host=scram-sha-256"])
        if let (release, name) = settings.debianInstance,
            Installation.debianRelease(of: settings.binDirectory) == release
        {
            process = Subprocess(
                "/usr/bin/pg_createcluster",
                [
                    "--start-conf=manual", "--locale=C.UTF-8", "--user=" + settings.user, "--datadir=" + directory.path,
                    release, name,
                ],
                environment: ["PATH=" + AgentInvocation.standardPath, "LC_ALL=C.UTF-8"])
        } else {
            try server.user.createDirectory(parentDirectory(of: directory.path))
        }
        let result = try process.capture(includingErrors: true)
        guard result.termination == .exited(0) else {
            throw databaseFailure(
                "cannot create the database: \(String(decoding: result.output.suffix(400), as: UTF8.self))")
        }
    }

    private static func prepare(_ server: LocalServer, nodeCount: Int, _ session: Session) throws {
        let changes = try DatabaseSurvey(server, nodeCount: nodeCount).changes.map {
            $0.split(separator: " = ").map(String.init)
        }
        try server.directory.configure(Dictionary(uniqueKeysWithValues: changes.map { ($0[0], $0[1]) }))
        _ = try PeerAccess(session).admitPeers(in: try server.configured("hba_file"), as: server.user)
        server.reload()
    }

    private static func disableAtBoot(_ server: LocalServer, _ systemd: ([String]) -> Void) throws {
        if server.settings.debianInstance != nil {
            try setDebianStart("manual", server, systemd)
        } else {
            for unit in try server.usualUnits() { systemd(["disable", unit]) }
        }
    }

    /// Debian's unit `postgresql` starts all databases of the host whose `start.conf` says so.
    private static func setDebianStart(_ mode: String, _ server: LocalServer, _ systemd: ([String]) -> Void) throws {
        let file = parentDirectory(of: server.settings.configFile) + "/start.conf"
        if fileExists(file) { try server.user.acting { try File.replace(file, with: Array("\(mode)\n".utf8)) } }
        systemd(["daemon-reload"])
    }

    private static func release(_ server: LocalServer, _ systemd: ([String]) -> Void) throws {
        guard server.postmaster == nil else { throw databaseFailure("PostgreSQL is still running") }
        let directory = server.directory
        try directory.configure(["synchronous_standby_names": "", "primary_conninfo": "", "primary_slot_name": ""])
        try directory.setLabel(nil)
        try directory.setStandby(false)
        try server.user.acting {
            // Nothing would limit the WAL that the slots keep.
            let slots = directory.path + "/pg_replslot"
            for name in Directory.names(in: slots) where name.hasPrefix("lockstep_") {
                Directory.removeTree("\(slots)/\(name)")
            }
            unlink(directory.passwordFile)
        }
        if let instance = server.settings.debianInstance {
            try setDebianStart("auto", server, systemd)
            systemd(["start", "postgresql@\(instance.release)-\(instance.name)"])
        } else {
            for unit in try server.usualUnits() { systemd(["enable", "--now", unit]) }
        }
    }

    /// Keeps a standby of the same database, and moves anything else aside. Returns where to.
    private static func enlist(_ server: LocalServer, _ record: ReplicationRecord, as node: String) throws -> String? {
        guard server.postmaster == nil else { throw databaseFailure("PostgreSQL is still running") }
        let directory = server.directory
        guard directory.data.system == record.system, directory.isStandby else { return try directory.moveAside() }
        var label = DataLabel(node: node, era: record.version.era)
        label.isAdopted = true
        try directory.setLabel(label)
        return nil
    }
}

extension DatabaseSettings {
    /// The names by which Debian's tools know the database, if its configuration is in their place.
    fileprivate var debianInstance: (release: String, name: String)? {
        let parts = configFile.split(separator: "/").map(String.init)
        return configFile.hasPrefix("/etc/postgresql/") && parts.count == 5 ? (parts[2], parts[3]) : nil
    }
}

extension LocalServer {
    /// Returns the units that start this database on Red Hat's and SUSE's systems, if it is in their default place.
    fileprivate func usualUnits() throws(CommandFailure) -> [String] {
        let release = try release()
        return ["/var/lib/pgsql/data": ["postgresql"], "/var/lib/pgsql/\(release)/data": ["postgresql-\(release)"]][
            directory.path] ?? []
    }
}
