package import Agents
package import ClusterTypes
internal import XMLTree

/// The life of agent operations on one node: one at a time for each resource, recurring monitors, results.
///
/// Pure logic: no process, no clock. The driver runs agents and timers and reports back; a run's timeout is part of its
/// invocation and kept by whoever runs it.
///
/// - Source: OCF Resource Agent API 1.1; Pacemaker Explained, "Resource Operations".
///
/// Different from Pacemaker: an agent's meta-data is read while its first operation runs, and only that first result waits
/// for it.
package struct OperationExecutor: Sendable {
    package enum Event: Sendable, Equatable {
        case executionRequested(OperationRequest)
        /// Ends a recurring operation, or one that waits; a recurring run in flight is ended and not reported.
        case cancellationRequested(OperationKey)
        case agentFinished(AgentRunID, AgentOutcome)
        /// The fence device operation of an `operateDevice` effect ended.
        case deviceOperationFinished(AgentRunID, AgentOutcome)
        /// The operation of a `delegate` effect ended.
        case delegatedOperationFinished(AgentRunID, DelegatedOutcome)
        case timerFired(Timer)
        /// The history of a resource was cleaned up: its recurring operations end, until a schedule that has looked anew wants them.
        case historyForgotten(resource: String)
        /// The node leaves the cluster: recurring operations end, and waiting ones do not begin.
        case stopped
    }

    package enum Effect: Sendable, Equatable {
        case run(AgentRunID, AgentInvocation)
        /// Ends a run before its time; its outcome still comes.
        case terminate(AgentRunID)
        /// For resources of the class `stonith`: the fencer does it.
        case operateDevice(AgentRunID, OperationRequest)
        /// No program of this machine does it: it is about the connection to a remote node, or all operations go there
        /// (`ExecutorSettings.isRemote`). Whoever carries it out keeps its timeout.
        case delegate(AgentRunID, OperationRequest)
        case arm(Timer, after: Duration)
        case cancel(Timer)
        /// The operation was accepted, with `status` `.pending`: the history may say so.
        case began(OperationResult)
        /// A result for the history.
        case finished(OperationResult)
        /// A recurring or waiting operation is gone: nothing of it will be reported any more, and the entry of a recurring
        /// one leaves the history.
        case cancelled(OperationKey)
        /// The request was accepted and will have no result: whoever waits for one must hear that.
        case abandoned(OperationRequest)
    }

    /// One timer for each operation: its start delay, then its interval.
    package struct Timer: Hashable, Sendable {
        package var operation: OperationKey

        package init(_ operation: OperationKey) { self.operation = operation }
    }

    /// What a run of a program is for.
    private enum Purpose {
        case operation(resource: String)
        case metadata(AgentReference)
    }

    private let settings: ExecutorSettings
    private var resources: [String: ResourceOperations] = [:]
    private var purposes: [AgentRunID: Purpose] = [:]
    private var metadata = MetadataCache()
    private var lastRun: UInt64 = 0
    private var lastCall: Int32

    /// - Parameter lastCall: the highest number among the results that the history keeps of earlier operations.
    package init(settings: ExecutorSettings, lastCall: Int32 = 0) {
        self.settings = settings
        self.lastCall = lastCall
    }

    /// Applies one event and returns what the driver must do, in order.
    ///
    /// - Parameters:
    ///   - now: the monotonic clock, for durations.
    ///   - wallTime: the civil clock, for the history.
    package mutating func receive(_ event: Event, at now: Instant, wallTime: WallTime) -> [Effect] {
        let moment = Moment(now: now, wallTime: wallTime)
        switch event {
        case .executionRequested(let request): return accept(request, moment)
        case .cancellationRequested(let key): return cancel(key, moment)
        case .agentFinished(let run, let outcome), .deviceOperationFinished(let run, let outcome):
            return finish(run, outcome, moment)
        case .delegatedOperationFinished(let run, let outcome):
            let verdict = OperationVerdict(outcome.status, outcome.code, outcome.exitReason)
            return finish(
                run, AgentOutcome(.exited(outcome.code.rawValue), output: outcome.output), moment, known: verdict)
        case .timerFired(let timer): return elapse(timer.operation, moment)
        case .historyForgotten(let resource): return resources[resource]?.cancelRecurring() ?? []
        case .stopped: return stop()
        }
    }

    // MARK: - Requests

    private mutating func accept(_ requested: OperationRequest, _ moment: Moment) -> [Effect] {
        var request = requested
        var queue = resources[request.resource] ?? ResourceOperations()
        var effects: [Effect] = []
        // What a monitor finds during a change of state, or expects of the former one, is no failure.
        let endsRecurring =
            settings.isLiteral ? request.operation == "stop" && request.interval == .zero : request.changesState
        if endsRecurring { effects += queue.cancelRecurring() }
        if request.operation == "stop" { queue.running.restoreParameters(&request) }
        let operation = Operation(request: request, callID: nextCall(), phase: .waiting(since: moment.now))
        if request.isRecordedFromTheBeginning { effects.append(.began(pending(request, moment))) }
        effects += queue.insert(operation)
        resources[request.resource] = queue
        let fetch = fetchMetadata(request)
        // The operation goes first: it is what somebody waits for.
        return effects + dispatch(request.resource, moment) + fetch
    }

    private mutating func cancel(_ key: OperationKey, _ moment: Moment) -> [Effect] {
        let effects = resources[key.resource]?.cancel(key) ?? [.cancelled(key)]
        return effects + dispatch(key.resource, moment)
    }

    private mutating func elapse(_ key: OperationKey, _ moment: Moment) -> [Effect] {
        resources[key.resource]?.elapse(key, at: moment.now)
        return dispatch(key.resource, moment)
    }

    private mutating func stop() -> [Effect] {
        var effects: [Effect] = []
        for resource in resources.keys.sorted() { effects += resources[resource]?.cancelAllThatWait() ?? [] }
        return effects
    }

    // MARK: - Runs

    /// Starts what the resource has waiting, unless something of it runs.
    private mutating func dispatch(_ resource: String, _ moment: Moment) -> [Effect] {
        guard var queue = resources[resource] else { return [] }
        var effects: [Effect] = []
        while let index = queue.nextToRun() {
            let request = queue.operations[index].request
            if request.agent.standard == .stonith || isDelegated(request) {
                let run = nextRun(.operation(resource: resource))
                queue.begin(index, run, moment, isElsewhere: true)
                effects.append(isDelegated(request) ? .delegate(run, request) : .operateDevice(run, request))
                break
            }
            switch OperationInvocation(settings: settings).invocation(of: request, metadata: metadata[request.agent]) {
            case .success(let invocation):
                let run = nextRun(.operation(resource: resource))
                queue.begin(index, run, moment)
                effects.append(.run(run, invocation))
            case .failure(let refusal):
                let verdict = OperationVerdict(refusal.status, refusal.code, refusal.reason)
                let began = queue.operations[index].waitingSince ?? moment.now
                effects += conclude(
                    &queue, index, verdict, AgentOutcome(.terminated), waited: moment.now - began, ran: .zero,
                    lastRun: moment.wallTime, moment)
            }
        }
        resources[resource] = queue.isForgettable ? nil : queue
        return effects
    }

    private func isDelegated(_ request: OperationRequest) -> Bool { settings.isRemote || request.agent.isConnection }

    /// - Parameter known: what the outcome means, where that is not ours to find out.
    private mutating func finish(
        _ run: AgentRunID, _ outcome: AgentOutcome, _ moment: Moment, known: OperationVerdict? = nil
    ) -> [Effect] {
        switch purposes.removeValue(forKey: run) {
        case nil: return []  // A run of another core, or one that was answered before.
        case .metadata(let agent): return metadata.store(outcome, of: agent).map { .finished(complete($0)) }
        case .operation(let resource):
            guard var queue = resources[resource], let index = queue.index(of: run) else { return [] }
            let operation = queue.operations[index]
            var effects: [Effect] = []
            if operation.isCancelled {
                queue.remove(index)
            } else if let times = operation.running {
                let standard = OperationInvocation(settings: settings).resolved(operation.request.agent.standard)
                let verdict = known ?? OperationVerdict(outcome, of: operation.request, standard: standard)
                effects = conclude(
                    &queue, index, verdict, outcome, waited: times.waited, ran: moment.now - times.began,
                    lastRun: times.wallTime, moment)
            }
            resources[resource] = queue
            return effects + dispatch(resource, moment)
        }
    }

    /// Turns the end of a run into a result, and lets a recurring operation rest.
    private mutating func conclude(
        _ queue: inout ResourceOperations, _ index: Int, _ verdict: OperationVerdict, _ outcome: AgentOutcome,
        waited: Duration, ran: Duration, lastRun: WallTime, _ moment: Moment
    ) -> [Effect] {
        let operation = queue.operations[index]
        var result = OperationResult(
            request: operation.request, callID: operation.callID, status: verdict.status, code: verdict.code,
            exitReason: verdict.exitReason, output: outcome.output, errorOutput: outcome.errorOutput, lastRun: lastRun,
            lastChange: operation.request.interval == .zero ? lastRun : operation.nextChange(at: moment.wallTime),
            executionTime: ran,
            queueTime: waited)
        if !settings.isLiteral { queue.running.learn(from: &result) }
        let isNews = queue.conclude(index, result) || settings.isLiteral
        var effects: [Effect] = []
        if isNews, !metadata.hold(result) { effects.append(.finished(complete(result))) }
        if operation.request.interval > .zero {
            effects.append(.arm(Timer(operation.request.key), after: operation.request.interval))
        }
        return effects
    }

    // MARK: - Meta-data and digests

    private mutating func fetchMetadata(_ request: OperationRequest) -> [Effect] {
        guard !settings.isLiteral, metadata.isWanted(for: request),
            let invocation = OperationInvocation(settings: settings).metadata(of: request.agent)
        else { return [] }
        metadata.fetchBegan(request.agent)
        let run = nextRun(.metadata(request.agent))
        guard settings.isRemote else { return [.run(run, invocation)] }
        // A resource of its own, so that nothing waits for it.
        let name = "\(request.agent.provider ?? "")-\(request.agent.type)-meta-data"
        let timeout = XMLElement.Attribute("CRM_meta_timeout", String(invocation.timeout.milliseconds))
        return [
            .delegate(
                run,
                OperationRequest(
                    resource: name, agent: request.agent, operation: "meta-data", attributes: [timeout],
                    transitionKey: ""))
        ]
    }

    private func complete(_ result: OperationResult) -> OperationResult {
        var result = result
        result.digests = OperationDigests(result.request, metadata: metadata[result.request.agent])
        if result.needsRestart { result.digests.forgetReload() }
        return result
    }

    private func pending(_ request: OperationRequest, _ moment: Moment) -> OperationResult {
        complete(
            OperationResult(
                request: request, callID: -1, status: .pending, code: .unknown, lastRun: moment.wallTime,
                lastChange: moment.wallTime))
    }

    // MARK: - Numbers

    private mutating func nextRun(_ purpose: Purpose) -> AgentRunID {
        lastRun += 1
        let run = AgentRunID(lastRun)
        purposes[run] = purpose
        return run
    }

    private mutating func nextCall() -> Int32 {
        lastCall = lastCall == .max ? 1 : lastCall + 1
        return lastCall
    }
}

// MARK: - Queries

extension OperationExecutor {
    /// Whether an operation runs or waits; recurring ones at rest do not count.
    package var isBusy: Bool { resources.values.contains(where: \.isBusy) }

    /// The recurring operations of a resource, sorted by operation and interval.
    package func recurringOperations(of resource: String) -> [OperationKey] {
        (resources[resource]?.recurringKeys ?? []).sorted { ($0.operation, $0.interval) < ($1.operation, $1.interval) }
    }

    /// What an agent said about itself, as far as one of its operations ran here.
    package func metadata(of agent: AgentReference) -> AgentMetadata? { metadata[agent] }

    /// Fails when the bookkeeping contradicts itself.
    package func checkInvariants() {
        for (resource, queue) in resources {
            let running = queue.operations.filter { $0.running != nil }
            precondition(running.count <= 1, "\(running.count) operations of \(resource) run at once")
            for operation in queue.operations where operation.isCancelled {
                precondition(operation.running != nil, "\(operation.request.key) is cancelled and still kept")
            }
        }
    }
}

/// Both clocks at an event.
struct Moment {
    let now: Instant
    let wallTime: WallTime
}
