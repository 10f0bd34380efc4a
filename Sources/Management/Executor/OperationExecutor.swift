package import Agents
package import ClusterTypes
internal import Invariants
internal import XMLTree

/// Schedules resource operations on one node. It runs one operation at a time per resource, repeats recurring monitors,
/// and reports results.
///
/// This is a pure state machine without processes or clocks. The driver runs the agents and timers and reports back. A
/// run's timeout is part of its invocation and is enforced by whatever runs it.
///
/// - Source: OCF Resource Agent API 1.1; Pacemaker Explained, "Resource Operations".
///
/// Unlike in Pacemaker, an agent's metadata is read while its first operation runs, and only that first result waits
/// for it.
package struct OperationExecutor: Sendable {
    package enum Event: Sendable, Equatable {
        case executionRequested(OperationRequest)
        /// Cancels a recurring or queued operation. A recurring run in progress is killed and not reported.
        case cancellationRequested(OperationKey)
        case agentFinished(AgentRunID, AgentOutcome)
        /// The operation requested by an `operateDevice` effect has finished.
        case deviceOperationFinished(AgentRunID, AgentOutcome)
        /// The operation requested by a `delegate` effect has finished.
        case delegatedOperationFinished(AgentRunID, DelegatedOutcome)
        case timerFired(Timer)
        /// Something has happened to a resource, so its most frequent monitor must run now.
        case monitorTriggered(ResourceEvent)
        /// A resource was cleaned up. Its recurring operations are cancelled until a later transition schedules them
        /// again.
        case historyForgotten(resource: String)
        /// The node is leaving the cluster. Recurring and queued operations are cancelled.
        case stopped
    }

    package enum Effect: Sendable, Equatable {
        case run(AgentRunID, AgentInvocation)
        /// Kills a running agent. An `agentFinished` event still follows.
        case terminate(AgentRunID)
        /// Passes an operation on a `stonith` resource to the fencer.
        case operateDevice(AgentRunID, OperationRequest)
        /// Asks the caller to run an operation for which there is no local agent, and to enforce its timeout. This
        /// applies to a remote connection resource, and to every operation on a Pacemaker Remote node
        /// (`ExecutorSettings.isRemote`).
        case delegate(AgentRunID, OperationRequest)
        case arm(Timer, after: Duration)
        case cancel(Timer)
        /// The operation was accepted and can be recorded in the history with status `.pending`.
        case began(OperationResult)
        /// A result to record in the history.
        case finished(OperationResult)
        /// A recurring or queued operation was cancelled and will not be reported again. A recurring operation's
        /// history entry must be removed.
        case cancelled(OperationKey)
        /// This request was accepted but will never produce a result. The caller must notify anything that is waiting
        /// for the result.
        case abandoned(OperationRequest)
        /// Writes to the host's `ActionJournal`.
        case note(JournalNote)
        /// A line for the log.
        case log(String)
    }

    /// The timer of an operation, used first for its start delay and then for its interval.
    package struct Timer: Hashable, Sendable {
        package var operation: OperationKey

        package init(_ operation: OperationKey) { self.operation = operation }
    }

    /// The reason for an agent run.
    private enum Purpose {
        case operation(resource: String)
        case metadata(AgentReference)
    }

    private let settings: ExecutorSettings
    private var resources: [String: ResourceOperations] = [:]
    private var purposes: [AgentRunID: Purpose] = [:]
    private var metadata = MetadataCache()
    private var interrupted: InterruptedResources
    private var health: HealthChecks
    /// `nil` unless this executor runs the cluster's resources on this host.
    private var active: ActiveResources?
    private var lastRun: UInt64 = 0
    private var lastCall: Int32

    /// Creates an executor with no operations.
    ///
    /// - Parameter lastCall: The highest call ID in the existing operation history.
    package init(settings: ExecutorSettings, lastCall: Int32 = 0) {
        self.settings = settings
        self.lastCall = lastCall
        health = HealthChecks(settings: settings)
        let isOwn = !settings.isRemote && !settings.servesIPCClients
        interrupted = InterruptedResources(isOwn ? settings.interruptedActions : [])
        active = isOwn ? ActiveResources(settings.activeResources) : nil
    }

    /// Handles one event. Returns the effects that the caller must carry out, in order, such as running an agent or
    /// arming a timer.
    ///
    /// - Parameters:
    ///   - now: The monotonic time, for durations.
    ///   - wallTime: The wall-clock time, for the operation history.
    package mutating func receive(_ event: Event, at now: Instant, wallTime: WallTime) -> [Effect] {
        let moment = Moment(now: now, wallTime: wallTime)
        switch event {
        case .executionRequested(let request): return accept(request, moment)
        case .cancellationRequested(let key): return cancel(key, moment)
        case .agentFinished(let run, let outcome), .deviceOperationFinished(let run, let outcome):
            return finish(run, outcome, moment)
        case .delegatedOperationFinished(let run, let outcome):
            let verdict = OutcomeTranslation(outcome.status, outcome.code, outcome.exitReason)
            return finish(
                run, AgentOutcome(.exited(outcome.code.rawValue), output: outcome.output), moment, known: verdict)
        case .timerFired(let timer): return elapse(timer.operation, moment)
        case .monitorTriggered(let event):
            let resource = event.resource
            health.noteEvent(event, at: now)
            let effects = resources[resource]?.triggerMonitor(by: event.activity, at: now) ?? []
            return effects + dispatch(resource, moment)
        case .historyForgotten(let resource): return resources[resource]?.cancelRecurring() ?? []
        case .stopped: return stop()
        }
    }

    /// Sets whether fencing is enabled and there is another member to do it. See `InterruptedResources`.
    package mutating func setCanBeFenced(_ canBeFenced: Bool) { interrupted.canBeFenced = canBeFenced }

    /// Replaces the health checks, by the ID of the primitive.
    package mutating func setHealthChecks(_ checks: [String: HealthCheck]) {
        health.configure(checks, running: resources.lazy.filter(\.value.running.isActive).map(\.key))
    }

    /// Why the result of a health check is being ignored, by resource.
    package var ignoredHealthChecks: [String: String] { health.ignored }

    /// Returns whether a resource's health check has been configured while it was running, and has not passed since.
    package func healthCheckHasNeverPassed(_ resource: String) -> Bool { health.hasNeverPassed(resource) }

    /// The resources that may be running on this host, sorted, whether or not the operation history shows them.
    package var resourcesThatMayRun: [String] { (active?.names ?? []).union(interrupted.resources).sorted() }

    // MARK: - Requests

    private mutating func accept(_ requested: OperationRequest, _ moment: Moment) -> [Effect] {
        var request = requested
        var queue = resources[request.resource] ?? ResourceOperations()
        var effects: [Effect] = []
        // Cancel monitors before a state change. They expect the old state and would report false failures.
        let endsRecurring =
            settings.servesIPCClients ? request.operation == "stop" && request.interval == .zero : request.changesState
        if endsRecurring, !request.isServiceReload { effects += queue.cancelRecurring() }
        if request.operation == "stop" || request.isServiceReload { queue.running.restoreParameters(&request) }
        let operation = Operation(request: request, callID: nextCall(), phase: .waiting(since: moment.now))
        if request.isRecordedAsPending { effects.append(.began(pending(request, at: moment.wallTime))) }
        effects += queue.insert(operation)
        resources[request.resource] = queue
        let fetch = fetchMetadata(request)
        // Start the operation before the metadata run, because the transition is waiting for it.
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
        for resource in resources.keys.sorted() { effects += resources[resource]?.cancelQueuedAndRecurring() ?? [] }
        return effects
    }

    // MARK: - Runs

    /// Starts the resource's next queued operation, unless one is already running.
    private mutating func dispatch(_ resource: String, _ moment: Moment) -> [Effect] {
        guard var queue = resources[resource] else { return [] }
        var effects: [Effect] = []
        while let index = queue.nextToRun() {
            let request = queue.operations[index].request
            let refusal = request.isServiceReload ? refusal(toReload: request, queue.running) : nil
            if refusal == nil, request.agent.standard == .stonith || isDelegated(request) {
                let run = nextRun(.operation(resource: resource))
                queue.begin(index, run, moment, isHandedOff: true)
                effects.append(isDelegated(request) ? .delegate(run, request) : .operateDevice(run, request))
                break
            }
            let invocations = OperationInvocation(settings: settings)
            switch refusal.map(Result.failure) ?? invocations.invocation(of: request, metadata: metadata[request.agent])
            {
            case .success(var invocation):
                if request.changesState {
                    invocation.resourceAction = .init(resource: resource, operation: request.operation)
                }
                let run = nextRun(.operation(resource: resource))
                queue.begin(index, run, moment)
                effects.append(.run(run, invocation))
            case .failure(let refusal):
                let verdict = OutcomeTranslation(refusal.status, refusal.code, refusal.reason)
                let began = queue.operations[index].waitingSince ?? moment.now
                effects += conclude(
                    &queue, index, verdict, AgentOutcome(.terminated), waited: moment.now - began, ran: .zero,
                    lastRun: moment.wallTime, moment)
            }
        }
        resources[resource] = queue.isForgettable ? nil : queue
        return effects
    }

    private func refusal(toReload request: OperationRequest, _ running: RunningResource) -> OperationInvocation.Refusal?
    {
        guard running.isActive else { return .init(.done, .notRunning, "it is not running there") }
        let agent = request.agent
        guard agent.standard == .stonith || agent.standard == .ocf && metadata[agent]?.supports("reload") != true else {
            return nil
        }
        return .init(.notSupported, .unimplemented, "\(agent) has no reload action")
    }

    private func isDelegated(_ request: OperationRequest) -> Bool { settings.isRemote || request.agent.isConnection }

    /// Handles the end of an agent run, and starts the resource's next operation.
    ///
    /// - Parameter known: The status and exit code of an operation that ran elsewhere (see `Effect.delegate`), or `nil`
    ///   to derive them from `outcome`.
    private mutating func finish(
        _ run: AgentRunID, _ outcome: AgentOutcome, _ moment: Moment, known: OutcomeTranslation? = nil
    ) -> [Effect] {
        switch purposes.removeValue(forKey: run) {
        case nil: return []  // The run belongs to another core or has already finished.
        case .metadata(let agent): return metadata.store(outcome, of: agent).map { .finished(complete($0)) }
        case .operation(let resource):
            guard var queue = resources[resource], let index = queue.index(of: run) else { return [] }
            let operation = queue.operations[index]
            var effects: [Effect] = []
            if operation.isCancelled {
                queue.remove(index)
            } else if let times = operation.running {
                let standard = OperationInvocation(settings: settings).resolved(operation.request.agent.standard)
                var (verdict, outcome) = (
                    known ?? OutcomeTranslation(outcome, of: operation.request, standard: standard), outcome
                )
                switch health.next(after: verdict, outcome, of: operation.request, run: run, at: moment.now) {
                case .finish(let final, let reported): (verdict, outcome) = (final, reported)
                case .run(let invocation):
                    purposes[run] = .operation(resource: resource)
                    return [.run(run, invocation)]
                }
                let isSettled = interrupted.review(
                    &verdict, of: operation.request, isUnit: standard == .systemd, at: moment.now)
                var isHeld = false
                if !settings.servesIPCClients {
                    (isHeld, effects) = queue.holdBack(index, verdict, seeing: outcome.activity, at: moment.now)
                }
                if isSettled { effects.append(.note(.settled(resource))) }
                if !isHeld {
                    effects += conclude(
                        &queue, index, verdict, outcome, waited: times.waited, ran: moment.now - times.began,
                        lastRun: times.wallTime, moment)
                }
            }
            resources[resource] = queue
            return effects + dispatch(resource, moment)
        }
    }

    /// Turns a finished run into a result, and arms the interval timer of a recurring operation.
    private mutating func conclude(
        _ queue: inout ResourceOperations, _ index: Int, _ verdict: OutcomeTranslation, _ outcome: AgentOutcome,
        waited: Duration, ran: Duration, lastRun: WallTime, _ moment: Moment
    ) -> [Effect] {
        let operation = queue.operations[index]
        var result = OperationResult(
            request: operation.request, callID: operation.callID, status: verdict.status, code: verdict.code,
            exitReason: verdict.exitReason, output: outcome.output, errorOutput: outcome.errorOutput, lastRun: lastRun,
            lastChange: operation.request.interval == .zero ? lastRun : operation.nextChange(at: moment.wallTime),
            executionTime: ran,
            queueTime: waited)
        if !settings.servesIPCClients { queue.running.learn(from: &result) }
        let isNews = queue.conclude(index, result) || settings.servesIPCClients
        var effects: [Effect] = []
        if isNews, !metadata.hold(result) { effects.append(.finished(complete(result))) }
        if let note = active?.learn(from: result) { effects.append(.note(note)) }
        if operation.request.interval > .zero {
            effects.append(
                .arm(Timer(operation.request.key), after: operation.isTriggered ? .zero : operation.request.interval))
        }
        return effects
    }

    // MARK: - Metadata and digests

    private mutating func fetchMetadata(_ request: OperationRequest) -> [Effect] {
        guard !settings.servesIPCClients, metadata.isWanted(for: request),
            let invocation = OperationInvocation(settings: settings).metadata(of: request.agent)
        else { return [] }
        metadata.fetchBegan(request.agent)
        let run = nextRun(.metadata(request.agent))
        guard settings.isRemote else { return [.run(run, invocation)] }
        // Use a separate resource name so that no operation queues behind this run.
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
        if result.needsRestart { result.digests.disableReload() }
        return result
    }

    private func pending(_ request: OperationRequest, at time: WallTime) -> OperationResult {
        complete(
            OperationResult(
                request: request, callID: -1, status: .pending, code: .unknown, lastRun: time, lastChange: time))
    }

    // MARK: - IDs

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
    /// Whether any operation is running or queued. Recurring operations between runs do not count.
    package var isBusy: Bool { resources.values.contains(where: \.isBusy) }

    /// The recurring operations of a resource, sorted by operation and interval.
    package func recurringOperations(of resource: String) -> [OperationKey] {
        (resources[resource]?.recurringKeys ?? []).sorted { ($0.operation, $0.interval) < ($1.operation, $1.interval) }
    }

    /// Returns a pending result for each unfinished state change that `record-pending` keeps out of the history.
    package func unrecordedActions(at time: WallTime) -> [OperationResult] {
        resources.values.flatMap(\.operations).filter(\.request.isUnrecordedAction).sorted { $0.callID < $1.callID }
            .map { pending($0.request, at: time) }
    }

    /// Returns an agent's metadata, which is available only after one of its operations has run on this node.
    package func metadata(of agent: AgentReference) -> AgentMetadata? { metadata[agent] }

    /// Returns the full name of an agent's systemd unit, or `nil` if the agent is not a unit on this node.
    package func unit(of agent: AgentReference) -> String? {
        agent.isWellFormed ? OperationInvocation(settings: settings).unit(of: agent) : nil
    }

    /// Returns what to watch for a resource, or `nil` if it has no monitor that an event could trigger, or does not run
    /// on this node's operating system.
    package func watch(of resource: String) -> ResourceWatch? {
        guard let queue = resources[resource],
            let request = queue.triggerableMonitor.map({ queue.operations[$0].request }),
            request.agent.standard != .stonith, !isDelegated(request)
        else { return nil }
        var watch = ResourceWatch(resource: resource, agentType: request.agent.type)
        let known = KnownAgent(request.agent)
        watch.affectsPromotion = request["CRM_meta_master_max"] != nil && !known.guardsPromotion
        watch.maySetAttributes = request.agent.standard == .ocf && !known.isRetried
        watch.unit = OperationInvocation(settings: settings).unit(of: request.agent)
        for parameter in metadata[request.agent]?.parameters ?? [] {
            watch.parameters[parameter.name] = parameter.defaultValue
        }
        for attribute in request.attributes
        where !attribute.name.hasPrefix("CRM_meta_") && attribute.name != "crm_feature_set" {
            watch.parameters[attribute.name] = attribute.value
        }
        return watch
    }

    /// Checks that the internal state is consistent. This visits every resource, so only tests call it.
    package func checkInvariants() {
        for (resource, queue) in resources {
            let running = queue.operations.filter { $0.running != nil }
            invariant(running.count <= 1, "\(running.count) operations of \(resource) are running at once")
            for operation in queue.operations where operation.isCancelled {
                invariant(operation.running != nil, "\(operation.request.key) was cancelled but not removed")
            }
        }
    }
}
