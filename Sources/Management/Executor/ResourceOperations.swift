internal import Agents
internal import Basics
internal import CIBReading
internal import XMLTree

/// An operation that has been accepted and has not finished yet.
struct Operation: Sendable {
    enum Phase: Sendable {
        /// Waiting for the start delay to end.
        case delayed
        case waiting(since: Instant)
        case running(AgentRunID, Times)
        /// A recurring operation between two runs.
        case betweenRuns
    }

    struct Times: Sendable {
        let began: Instant
        let wallTime: WallTime
        /// How long the operation was queued.
        let waited: Duration
    }

    /// The last reported result of a recurring operation.
    struct Report: Sendable, Equatable {
        let status: ExecutionStatus
        let code: ResultCode
    }

    var request: OperationRequest
    var callID: Int32
    var phase: Phase
    var reported: Report?
    /// Whether a result has been reported for the current request.
    var isAnswered = false
    var lastChange: WallTime?
    /// Whether the operation was cancelled while running. Its outcome is awaited and then discarded.
    var isCancelled = false
    /// Whether the operation was handed to the fencer or to a remote node's connection, instead of running as a local
    /// agent process.
    var isHandedOff = false
    /// Whether an event occurred during this run. The run may have missed its effect, and is repeated at once.
    var isTriggered = false
    /// Whether the next result must be reported even if it is the same as the last one.
    var mustReport = false
    /// Whether it is abandoned at the end of its start delay. See `InterruptionPolicy.wait`.
    var onlyWaits = false
    /// Whether its agent has succeeded, and `OperationInvocation.completion` is running.
    var isCompleting = false
    /// The requests to try in turn while a probe does not find the resource, or a stop rejects its parameters.
    var alternatives: [OperationRequest] = []

    init(request: OperationRequest, callID: Int32, phase: Phase) {
        self.request = request
        self.callID = callID
        self.phase = phase
    }

    /// Returns the `last-rc-change` time for a new result. It is always at least one second after the previous one,
    /// because the history orders results by whole seconds.
    func nextChange(at now: WallTime) -> WallTime {
        guard let lastChange, lastChange.seconds >= now.seconds else { return now }
        return WallTime(seconds: lastChange.seconds + 1)
    }

    /// Returns whether a history shows the last reported result.
    func isRecorded(in history: RecordedResource) -> Bool {
        guard let reported else { return true }
        let name = key.description
        if let entry = OperationHistory(history.entries.filter { $0.key == name && $0.call != -1 }).last,
            entry.call == Int64(callID), entry.status == reported.status, entry.code == reported.code
        {
            return true
        }
        if reported.status == .done, reported.code == request.expectedCode { return false }
        // All failures of a resource share one entry. Another monitor, the DC or an administrator may have taken it.
        guard let other = history.lastFailure else { return false }
        let call = other.call ?? -1
        return other.key != name && (other.isRecurring || call < 0 || call > Int64(callID))
    }

    var key: OperationKey { request.key }
    var isRecurring: Bool { request.interval > .zero }

    var running: Times? {
        if case .running(_, let times) = phase { return times }
        return nil
    }

    var run: AgentRunID? {
        if case .running(let run, _) = phase { return run }
        return nil
    }

    var waitingSince: Instant? {
        if case .waiting(let since) = phase { return since }
        return nil
    }
}

/// The running, queued and recurring operations of one resource.
///
/// A resource has few operations, so they are kept in a single list in order of arrival.
struct ResourceOperations: Sendable {
    typealias Effect = OperationExecutor.Effect
    typealias Timer = OperationExecutor.Timer

    private(set) var operations: [Operation] = []
    private var confirmation = FailureConfirmation()

    /// When a recurring monitor last knew the resource to work, or `nil` if none has.
    var lastWorked: Instant? { confirmation.lastWorked }

    /// Why a failed monitor is being repeated instead of reported, if it is.
    var awaited: OutsideActivity? { confirmation.awaited }

    // MARK: - Requests

    /// Queues an operation. If a recurring or delayed operation with the same key exists, the new request replaces that
    /// operation's request instead of adding a second one.
    mutating func insert(_ operation: Operation) -> [Effect] {
        var effects: [Effect] = []
        var operation = operation
        if operation.request.startDelay > .zero { operation.phase = .delayed }
        if let index = operations.firstIndex(where: { $0.key == operation.key && !$0.isCancelled }) {
            switch operations[index].phase {
            case .running where operation.isRecurring, .delayed where operation.isRecurring:
                // The current or delayed run will provide the result for the new request.
                if !operations[index].isAnswered { effects.append(.abandoned(operations[index].request)) }
                operations[index].request = operation.request
                operations[index].callID = operation.callID
                operations[index].reported = nil
                operations[index].isAnswered = false
                return effects
            case .running:
                operations.append(operation)
            case .waiting where !operation.isRecurring:
                operations.append(operation)
            case .delayed, .betweenRuns, .waiting:
                effects.append(.cancel(Timer(operation.key)))
                if !operations[index].isAnswered { effects.append(.abandoned(operations[index].request)) }
                operation.lastChange = operations[index].lastChange
                operations[index] = operation
            }
        } else {
            operations.append(operation)
        }
        if case .delayed = operation.phase {
            effects.append(.arm(Timer(operation.key), after: operation.request.startDelay))
        }
        return effects
    }

