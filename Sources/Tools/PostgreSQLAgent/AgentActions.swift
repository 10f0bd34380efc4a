internal import Agents
internal import Basics
internal import CIBReading
internal import CLibPQ
package import CommandSession
internal import Glibc
internal import Linux
internal import PostgreSQLRules
internal import ToolSupport

/// `__postgresql ACTION`: carries out an action of `ocf:lockstep:PostgreSQL`, or runs its keeper.
package let postgreSQLAgentCommand = Command("__postgresql", "Run an action of the PostgreSQL agent") {
    session, arguments in
    let action = arguments.word(0) ?? ""
    let isProbe = action == "monitor" && session.environment["OCF_RESKEY_CRM_meta_interval"] ?? "0" == "0"
    var result: ResultCode
    do {
        let node: DatabaseNode
        do throws(CommandFailure) {
            node = try DatabaseNode(session, isStopping: ["stop", "demote"].contains(action))
        } catch {
            // Without valid parameters or the user, no server can have been started. A failed stop would fence the node.
            if action == "stop" { return }
            throw isProbe ? ProgramExit(status: ResultCode.notRunning.rawValue) : error
        }
        result = try AgentActions(node).perform(action, isProbe: isProbe)
    } catch let exit as ProgramExit {
        throw exit
    } catch {
        session.console.plainError("ocf-exit-reason:" + reason(for: error))
        let code = (error as? CommandFailure)?.code
        result = code == .notInstalled ? .notInstalled : code == .configuration ? .notConfigured : .genericError
    }
    try ProgramExit.check(result.rawValue)
}

/// The OCF actions. They are short: whatever can take long, such as crash recovery or a copy, is left to the keeper.
///
/// An action that changes the server first kills the keeper, so that only one process at a time works on it.
///
/// - Source: OCF Resource Agent API 1.1.
private struct AgentActions {
    private let node: DatabaseNode
    private let timeout: Duration
    private var server: LocalServer { node.server }

    init(_ node: DatabaseNode) {
        self.node = node
        timeout = .milliseconds(node.session.environment["OCF_RESKEY_CRM_meta_timeout"].flatMap { Int32($0) } ?? 60_000)
    }

    func perform(_ action: String, isProbe: Bool) throws -> ResultCode {
        if ["monitor", "start", "stop"].contains(action), let state = node.stateIfDatabaseIsForeign() {
            let problem =
                "\(node.directory.path) holds another database, which has data. Stop it, move it away, and run: crm resource cleanup"
            try? node.publish(ServerCondition(.stopped, because: problem), state)
            if action == "start" { throw CommandFailure(.notInstalled, problem) }
            return action == "stop" ? .ok : .notRunning
        }
        switch action {
        case "monitor": return try monitor(isProbe: isProbe)
        case "start": try start()
        case "stop": try shutDown(restartsAsStandby: false)
        case "demote": try shutDown(restartsAsStandby: true)
        case "promote": try Promotion(node: node, timeout: timeout).run()
        case "reload-agent": try node.keeper.launch(server.postmaster == nil ? .preparing : .serving)
        case "validate-all":
            try server.settings.requireValid()
            try validate()
        case "keeper": Keeper(node).run()
        default: return .unimplemented
        }
        return .ok
    }

    private func validate() throws {
        _ = try server.release()
        try SQLConnection.loadLibrary()
        guard server.settings.configurationDirectory == nil || File.isRegular(server.settings.configFile) else {
            throw CommandFailure(.notInstalled, "\(server.settings.configFile) does not exist")
        }
    }

    private func start() throws {
        try validate()
        guard !server.settings.password.isEmpty else { throw CommandFailure(.configuration, "password is not set") }
        let (state, data) = try node.read()
        if data.system == nil { try server.requireUnusedConfiguration(except: state.facts.record?.system) }
        let isRunning = server.postmaster != nil
        if !isRunning { try node.markAsStandby(node: state.facts.node) }
        try node.publish(ServerCondition(.starting), state)
        try node.keeper.launch(isRunning ? .serving : .preparing)
        // Promotions wait for all starts, so a start waits for its server only if no other could be promoted.
        guard state.facts.obstacle(data: data, position: .max, policy: node.policy).map(\.mayPass) ?? true,
            !state.nodes.contains(where: { $0 != state.facts.node && state.isPromotable($0) })
        else { return }
        _ = try waitUntil(within: min(timeout / 2, .seconds(10))) {
            if case .failed(let reason) = node.keeper.phase { throw databaseFailure(reason) }
            usleep(20_000)
            return (try? node.cluster.read())?.facts.reports[state.facts.node]?.state != .starting
        }
    }

    private func monitor(isProbe: Bool) throws -> ResultCode {
        let phase = node.keeper.phase
        guard server.postmaster != nil else {
            // The keeper changes the phase before it stops the server.
            if node.keeper.isRunning, phase == .preparing || node.keeper.phase == .preparing {
                if node.keeper.hasOtherParameters { try node.keeper.launch(.preparing) }
                return .ok
            }
            if server.postmaster != nil { return try monitor(isProbe: isProbe) }
            if case .failed(let reason) = phase { throw databaseFailure(reason) }
            guard !isProbe || phase == nil else { throw databaseFailure("PostgreSQL is not running") }
            // The other nodes need this node's report even if its server never starts.
            if isProbe, let (state, _) = try? node.read() { try? node.publish(ServerCondition(.stopped), state) }
            return .notRunning
        }
        let began = Instant.now()
        var (connection, refusal) = (SQLConnection?.none, (any Error)?.none)
        do { connection = try connectDespiteLocks() } catch { refusal = error }
        // A standby would replay the lock again after a restart.
        if connection == nil, Instant.now() - began > timeout / 2,
            !(node.directory.isStandby && server.isCatalogLocked())
        {
            throw databaseFailure("PostgreSQL does not answer")
        }
        if connection == nil, !node.directory.isStandby, node.directory.hasLostFiles {
            throw databaseFailure("PostgreSQL refuses connections, and files are missing from \(node.directory.path)")
        }
        if connection == nil, server.hasLostSharedMemory {
            throw databaseFailure("PostgreSQL refuses connections, because its files in /dev/shm were deleted")
        }
        try checkRefusal(refusal)
        let timeline = try? connection?.primaryTimeline()
        let isPrimary = timeline != nil || !node.directory.isStandby
        if isProbe, isPrimary, let (state, data) = try? node.read() {
            // The scheduler would otherwise demote it before the keeper has set the score.
            try? node.publish(node.primaryCondition(state, data, timeline: timeline), state)
        }
        if !node.keeper.isRunning || node.keeper.hasOtherParameters || node.keeper.isOutdated && phase == .serving {
            try node.keeper.launch(.serving)
        }
        return isPrimary ? .runningPromoted : .ok
    }

