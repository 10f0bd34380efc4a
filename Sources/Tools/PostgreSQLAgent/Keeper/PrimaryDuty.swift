internal import Basics
internal import CIBReading
internal import CLibPQ
internal import Linux
internal import PostgreSQLRules
internal import ToolSupport

/// What the keeper does on a primary: it carries out the steps of `SynchronousStandbys`, and looks after the replication
/// role and slots. It lasts as long as one connection, so nothing is carried over a restart of the server.
final class PrimaryDuty {
    private enum Proof {
        case none
        /// The checkpoints that are running on this connection.
        case running(SQLConnection)
        /// Every process has been signaled, and the checkpointer has read it.
        case checkpointerKnows
    }

    private let node: DatabaseNode
    private var standbys: SynchronousStandbys
    private var proof = Proof.none
    private var verifiedSetting: AwaitedStandbys?
    /// When to set up the role and the slots, and why that has last failed; `nil` once it is done.
    private var preparation: (due: Instant, problem: String?)? = (.origin, nil)
    /// What all standbys that confirm commits had on disk at the last look.
    private var lastFlushed: WALPosition = 0
    /// The latest commit that was seen waiting for a standby's replay.
    private var awaitedReplay: WALPosition = 0
    /// The standbys that must leave the record, because another connection has confirmed commits.
    private var impersonated: Set<String> = []
    private var lastImpostor: (name: String, time: Instant)?
    /// Whether the last look has changed something, so that the next one should follow soon.
    private(set) var isBusy = false

    init(_ node: DatabaseNode) {
        self.node = node
        standbys = SynchronousStandbys(policy: node.policy)
    }

    /// Returns the statement that ends the replication connections of all nodes but some.
    static func disconnection(ofAllBut nodes: [String]) -> String {
        "SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots WHERE active AND slot_name LIKE 'lockstep\\_%' "
            + "AND slot_name <> ALL (ARRAY[\(nodes.map { sqlLiteral(ReplicationSlot.name(of: $0)) }.joined(separator: ", "))]::name[])"
    }

    func look(_ connection: SQLConnection, timeline: UInt32, _ state: DatabaseState, _ data: LocalData) throws
        -> ServerCondition
    {
        let facts = state.facts
        var condition = node.primaryCondition(state, data, timeline: timeline)
        isBusy = false
        guard let record = facts.record else { return condition }
        guard record.primary == facts.node else {
            // An administrator has switched over by hand. The other copies will be rewound or replaced if they must.
            var before = data
            before.timeline = node.directory.timelines.fork?.timeline ?? 0
            if facts.isUnmanaged, facts.runningPrimary == nil, facts.mayRecord,
                facts.obstacle(data: before, position: .max, policy: node.policy) == nil
            {
                try carryOut(facts.adoption(on: timeline, policy: node.policy), connection, state)
            }
            return condition
        }
        guard data.label?.written?.admits(timeline: timeline) != false else {
            // A primary on another timeline than the cluster gave it was restored by hand.
            try node.directory.setLabel(nil)
            return condition
        }
        guard condition.score != nil else { return condition }
        if let due = preparation?.due, due <= .now() {
            do { try prepare(connection, state, record) } catch {
                // Lost standbys must be released in any case.
                preparation = (.now() + .seconds(5), "the agent cannot set up replication: \(reason(for: error))")
                try connection.query("ROLLBACK")
            }
        }
        condition.details.text = condition.details.text ?? preparation?.problem
        guard record.timelines.last == timeline else {
            if facts.hasLatestRecord, facts.mayRecord {
                try carryOut(facts.adoption(on: timeline, policy: node.policy), connection, state)
            }
            return condition
        }
        let (view, impostors) = try view(connection, state, &condition.details)
        // They go only after the record has been corrected, because they are the evidence if this process is killed.
        defer { disconnect(impostors, connection) }
        condition.details.impostor = lastImpostor.flatMap { Instant.now() - $0.time < .seconds(60) ? $0.name : nil }
        try limitSlots(connection, state, record, &condition.details)
        do {
            try carryOut(standbys.steps(view, facts, at: .now()), connection, state)
        } catch {
            // A write that cannot be made durable would otherwise be repeated, and logged, all the time.
            (condition.details.text, isBusy) = (reason(for: error), false)
            _ = waitUntil(within: .seconds(2)) { false }
        }
        return condition
    }

