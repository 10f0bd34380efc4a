internal import Agents
internal import Basics
internal import XMLTree

/// Continues the successful starts and recurring monitors of resources with their health checks.
///
/// A start ends when the check passes, when the startup period is over, or when the agent's monitor finds that the
/// service has died. A stop makes the executor give it up, without a result. A monitor fails after `fall` failed checks
/// in a row. Probes run no check, so that a service which is merely unwell is never taken for stopped.
///
/// - Source: docs/reference/resource-checks.md, "Health checks".
struct HealthChecks: Sendable {
    enum Step {
        case finish(OutcomeTranslation, AgentOutcome)
        /// Runs another program as part of the same operation.
        case run(AgentInvocation)
    }

    /// An operation whose agent has succeeded, and whose result waits for the check.
    private struct Continuation {
        let run: AgentRunID
        let check: HealthCheck
        let verdict: OutcomeTranslation
        let outcome: AgentOutcome
        let began: Instant
        /// Whether the agent's monitor is running, between two checks of a start.
        var isMonitoring = false
    }

    private enum Result {
        case passed
        case failed(String)
        /// The check could not be run, which says nothing about the service.
        case unavailable(String)
    }

    private let settings: ExecutorSettings
    /// By the ID of the primitive.
    private var checks: [String: HealthCheck] = [:]
    /// The following are by the resource's ID in the operation history.
    private var continuations: [String: Continuation] = [:]
    private var counts: [String: HealthCount] = [:]
    private var unitStartTimeouts: [String: Duration] = [:]
    /// Why the result of a check is being ignored. Each text can follow the word "because".
    private(set) var ignored: [String: String] = [:]

    /// Returns whether a resource's check is not the one that has passed since its start.
    func isUntested(_ resource: String, passed: String?) -> Bool { checks[baseName(resource)]?.target != passed }

    /// Returns whether a resource's last check has failed, whether or not that has counted.
    func isFailing(_ resource: String) -> Bool { counts[resource]?.hasJustFailed == true }

    /// Returns the run of a resource whose agent has succeeded, and that only awaits the check.
    func awaitingRun(of resource: String) -> AgentRunID? { continuations[resource]?.run }

    init(settings: ExecutorSettings) { self.settings = settings }

    /// Replaces the configured checks.
    mutating func configure(_ new: [String: HealthCheck]) {
        func isSame(_ resource: String) -> Bool {
            new[baseName(resource)]?.target == checks[baseName(resource)]?.target
        }
        guard new != checks else { return }
        (counts, ignored) = (counts.filter { isSame($0.key) }, ignored.filter { isSame($0.key) })
        unitStartTimeouts = unitStartTimeouts.filter { new[baseName($0.key)] != nil }
        checks = new
    }

    private func check(of resource: String) -> HealthCheck? {
        checks[baseName(resource)]?.allowing(unitStartTimeout: unitStartTimeouts[resource])
    }

    /// Begins a new startup period if someone else is restarting the service.
    mutating func noteEvent(_ event: ResourceEvent, at now: Instant) {
        guard [.systemdJob, .orderlyStop, .packageUpgrade].contains(event.activity),
            let check = check(of: event.resource)
        else { return }
        counts[event.resource, default: HealthCount()].excuseFailures(until: now + check.startup)
    }

    /// Returns what to do after a program of an operation has ended. `verdict` translates its outcome as the agent's.
    ///
    /// - Parameter passed: The target of the check that has passed since the resource was started. The failures of any
    ///   other do not count, so that a typo does not take a healthy service down.
    mutating func next(
        after verdict: OutcomeTranslation, _ outcome: AgentOutcome, of request: OperationRequest, run: AgentRunID,
        passed: inout String?, at now: Instant
    ) -> Step {
        let (resource, isStart) = (request.resource, request.operation == "start")
        let isRunning = verdict.status == .done && [.ok, .runningPromoted].contains(verdict.code.withoutDegradation)
        guard var current = continuations.removeValue(forKey: resource), current.run == run else {
            if isStart || request.operation == "stop" { (counts[resource], ignored[resource]) = (nil, nil) }
            let isMonitor = request.operation == "monitor" && request.interval > .zero
            guard isRunning, isStart || isMonitor && request.expectedCode != .notRunning, !checks.isEmpty,
                let check = checks[baseName(resource)]?.allowing(unitStartTimeout: outcome.unitStartTimeout)
            else { return .finish(verdict, outcome) }
            unitStartTimeouts[resource] = outcome.unitStartTimeout
            let first = Continuation(run: run, check: check, verdict: verdict, outcome: outcome, began: now)
            return runCheck(first, of: request)
        }
        if current.isMonitoring {
            current.isMonitoring = false
            if isRunning { return runCheck(current, of: request) }
            let reason =
                verdict.exitReason.isEmpty ? "it stopped before it passed its health check" : verdict.exitReason
            return .finish(OutcomeTranslation(.done, .genericError, reason), outcome)
        }
        let result = Self.result(of: outcome)
        ignored[resource] = nil
        if case .unavailable(let reason) = result {
            // What runs the check has been killed. Dependent resources must not start because of that.
            if case .signaled = outcome.ending, isStart, now - current.began < current.check.startup {
                return continueStart(current, of: request, problem: reason, at: now)
            }
            ignored[resource] = "it cannot be run (\(reason))"
            return conclude(current, failure: counts[resource]?.failure)
        }
        let problem: String? = if case .failed(let reason) = result { reason } else { nil }
        if problem == nil { passed = current.check.target }
        return isStart
            ? continueStart(current, of: request, problem: problem, at: now)
            : finishMonitor(current, of: request, problem: problem, hasPassed: passed == current.check.target, at: now)
    }

