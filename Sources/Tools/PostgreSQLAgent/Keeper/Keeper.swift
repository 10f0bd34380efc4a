internal import APIClient
internal import Basics
internal import CIBReading
internal import CLibPQ
internal import Glibc
internal import Linux
internal import PostgreSQLRules
internal import ToolSupport

/// The agent's background process on one node. It starts the server as a standby, repairs its data, and on the primary
/// keeps the record in step with the standbys. It never promotes, and never restarts a server that has failed.
///
/// It looks at the server and the cluster once a second, after every cluster event, and more often while things change.
final class Keeper {
    private static let pauses: ClosedRange<Duration> = .milliseconds(20)...(.seconds(1))

    private let node: DatabaseNode
    private let standby: StandbyDuty
    private let archive: ArchiveDuty
    private var settings = SettingsWatch()
    private var primary: PrimaryDuty?
    private var connection: SQLConnection?
    private var events: EventStream?
    private var pause = pauses.lowerBound
    private var lastReport: NodeReport?
    private var lastProblem: String?
    /// Why a server that is up has not let the agent in.
    private var refusal: String?
    /// What is wrong with the configuration, which only the next start or failover would show.
    private var mistake: String?
    /// A risk that the administrator may have accepted, so that it must not hide any other problem.
    private var risk: String?
    private var nextInspection = Instant.now() + .seconds(2)
    private var hasSeenCrash = false
    /// When to connect although a catalog seems to be locked. The waiting session may be an administrator's.
    private var nextAttempt = Instant.origin
    /// The oldest commit that has waited for a standby while the agent had no connection.
    private var waitingCommit: (position: WALPosition, since: Instant)?
    private var nextDetails = Instant.origin
    private var nextAdmission = Instant.origin

    init(_ node: DatabaseNode) {
        self.node = node
        (standby, archive) = (StandbyDuty(node), ArchiveDuty(node.server))
    }

    func run() {
        while node.cluster.isConfigured {
            if events == nil {
                events = try? node.cluster.client.events()
                node.cluster.forgetConfiguration()
            }
            do {
                try tick()
            } catch {
                complain(reason(for: error))
            }
            // The exit makes the daemon run the monitor at once.
            if case .failed = node.keeper.phase { exit(1) }
            if hasSeenCrash { exit(1) }
            awaitEvent()
        }
    }

    private func tick() throws {
        let (state, data) = try node.read()
        let previous = state.facts.reports[state.facts.node]
        let began = Instant.now()
        var condition: ServerCondition
        do {
            guard let found = try look(state, data) else { return }
            condition = found
            condition.details.text = mistake ?? condition.details.text ?? risk
            if let refusal {
                condition.details.text = refusal
                if condition.report.state != .primary, !node.server.isCatalogLocked(refusal: refusal) {
                    condition.score = nil
                }
            }
            lastProblem = nil
        } catch {
            complain(reason(for: error))
            (connection, primary) = (nil, nil)
            // Only a query that has hung can have met a lock.
            if Instant.now() - began > .seconds(5) { nextAttempt = .now() + .seconds(30) }
            // What was published stays true: a server that does not answer is the monitor's business.
            guard let previous else { return }
            condition = ServerCondition(previous.state, because: reason(for: error))
            condition.report = previous
            condition.score = previous.state == .primary ? node.primaryCondition(state, data, timeline: nil).score : nil
            condition.readersScore = previous.state == .primary ? 1 : nil
        }
        let isNews = condition.report != lastReport
        let isArchiving = archive.look(connection, state, &condition.details)
        if isNews || isArchiving || primary?.isBusy == true { pause = Self.pauses.lowerBound }
        lastReport = condition.report
        let published = state.details(of: state.facts.node)
        let hasOtherStandbys =
            Set(condition.details.lag.keys) != Set(published.lag.keys) || condition.details.awaited != published.awaited
        let includesDetails = isNews || hasOtherStandbys || nextDetails <= .now()
        if includesDetails {
            nextDetails = .now() + .milliseconds(900)
            condition.details.formerDirectories = node.directory.formerDirectories
            condition.details.strandedWAL = condition.details.formerDirectories.filter {
                !DataDirectory(path: $0, user: node.server.user).wal.waiting.isEmpty
            }
            condition.details.walDirectory = node.directory.walDirectory
            condition.details.settings = connection.map { _ in settings.report }
        }
        try node.publish(condition, state, includesDetails: includesDetails)
    }

