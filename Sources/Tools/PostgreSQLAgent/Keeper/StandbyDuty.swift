internal import Basics
internal import CIBReading
internal import Linux
internal import PostgreSQLRules
internal import ToolSupport

/// What the keeper does on a node that is not the primary: it carries out the actions of `StandbyView`.
final class StandbyDuty {
    /// What a server that accepts connections shows.
    private struct Replay {
        /// The end of the WAL on its disk.
        let position: WALPosition
        let replayed: WALPosition
        /// The timeline that it is streaming, if any.
        let streamedTimeline: UInt32?
        let isIdle: Bool
        let isPaused: Bool

        init(_ connection: SQLConnection) throws {
            let row = try connection.row(
                """
                SELECT greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()), pg_last_wal_replay_lsn(),
                (SELECT receive_start_tli FROM pg_stat_wal_receiver WHERE status = 'streaming'),
                (SELECT wait_event FROM pg_stat_get_activity(NULL) WHERE backend_type = 'startup')
                """)
            (position, replayed) = (WALPosition(walText: row[0]) ?? 0, WALPosition(walText: row[1]) ?? 0)
            streamedTimeline = UInt32(row[2])
            isIdle = ["RecoveryRetrieveRetryInterval", "RecoveryWalStream"].contains(row[3])
            isPaused = row[3] == "RecoveryPause"
        }
    }

    /// How long a former primary leaves the processors and the promotion to a standby.
    private static let courtesy = Duration.seconds(1)
    /// How long a starting server may replay nothing before it is given up.
    private static let replayLimit = Duration.seconds(60)

    private let node: DatabaseNode
    private let began = Instant.now()
    private var starter: BackgroundProgram?
    private var job: RepairJob?
    private var copyReason: String?
    private var rewoundIn: ReplicationRecord.Version?
    private var failure: (condition: ServerCondition, delay: Duration, retry: Instant)?
    private var attempts: (term: ReplicationRecord.Version, count: Int)?
    private var replayTitle: (text: String, since: Instant)?
    /// Since when the server has been running without accepting connections.
    private var closedSince: Instant?
    private var progress = ReplayProgress()
    /// What the primary has last reported, once it has.
    private var primaryDetails: NodeDetails?
    private lazy var isArchiving = (try? server.configured("archive_mode")) != "off"
    /// Whether the last look has stopped the server.
    private(set) var hasStoppedServer = false
    private var server: LocalServer { node.server }

    init(_ node: DatabaseNode) { self.node = node }

    /// - Parameter connection: `nil` unless the server accepts connections.
    func look(_ connection: SQLConnection?, _ state: DatabaseState, _ data: LocalData) throws -> ServerCondition {
        let facts = state.facts
        hasStoppedServer = false
        primaryDetails = facts.runningPrimary.map(state.details).flatMap { $0.awaited == nil ? nil : $0 }
        if let job { return watch(job, facts) }
        if let condition = watchStart(facts, data) { return condition }
        guard let connection else {
            guard server.postmaster != nil || node.keeper.phase == .preparing else { return ServerCondition(.stopped) }
            if server.wasStartedByHand { return try takeOverServer(facts, data) }
            closedSince = server.postmaster == nil ? nil : closedSince ?? .now()
            let closedFor = closedSince.map { Instant.now() - $0 } ?? .zero
            if closedFor > (data.label?.repair == .rewound ? .zero : .seconds(1)),
                try saveUnarchivedWAL(.recovering, facts, data)
            {
                try watchReplay(facts)
            }
            var condition = try advance(
                server.postmaster == nil && starter == nil ? .stopped : .recovering, facts, data)
            // After a transaction with many savepoints, a standby may admit no readers until a primary has written more WAL.
            // It can still be promoted, but any node that is ready comes first.
            if closedFor > .seconds(5), condition.report.state == .starting, facts.runningPrimary == nil,
                facts.obstacle(data: data, position: 0, policy: node.policy) == nil,
                node.directory.missingTablespace == nil
            {
                condition.score = 1
            }
            return condition
        }
        (closedSince, replayTitle) = (nil, nil)
        var data = data
        if var label = data.label, label.repair != nil, label.node == facts.node {
            label.repair = nil
            try node.directory.setLabel(label)
            data = node.directory.data
        }
        let replay = try Replay(connection)
        var condition = try condition(of: replay, connection, facts, data)
        guard !hasStoppedServer else { return condition }
        let obstacle = facts.obstacle(data: data, position: replay.position, policy: node.policy)
        // A server that was started by hand could still turn to the archive during its promotion.
        condition.score =
            condition.report.needsRepair || server.wasStartedByHand
            ? nil : facts.score(isPrimary: false, obstacle: obstacle)
        try tendSlots(connection, &condition)
        if condition.score != nil || condition.report.state == .standby {
            condition.readersScore = facts.record?.standbys.contains(facts.node) == true ? 1000 : nil
        }
        // An idle server has all but the beginning of a record.
        progress.note(
            received: replay.isIdle ? 0 : replay.position, replayed: replay.replayed, isPaused: replay.isPaused,
            policy: node.policy, at: .now())
        if progress.isStale, condition.report.state == .standby, facts.runningPrimary != nil {
            condition.readersScore = nil
            condition.details.text =
                "its replay is \(replay.isPaused ? "paused" : "far behind"), so its data is too old for readers"
        }
        if facts.runningPrimary == nil, let obstacle { condition.details.text = obstacle.reason }
        if let problem = node.directory.storageProblem { (condition.score, condition.details.text) = (nil, problem) }
        if node.directory.missingTablespace != nil { condition.readersScore = nil }
        return condition
    }