    // MARK: - Synchronous replication

    /// Stops waiting for lost standbys, without a connection. A waiting commit keeps its locks,
    /// which may be what keeps the agent out.
    ///
    /// - Parameter wait: How long one commit has been waiting. Only that shows whether a member's standby is lost, and then
    ///   those that do not report streaming are the first to go.
    func releaseLostStandbys(_ state: DatabaseState, after wait: Duration) throws {
        let awaited = AwaitedStandbys(setting: try node.server.configured("synchronous_standby_names"))
        let senders = state.facts.reports.filter { wait < node.policy.standbyTimeout * ($1.state == .standby ? 2 : 1) }
            .mapValues { _ in
                PrimaryView.Sender(isStreaming: false, flushed: 0)
            }
        let view = PrimaryView(position: 0, awaited: awaited, isAwaitedVerified: false, senders: senders)
        for step in standbys.steps(view, state.facts, at: .now()) {
            switch step {
            case .record(let record): try node.record(record, over: state)
            case .await(let awaited):
                try node.directory.configure(node.directory.settings(awaiting: awaited))
                node.server.reload()
            case .verifyAwaited, .disconnect, .promote, .resume: break
            }
        }
    }

    private func view(_ connection: SQLConnection, _ state: DatabaseState, _ details: inout NodeDetails) throws
        -> (view: PrimaryView, impostors: [WALSender])
    {
        if case .running(let other) = proof, try other.result(within: .zero) != nil { proof = .checkpointerKnows }
        let senders = try connection.query(WALSender.query).map { WALSender($0, among: state.nodes) }
        // Reading the position last makes it a barrier for whatever has been verified up to here.
        let row = try connection.row(
            "SELECT pg_current_wal_flush_lsn(), current_setting('synchronous_standby_names'), \(Self.commitsWait), current_setting('synchronous_commit')"
        )
        guard let position = WALPosition(walText: row[0]) else {
            throw databaseFailure("PostgreSQL has no WAL position")
        }
        let awaited = row[2] == "t" || node.policy.mode == .asynchronous ? AwaitedStandbys(setting: row[1]) : nil
        if awaited != verifiedSetting { proof = .none }
        var view = PrimaryView(position: position, awaited: awaited, isAwaitedVerified: false, senders: [:])
        if case .checkpointerKnows = proof { view.isAwaitedVerified = true }
        noteCommitsAwaitingReplay(by: senders.filter(\.confirmsCommits))
        for sender in senders {
            guard let name = sender.node, sender.isGenuine else { continue }
            // With remote_apply, a standby whose replay is stuck holds up commits too.
            let mustReplay = row[3] == "remote_apply" || sender.replayed ?? 0 < awaitedReplay
            view.senders[name] = .init(
                isStreaming: sender.isStreaming,
                flushed: (mustReplay ? sender.replayed : sender.flushed) ?? 0)
            details.lag[name] = sender.replayed.map(position.lead)
            if sender.priority != awaited?.nodes.firstIndex(of: name).map({ $0 + 1 }) ?? 0 {
                view.isAwaitedVerified = false
            }
        }
        let others = senders.filter { !$0.isGenuine }
        // With "FIRST 2", a second sender of one name takes the place of the other standby.
        impersonated = impersonated.intersection(state.facts.record?.standbys ?? []).union(
            others.contains(where: \.confirmsCommits) ? state.nodes : [])
        view.impersonated = impersonated
        details.receivers = others.filter { !$0.isOfAgent }.map(\.description)
        if row[2] == "t" {
            let absent = awaited?.nodes.filter { view.senders[$0] == nil } ?? []
            details.awaited =
                senders.filter(\.confirmsCommits).map(\.description) + absent
                + (awaited == .blocked ? ["a standby"] : [])
        } else {
            details.awaited = []
        }
        return (view, others.filter { $0.node != nil })
    }