    /// Does what is due, and returns the node's condition, or `nil` if the published one should stay.
    private func look(_ state: DatabaseState, _ data: LocalData) throws -> ServerCondition? {
        let postmaster = node.server.postmaster
        let isRunning = postmaster != nil
        if postmaster?.isStopping == true {
            // A smart shutdown would wait for this connection, and refuse all clients meanwhile.
            (connection, primary) = (nil, nil)
            hasSeenCrash = node.keeper.phase == .serving && !state.facts.isUnmanaged
            guard state.facts.isUnmanaged else { return nil }
            return ServerCondition(node.directory.isStandby ? .stopped : .primary, because: "it is shutting down")
        }
        if !isRunning {
            connection = nil
        } else if connection == nil,
            !node.server.isCatalogLocked() || nextAttempt <= .now() && !node.server.hasWaitingLogin()
        {
            connection = connect()
            if connection == nil { nextAttempt = .now() + .seconds(30) }
        }
        guard let connection else {
            (primary, mistake, risk) = (nil, nil, nil)
            if isRunning, !node.directory.isStandby {
                // A primary is recovering from the crash of one of its processes, or was started by hand.
                let timeline = state.facts.reports[state.facts.node]?.timeline
                let condition = node.primaryCondition(state, data, timeline: timeline)
                if condition.score != nil, timeline == state.facts.record?.timelines.last {
                    try releaseWaitingCommits(state)
                }
                return condition
            }
            // The daemon may not be watching a server that this process has started.
            hasSeenCrash =
                !isRunning && node.keeper.phase == .serving && !state.facts.isUnmanaged
                && node.directory.contains("postmaster.pid")
            // Someone may be restarting it by hand. If not, the cluster is about to stop it, which withdraws the score.
            let wasPrimary = state.facts.reports[state.facts.node]?.state == .primary
            if !isRunning, node.keeper.phase == .serving, wasPrimary, !state.facts.isUnmanaged { return nil }
            return try standby.look(nil, state, data)
        }
        node.keeper.noteServing()
        if nextAdmission <= .now() { try admitPeers(connection) }
        if try settings.update(connection, node.directory) {
            nextInspection = min(nextInspection, .now() + .seconds(2))
        }
        let isDue = nextInspection <= .now()
        if isDue { inspectConfiguration(connection) }
        guard let timeline = try connection.primaryTimeline() else {
            primary = nil
            let condition = try standby.look(connection, state, data)
            if standby.hasStoppedServer { self.connection = nil }
            return condition
        }
        if isDue { try archive.askForTimelines(with: settings.restoreCommand, after: timeline, connection, state) }
        let duty = primary ?? PrimaryDuty(node)
        primary = duty
        return try duty.look(connection, timeline: timeline, state, data)
    }

    /// A commit that waits for a lost standby may hold the very lock that keeps the agent out.
    private func releaseWaitingCommits(_ state: DatabaseState) throws {
        guard refusal != nil || node.server.isCatalogLocked(), let oldest = node.server.waitingCommits.min() else {
            return
        }
        let since = waitingCommit.flatMap { $0.position == oldest ? $0.since : nil } ?? .now()
        waitingCommit = (oldest, since)
        try PrimaryDuty(node).releaseLostStandbys(state, after: Instant.now() - since)
    }

    /// A running server and an open connection hide mistakes until the next restart, which would then be an outage.
    private func inspectConfiguration(_ connection: SQLConnection) {
        if !node.server.hasWaitingLogin() { _ = connect() }
        mistake =
            (try? node.server.configured("port")) == nil
            ? "its configuration has an error, so it would not start again"
                + (node.policy.mode == .asynchronous ? "" : ", and commits would wait if a node failed")
            : nil
        if let line = try? connection.accessRuleError()?.line {
            mistake = "line \(line) of its pg_hba.conf has an error, so it would not start again"
        }
        nextInspection = .now() + .seconds(mistake ?? refusal == nil ? 60 : 2)
        // By default, a subscription confirms changes to its publisher before any standby has them.
        let unsafe = try? connection.query(
            "SELECT quote_ident(subname) FROM pg_subscription WHERE subenabled AND NOT pg_is_in_recovery() "
                + "AND lower(subsynccommit) NOT IN ('on', 'true', 'remote_apply')")
        risk = nil
        if node.policy.mode != .asynchronous, let name = unsafe?.first?[0] {
            risk =
                "a failover could lose rows that it has subscribed to. Run: ALTER SUBSCRIPTION \(name) SET (synchronous_commit = on)"
        }
    }

    private func connect() -> SQLConnection? {
        refusal = nil
        do { return try node.server.connect() } catch {
            let user = node.server.settings.user
            if node.server.ping() == PQPING_OK, (try? node.server.connect()) == nil {
                let cause = serverMessage(in: error)
                let hint =
                    ["pg_hba", "authentication", "password"].contains(where: cause.contains)
                    ? ", which needs peer authentication in pg_hba.conf" : ""
                refusal = "the agent cannot connect as \(user)\(hint): \(cause)"
            }
            return nil
        }
    }

    /// Nodes and links come and go, and someone may replace `pg_hba.conf`.
    private func admitPeers(_ connection: SQLConnection) throws {
        nextAdmission = .now() + .seconds(10)
        let row = try connection.row("SELECT current_setting('hba_file'), current_setting('ssl')")
        let file = row[0]
        do {
            if try PeerAccess(node.session).admitPeers(in: file, hasTLS: row[1] == "on", as: node.server.user) {
                node.server.reload()
            }
        } catch {
            node.server.log("cannot admit the other nodes in \(file): \(reason(for: error))")
            nextAdmission = .now() + .seconds(300)
        }
    }

    private func complain(_ problem: String) {
        if problem != lastProblem { node.server.log(problem) }
        lastProblem = problem
    }

    private func awaitEvent() {
        var limit = pause
        pause = min(pause * 3 / 2, Self.pauses.upperBound)
        guard events != nil else {
            usleep(1_000_000)
            return
        }
        // Events come in bursts, and one look serves them all.
        for _ in 0..<50 {
            do {
                guard let event = try events?.next(timeout: limit) else { return events = nil }
                if event.name == "configuration-adopted" { node.cluster.forgetConfiguration() }
                (limit, pause) = (.milliseconds(2), min(pause, .milliseconds(200)))
            } catch {
                if error.code != .timedOut { events = nil }
                return
            }
        }
    }
}

extension KeeperProcess {
    /// Notes that the server is up, even if it was started by hand.
    func noteServing() { if phase == .preparing { (phase, hasFailedToResume) = (.serving, false) } }
}