    private func condition(of replay: Replay, _ connection: SQLConnection, _ facts: ClusterFacts, _ data: LocalData)
        throws -> ServerCondition
    {
        if replay.isPaused, !facts.isUnmanaged, try needsHigherLimits(connection) {
            server.log("restarting, because the primary has raised a limit that a standby must match")
            try stopServer()
            return ServerCondition(.starting)
        }
        if server.wasStartedByHand { return try takeOverServer(facts, data) }
        let previous = facts.reports[facts.node]
        var streaming = ServerCondition(.standby)
        (streaming.report.follows, streaming.report.timeline) = (facts.record?.term, previous?.timeline)
        streaming.report.port = server.postmaster?.port
        let isSound =
            facts.record.map { data.defect(on: facts.node, for: $0) == nil } == true && !node.keeper.isRebuildRequested
        // PostgreSQL streams a timeline only after it has checked that its own history leads there.
        if isSound, let primary = facts.runningPrimary, let timeline = replay.streamedTimeline,
            timeline == facts.reports[primary]?.timeline
        {
            // The synchronization of slots connects later, perhaps after the password has changed.
            _ = try? node.directory.store(password: server.settings.password)
            if previous?.follows != facts.record?.term {
                try node.directory.wal.markCompleteFiles(
                    before: WALPoint(timeline: timeline, position: replay.position), areOwn: false)
                try settleIn(connection, facts, data)
            }
            (streaming.report.timeline, attempts) = (timeline, nil)
            return streaming
        }
        // Changing the report during a switchover would only make the scheduler run again.
        if isSound, facts.runningPrimary == nil, previous?.state == .standby, previous?.follows == facts.record?.term {
            return streaming
        }
        var point: WALPoint?
        if replay.isIdle, facts.runningPrimary != nil {
            point = UInt32(try server.connect(isReplication: true).row("IDENTIFY_SYSTEM")[1]).map {
                WALPoint(timeline: $0, position: replay.replayed)
            }
        }
        var condition = try advance(point.map { .idle($0) } ?? .recovering, facts, data)
        if condition.report.state == .starting, !hasStoppedServer, replay.isIdle || replay.isPaused {
            condition = ServerCondition(
                .waiting,
                because: replay.isPaused
                    ? "its replay is paused"
                    : facts.runningPrimary.map { "it is not streaming from \($0) yet" } ?? "there is no primary")
        }
        return condition
    }

    /// Restarts a server that was started by hand, unless it is in maintenance. The condition has no promotion score.
    private func takeOverServer(_ facts: ClusterFacts, _ data: LocalData) throws -> ServerCondition {
        if facts.isUnmanaged {
            if try saveUnarchivedWAL(.recovering, facts, data), try pointAtPrimary(facts) { server.reload() }
            return ServerCondition(
                .waiting, because: "it was started by hand, and is restarted when the maintenance ends")
        }
        server.log("restarting the server, which was started by hand")
        try stopServer()
        return ServerCondition(.starting)
    }

