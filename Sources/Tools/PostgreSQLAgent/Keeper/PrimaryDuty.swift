internal import CIBReading
internal import CLibPQ
internal import ClusterTypes
internal import CommandLineSupport
internal import EventLoop
internal import PostgreSQLRules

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
    private var isPrepared = false
    private var pending = PendingSettings()
    /// Whether the last look has changed something, so that the next one should follow soon.
    private(set) var isBusy = false

    init(_ node: DatabaseNode) {
        self.node = node
        standbys = SynchronousStandbys(policy: node.policy)
    }

    /// Returns the statement that ends the replication connections of all nodes but some.
    static func disconnection(ofAllBut nodes: [String]) -> String {
        "SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots WHERE active AND slot_name LIKE 'lockstep\\_%' "
            + "AND slot_name <> ALL (ARRAY[\(nodes.map { sqlLiteral(PeerAccess.slot(of: $0)) }.joined(separator: ", "))]::name[])"
    }

    func look(_ connection: SQLConnection, timeline: UInt32, _ state: DatabaseState, _ data: LocalData) throws
        -> NodeCondition
    {
        let facts = state.facts
        var condition = node.primaryCondition(state, data, timeline: timeline)
        isBusy = false
        guard let record = facts.record, condition.score != nil else { return condition }
        guard record.primary == facts.node else {
            // An administrator has switched over by hand. The other copies will be rewound or replaced if they must.
            guard facts.isUnmanaged, facts.runningPrimary == nil, facts.mayRecord else { return condition }
            try carryOut(facts.promotion(policy: node.policy), connection, state)
            return condition
        }
        if var label = data.label, label.timeline != timeline {
            // A primary on another timeline than the cluster gave it was restored by hand.
            let isOurs = label.timeline == nil
            label.timeline = timeline
            try node.directory.setLabel(isOurs ? label : nil)
            guard isOurs else { return condition }
        }
        if !isPrepared { try prepare(connection, state, record) }
        let view = try view(connection, state, lag: &condition.details.lag)
        condition.details.pendingSettings = try pending.names(connection)
        try limitSlots(connection, state, record)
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

    private func view(_ connection: SQLConnection, _ state: DatabaseState, lag: inout [String: UInt64]) throws
        -> PrimaryView
    {
        if case .running(let other) = proof, try other.result(within: .zero) != nil { proof = .checkpointerKnows }
        // The slot tells a node's server from any other client that has its name.
        let rows = try connection.query(
            """
            SELECT application_name, state, flush_lsn, sync_priority, replay_lsn FROM pg_stat_replication
            JOIN pg_replication_slots ON active_pid = pid AND slot_name LIKE 'lockstep\\_%'
            """)
        // Reading the position last makes it a barrier for whatever has been verified up to here.
        let row = try connection.row(
            "SELECT pg_current_wal_flush_lsn(), current_setting('synchronous_standby_names'), \(Self.commitsWait), current_setting('synchronous_commit')"
        )
        guard let position = WALPosition(walText: row[0]) else {
            throw databaseFailure("PostgreSQL has no WAL position")
        }
        let awaited = row[2] == "t" || node.policy.mode == .asynchronous ? AwaitedStandbys(setting: row[1]) : nil
        if awaited != verifiedSetting { proof = .none }
        var (senders, isVerified) = ([String: PrimaryView.Sender](), false)
        if case .checkpointerKnows = proof { isVerified = true }
        // With remote_apply, a standby whose replay is stuck holds up commits too.
        let progress = row[3] == "remote_apply" ? 4 : 2
        for row in rows {
            guard let name = state.nodes.first(where: { $0.prefix(63) == row[0] }) else { continue }
            senders[name] = .init(isStreaming: row[1] == "streaming", flushed: WALPosition(walText: row[progress]) ?? 0)
            lag[name] = WALPosition(walText: row[4]).map(position.lead)
            if Int(row[3]) != awaited?.nodes.firstIndex(of: name).map({ $0 + 1 }) ?? 0 { isVerified = false }
        }
        return PrimaryView(position: position, awaited: awaited, isAwaitedVerified: isVerified, senders: senders)
    }

    private static let harmlessWrite = "ALTER ROLE \(DatabaseSettings.replicationRole) SET statement_timeout = 0"
    /// Whether commits wait for the standby's disk, unless a role, a database or a session has opted out.
    private static let commitsWait = """
        (current_setting('synchronous_commit') IN ('on', 'remote_apply') OR (SELECT source IN ('user', 'database', 'database user')
        FROM pg_settings WHERE name = 'synchronous_commit'))
        """

    private func carryOut(_ steps: [PrimaryStep], _ connection: SQLConnection, _ state: DatabaseState) throws {
        for step in steps {
            switch step {
            case .record(let record):
                // The standbys also seem to be gone when it is the primary that is crashing or shutting down.
                guard node.server.ping() == PQPING_OK else { return }
                try node.record(record, over: state)
            case .await(let awaited):
                var values = ["synchronous_standby_names": awaited.setting]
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
            case .promote: break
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
        // pg_rewind reads the primary's files through these functions.
        try connection.query(
            """
            BEGIN; SET LOCAL synchronous_commit = local;
            \(exists ? "ALTER" : "CREATE") ROLE \(role) LOGIN REPLICATION PASSWORD \(sqlLiteral(verifier));
            \(Self.harmlessWrite);
            GRANT pg_monitor, pg_checkpoint TO \(role);
            GRANT CONNECT ON DATABASE postgres TO \(role);
            GRANT EXECUTE ON FUNCTION pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean), pg_read_binary_file(text),
                pg_read_binary_file(text, bigint, bigint, boolean) TO \(role);
            COMMIT
            """)
        isPrepared = true
    }

    /// Dropping a slot that keeps less would free no file.
    private static let smallSlot: UInt64 = 64 << 20

    /// Drops a slot once its WAL takes more space than is left. `max_slot_wal_keep_size` would also invalidate the
    /// administrator's own slots.
    private func limitSlots(_ connection: SQLConnection, _ state: DatabaseState, _ record: ReplicationRecord) throws {
        let free = freeSpace(at: node.directory.path + "/pg_wal") ?? .max
        let slots = try connection.query(
            """
            SELECT slot_name, (pg_current_wal_lsn() - restart_lsn)::bigint, active_pid FROM pg_replication_slots
            WHERE slot_name LIKE 'lockstep\\_%' AND slot_type = 'physical'
            """)
        for slot in slots where !record.standbys.map(PeerAccess.slot).contains(slot[0]) {
            let (kept, isNeeded) = (UInt64(slot[1]) ?? 0, state.nodes.map(PeerAccess.slot).contains(slot[0]))
            guard !isNeeded || kept > min(max(free, Self.smallSlot), node.server.settings.slotLimit) else { continue }
            node.server.log(
                "dropping the slot \(slot[0]), which keeps \(kept.sizeText) of WAL; \(free.sizeText) are free")
            // A connected slot is dropped at the next look.
            _ = try? connection.query(
                slot[2].isEmpty
                    ? "SELECT pg_drop_replication_slot(\(sqlLiteral(slot[0])))"
                    : "SELECT pg_terminate_backend(\(slot[2]))")
        }
    }
}

/// The settings that need a restart to take effect. Listing all settings is too slow for every look.
struct PendingSettings {
    private var known: (loaded: String, names: [String])?

    mutating func names(_ connection: SQLConnection) throws(CommandFailure) -> [String] {
        let loaded = try connection.row("SELECT pg_conf_load_time()")[0]
        if let known, known.loaded == loaded { return known.names }
        // A limit on the command line was raised for the server's time as a standby.
        let limits = LocalServer.limits.keys.map(sqlLiteral).joined(separator: ", ")
        let names = try connection.query(
            "SELECT name FROM pg_settings WHERE pending_restart OR source = 'command line' AND name IN (\(limits))"
        ).map { $0[0] }
        known = (loaded, names)
        return names
    }
}

extension SQLConnection {
    /// Creates a node's replication slot, unless it has one that still keeps WAL.
    func createSlot(of node: String) throws(CommandFailure) {
        let name = sqlLiteral(PeerAccess.slot(of: node))
        try query(
            """
            SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = \(name) AND wal_status = 'lost';
            SELECT pg_create_physical_replication_slot(\(name), true)
            WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = \(name))
            """)
    }
}
