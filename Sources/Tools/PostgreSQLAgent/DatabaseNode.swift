internal import Agents
internal import Basics
internal import CIBReading
internal import CommandSession
internal import Linux
internal import PostgreSQLRules
internal import ToolSupport

/// One node's part of a database: its server and its link to the cluster. The agent's actions and the keeper share it.
struct DatabaseNode {
    let server: LocalServer
    let cluster: ClusterLink
    let keeper: KeeperProcess
    let session: Session
    var directory: DataDirectory { server.directory }
    var policy: ReplicationPolicy { server.settings.policy }

    /// Reads the OCF variables.
    ///
    /// - Parameter isStopping: Whether the action is for the server that was started, whatever the parameters say now.
    init(_ session: Session, isStopping: Bool) throws(CommandFailure) {
        var parameters = DatabaseSettings.names.reduce(into: [String: String]()) {
            $0[$1] = session.environment["OCF_RESKEY_" + $1]
        }
        let resource = baseName(session.environment["OCF_RESOURCE_INSTANCE"] ?? "")
        (self.session, cluster, keeper) = (
            session, ClusterLink(resource: resource, session), KeeperProcess(resource: resource, session)
        )
        if isStopping, let started = keeper.dataDirectory { parameters["data_directory"] = started }
        server = try LocalServer(try DatabaseSettings(parameters))
    }

    /// The variables that the server needs to be recognized as a process of the resource.
    var serverVariables: [String: String] { session.environment.filter { $0.key == "LOCKSTEP_RESOURCE" } }

    /// Reads the cluster's state and the local data, after making them agree on the latest record.
    func read() throws -> (state: DatabaseState, data: LocalData) {
        var (state, data) = (try cluster.read(), directory.data)
        let node = state.facts.node
        if let lost = state.facts.lostRecord(given: data), cluster.isConfigured {
            server.log("the cluster has an older record than this node has written; restoring \(lost)")
            try cluster.replace(state.facts.record, with: lost)
            state = try cluster.read()
        }
        if let record = state.facts.record, record.isChoice, record.primary == node, data.system == record.system,
            data.label?.written != record
        {
            try directory.setLabel(DataLabel(node: node, written: record))
            data = directory.data
        }
        return (state, data)
    }

    func publish(_ condition: ServerCondition, _ state: DatabaseState, includesDetails: Bool = true) throws {
        var condition = condition
        condition.report.written = state.facts.written(given: directory.data)?.version
        if condition.details.archivedTimeline == 0 { condition.details.archivedTimeline = state.archivedTimeline }
        condition.report.hasLatestRecord = state.facts.hasLatestRecord
        try cluster.publish(condition, over: state, includesDetails: includesDetails)
    }

    /// Carries out the step that records something, and fails unless the caller may act on the new record.
    func record(_ new: ReplicationRecord, over state: DatabaseState) throws {
        let old = state.facts.record
        // An administrator's choice needs no other node's consent, and its era outranks whatever they have.
        guard try cluster.replace(old, with: new) || old?.isChoice == true && old?.primary == new.primary else {
            throw databaseFailure(
                "the cluster cannot record which nodes have every commit until the missing nodes are known to be down")
        }
        try directory.setLabel(DataLabel(node: state.facts.node, written: new))
        server.log("recorded \(new)")
    }

    /// Returns the cluster's state if the data directory holds someone else's database, as on a node that has just joined.
    /// The agent must neither stop nor change that. If the state cannot be read, the database counts as the cluster's: a stop
    /// that left it running could make a second primary.
    func stateIfDatabaseIsForeign() -> DatabaseState? {
        guard keeper.phase == nil, case let data = directory.data, data.label == nil, let system = data.system,
            !keeper.isRebuildRequested || server.postmaster != nil, directory.hasUserData,
            let state = try? cluster.read(), let record = state.facts.record
        else { return nil }
        return record.system == system ? nil : state
    }

    /// Makes sure that the stopped server can only start as a standby, even by hand.
    func markAsStandby(node: String?) throws {
        let data = directory.data
        guard data.system != nil, !directory.isStandby else { return }
        if let node, !data.isBackup, !data.wasPromoted(on: node) {
            // It has been a primary without the cluster's knowledge, so it may have commits that a rewind would erase.
            try directory.setLabel(nil)
        }
        try directory.setStandby(true)
    }

    /// Returns whether the stopped server can start as the primary, without a recovery.
    func canResume(_ facts: ClusterFacts, _ data: LocalData) -> Bool {
        facts.mayResume(data) && (try? server.controlData())?.isStoppedPrimary == true
    }

    /// Returns the condition of a server that is running as a primary.
    func primaryCondition(_ state: DatabaseState, _ data: LocalData, timeline: UInt32?) -> ServerCondition {
        let facts = state.facts
        var condition = ServerCondition(.primary)
        let obstacle = facts.obstacle(data: data, position: .max, policy: policy)
        condition.score = facts.score(isPrimary: true, obstacle: obstacle)
        (condition.report.timeline, condition.report.port) = (timeline, server.postmaster?.port)
        condition.readersScore = condition.score.map { _ in 1 }
        condition.details.text =
            obstacle?.reason ?? directory.storageProblem
            ?? server.unit.map { "systemd is running it as \($0), and may stop it. A restart hands it to the cluster" }
        return condition
    }
}

extension SQLConnection {
    /// Returns the timeline of a primary, or `nil` on a standby.
    func primaryTimeline() throws(CommandFailure) -> UInt32? {
        let name = try row(
            "SELECT CASE WHEN NOT pg_is_in_recovery() THEN pg_walfile_name(pg_current_wal_lsn() + 1) END")[0]
        return UInt32(name.prefix(8), radix: 16)
    }
}
