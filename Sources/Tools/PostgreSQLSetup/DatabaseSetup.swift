internal import APIMessages
internal import Applications
internal import CIB
internal import CIBReading
package import ClusterCommands
internal import ClusterConfiguration
package import ClusterSession
internal import ClusterTypes
internal import CommandLineSupport
internal import ConfigurationLanguage
internal import JSONText
internal import PostgreSQLAgent
internal import PostgreSQLRules
internal import Scheduler
internal import SystemAccess
internal import ToolReports
internal import XMLTree

/// Puts this node's database, or a new one, under the cluster's control, and replicates it to the other nodes.
package struct DatabaseSetup: SetupProcedure {
    private let request: DatabaseRequest
    private let session: Session
    private let source: String
    private let parameters: [String: String]
    private let settings: DatabaseSettings
    private let own: DatabaseSurvey
    private let others: [(node: String, survey: DatabaseSurvey)]
    private let statements: [ConfigurationStatement]
    private let draft: ConfigurationDraft
    private var nodeCount: String { String(others.count + 1) }

    /// Checks the cluster and all nodes, without changing anything.
    package init(_ request: DatabaseRequest, _ session: Session) throws {
        (self.request, self.session) = (request, session)
        let activity = try requireWorkingCluster(for: "setting up PostgreSQL", session)
        var draft = try session.currentDraft()
        let reader = ConfigurationReader(draft.configuration)
        source = activity.node
        do throws(CommandFailure) {
            try Self.checkCluster(activity, reader, session)
            let found = try DatabaseTask.discover.run(on: source, request.parameters, nil, session)
            let parameters = DatabaseSettings.names.reduce(into: [String: String]()) { $0[$1] = found[$1]?.string }
            (self.parameters, settings) = (parameters, try DatabaseSettings(parameters))
            let directory = settings.dataDirectory
            if let other = reader.primitives().first(where: { primitive in
                reader.parameters(of: primitive).contains {
                    [directory, request.address].contains(normalizedValue($0.value))
                }
            }) {
                throw CommandFailure(.exists, "the resource \(other.id) already has this data directory or address")
            }
            statements = try request.statements(parameters, requiredFiles: settings.configurationDirectory)
            for statement in statements { try draft.add(statement) }
            own = DatabaseSurvey(
                try DatabaseTask.survey.run(on: source, parameters, String(activity.members.count), session))
            others = try activity.members.filter { $0 != activity.node }.map { (node) throws(CommandFailure) in
                (node, DatabaseSurvey(try DatabaseTask.survey.run(on: node, parameters, nil, session)))
            }
        } catch {
            throw CommandFailure(error.code, error.message, advice: error.advice ?? "Nothing was changed.")
        }
        self.draft = draft
        let problems = try addressProblems(activity.members) + (staleness(draft.configuration).map { [$0] } ?? problems)
        guard problems.isEmpty else {
            throw CommandFailure(.failure, problems.joined(separator: "\n"), advice: "Nothing was changed.")
        }
    }

    private static func checkCluster(_ activity: NodeStatus, _ reader: ConfigurationReader, _ session: Session)
        throws(CommandFailure)
    {
        let nodes = try session.status().nodes.filter { $0.kind == .member }
        if let node = nodes.first(where: { !$0.isOnline || $0.isStandby }) {
            throw CommandFailure(
                .unavailable, "\(node.name) is \(node.isOnline ? "in standby" : "offline"), so it cannot run PostgreSQL"
            )
        }
        guard nodes.count > 1 else {
            throw CommandFailure(
                .unavailable, "replication needs a second node",
                advice: "To add one, run: \(session.programName) cluster invite")
        }
        guard reader.isFencingEnabled else {
            throw CommandFailure(
                .unsafe, "fencing is disabled, so the cluster could never be sure that a lost primary has stopped",
                advice:
                    "Nothing was changed. To set up a fence device or a witness, run: \(session.programName) fencing setup"
            )
        }
    }

    private func addressProblems(_ nodes: [String]) throws -> [String] {
        let addresses = statements.map(\.element).filter { $0["type"] == "VirtualIP" }.compactMap(\.id)
        let inspection = try NodeInspection(of: addresses, in: draft, on: nodes, session)
        return addresses.flatMap { id in
            inspection.conflict(overAddressOf: id, adopts: session.options.forces).map { [$0] }
                ?? inspection.obstacles(toAddress: id)
        }
    }

    /// Returns a problem if an earlier setup has recorded that this node lacks commits which another still has.
    private func staleness(_ configuration: XMLElement) -> String? {
        let recorded = configuration.child("crm_config")?.children.compactMap(ReplicationRecord.init(set:)) ?? []
        let records = (recorded + ([own] + others.map(\.survey)).compactMap(\.written)).filter {
            $0.system == own.system
        }
        guard let latest = records.max(by: { $0.version < $1.version }), !latest.holders.contains(source),
            let holder = others.first(where: { latest.holders.contains($0.node) && $0.survey.system == own.system })
        else { return nil }
        return
            "\(holder.node) has commits that \(source) may lack. Run this command there, or move its data directory away to give them up"
    }

    /// What rules the setup out. Above all, it must never take an older or an empty database for the real one.
    private var problems: [String] {
        var problems: [String] = []
        let directory = settings.dataDirectory
        if own.isStandby {
            problems.append(
                "\(source): \(directory) is a standby. Run this command on the primary. If this node was the last primary, and the "
                    + "database is stopped everywhere, remove \(directory)/standby.signal first")
        }
        for (node, other) in others {
            if other.release != own.release {
                problems.append("\(node) has PostgreSQL \(other.release), but \(source) has \(own.release)")
            } else if other.system != own.system, other.hasUserData {
                problems.append(
                    "\(node): \(directory) holds another database, which has data. To keep that one, run this command on \(node). "
                        + "Otherwise, stop it and move its directory away")
            } else if other.system == own.system, other.system != nil,
                other.checkpoint > own.checkpoint || other.isRunning && !other.isStandby
            {
                problems.append(
                    "\(node): its copy of the database is \(other.checkpoint > own.checkpoint ? "newer than this one" : "running as a primary"). "
                        + "Run this command on the node that has the latest commits")
            } else if needsCopy(other), other.freeSpace < own.neededSpace {
                problems.append(
                    "\(node): a copy needs \(own.neededSpace.sizeText), but only \(other.freeSpace.sizeText) are free")
            }
        }
        return problems
    }

    private func needsCopy(_ other: DatabaseSurvey) -> Bool {
        other.system == nil || other.system != own.system || !other.isStandby
    }

    // MARK: - The plan

    package func plan() -> SetupPlan {
        let (directory, name) = (settings.dataDirectory, "PostgreSQL \(own.release)")
        var steps = [
            own.system == nil
                ? "Create a \(name) database in \(directory) on \(source)."
                : "Adopt the \(name) database in \(directory) on \(source)."
        ]
        steps += own.changes.isEmpty ? [] : ["Set \(list(own.changes, last: "and"))."]
        if own.needsRestart {
            steps.append(
                "Restart it \(own.unit.map { "to take it over from \($0)" } ?? "to apply those settings"). Clients will be disconnected."
            )
        }
        steps.append("Create the role \(DatabaseSettings.replicationRole), and admit it from the nodes in pg_hba.conf.")
        steps +=
            settings.configurationDirectory.map { ["Copy \($0) to \(list(others.map(\.node), last: "and"))."] } ?? []
        for (node, other) in others {
            if !needsCopy(other) {
                steps.append("Keep the standby on \(node)\(other.isRunning ? ", and restart it" : "").")
                continue
            }
            let kind = other.hasUserData ? "older copy" : "empty database"
            steps +=
                other.system == nil
                ? []
                : [
                    "\(other.isRunning ? "Stop the \(kind) on \(node), and move it" : "Move the \(kind) on \(node)") aside."
                ]
            steps.append("Copy the data to \(node).")
        }
        steps.append("Keep systemd from starting the database at boot.")
        for warning in own.warnings { session.console.warning(warning) }
        if settings.policy.mode == .asynchronous {
            session.console.warning("in asynchronous mode, a failover can lose acknowledged commits")
        }
        return SetupPlan(checked: [source] + others.map(\.node), steps: steps, draft: draft)
    }

    // MARK: - Carrying it out

    package func run() throws -> String {
        try plan().show(on: session.console)
        let stopsServers = own.needsRestart || others.contains { $0.survey.isRunning }
        guard session.options.forces || session.console.isTerminal || !stopsServers else {
            throw CommandFailure(
                .unsafe,
                "nothing was changed, because PostgreSQL would have to be \(own.needsRestart ? "restarted" : "stopped on another node")",
                advice: "To agree to that, add --force.")
        }
        try confirm(session, own.needsRestart ? "PostgreSQL will be restarted." : "")
        let waits = session.options.waits
        session.options.waits = false
        defer { session.options.waits = waits }
        let record = try prepareNodes()
        try ClusterLink(resource: request.primitive, session).replace(record.old, with: record.new)
        let password = request.parameters["password"] ?? HexText.text(randomBytes(24))
        try session.connection().perform(
            .setSecret(resource: request.primitive, parameter: "password", value: password))
        try addResources()
        return report(try DatabaseWatch(request.id, session).awaitReplication(includingCopies: request.waitsForCopies))
    }

    /// The primary is stopped last, and no lost terminal may come between that and its start by the cluster.
    private func addResources() throws {
        session.facilities.interruptions.hold()
        defer { session.facilities.interruptions.release() }
        if own.needsRestart { try stopServer(on: source) }
        session.invalidateCachedCIB()
        do throws(CommandFailure) {
            try session.edit(checks: false) { draft throws(CommandFailure) in
                for statement in statements { try draft.add(statement) }
            }
        } catch {
            throw CommandFailure(
                error.code, error.message,
                advice: own.needsRestart ? "PostgreSQL is stopped. Repeat the command." : error.advice)
        }
    }

    private func prepareNodes() throws -> (old: ReplicationRecord?, new: ReplicationRecord) {
        if own.system == nil { try DatabaseTask.create.run(on: source, parameters, nil, session) }
        try DatabaseTask.prepare.run(on: source, parameters, nodeCount, session)
        let system = DatabaseSurvey(try DatabaseTask.survey.run(on: source, parameters, nil, session)).system ?? ""
        let old = ReplicationRecord(of: request.primitive, in: try session.currentDraft().configuration)
        let record = ReplicationRecord(
            choosing: source, system: system, after: old?.version, at: session.facilities.now().seconds)
        for (node, other) in others {
            if other.isRunning { try stopServer(on: node) }
            if let former = try DatabaseTask.enlist.run(on: node, parameters, record.description, session)["former"]?
                .string
            {
                session.console.note("moved the former data directory on \(node) to \(former)")
            }
        }
        if let directory = settings.configurationDirectory {
            let sync = try FileSync([directory], from: source, to: others.map(\.node), session)
            try session.console.muted { () throws(CommandFailure) in try sync.copy() }
        }
        return (old, record)
    }

    private func stopServer(on node: String) throws {
        session.console.progress("Stopping PostgreSQL on \(node)")
        defer { session.console.progress("") }
        try DatabaseTask.stop.run(on: node, parameters, nil, session)
        for _ in 0..<6000 {
            if !DatabaseSurvey(try DatabaseTask.survey.run(on: node, parameters, nil, session)).isRunning { return }
            session.facilities.pause(.milliseconds(50))
        }
        throw CommandFailure(
            .timeout, "PostgreSQL has not stopped on \(node)", advice: "When it has, repeat the command.")
    }

    private func report(_ database: DatabaseOverview) -> String {
        let console = session.console
        let result =
            "\(request.id) is protected. Its primary is \(database.primary?.name ?? source), at \(request.address)."
        console.printLines(result)
        for line in database.lines { console.printLines("  " + line, hanging: 4) }
        console.printLines("To see its state at any time, run: \(session.programName) postgresql status")
        return result
    }
}

private func normalizedValue(_ value: String) -> String { value.hasPrefix("/") ? normalizedPath(value) : value }