    /// Any database, role or session can ask for `remote_apply`. Its commits still wait when they are on every disk.
    private func noteCommitsAwaitingReplay(by senders: [WALSender]) {
        if senders.contains(where: { $0.replayed ?? 0 < lastFlushed }) {
            awaitedReplay = node.server.waitingCommits.filter { $0 <= lastFlushed }.reduce(awaitedReplay, max)
        }
        lastFlushed = senders.map { $0.flushed ?? 0 }.min() ?? 0
    }

    private func disconnect(_ impostors: [WALSender], _ connection: SQLConnection) {
        for sender in impostors {
            if lastImpostor?.name != sender.description {
                node.server.log("disconnecting \(sender.description), which has the name of a standby")
            }
            (lastImpostor, isBusy) = ((sender.description, .now()), true)
            _ = try? connection.query("SELECT pg_terminate_backend(\(sender.process))")
        }
    }

    private static let harmlessWrite = "ALTER ROLE \(DatabaseSettings.replicationRole) SET statement_timeout = 0"
    /// Whether commits wait for the standby's disk, unless a role, a database or a session has opted out.
    /// A setting for the agent's own role or database hides that of the server, so then the files decide.
    private static let commitsWait = """
        (lower(CASE WHEN (current_setting('synchronous_commit') <> 'on' OR EXISTS (SELECT FROM pg_db_role_setting WHERE setconfig::text LIKE '%synchronous_commit=%'))
        AND (SELECT source IN ('user', 'database', 'database user') FROM pg_settings WHERE name = 'synchronous_commit')
        THEN coalesce((SELECT setting FROM pg_file_settings WHERE lower(name) = 'synchronous_commit' ORDER BY seqno DESC LIMIT 1), 'on')
        ELSE current_setting('synchronous_commit') END) IN ('on', 'remote_apply'))
        """

    private func carryOut(_ steps: [PrimaryStep], _ connection: SQLConnection, _ state: DatabaseState) throws {
        for step in steps {
            switch step {
            case .record(let record):
                // The standbys also seem to be gone when it is the primary that is crashing or shutting down.
                guard node.server.ping() == PQPING_OK || node.server.isCatalogLocked() else { return }
                try node.record(record, over: state)
            case .await(let awaited):
                var values = node.directory.settings(awaiting: awaited)
                if node.policy.mode != .asynchronous, try connection.row("SELECT \(Self.commitsWait)")[0] != "t" {
                    node.server.log("setting synchronous_commit to on, because replication is \(node.policy.mode)")
                    values["synchronous_commit"] = "on"
                }
                try node.directory.configure(values)
                node.server.reload()
                proof = .none
                // The next look must not take the old value for someone else's change.
                _ = try waitUntil(within: .seconds(2)) {
                    try connection.row("SHOW synchronous_standby_names")[0] == awaited.setting
                }
                // Waiting commits are released by a standby's next reply, which takes 10 s unless there is new WAL.
                try connection.query("BEGIN; SET LOCAL synchronous_commit = local; \(Self.harmlessWrite); COMMIT")
            case .verifyAwaited:
                guard case .none = proof else { continue }
                // A new session has the postmaster's values, which it reads and signals to its children in one go. Commits
                // wait once the checkpointer has read them. It may begin one checkpoint first, but not two.
                let other = try node.server.connect()
                verifiedSetting = AwaitedStandbys(setting: try other.row("SHOW synchronous_standby_names")[0])
                try other.send("CHECKPOINT; CHECKPOINT")
                proof = .running(other)
            case .disconnect(let name):
                try connection.query(Self.disconnection(ofAllBut: state.nodes.filter { $0 != name }))
            case .promote, .resume: break
            }
            isBusy = true
        }
    }

    // MARK: - Role and slots