    /// A lock in the database postgres does not concern the clients of the others.
    private func connectDespiteLocks() throws -> SQLConnection {
        func bypass() -> SQLConnection? {
            guard server.isCatalogLocked(), !server.hasWaitingLogin(to: "template1") else { return nil }
            return try? server.connect(database: "template1")
        }
        if let other = bypass() { return other }
        // A lock is no failure of a standby, so nothing would end the logins that pile up behind it.
        if node.directory.isStandby, server.hasWaitingLogin() { throw databaseFailure("a catalog is locked") }
        do { return try server.connect(timeout: timeout * 2 / 3) } catch {
            guard let other = bypass() else { throw error }
            return other
        }
    }

    /// Fails if a server that answers has refused all clients for too long.
    private func checkRefusal(_ error: (any Error)?) throws {
        guard let error, let limit = server.refusal(with: reason(for: error)).limit else {
            return node.keeper.refusingSince = nil
        }
        let since = node.keeper.refusingSince ?? .now()
        node.keeper.refusingSince = since
        // The keeper changes the phase before it stops the server.
        guard node.keeper.phase == .serving, Instant.now() - since >= limit else { return }
        throw databaseFailure(
            "PostgreSQL refuses all clients: \(serverMessage(in: error))")
    }

    // MARK: - Stopping

    /// Stops the server, which succeeds however it has failed. A primary can become a standby only by a restart.
    private func shutDown(restartsAsStandby: Bool) throws {
        var connection = try? server.connect()
        let (isResponsive, isPrimary) = (
            connection != nil || server.postmaster?.isStopping == true || server.ping() == PQPING_OK,
            (try? connection?.primaryTimeline()) != nil
        )
        // Clients are still being served, and the checkpoint of the shutdown then has little to write.
        if isPrimary {
            let deadline = Instant.now() + timeout / 3
            _ = try? connection?.query("CHECKPOINT", within: timeout / 3)
            awaitSuccessor(within: min(deadline - .now(), .seconds(30)))
        }
        node.keeper.kill()
        (node.keeper.phase, node.keeper.refusingSince) = (nil, nil)
        var state = try? node.cluster.read()
        if isPrimary, let standbys = state?.facts.record?.standbys {
            _ = try? connection?.query(PrimaryDuty.disconnection(ofAllBut: standbys))
        } else if let known = state, !restartsAsStandby {
            leaveRecord(known)
        }
        connection = nil
        try server.stop(within: isResponsive ? timeout / 2 : .seconds(2))
        do {
            try node.markAsStandby(node: state?.facts.node)
            state = try node.cluster.read()
            guard let state else { return }
            if isPrimary, node.policy.mode == .asynchronous { try recordHandover(state) }
        } catch {
            server.log(reason(for: error))
        }
        var condition = ServerCondition(restartsAsStandby ? .starting : .stopped)
        condition.details.unarchived = node.directory.wal.waiting.count + node.directory.unarchived.waiting.count
        if let state { try? node.publish(condition, state) }
        if restartsAsStandby { try node.keeper.launch(.preparing) }
    }

    /// Gives a standby that has only just returned the time to enter the record, without which it cannot take over.
    private func awaitSuccessor(within limit: Duration) {
        _ = waitUntil(within: limit) {
            guard let facts = try? node.cluster.read().facts, facts.record?.holders == [facts.node], facts.mayRecord,
                node.keeper.isRunning
            else { return true }
            return !facts.reports.values.contains { [.starting, .waiting, .rewinding, .standby].contains($0.state) }
        }
    }

    /// Gives the primary a moment to stop waiting for this standby, so that no commit is delayed.
    private func leaveRecord(_ state: DatabaseState) {
        guard server.postmaster != nil, let primary = state.facts.runningPrimary, primary != state.facts.node else {
            return
        }
        try? node.publish(ServerCondition(.stopped), state)
        _ = waitUntil(within: .milliseconds(node.policy.mode == .strict ? 0 : 1000)) {
            usleep(5000)
            return (try? node.cluster.read())?.facts.record?.standbys.contains(state.facts.node) != true
        }
    }

    /// Keeps a planned switchover from losing commits that have not reached an asynchronous standby.
    private func recordHandover(_ state: DatabaseState) throws {
        guard let record = state.facts.record, record.primary == state.facts.node else { return }
        let control = try server.controlData()
        let end = control.isStoppedPrimary ? control.checkpoint : nil
        try node.record(
            record.next(standbys: end == nil ? [] : record.standbys, isAsynchronous: true, handover: end), over: state)
    }
}

extension ClusterFacts.Obstacle {
    /// Whether it may be gone once the other nodes have started too.
    fileprivate var mayPass: Bool { if case .unconfirmed = self { true } else { false } }
}
