internal import Basics
internal import CIBReading
internal import CLibPQ
internal import Glibc
internal import Linux
internal import PostgreSQLRules
internal import ToolSupport

/// The action `promote`, which is the only way in which the agent makes a server writable.
struct Promotion {
    /// How long clients may be kept waiting for the archive.
    private static let archiveLimit = Duration.seconds(3)
    /// Ends the sessions of readers while one of them holds up the replay, which it may do forever.
    private static let endOfConflicts = """
        SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()
        AND state <> 'idle' AND EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'startup'
            AND (lower(wait_event_type) IN ('lock', 'bufferpin', 'buffer') OR wait_event LIKE 'RecoveryConflict%'))
        """

    let node: DatabaseNode
    let timeout: Duration
    private var server: LocalServer { node.server }

    func run() throws {
        let connection = try connect()
        node.keeper.kill()
        defer { try? node.keeper.launch(.serving) }
        let row = try connection?.row("SELECT greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())")
        let (state, data) = try checkedState(position: row.flatMap { WALPosition(walText: $0[0]) } ?? 0)
        var (recorded, timeline) = ([UInt32](), data.timeline)
        for step in try steps(connection, state, data) {
            switch step {
            case .record(let record):
                try node.record(record, over: state)
                recorded = record.timelines
            case .await(let awaited):
                try node.directory.configure(
                    node.directory.settings(awaiting: awaited).merging(["primary_conninfo": ""]) { $1 })
                server.reload()
            case .promote:
                try node.directory.timelines.fillGaps(in: recorded)
                // That of a restored backup would outlast the promotion.
                _ = try server.user.acting { unlink(node.directory.absolute("recovery.signal")) }
                timeline = try endRecovery(connection)
                // A crash may have lost the markers of this node's last files, and a backup has none.
                if data.wasPromoted(on: state.facts.node), let end = node.directory.timelines.fork,
                    (try? server.configured("archive_mode")) != "off"
                {
                    try? node.directory.wal.markCompleteFiles(before: end, areOwn: state.facts.record?.isChoice != true)
                }
            case .resume: try resume()
            case .verifyAwaited, .disconnect: break
            }
        }
        let (promoted, result) = try node.read()
        try node.publish(node.primaryCondition(promoted, result, timeline: timeline), promoted, includesDetails: false)
    }

    /// Returns `nil` for a server that can be promoted without a connection: one that is still recovering, or one on which a
    /// lock of the lost primary lasts until the promotion.
    private func connect() throws -> SQLConnection? {
        // A primary that has handed over has left no lock.
        if server.isCatalogLocked(), try node.cluster.read().facts.record?.handover == nil { return nil }
        do { return try server.connect() } catch {
            let isClosed = server.isCatalogLocked(refusal: reason(for: error)) || server.ping() == PQPING_REJECT
            return server.postmaster == nil || isClosed ? nil : try server.connect()
        }
    }

    private func checkedState(position: WALPosition) throws -> (DatabaseState, LocalData) {
        var (state, data) = try node.read()
        var hasRival: Bool {
            !state.facts.mayRecord
                || state.facts.reports.contains { $0.key != state.facts.node && $0.value.state == .primary }
        }
        // The news that another node was fenced or demoted may reach this one a moment after the order to promote.
        _ = try waitUntil(within: .seconds(10)) {
            if !hasRival { return true }
            (state, data) = try node.read()
            return false
        }
        var problem = state.facts.obstacle(data: data, position: position, policy: node.policy)?.reason
        if hasRival { problem = problem ?? "another node may still be the primary" }
        guard let problem else { return (state, data) }
        try node.publish(ServerCondition(.waiting, because: problem), state)
        throw databaseFailure("\(state.facts.node) must not be promoted, because \(problem)")
    }

    private func steps(_ connection: SQLConnection?, _ state: DatabaseState, _ data: LocalData) throws -> [PrimaryStep]
    {
        guard server.postmaster != nil else {
            guard node.canResume(state.facts, data) else { throw databaseFailure("PostgreSQL is not running") }
            return state.facts.resumption(of: data, policy: node.policy)
        }
        let command =
            try? connection.map { try $0.fileSettings()["restore_command"] ?? "" }
            ?? server.configured("restore_command")
        let probe = ArchiveProbe(
            server, command: command ?? "", after: data.timeline,
            within: Self.archiveLimit)
        var archived: UInt32?
        _ = waitUntil(within: timeout) {
            archived = probe.poll()
            return archived != nil
        }
        return state.facts.promotion(
            of: data, archived: max(archived ?? 0, state.archivedTimeline), policy: node.policy)
    }

    /// Promotes the server, which first replays all the WAL that it has. Returns its new timeline.
    private func endRecovery(_ known: SQLConnection?) throws -> UInt32 {
        var (connection, timeline, isRequested) = (known, UInt32?.none, false)
        let began = Instant.now()
        _ = try waitUntil(within: timeout) {
            if connection == nil, isRequested || !server.isCatalogLocked() { connection = try? server.connect() }
            guard let connection else {
                guard server.postmaster != nil else {
                    throw databaseFailure("PostgreSQL has exited: \(server.lastError ?? "")")
                }
                // pg_ctl refuses for as long as crash recovery lasts.
                isRequested =
                    isRequested
                    || (try? server.output(of: "pg_ctl", ["promote", "--no-wait", "--pgdata=" + node.directory.path]))
                        != nil
                usleep(100_000)
                return false
            }
            timeline = try connection.primaryTimeline()
            guard timeline == nil else { return true }
            if !isRequested { isRequested = try connection.row("SELECT pg_promote(false)")[0] == "t" }
            if Instant.now() - began > .milliseconds(250) { try connection.query(Self.endOfConflicts) }
            return false
        }
        guard let timeline else { throw databaseFailure("PostgreSQL is still replaying WAL") }
        return timeline
    }

    private func resume() throws {
        node.keeper.hasFailedToResume = true
        try node.directory.configure(try DatabaseSurvey.missingSettings(server.configured))
        try node.directory.setStandby(false)
        try server.start(variables: node.serverVariables, within: timeout)
        do { _ = try server.connect(timeout: .seconds(20)) } catch {
            if server.refusal(with: reason(for: error)).limit != nil { throw error }
        }
        node.keeper.hasFailedToResume = false
    }
}
