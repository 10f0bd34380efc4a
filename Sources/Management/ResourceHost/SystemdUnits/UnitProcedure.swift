internal import Agents
internal import Basics

/// Decides each step of one operation on a unit, from the state that systemd has just reported. It does no I/O.
///
/// - Source: docs/reference/systemd-resources.md.
struct UnitProcedure {
    enum Request: Equatable {
        case resetFailed, reload, start, stop, reloadUnit
        case stopOutOfOrder, terminateProcesses, killProcesses
        /// These ask a question; see `answered`.
        case listJobs, listProcesses
    }

    enum Step: Equatable {
        /// Calls systemd, and then asks for the next step.
        case call(Request)
        /// Asks for the next step when the unit has changed, or a moment has passed.
        case wait
        case finish(AgentOutcome)
    }

    /// How many times a start or stop is requested if someone else undoes it, and the time between the requests.
    private static let attempts = (count: 4, startPause: Duration.seconds(5), stopPause: Duration.seconds(1))
    /// How long a probe waits for a unit to settle. The transition waits for the probe.
    private static let probeWait = Duration.seconds(15)

    /// How long leftover processes may take to exit after SIGTERM.
    private static let leftoverGrace = Duration.seconds(30)

    private let operation: UnitOperation
    private var began: Instant
    private let usesDropIn: Bool
    private(set) var deadline: Instant
    private var reloads = 0
    /// When each start or stop was requested.
    private var requests: [Instant] = []
    private var canceledJobs = 0
    private var refusal: (code: ResultCode, reason: String)?
    /// When the unit was first seen running after the start.
    private var upSince: Instant?
    /// The answers to the last questions, until they have been acted on.
    private var stoppingUnits: [String]?
    private var hasProcesses: Bool?
    /// When the processes that have been terminated are killed.
    private var killTime: Instant?

    init(_ operation: UnitOperation, timeout: Duration, usesDropIn: Bool, at now: Instant) {
        self.operation = operation
        self.usesDropIn = usesDropIn
        began = now
        deadline = now + timeout
    }

    /// The request to make before the state is read. A start clears the unit's failed state and its start rate limit.
    /// systemd then unloads a unit that nothing refers to, and loads it again with its drop-in, without a reload.
    var firstRequest: Request? { operation.kind == .start ? .resetFailed : nil }

    mutating func next(_ unit: UnitHistory, at now: Instant) -> Step {
        if operation.usesUnitTimeout { deadline = max(deadline, began + unit.state.timeLimit(of: operation.kind)) }
        let step: Step =
            switch operation.kind {
            case .start: start(unit, now)
            case .stop: stop(unit.state, now)
            case .monitor: monitor(unit, now)
            case .probe: probe(unit, now)
            case .stoppingProbe: stoppingProbe(unit.state, now)
            case .reload: reloadUnit(unit, now)
            }
        if case .finish = step { return step }
        return now < deadline ? step : .finish(timedOut(unit.state))
    }

    /// Notes that the whole node has not run for a while. That time does not count towards the timeout.
    mutating func paused(for duration: Duration) {
        (began, deadline, killTime) = (began + duration, deadline + duration, killTime.map { $0 + duration })
    }

    /// Notes the list with which systemd has answered a request.
    mutating func answered(_ request: Request, with rows: [BusValue]) {
        switch request {
        case .listProcesses: hasProcesses = !rows.isEmpty
        case .listJobs:
            // A job is its ID, unit, type and state.
            let stopping = rows.map { $0.elements.map(\.text) }.filter {
                $0.dropFirst(2).starts(with: ["stop", "running"])
            }
            stoppingUnits = stopping.compactMap { $0[1] }
        default: break
        }
    }

    /// Notes that systemd has refused a request.
    mutating func refused(_ request: Request, name: String, message: String) {
        // systemd unloads a stopped unit once it has no processes.
        if request == .listProcesses { return hasProcesses = name != "NoSuchUnit" }
        guard [.start, .stop, .reloadUnit].contains(request) else { return answered(request, with: []) }
        let codes: [String: ResultCode] = [
            "NoSuchUnit": .notInstalled, "UnitMasked": .notInstalled, "AccessDenied": .insufficientPrivileges,
            "InteractiveAuthorizationRequired": .insufficientPrivileges,
        ]
        refusal = (codes[name] ?? .genericError, message)
    }

    /// The outcome if systemd has not answered by the deadline.
    var unanswered: AgentOutcome {
        var outcome = AgentOutcome(.timedOut, errorOutput: "systemd did not answer within \(limit)")
        outcome.activity = .systemdUnavailable
        return outcome
    }

    // MARK: - Starting

