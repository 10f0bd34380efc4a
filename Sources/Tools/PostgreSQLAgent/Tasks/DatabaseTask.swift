internal import APIMessages
internal import Agents
internal import CIBReading
package import CommandSession
internal import Glibc
package import JSONText
internal import Linux
internal import PostgreSQLRules
package import ToolSupport

/// What the commands ask of a node about a database. Each is a `NodeTask`, which runs there as root.
package enum DatabaseTask: String {
    /// Completes the parameters. The answer is an object with all of them.
    case discover
    /// The answer is a `DatabaseSurvey`. With the number of nodes as the argument, it covers the settings.
    case survey
    /// Looks for the `DatabaseNeeds` in the argument.
    case check
    /// The answer has a `problem` if PostgreSQL rejects its configuration files.
    case parse
    /// Fails if the setup would stop another unit. The answer has `warnings` about the units that it affects otherwise.
    case dependents
    /// Creates a database, without starting it.
    case create
    /// Saves the configuration, and keeps systemd from starting the database or the unit in the argument at boot.
    case begin
    /// Changes the settings of the future primary. The argument is the number of nodes.
    case prepare
    /// Reverts `begin` and `prepare`, and starts the server as it was. The argument is the survey from before.
    case undo
    /// Shuts the server down cleanly. The answer is whether that has finished; if not, repeat the task.
    case stop
    /// Readies a stopped node to become a standby. The argument is the first record.
    case enlist
    /// Has the keeper of the primitive in the argument replace the data with a new copy.
    case rebuild
    /// Turns the stopped primary into a database of its own, and has systemd start it. The answer has a `problem`
    /// if systemd has failed to.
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
    package static func perform(_ arguments: [String], input: String, _ session: Session) throws -> String {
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
        case .check:
            let problems = try DatabaseNeeds(try JSON(parsing: argument.utf8)).problems(in: server.directory)
            return JSON.object(["problems": JSON(strings: problems)]).text
        case .undo: try undo(server, to: DatabaseSurvey(try JSON(parsing: argument.utf8)), session)
        case .parse:
            do {
                _ = try server.configured("port")
                if !server.isCatalogLocked(), let mistake = try? server.connect().accessRuleError() {
                    throw mistake.failure
                }
            } catch {
                return JSON.object(["problem": .string(reason(for: error))]).text
            }
        case .dependents:
            let debian = server.settings.debianInstance.map { "postgresql@\($0.release)-\($0.name).service" }
            guard hasServiceManager(session), let unit = server.controllingUnit ?? debian else { break }
            return JSON.object(["warnings": JSON(strings: try examineDependents(of: unit))]).text
        case .create: try create(server)
        case .prepare:
            try prepare(server, nodeCount: Int(argument) ?? 2, session)
        case .stop:
            // Clients are still being served, and the checkpoint of the shutdown then has little to write.
            _ = try? server.connect().query("CHECKPOINT", within: .seconds(20))
            if hasServiceManager(session), let unit = server.controllingUnit {
                try systemctl(["stop", "--no-block", "--", unit])
            }
            server.shutDownFast(within: .seconds(15))
            if server.postmaster != nil, try server.controlData().isShutDown { try server.stop(within: .zero) }
            return JSON.bool(server.postmaster == nil).text
        case .begin:
            try saveOriginals(server)
            try setDebianStart("manual", server)
            guard hasServiceManager(session) else { break }
            try systemctl(["daemon-reload"])
            let own = argument.isEmpty || argument.hasPrefix("postgresql@") ? [] : [argument]
            for unit in try server.usualUnits() + own { try disableAtBoot(unit, alsoStop: false) }
        case .enlist:
            guard let record = ReplicationRecord(argument) else { throw databaseFailure("the record is invalid") }
            return JSON.object([
                "former": try enlist(server, record, as: try session.nodes.localName()).map(JSON.string)
            ])
            .text
        case .rebuild: KeeperProcess(resource: argument, session).isRebuildRequested = true
        case .release:
            try release(server)
            do { if hasServiceManager(session) { try startUsualUnits(of: server) } } catch {
                return JSON.object(["problem": .string(error.message)]).text
            }
        }
        return "{}"
    }

    /// The cluster runs the server without its unit, which stays stopped.
    private static func examineDependents(of unit: String) throws -> [String] {
        guard let values = properties("RequiredBy,BoundBy,ConsistsOf,RequisiteOf,WantedBy,Wants", ofUnit: unit) else {
            throw databaseFailure("cannot tell which units depend on \(unit). To see why, run: systemctl show \(unit)")
        }
        func related(_ names: String...) -> [String] {
            names.flatMap { values[$0]?.split(separator: " ") ?? [] }.map(String.init)
                .filter { $0 != "postgresql.service" && ($0.hasSuffix(".service") || $0.hasSuffix(".timer")) }
        }
        for other in related("RequiredBy", "BoundBy", "ConsistsOf", "RequisiteOf")
        where properties("ActiveState", ofUnit: other)?["ActiveState"] == "active" {
            throw databaseFailure(
                "\(other) requires \(unit), which stays stopped under the cluster, so it would stop too. Remove that dependency first"
            )
        }
        return related("RequiredBy", "BoundBy", "WantedBy").map {
            "\($0) starts \(unit) outside the cluster. Remove that dependency on every node"
        }
            + related("Wants").filter { properties("WantedBy", ofUnit: $0)?["WantedBy"]?.contains(".target") != true }
            .map {
                "\($0) will no longer start at boot, because \(unit) stays stopped. Replace it with a job that does not depend on that"
            }
    }

    private static func create(_ server: LocalServer) throws {
        let (settings, directory) = (server.settings, server.directory)
        var process = server.user.process(
            settings.binDirectory + "/initdb",
            ["--pgdata=" + directory.path, "--locale=C.UTF-8", "--auth-local=peer", "--auth-host=scram-sha-256"])
        if let (release, name) = settings.debianInstance,
            Installation.debianRelease(of: settings.binDirectory) == release
        {
            // It runs as root, and gives these to the user, who owns the directories above them.
            for path in [directory.path, parentDirectory(of: settings.configFile), settings.logFile] {
                try requireNoRedirection(of: path)
            }
            process = Subprocess(
                "/usr/bin/pg_createcluster",
                [
                    "--start-conf=manual", "--locale=C.UTF-8", "--user=" + settings.user, "--datadir=" + directory.path,
                    release, name,
                ],
                environment: ["PATH=" + AgentInvocation.standardPath, "LC_ALL=C.UTF-8"])
        }
        // pg_createcluster would give it to root, and the agent could then put no copy next to the data.
        try server.user.createDirectory(parentDirectory(of: directory.path))
        let result = try process.capture(includingErrors: true)
        guard result.termination == .exited(0) else {
            throw databaseFailure(
                "cannot create the database: \(String(decoding: result.output.suffix(400), as: UTF8.self))")
        }
    }

    /// Checks as much of a path as exists.
    private static func requireNoRedirection(of path: String) throws {
        do { _ = try PinnedPath.lookUp(path) } catch let failure as SystemCallFailure
            where failure.code == ENOENT && linkTarget(path) == nil
        {
            try requireNoRedirection(of: parentDirectory(of: path))
        }
    }

    private static func prepare(_ server: LocalServer, nodeCount: Int, _ session: Session) throws {
        let (survey, directory) = (try DatabaseSurvey(server, nodeCount: nodeCount), server.directory)
        if case let text = server.inheritedEnvironment.text, !text.isEmpty {
            try server.user.acting { try File.replace(server.settings.environmentFile, with: Array(text.utf8)) }
        }
        // An earlier recovery may have fetched the history of timelines that this database has never been on.
        try directory.timelines.remove(after: try server.controlData().timeline)
        try directory.configure(survey.options.merging(survey.changes) { $1 })
        _ = try PeerAccess(session).admitPeers(
            in: try server.configured("hba_file"), hasTLS: try server.configured("ssl") == "on", as: server.user)
        server.reload()
    }

    private static func saveOriginals(_ server: LocalServer) throws {
        guard server.directory.data.system != nil else { return }
        try server.user.acting {
            Directory.removeTree(server.originalsDirectory)
            try Directory.create(server.originalsDirectory, mode: 0o700)
            for (file, copy) in server.originals {
                try File.replace(copy, with: Array((server.user.text(of: file) ?? "").utf8))
            }
        }
    }

    private static func undo(_ server: LocalServer, to before: DatabaseSurvey, _ session: Session) throws {
        if server.postmaster == nil, !before.isStandby { try makeIndependent(server) }
        try server.directory.setLabel(nil)
        try server.user.acting {
            for (file, copy) in server.originals {
                if let text = server.user.text(of: copy), text != server.user.text(of: file) ?? "" {
                    try File.replace(file, with: Array(text.utf8))
                }
            }
            Directory.removeTree(server.originalsDirectory)
        }
        _ = try PeerAccess.admit([], in: try server.configured("hba_file"), hasTLS: false, as: server.user)
        server.reload()
        // The database comes first: it must run again even if systemd refuses the rest.
        if before.isRunning, server.postmaster == nil {
            if let unit = before.unit {
                try systemctl(["start", "--", unit])
            } else {
                try server.start(overrides: before.options, within: .seconds(40))
            }
        }
        guard hasServiceManager(session) else { return }
        try systemctl(["daemon-reload"])
        if let unit = before.unit, before.isUnitEnabled, try !isEnabled(unit: unit) { try enableAtBoot(unit) }
    }

    /// Debian's unit `postgresql` starts all databases of the host whose `start.conf` says so.
    private static func setDebianStart(_ mode: String, _ server: LocalServer) throws {
        let file = parentDirectory(of: server.settings.configFile) + "/start.conf"
        guard server.settings.debianInstance != nil, fileExists(file) else { return }
        try server.user.acting { try File.replace(file, with: Array("\(mode)\n".utf8)) }
    }

    private static func makeIndependent(_ server: LocalServer) throws {
        let directory = server.directory
        try directory.configure(
            directory.settings(awaiting: .none).merging(["primary_conninfo": "", "primary_slot_name": ""]) { $1 })
        try directory.setLabel(nil)
        try directory.setStandby(false)
        try server.user.acting {
            // Nothing would limit the WAL that the slots keep.
            let slots = directory.path + "/pg_replslot"
            for name in Directory.names(in: slots) where name.hasPrefix(ReplicationSlot.ownPrefix) {
                Directory.removeTree("\(slots)/\(name)")
            }
        }
    }

    private static func release(_ server: LocalServer) throws {
        guard server.postmaster == nil else { throw databaseFailure("PostgreSQL is still running") }
        try makeIndependent(server)
        try server.user.acting { Directory.removeTree(server.originalsDirectory) }
        try setDebianStart("auto", server)
    }

    private static func startUsualUnits(of server: LocalServer) throws(CommandFailure) {
        if let instance = server.settings.debianInstance {
            try systemctl(["daemon-reload"])
            try systemctl(["start", "postgresql@\(instance.release)-\(instance.name)"])
        }
        for unit in try server.usualUnits() {
            try enableAtBoot(unit)
            try systemctl(["start", unit])
        }
    }

    /// Keeps a standby of the same database, and moves anything else aside. Returns where to.
    private static func enlist(_ server: LocalServer, _ record: ReplicationRecord, as node: String) throws -> String? {
        guard server.postmaster == nil else { throw databaseFailure("PostgreSQL is still running") }
        let directory = server.directory
        guard directory.data.system == record.system, directory.isStandby else {
            try server.user.createDirectory(parentDirectory(of: directory.path))
            try OwnKey(server: server).save()
            return try directory.moveAside()
        }
        var label = DataLabel(node: node, era: record.version.era)
        label.isAdopted = true
        try directory.setLabel(label)
        return nil
    }
}

extension LocalServer {
    fileprivate var originalsDirectory: String { directory.path + ".before-setup" }

    /// The files that the setup may change, with the places of their originals.
    fileprivate var originals: [(file: String, copy: String)] {
        let places = settings.configurationDirectory.map { [$0, $0 + "/conf.d"] } ?? []
        return
            ([directory.path + "/postgresql.auto.conf"]
            + places.flatMap(Directory.regularFiles).filter { $0.hasSuffix(".conf") })
            .map { ($0, "\(originalsDirectory)/\($0.dropFirst().replacing("/", with: "_"))") }
    }

    /// Returns the units that start this database on Red Hat's and SUSE's systems, if it is in their default place.
    fileprivate func usualUnits() throws(CommandFailure) -> [String] {
        let release = try release()
        return ["/var/lib/pgsql/data": ["postgresql"], "/var/lib/pgsql/\(release)/data": ["postgresql-\(release)"]][
            directory.path] ?? []
    }
}