    private func prepare(_ connection: SQLConnection, _ state: DatabaseState, _ record: ReplicationRecord) throws {
        if record.version == record.term {
            // The slots keep the WAL that the other nodes will need, from before the promotion.
            for name in Set(state.nodes).subtracting(node.cluster.bannedNodes + [state.facts.node]) {
                try connection.createSlot(of: name)
            }
        }
        let role = DatabaseSettings.replicationRole
        let exists = try connection.row("SELECT count(*) FROM pg_roles WHERE rolname = '\(role)'")[0] == "1"
        let verifier = try connection.verifier(of: node.server.settings.password, for: role)
        // pg_rewind reads the primary's files through these functions. As a replica, the session fires no event triggers.
        try connection.query(
            """
            BEGIN; SET LOCAL synchronous_commit = local; SET LOCAL session_replication_role = replica; SET LOCAL lock_timeout = '1s';
            \(exists ? "ALTER" : "CREATE") ROLE \(role) LOGIN REPLICATION PASSWORD \(sqlLiteral(verifier));
            \(Self.harmlessWrite);
            GRANT pg_monitor, pg_checkpoint TO \(role);
            GRANT CONNECT ON DATABASE postgres TO \(role);
            GRANT EXECUTE ON FUNCTION pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean), pg_read_binary_file(text),
                pg_read_binary_file(text, bigint, bigint, boolean) TO \(role);
            COMMIT
            """)
        preparation = nil
    }

    /// Drops a node's slot once its WAL takes more space than is left. `max_slot_wal_keep_size` would also invalidate the
    /// administrator's own slots.
    private func limitSlots(
        _ connection: SQLConnection, _ state: DatabaseState, _ record: ReplicationRecord, _ details: inout NodeDetails
    ) throws {
        let (slots, free) = (try connection.slots(), freeSpace(at: node.directory.wal.path) ?? .max)
        details.note(slots, free: free)
        for slot in slots where slot.isOwn && !record.standbys.map(ReplicationSlot.name).contains(slot.name) {
            let isNeeded = state.nodes.map(ReplicationSlot.name).contains(slot.name)
            guard !isNeeded || slot.outgrows(free: free) || slot.kept > node.server.settings.slotLimit else { continue }
            node.server.log(
                "dropping the slot \(slot.name), which keeps \(slot.kept.sizeText) of WAL; \(free.sizeText) are free")
            connection.drop(slot)
        }
    }
}

/// A row of `pg_stat_replication`.
struct WALSender {
    /// A sender that is starting has no slot yet, and confirms nothing.
    static let query = """
        SELECT pid, application_name, coalesce(host(client_addr), 'localhost'), usename, slot_name, state, sync_priority, sync_state, flush_lsn, replay_lsn
        FROM pg_stat_replication LEFT JOIN pg_replication_slots ON active_pid = pid WHERE state NOT IN ('startup', 'backup') ORDER BY 2, 3
        """

    let process: String
    /// The node whose standby it claims to be. PostgreSQL ignores the case of the name.
    let node: String?
    /// Whether it is that standby.
    let isGenuine: Bool
    let isOfAgent: Bool
    let isStreaming: Bool
    let priority: Int
    let confirmsCommits: Bool
    let flushed: WALPosition?
    let replayed: WALPosition?
    let description: String

    init(_ row: SQLConnection.Row, among nodes: [String]) {
        let claimed = nodes.first { AwaitedStandbys.applicationName(of: $0).lowercased() == row[1].lowercased() }
        (process, node, isOfAgent) = (row[0], claimed, row[3] == DatabaseSettings.replicationRole)
        isGenuine = isOfAgent && claimed.map(ReplicationSlot.name) == row[4]
        (isStreaming, priority, confirmsCommits) = (
            row[5] == "streaming", Int(row[6]) ?? 0, ["sync", "quorum"].contains(row[7])
        )
        (flushed, replayed) = (WALPosition(walText: row[8]), WALPosition(walText: row[9]))
        description = isGenuine ? claimed ?? "" : "\(row[1]) at \(row[2])"
    }
}