    private mutating func start(_ unit: UnitHistory, _ now: Instant) -> Step {
        let state = unit.state
        if state.isUp { return confirmStart(unit, now) }
        if state.isStarting || state.hasJob && !state.awaitsRestart { return .wait }
        guard let requested = requests.last else {
            // A reload also runs the generators, which may produce a unit that is missing.
            let lacksDropIn = usesDropIn && (!state.hasDropIn || state.restartPolicy != "no")
            if reloads == 0, state.needsReload || !state.isLoaded || lacksDropIn { return reload() }
            return state.isLoaded ? requestStart(unit, now) : finish(.notInstalled, Self.absence(state))
        }
        if let refusal { return .finish(Self.outcome(refusal.code, refusal.reason)) }
        // A package's script may stop the unit in the middle of its start. That says nothing about this node.
        if unit.canceledJobs > canceledJobs || upSince != nil && unit.departure == .requested {
            guard requests.count < Self.attempts.count, requested + Self.attempts.startPause < deadline else {
                return finish(.genericError, "was stopped by someone else while it was starting", .orderlyStop)
            }
            return now < requested + Self.attempts.startPause ? .wait : requestStart(unit, now)
        }
        if unit.jobResult == "dependency" { return fail("was not started, because a unit that it requires failed") }
        if unit.jobResult == "assert" { return fail("was not started, because one of its assertions failed") }
        if state.result != "success" || upSince != nil { return fail("\(state.ending) while starting") }
        return fail(
            "is not active after its start: it has exited, a condition is not met, or it lacks RemainAfterExit=yes")
    }

    private mutating func requestStart(_ unit: UnitHistory, _ now: Instant) -> Step {
        (canceledJobs, upSince) = (unit.canceledJobs, nil)
        requests.append(now)
        return .call(.start)
    }

    /// systemd calls a `Type=simple` unit active as soon as it has forked. Waiting after every start would slow every
    /// failover, so a unit must prove that it stays up only if its last run was short, or no monitor follows.
    private mutating func confirmStart(_ unit: UnitHistory, _ now: Instant) -> Step {
        if unit.isInRestartLoop(at: now), !requests.isEmpty { return fail("keeps failing and being restarted") }
        let since = upSince ?? now
        upSince = since
        let isUnchecked = !operation.isMonitored && unit.state.isActiveAtOnce
        guard let life = unit.shortLife ?? (isUnchecked ? .zero : nil) else { return finish(.ok) }
        return now < min(since + max(.seconds(2), life * 2), deadline) ? .wait : finish(.ok)
    }

    private static func absence(_ state: UnitState) -> String {
        switch state.loadState {
        case "not-found": "does not exist"
        case "masked": "is masked"
        default: "cannot be loaded (\(state.loadState))"
        }
    }

    // MARK: - Stopping

    private mutating func stop(_ state: UnitState, _ now: Instant) -> Step {
        // A unit that has crashed is stopped too, because that stops the units that are part of it.
        guard let requested = requests.last else { return requestStop(now) }
        if state.isAtRest { return endLeftovers(state, now) }
        if state.activeState == "deactivating" { return .wait }
        // A part that refuses to be stopped on its own is still stopped with its whole.
        if let refusal, !state.hasJob || state.isStarting {
            return .finish(Self.outcome(.genericError, refusal.reason))
        }
        // While the daemon is being stopped, the job waits for it until systemd has forgotten the drop-in.
        if state.hasJob, usesDropIn, state.hasDropIn, reloads < 3, now - requested > .milliseconds(200) {
            return reload()
        }
        if state.hasJob, !state.isStarting { return now - requested > .seconds(1) ? awaitJob(state, now) : .wait }
        // The stop has failed, as that of a busy mount does, or someone has started the unit again.
        guard requests.count < Self.attempts.count else {
            return state.hasJob ? .wait : fail("is still active after its stop")
        }
        return now < requested + Self.attempts.stopPause ? .wait : requestStop(now)
    }

    /// At a shutdown, the job may wait for another of the cluster's units, which waits for the daemon, which waits for this stop.
    private mutating func awaitJob(_ state: UnitState, _ now: Instant) -> Step {
        guard let units = stoppingUnits.take() else { return .call(.listJobs) }
        if !units.isEmpty, units.allSatisfy([DropIn.daemonUnit, DropIn.handoverUnit].contains) {
            stoppingUnits = []
            return .call(.stopOutOfOrder)
        }
        // The unit's own timeouts say nothing about the units that stop before it.
        if operation.usesUnitTimeout, !units.isEmpty {
            deadline = max(deadline, min(now + state.timeLimit(of: .stop), began + UnitOperation.longestTimeout))
        }
        return .wait
    }

    /// Returns whether a stopped unit has processes that must not remain, or `nil` if systemd must be asked first.
    private mutating func hasLeftovers(_ state: UnitState) -> Bool? {
        if state.hasSurvivors { return true }
        return state.mayHaveSurvivors || operation.endsLeftovers && state.sparesChildren ? hasProcesses.take() : false
    }