    /// Clears what is left from this node's time as the primary. The slots had kept WAL that a rewind would have needed.
    private func settleIn(_ connection: SQLConnection, _ facts: ClusterFacts, _ data: LocalData) throws {
        server.log("streaming from \(facts.runningPrimary ?? "")")
        (failure, copyReason) = (nil, nil)
        try connection.query(
            "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name LIKE 'lockstep\\_%' AND NOT active"
        )
        guard var label = data.label, label.written != nil || label.isAdopted else { return }
        (label.written, label.isAdopted) = (nil, false)
        try node.directory.setLabel(label)
    }

    /// Has PostgreSQL copy the primary's failover slots, and drops the administrator's slots that are in the way.
    private func tendSlots(_ connection: SQLConnection, _ condition: inout ServerCondition) throws {
        let (slots, free) = (try connection.slots(), freeSpace(at: node.directory.wal.path) ?? .max)
        condition.details.note(slots, free: free)
        guard condition.report.state == .standby, let others = primaryDetails?.slots else { return }
        for slot in slots where slot.isInTheWay(free: free, slotsOfPrimary: others) {
            server.log(
                "dropping the unused slot \(slot.name), which keeps \(slot.kept.sizeText) of WAL; \(free.sizeText) are free"
            )
            connection.drop(slot)
        }
        if others.contains(where: { $0.kind == .failover }),
            try node.directory.configure(["sync_replication_slots": "on", "hot_standby_feedback": "on"])
        {
            server.log(
                "turning on sync_replication_slots and hot_standby_feedback, because the primary has a failover slot")
            server.reload()
        }
    }

    /// Hands the WAL that a former primary has not archived to `ArchiveDuty`. Returns whether none is left, so that the
    /// node may follow the new primary or be repaired.
    private func saveUnarchivedWAL(_ stage: StandbyView.Server, _ facts: ClusterFacts, _ data: LocalData) throws -> Bool
    {
        guard let record = facts.record, record.primary != facts.node, data.wasPromoted(on: facts.node),
            data.label?.era == record.version.era, [nil, .missing].contains(data.defect(on: facts.node, for: record)),
            isArchiving
        else { return true }
        let (wal, deadline) = (node.directory.wal, Instant.now() + .seconds(2))
        if case .idle(let end) = stage { try wal.markCompleteFiles(before: end, areOwn: true) }
        return try wal.waiting.allSatisfy {
            try Instant.now() < deadline && wal.handOver($0, to: node.directory.unarchived)
        }
    }

    private func needsHigherLimits(_ connection: SQLConnection) throws -> Bool {
        let control = try server.controlData()
        return try LocalServer.limits.contains { name, field in
            try Int(connection.row("SHOW \(name)")[0]) ?? 0 < Int(control.setting(field)) ?? 0
        }
    }

    // MARK: - Deciding

    private func advance(_ stage: StandbyView.Server, _ facts: ClusterFacts, _ data: LocalData) throws
        -> ServerCondition
    {
        if let failure, Instant.now() < failure.retry { return failure.condition }
        guard try saveUnarchivedWAL(stage, facts, data) else {
            return ServerCondition(
                .waiting, because: "it must first save its unarchived WAL, which needs free disk space")
        }
        var view = StandbyView(data: data, server: stage, source: nil)
        (view.copyReason, view.isRebuildRequested) = (copyReason, node.keeper.isRebuildRequested)
        var primary: RemotePrimary?
        if view.action(in: facts) == .connect {
            do { primary = try RemotePrimary(facts, node) } catch {
                return ServerCondition(
                    .waiting, because: "it cannot connect to \(facts.runningPrimary ?? ""): \(reason(for: error))")
            }
            view.source = primary?.source
            if let primary, let own = primary.source.history.timelines.last.flatMap(node.directory.timelines.history),
                own != primary.historyFile
            {
                view.copyReason = LocalData.Defect.otherTimeline.reason
            }
        }
        switch (view.action(in: facts), primary) {
        case (.start, _): if let condition = try start(facts, data) { return condition }
        case (.follow, let primary?): try follow(primary, facts)
        case (.rewind, let primary?): return try repair(from: primary, copyingBecause: nil, facts)
        case (.copy(let reason), let primary?): return try repair(from: primary, copyingBecause: reason, facts)
        case (.wait(let reason), _): return ServerCondition(.waiting, because: reason)
        case (.refuse(let reason), _): return ServerCondition(.blocked, because: reason)
        case (.leaveRecord, _):
            var condition = ServerCondition(.waiting, because: "its data needs repair, and it is still in the record")
            condition.report.needsRepair = true
            return condition
        default: break
        }
        return ServerCondition(.starting, because: primary.map { "it is catching up with \($0.name)" })
    }