    private mutating func runCheck(_ current: Continuation, of request: OperationRequest) -> Step {
        let check = current.check
        let rise = request.operation == "start" ? check.rise : nil
        if case .url(let url) = HealthCheck.Target(check.target) {
            var invocation = AgentInvocation(executables: [], timeout: check.programTimeout)
            invocation.urlCheck = URLCheck(
                url: url, timeout: check.timeout, interval: request.interval, series: CheckSeries(rise: rise))
            continuations[request.resource] = current
            return .run(invocation)
        }
        let patience = rise.map { [String($0)] } ?? []
        guard
            let invocation = settings.invocation(
                ofCommand: ["__health", String(check.timeout.milliseconds)] + patience, input: check.target,
                timeout: check.programTimeout)
        else {
            ignored[request.resource] = "the lockstep program is not installed with lockstepd"
            return .finish(current.verdict, current.outcome)
        }
        continuations[request.resource] = current
        return .run(invocation)
    }

    private mutating func continueStart(
        _ current: Continuation, of request: OperationRequest, problem: String?, at now: Instant
    ) -> Step {
        guard let problem else {
            counts[request.resource] = HealthCount(passedAt: now)
            return .finish(current.verdict, current.outcome)
        }
        var monitor = request
        monitor.operation = "monitor"
        monitor.attributes =
            request.attributes.filter { $0.name != "CRM_meta_interval" } + [.init("CRM_meta_interval", "1000")]
        guard now - current.began < current.check.startup,
            case .success(let invocation) = OperationInvocation(settings: settings).invocation(
                of: monitor, metadata: nil)
        else {
            let reason =
                "the health check did not pass within \(current.check.startup.timeText), which --startup or health-startup "
                + "can extend: \(problem)"
            return .finish(OutcomeTranslation(.done, .genericError, reason), current.outcome)
        }
        continuations[request.resource] = current
        continuations[request.resource]?.isMonitoring = true
        return .run(invocation)
    }

    private mutating func finishMonitor(
        _ current: Continuation, of request: OperationRequest, problem: String?, hasPassed: Bool, at now: Instant
    ) -> Step {
        // The result of a check that has been replaced meanwhile must not count for the new one.
        guard check(of: request.resource) == current.check else {
            return .finish(current.verdict, current.outcome)
        }
        if let problem, !hasPassed {
            ignored[request.resource] = "it has never passed since it was configured (\(problem))"
            return .finish(current.verdict, current.outcome)
        }
        var count = counts[request.resource] ?? HealthCount()
        count.record(
            problem, of: current.check, interval: request.interval, activeSince: current.outcome.activeSince, at: now)
        counts[request.resource] = count
        return conclude(current, failure: count.failure)
    }

    private func conclude(_ current: Continuation, failure: String?) -> Step {
        guard let failure else { return .finish(current.verdict, current.outcome) }
        let code: ResultCode =
            current.verdict.code.withoutDegradation == .runningPromoted ? .failedPromoted : .genericError
        return .finish(OutcomeTranslation(.done, code, "the health check failed: \(failure)"), current.outcome)
    }

    private static func result(of outcome: AgentOutcome) -> Result {
        switch outcome.ending {
        case .exited(0): .passed
        case .exited(1) where !outcome.exitReason.isEmpty: .failed(outcome.exitReason)
        case .timedOut: .failed("it did not finish")
        default: .unavailable(outcome.lastErrorLine ?? "\(outcome.ending)")
        }
    }
}

/// Counts the results of one resource's health check between a start and a stop.
struct HealthCount: Sendable {
    /// Why the service is unhealthy, or `nil` if it is healthy.
    private(set) var failure: String?
    private(set) var hasJustFailed = false
    /// How many results in a row have contradicted `failure`, and when the last of them was counted.
    private var streak = 0
    private var countedAt: Instant?
    private var excusedUntil: Instant?
    private var checkedAt: Instant?
    /// When the service was started, according to the monitor before the last check.
    private var knownStart: Instant?

    init(passedAt time: Instant? = nil) { checkedAt = time }

    mutating func excuseFailures(until end: Instant) { (excusedUntil, streak) = (end, 0) }

    /// Records a result. `problem` is `nil` if the check has passed.
    ///
    /// A startup period begins if the service has been started since the last check. If its monitor cannot tell, that is
    /// assumed after a pause in monitoring, such as maintenance mode.
    mutating func record(
        _ problem: String?, of check: HealthCheck, interval: Duration, activeSince: Instant?, at now: Instant
    ) {
        if let activeSince {
            // A restart during the last check is earlier than that check's result, but unknown to its monitor.
            let isNew = knownStart.map { $0 != activeSince } ?? checkedAt.map { $0 < activeSince } ?? true
            if isNew { excuseFailures(until: activeSince + check.startup) }
            knownStart = activeSince
        } else if checkedAt.map({ now - $0 > interval * 2 + check.programTimeout }) ?? true {
            excuseFailures(until: now + check.startup)
        }
        (checkedAt, hasJustFailed) = (now, problem != nil)
        if problem == nil { excusedUntil = nil }
        guard excusedUntil.map({ now >= $0 }) ?? true else { return }
        guard (problem == nil) != (failure == nil) else { return streak = 0 }
        // Events can trigger several monitors within a moment, which are not independent evidence.
        if streak > 0, let countedAt, now - countedAt < interval / 2 { return }
        (streak, countedAt) = (streak + 1, now)
        if streak >= (problem == nil ? check.rise : check.fall) { (failure, streak) = (problem, 0) }
    }
}