    private mutating func endLeftovers(_ state: UnitState, _ now: Instant) -> Step {
        guard let isAnyLeft = hasLeftovers(state) else { return .call(.listProcesses) }
        guard isAnyLeft else { return finish(.ok) }
        if state.mayHaveSurvivors { return .wait }
        guard let due = killTime else {
            killTime = now + min(Self.leftoverGrace, (deadline - now) / 2)
            return .call(.terminateProcesses)
        }
        guard now >= due, state.sendsSIGKILL else { return .wait }
        killTime = now + .seconds(1)
        return .call(.killProcesses)
    }

    private mutating func requestStop(_ now: Instant) -> Step {
        requests.append(now)
        return .call(.stop)
    }

    private mutating func reload() -> Step {
        reloads += 1
        return .call(.reload)
    }

    // MARK: - Reloading

    private mutating func reloadUnit(_ unit: UnitHistory, _ now: Instant) -> Step {
        if let refusal { return .finish(Self.outcome(refusal.code, refusal.reason)) }
        if unit.state.hasJob { return .wait }
        guard unit.state.isUp else { return finish(.notRunning, "is not running") }
        guard requests.isEmpty else { return unit.jobResult == "done" ? finish(.ok) : fail("failed to reload") }
        requests.append(now)
        return .call(.reloadUnit)
    }

    // MARK: - Monitoring

    private func monitor(_ unit: UnitHistory, _ now: Instant) -> Step {
        let state = unit.state
        if unit.isInRestartLoop(at: now), !state.isDown { return fail("keeps failing and being restarted") }
        if state.isUp {
            var outcome = Self.outcome(.ok)
            outcome.activeSince = state.activeSince
            return .finish(outcome)
        }
        // Someone may already have asked for a unit that has crashed to be started again.
        guard let outage = unit.outage, !state.hasJob || state.awaitsRestart else { return .wait }
        return finish(.notRunning, outage.phrase, outage.activity)
    }

    private mutating func probe(_ unit: UnitHistory, _ now: Instant) -> Step {
        let state = unit.state
        if state.isUp { return finish(.ok) }
        if state.isAtRest || state.hasSurvivors {
            guard let isAnyLeft = hasLeftovers(state) else { return .call(.listProcesses) }
            return isAnyLeft ? fail("has processes that did not stop") : finish(.notRunning)
        }
        if state.awaitsRestart { return fail("\(state.ending), and systemd is about to restart it") }
        if now < min(began + Self.probeWait, deadline) { return .wait }
        // A unit that is still on its way must not be started anywhere else.
        return finish(.ok, nil, .systemdJob)
    }

    /// Reports a unit that cannot be stopped as running, so that the cluster deals with it.
    private mutating func stoppingProbe(_ state: UnitState, _ now: Instant) -> Step {
        if requests.isEmpty, state.isAtRest {
            guard let isAnyLeft = hasLeftovers(state) else { return .call(.listProcesses) }
            if !isAnyLeft { return finish(.notRunning) }
        }
        let step = stop(state, now)
        guard case .finish(let outcome) = step else { return now < deadline ? step : finish(.ok) }
        guard outcome.ending == .exited(0) else { return finish(.ok) }
        return .finish(AgentOutcome(.exited(ResultCode.notRunning.rawValue), output: "stopped \(operation.unit)"))
    }

    // MARK: - Outcomes

    private var limit: String { "\((deadline - began).components.seconds)s" }

    private func timedOut(_ state: UnitState) -> AgentOutcome {
        let now =
            state.mayHaveSurvivors || killTime != nil
            ? "has processes" : state.isDown ? "waits for a job" : "is \(state.activeState)"
        var outcome = AgentOutcome(.timedOut, errorOutput: "after \(limit), \(operation.unit) still \(now)")
        outcome.activity = .systemdJob
        return outcome
    }

    private func fail(_ phrase: String) -> Step { finish(.genericError, phrase) }

    private func finish(_ code: ResultCode, _ phrase: String? = nil, _ activity: OutsideActivity? = nil) -> Step {
        let unit = operation.unit
        let advice = code == .notInstalled ? "" : "; see: journalctl -u \(unit)"
        var outcome = Self.outcome(code, phrase.map { "\(unit) \($0)\(advice)" } ?? "")
        outcome.activity = activity
        return .finish(outcome)
    }

    static func outcome(_ code: ResultCode, _ reason: String = "") -> AgentOutcome {
        AgentOutcome(.exited(code.rawValue), errorOutput: reason)
    }

    /// Returns the outcome of an operation on a unit that cannot exist. There is nothing to stop, and a failed stop
    /// would get the node fenced.
    static func outcome(of kind: UnitOperation.Kind, withoutUnit reason: String) -> AgentOutcome {
        switch kind {
        case .start: outcome(.notInstalled, reason)
        case .stop: outcome(.ok)
        case .monitor, .probe, .stoppingProbe, .reload: outcome(.notRunning)
        }
    }
}