    // MARK: - Starting

    /// Returns a condition if the server stays stopped, because it lacks data or can continue as the primary.
    private func start(_ facts: ClusterFacts, _ data: LocalData) throws -> ServerCondition? {
        if let problem = node.directory.missingTablespace { return ServerCondition(.waiting, because: problem) }
        let hasSuccessor = facts.record?.standbys.contains { facts.reports[$0]?.state == .standby } == true
        if facts.record?.primary == facts.node, hasSuccessor, Instant.now() - began < Self.courtesy { return nil }
        if node.canResume(facts, data) {
            let obstacle = facts.obstacle(data: data, position: .max, policy: node.policy)
            var condition = ServerCondition(
                .waiting, because: obstacle?.reason ?? "it was the primary, and starts when it is promoted again")
            // If it has stopped while a standby ran on, it may have failed.
            condition.score = facts.score(isPrimary: false, obstacle: obstacle).map {
                hasSuccessor || node.keeper.hasFailedToResume ? 2 : $0
            }
            return condition
        }
        do {
            try node.markAsStandby(node: facts.node)
            try node.directory.timelines.remove(after: data.timeline)
            var values = try DatabaseSurvey.missingSettings(server.configured)
            values.merge(node.directory.settings(awaiting: .blocked)) { $1 }
            (values["wal_log_hints"], values["primary_conninfo"]) = ("on", "")
            // A standby that is started by hand would stop at the target of an old restore, and promote itself.
            try node.directory.configure(values, removing: ServerOptions.recoveryTargets)
            starter = try server.launch(overrides: ServerOptions.ofStandby(in: facts), variables: node.serverVariables)
            return nil
        } catch {
            node.keeper.phase = .failed(reason: reason(for: error))
            throw error
        }
    }

    /// Returns a condition if the start has failed.
    private func watchStart(_ facts: ClusterFacts, _ data: LocalData) -> ServerCondition? {
        guard let starter, let isSuccess = starter.poll() else { return nil }
        self.starter = nil
        guard !isSuccess, server.postmaster == nil else {
            node.keeper.noteServing()
            return nil
        }
        let problem = "PostgreSQL did not start: \(server.lastError ?? starter.failure)"
        // A new copy would not help against a mistake in the configuration.
        let isDamage = ["timeline", "checkpoint record", "control file", "WAL ends"].contains { problem.contains($0) }
        if data.label?.repair == .rewound {
            server.log(problem)
            try? node.directory.setLabel(nil)
        } else if isDamage, data.label?.repair == nil, facts.runningPrimary.map({ $0 != facts.node }) == true {
            copyReason = problem
        } else {
            node.keeper.phase = .failed(reason: problem)
        }
        return ServerCondition(.starting, because: problem)
    }

    /// A server may need WAL from the primary before it accepts connections: after a rewind, or if it was stopped just after
    /// changing to a new timeline. That WAL may be gone, and only the title of its startup process shows any progress.
    private func watchReplay(_ facts: ClusterFacts) throws {
        guard facts.runningPrimary != nil else { return replayTitle = nil }
        if node.directory.hasLostFiles { return copyReason = "files are missing from its data directory" }
        if try pointAtPrimary(facts) {
            try? RemotePrimary(facts, node)?.reserveSlot(evicts: true)
            server.reload()
        }
        if server.isCatalogLocked() { return replayTitle = nil }
        let title = server.processes.map { $0.activity.joined(separator: " ") }.first {
            $0.hasPrefix("startup recovering") || $0.hasPrefix("startup waiting")
        }
        guard let title, let known = replayTitle, known.text.suffix(24) == title.suffix(24) else {
            return replayTitle = title.map { ($0, .now()) }
        }
        if Instant.now() - known.since > Self.replayLimit { copyReason = "its server has made no progress in starting" }
    }