    /// Handles the end of a start delay or an interval.
    mutating func elapse(_ key: OperationKey, at now: Instant) -> [Effect] {
        if let index = operations.firstIndex(where: { $0.key == key && $0.onlyWaits }) {
            return [.abandoned(operations.remove(at: index).request)]
        }
        for index in operations.indices where operations[index].key == key {
            switch operations[index].phase {
            case .delayed, .betweenRuns: operations[index].phase = .waiting(since: now)
            case .waiting, .running: break  // The timer raced with a request that restarted the operation.
            }
        }
        return []
    }

    /// The index of the monitor that events trigger: the most frequent one that expects the resource to be running.
    var triggerableMonitor: Int? {
        operations.indices.filter { index in
            let (operation, request) = (operations[index], operations[index].request)
            return request.operation == "monitor" && operation.isRecurring && !operation.isCancelled
                && request.expectedCode != .notRunning
        }.min { operations[$0].request.interval < operations[$1].request.interval }
    }

    /// Makes the resource's monitor run without waiting for its interval. A start delay is still observed.
    mutating func triggerMonitor(by activity: OutsideActivity?, at now: Instant) -> [Effect] {
        guard let index = triggerableMonitor else { return [] }
        confirmation.noteEvent(activity, at: now)
        switch operations[index].phase {
        case .betweenRuns:
            operations[index].phase = .waiting(since: now)
            return [.cancel(Timer(operations[index].key))]
        case .running: operations[index].isTriggered = true
        case .delayed, .waiting: break
        }
        return []
    }

    // MARK: - Running

    /// Returns the index of the operation that has been queued longest, or `nil` if none is queued or one is still
    /// running.
    func nextToRun() -> Int? {
        var next: (index: Int, since: Instant)?
        for (index, operation) in operations.enumerated() {
            switch operation.phase {
            case .running: return nil
            case .waiting(let since): if next.map({ since < $0.since }) ?? true { next = (index, since) }
            case .delayed, .betweenRuns: break
            }
        }
        return next?.index
    }

    mutating func begin(_ index: Int, _ run: AgentRunID, _ moment: Moment, isHandedOff: Bool = false) {
        operations[index].isHandedOff = isHandedOff
        operations[index].isTriggered = false
        let waited = operations[index].waitingSince.map { moment.now - $0 } ?? .zero
        operations[index].phase = .running(
            run, Operation.Times(began: moment.now, wallTime: moment.wallTime, waited: waited))
    }

    mutating func beginCompletion(_ index: Int) { operations[index].isCompleting = true }

    func index(of run: AgentRunID) -> Int? { operations.firstIndex { $0.run == run } }

    mutating func remove(_ index: Int) { operations.remove(at: index) }

    /// Decides whether to repeat a finished run, because its failure is unconfirmed. See `FailureConfirmation`.
    ///
    /// Only a monitor that has been succeeding is repeated, so no transition ever waits for this.
    ///
    /// - Parameter isSuspect: Whether its health check has just failed, but not yet often enough to fail the monitor.
    mutating func repeatIfUnconfirmed(
        _ index: Int, _ verdict: OutcomeTranslation, seeing activity: OutsideActivity?, isSuspect: Bool, at now: Instant
    ) -> (isRepeated: Bool, effects: [Effect]) {
        let operation = operations[index]
        let (resource, expected) = (operation.request.resource, operation.request.expectedCode)
        func isFailure(_ status: ExecutionStatus, _ code: ResultCode) -> Bool {
            OperationEvaluation(status: status, code: code, expected: expected, isProbe: false).isFailure
        }
        guard operation.request.operation == "monitor", operation.isRecurring, expected != .notRunning,
            let times = operation.running
        else { return (false, []) }
        if !isFailure(verdict.status, verdict.code), !isSuspect {
            confirmation.foundWorking(isOutdated: operation.isTriggered, at: now)
        }
        guard let last = operation.reported, !isFailure(last.status, last.code) else { return (false, []) }
        guard isFailure(verdict.status, verdict.code) else {
            guard let waited = confirmation.monitorSucceeded(at: now) else { return (false, []) }
            return (
                false, [.log("\(resource) is healthy again after \(waited.milliseconds) ms, and needs no recovery")]
            )
        }
        // The event that has ended the wait, such as the return of a link, came too late for this run.
        if operation.isTriggered, confirmation.excusesOutdatedRun() {
            operations[index].phase = .betweenRuns
            return (true, [.arm(Timer(operation.key), after: .zero)])
        }
        guard
            case .repeatMonitor(let reason) = confirmation.monitorFailed(seeing: activity, began: times.began, at: now)
        else { return (false, []) }
        operations[index].phase = .betweenRuns
        var effects = [
            Effect.arm(Timer(operation.key), after: operation.isTriggered ? .zero : FailureConfirmation.pause)
        ]
        if let reason {
            let limit = reason.patience.components.seconds
            effects.append(
                .log(
                    "the monitor of \(resource) failed; waiting up to \(limit) s before recovery, because \(reason.clause)"
                ))
        }
        return (true, effects)
    }

    /// Records a result and returns whether to report it. Recurring operations are reported only when their result
    /// changes.
    mutating func conclude(_ index: Int, _ result: OperationResult) -> Bool {
        guard operations[index].isRecurring else {
            operations.remove(at: index)
            return true
        }
        operations[index].phase = .betweenRuns
        let report = Operation.Report(status: result.status, code: result.code)
        if operations[index].reported == report, !operations[index].mustReport { return false }
        operations[index].mustReport = false
        operations[index].reported = report
        operations[index].isAnswered = true
        operations[index].lastChange = result.lastChange
        return true
    }

    mutating func reportAgain(_ key: OperationKey) {
        for index in operations.indices where operations[index].key == key { operations[index].mustReport = true }
    }

    /// Queues an operation again with its next alternative request, and returns that.
    mutating func tryAlternative(_ index: Int, at now: Instant) -> OperationRequest? {
        guard !operations[index].alternatives.isEmpty else { return nil }
        let request = operations[index].alternatives.removeFirst()
        (operations[index].request, operations[index].phase) = (request, .waiting(since: now))
        return request
    }

    // MARK: - Cancelling

    /// Cancels a recurring operation or one that has not started. A running non-recurring operation continues.
    mutating func cancel(_ key: OperationKey) -> [Effect] {
        confirmation = FailureConfirmation()
        return removeAll { $0.key == key } ?? [.cancelled(key)]
    }

    mutating func cancelRecurring() -> [Effect] {
        confirmation = FailureConfirmation()
        return removeAll(where: \.isRecurring) ?? []
    }

    /// Ends a search for a second copy, so that no operation of the cluster waits for it.
    mutating func abortPatrolProbe() -> [Effect] {
        guard
            let index = operations.firstIndex(where: { $0.request.isPatrol && $0.request.isProbe && !$0.isCancelled }),
            let run = operations[index].run
        else { return [] }
        operations[index].isCancelled = true
        return [.terminate(run)]
    }

    /// Whether a stop is queued that ends a start's wait for its health check.
    var endsCheckedStart: Bool { operations.contains { $0.request.endsCheckedStart } }

    /// Ends the health check that a start awaits in this run, if a stop asks for that. The start gets no result.
    mutating func giveUpStart(awaiting run: AgentRunID?) -> [Effect] {
        guard endsCheckedStart, let run, let index = index(of: run), !operations[index].isCancelled else { return [] }
        operations[index].isCancelled = true
        return [.terminate(run), .abandoned(operations[index].request)]
    }

    /// Drops the stop that was to end a start which has failed by itself, so that `on-fail` decides what follows.
    mutating func dropStopOfCheckedStart() -> [Effect] {
        guard let index = operations.firstIndex(where: { $0.request.endsCheckedStart }) else { return [] }
        return [.abandoned(operations.remove(at: index).request)]
    }

    mutating func cancelQueuedAndRecurring() -> [Effect] { removeAll { $0.isRecurring || $0.running == nil } ?? [] }

    private mutating func removeAll(where isMeant: (Operation) -> Bool) -> [Effect]? {
        var effects: [Effect] = []
        var kept: [Operation] = []
        for var operation in operations {
            guard isMeant(operation), !operation.isCancelled else {
                kept.append(operation)
                continue
            }
            switch operation.phase {
            case .running where operation.isRecurring && operation.isHandedOff:
                break  // There is no local process to kill. The outcome will be ignored when it arrives.
            case .running(let run, _):
                if operation.isRecurring {
                    operation.isCancelled = true
                    effects.append(.terminate(run))
                }
                kept.append(operation)
                if !operation.isRecurring { continue }
            case .delayed, .betweenRuns: effects.append(.cancel(Timer(operation.key)))
            case .waiting: break
            }
            effects.append(.cancelled(operation.key))
            if !operation.isAnswered { effects.append(.abandoned(operation.request)) }
        }
        operations = kept
        return effects.isEmpty ? nil : effects
    }

    // MARK: - Queries

    func contains(_ key: OperationKey) -> Bool { operations.contains { $0.key == key } }

    var isBusy: Bool {
        operations.contains {
            if case .betweenRuns = $0.phase { return false }
            return true
        }
    }

    var recurringKeys: [OperationKey] { operations.filter { $0.isRecurring && !$0.isCancelled }.map(\.key) }
}

/// The monotonic and wall-clock time of an event.
struct Moment {
    let now: Instant
    let wallTime: WallTime
}