    private func stopServer() throws {
        node.keeper.phase = .preparing
        (starter, hasStoppedServer, attempts) = (nil, true, nil)
        try server.stop(within: .seconds(600))
    }

    // MARK: - Following

    /// Gives the running server the primary's address and the password. Returns whether it must reload.
    private func pointAtPrimary(_ facts: ClusterFacts) throws -> Bool {
        guard let address = try RemotePrimary.address(facts, node) else { return false }
        let name = server.wasStartedByHand ? "walreceiver" : AwaitedStandbys.applicationName(of: facts.node)
        // The empty password overrides one in the server's environment.
        let target = address.adding(["application_name": name, "passfile": DataDirectory.passwordFile, "password": ""])
        return try [
            node.directory.configure(["primary_conninfo": target.text]),
            node.directory.store(password: server.settings.password),
        ].contains(true)
    }

    private func follow(_ primary: RemotePrimary, _ facts: ClusterFacts) throws {
        let count = attempts?.term == primary.term ? attempts?.count ?? 0 : 0
        attempts = (primary.term, count + 1)
        // After a link has failed, the connection over it still holds the slot. Between evictions, a new one has
        // time to start.
        try primary.reserveSlot(evicts: count.isMultiple(of: 10))
        try node.directory.timelines.fillGaps(in: primary.source.history.timelines)
        // A reload also ends the server's pause between two attempts.
        if try pointAtPrimary(facts) || count < 20 { server.reload() }
    }

    // MARK: - Repairing

    private func repair(from primary: RemotePrimary, copyingBecause cause: String?, _ facts: ClusterFacts) throws
        -> ServerCondition
    {
        let cause = cause ?? (rewoundIn == primary.term ? "a rewind has not helped" : nil)
        guard let primaryDetails else { return ServerCondition(.starting) }
        if let path = try primary.missingTablespace() {
            return fail(ServerCondition(.waiting, because: "the tablespace \(path) is empty on \(primary.name)"))
        }
        do {
            try OwnKey(server: server).save()
            if let cause {
                // A copy that is refused must leave the server alone.
                let copy = DataCopy(
                    of: node.directory, tablespaces: try primary.tablespaces(),
                    walDirectory: primaryDetails.walDirectory)
                try copy.prepare()
                server.log("copying the data from \(primary.name), because \(cause)")
                try stopServer()
                job = try RepairJob(copying: node, to: copy, from: primary, as: facts.node)
            } else {
                server.log("rewinding, because this node has WAL that \(primary.name) lacks")
                try stopServer()
                rewoundIn = primary.term
                job = try RepairJob(rewinding: node, from: primary, as: facts.node)
            }
        } catch {
            if cause == nil { copyReason = "it cannot be rewound: \(reason(for: error))" }
            let isRefused = (error as? CommandFailure)?.code == .cannotCreate
            return fail(ServerCondition(isRefused ? .blocked : .waiting, because: reason(for: error)))
        }
        return ServerCondition(job?.state ?? .waiting)
    }

    private func watch(_ job: RepairJob, _ facts: ClusterFacts) -> ServerCondition {
        switch job.poll() {
        case .running(let progress):
            if facts.record?.term == job.term { return ServerCondition(job.state, because: progress) }
            server.log("giving up \(job.state), because the primary has changed")
        case .succeeded:
            server.log("finished \(job.state)")
            (copyReason, failure) = (nil, nil)
            if job.state == .copying { (node.keeper.isRebuildRequested, rewoundIn) = (false, nil) }
        case .failed(let reason):
            self.job = nil
            // A rewind that has only lost its connection is worth repeating, if it has changed nothing.
            if job.state == .rewinding, reason.contains("connect") { rewoundIn = nil }
            return fail(ServerCondition(.waiting, because: reason))
        }
        self.job = nil
        return ServerCondition(.starting)
    }

    /// Delays the next attempt, by up to half a minute.
    private func fail(_ condition: ServerCondition) -> ServerCondition {
        if condition.report.state != .blocked || failure?.condition.report.state != .blocked {
            server.log(condition.details.text ?? "")
        }
        let delay = min((failure?.delay ?? .milliseconds(250)) * 2, .seconds(30))
        failure = (condition, delay, .now() + delay)
        return condition
    }
}
