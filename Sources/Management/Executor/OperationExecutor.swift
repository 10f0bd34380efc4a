package import Agents
package import Basics
package import CIBReading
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
        /// again. If it has been deleted from the configuration, the cluster no longer stops it.
        case historyForgotten(resource: String, isDeleted: Bool = false)
        /// Another node has been asked to migrate a resource to this one. The request is its `migrate_to`.
        case migrationBegan(OperationRequest)
        /// The connection to a remote node has ended without an operation, because another member has taken it over.
        case endedElsewhere(resource: String)
        /// The node is about to report its inventory. It still has fail counts for these resources.
        case joined(failed: Set<String>)
        /// The CIB lacks the last result of this recurring operation, so the next one must be reported in any case.
        case reportWanted(OperationKey)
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
        /// An entry for the history that says that a resource is about to arrive. Nothing waits for it.
        case expects(OperationResult)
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
    /// Includes every resource whose failed monitor is being repeated, so that listing them takes no search.
    private var repeating: Set<String> = []
    private var purposes: [AgentRunID: Purpose] = [:]
    private var metadata = MetadataCache()
    private var interrupted: InterruptedResources
    private var health: HealthChecks
    /// What each name of the class `service` has last turned out to be: `lsb` or `systemd`.
    private var serviceStandards: [String: AgentStandard] = [:]
    /// It stays empty if the executor serves external programs.
    package private(set) var inventory: Inventory
    private var lastRun: UInt64 = 0
    private var lastCall: Int32

    /// Creates an executor with no operations.
    ///
    /// - Parameter lastCall: The highest call ID in the existing operation history.
    package init(settings: ExecutorSettings, lastCall: Int32 = 0) {
        self.settings = settings
        inventory = settings.servesIPCClients ? Inventory() : settings.inventory
        self.lastCall = max(lastCall, inventory.lastCall)
        health = HealthChecks(settings: settings)
        let isOwn = !settings.isRemote && !settings.servesIPCClients
        interrupted = InterruptedResources(isOwn ? settings.interruptedActions : [])
    }

    /// Handles one event. Returns the effects that the caller must carry out, in order, such as running an agent or
    /// arming a timer.
    ///
    /// - Parameters:
    ///   - now: The monotonic time, for durations.
    ///   - wallTime: The wall-clock time, for the operation history.
    package mutating func receive(_ event: Event, at now: Instant, wallTime: WallTime) -> [Effect] {
        let effects = handle(event, Moment(now: now, wallTime: wallTime))
        for case .cancelled(let key) in effects { _ = inventory.update(key.resource) { $0.cancel(key) } }
        return effects
    }

    private mutating func handle(_ event: Event, _ moment: Moment) -> [Effect] {
        let now = moment.now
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
        case .historyForgotten(let resource, let isDeleted):
            let notes = updateInventory(resource) { $0.clearFailures(isDeleted: isDeleted) }
            return notes + (resources[resource]?.cancelRecurring() ?? [])
        case .joined(let failed): return inventory.confirmInheritedFailures(failed: failed).map { .note($0) }
        case .migrationBegan(let request): return expect(request, moment)
        case .endedElsewhere(let resource):
            inventory.remove(resource)
            return resources[resource]?.cancelRecurring() ?? []
        case .reportWanted(let key):
            resources[key.resource]?.reportAgain(key)
            return []
        case .stopped: return stop()
        }
    }

    package mutating func setInterruptionPolicy(_ policy: InterruptionPolicy) { interrupted.policy = policy }

    /// Replaces the health checks, by the ID of the primitive.
    package mutating func setHealthChecks(_ checks: [String: HealthCheck]) { health.configure(checks) }

    /// The resources whose monitors have failed without being reported yet, sorted. `reason` can follow "because".
    package var delayedRecoveries: [(resource: String, reason: String)] {
        repeating.sorted().compactMap { id in resources[id]?.awaited.map { (id, $0.clause) } }
    }

    /// Why the result of a health check is being ignored, by resource.
    package var ignoredHealthChecks: [String: String] { health.ignored }

    /// Returns whether a resource's health check has been configured while it was running, and has not passed since.
    package func healthCheckHasNeverPassed(_ resource: String) -> Bool {
        health.isUntested(resource, passed: inventory[resource]?.passedCheck)
    }

    /// The resources that may be running on this host, sorted, whether or not the operation history shows them.
    package var resourcesThatMayRun: [String] {
        Set(inventory.resourcesThatMayRun).union(interrupted.resources).sorted()
    }

    // MARK: - Requests

    private mutating func accept(_ requested: OperationRequest, _ moment: Moment) -> [Effect] {
        var request = requested
        var queue = resources[request.resource] ?? ResourceOperations()
        var effects: [Effect] = []
        // Cancel monitors before a state change. They expect the old state and would report false failures.
        let endsRecurring =
            settings.servesIPCClients ? request.operation == "stop" && request.interval == .zero : request.changesState
        if endsRecurring, !request.isServiceReload { effects += queue.cancelRecurring() }
        effects += queue.abortPatrolProbe()
        var alternatives: [OperationRequest] = []
        let isArrival = request.operation == "migrate_from" && inventory[request.resource]?.holdsMigratedCopy == true
        if ["stop", "demote"].contains(request.operation) || isArrival || request.isServiceReload
            || request.verifies == .deleted
        {
            request = inventory[request.resource]?.restoringParameters(of: request) ?? request
            let hasSecondChoice =
                request.operation == "stop" && inventory[request.resource]?.lastResort == .stopAsConfigured
            if hasSecondChoice, requested.parameters != request.parameters { alternatives = [requested] }
        } else if request.isProbe, let original = inventory[request.resource]?.probeAsStarted(request) {
            // With other parameters, an agent may not see the running copy. After a refresh, those in the configuration
            // come first, because that is how administrators adopt a change that they have made by hand. They also
            // have the last word, because an objection to the old ones must not ban the node.
            alternatives = request.verifies == nil ? [original, request] : [request]
            if request.verifies != nil { request = original }
        }
        let isStopOfAgent = request.operation == "stop" && unit(of: request.agent) == nil
        let delay = isStopOfAgent ? interrupted.delay(ofStopping: request.resource, at: moment.now) : nil
        if let delay {
            request.attributes.insert(.init("CRM_meta_start_delay", String(delay.time.milliseconds)), at: 0)
            effects.append(.log("the stop of \(request.resource) waits until its interrupted action has timed out"))
        }
        var operation = Operation(request: request, callID: nextCall(), phase: .waiting(since: moment.now))
        (operation.alternatives, operation.onlyWaits) = (alternatives, delay?.isEnough == false)
        // The pending entry of a monitor would replace the success that shows its last failure to be over.
        let hidesRecovery =
            operation.isRecurring && !request.startsLate && inventory[request.resource]?.hasFailed(request.key) == true
        if request.isRecordedAsPending, !hidesRecovery, !operation.onlyWaits {
            effects.append(.began(announcement(of: request, moment)))
        }
        effects += queue.insert(operation)
        effects += queue.giveUpStart(awaiting: health.awaitingRun(of: request.resource))
        resources[request.resource] = queue
        let fetch = fetchMetadata(request)
        // Start the operation before the metadata run, because the transition is waiting for it.
        return effects + dispatch(request.resource, moment) + fetch
    }

    /// Returns the pending result of a request that has been accepted, with the hold that it will have while it runs.
    private func announcement(of request: OperationRequest, _ moment: Moment) -> OperationResult {
        var result = pending(request, at: moment.wallTime)
        guard !settings.servesIPCClients else { return result }
        var (item, running) = (inventory[request.resource] ?? InventoryItem(request), result)
        item.learn(from: &running)
        (result.hold, result.migration) = (running.hold, running.migration)
        return result
    }

    /// Makes this node hold a resource that is migrating to it. The history shows that as a probe that has found nothing.
    private mutating func expect(_ migration: OperationRequest, _ moment: Moment) -> [Effect] {
        guard inventory[migration.resource]?.migration != migration.migration, !migration.agent.endsWithDaemon
        else { return [] }
        let notes = updateInventory(migration.resource, creatingFrom: migration) { $0.expect(migration) }
        let probe = OperationRequest(
            resource: migration.resource, agent: migration.agent, operation: "monitor",
            attributes: migration.parameters, transitionKey: OperationRequest.ownProbeKey)
        var result = OperationResult(
            request: probe, callID: nextCall(), status: .done, code: .notRunning, lastRun: moment.wallTime,
            lastChange: moment.wallTime)
        return notes + record(&result) + [.expects(complete(result))]
    }

    private mutating func cancel(_ key: OperationKey, _ moment: Moment) -> [Effect] {
        let effects = resources[key.resource]?.cancel(key) ?? [.cancelled(key)]
        return effects + dispatch(key.resource, moment)
    }

    private mutating func elapse(_ key: OperationKey, _ moment: Moment) -> [Effect] {
        let effects = resources[key.resource]?.elapse(key, at: moment.now) ?? []
        return effects + dispatch(key.resource, moment)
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
            let refusal = request.isServiceReload ? refusal(toReload: request) : nil
            // The entry of a pending reload would not show that the resource is active.
            if request.changesState, !request.isReload {
                var result = pending(request, at: moment.wallTime)
                effects += record(&result)
            }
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
        resources[resource] = queue.operations.isEmpty ? nil : queue
        return effects
    }

    private func refusal(toReload request: OperationRequest) -> OperationInvocation.Refusal? {
        guard inventory[request.resource]?.mayBeActive == true else {
            return .init(.done, .notRunning, "it is not running there")
        }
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
        case .metadata(let agent):
            return metadata.store(outcome, of: agent).map(complete).flatMap { result in
                let entries = OperationRecord(result, node: settings.nodeName).entries
                return updateInventory(result.request.resource) { $0.amend(entries) } + [.finished(result)]
            }
        case .operation(let resource):
            guard var queue = resources[resource], let index = queue.index(of: run) else { return [] }
            let operation = queue.operations[index]
            let isUpgraded = metadata.isOutdated(operation.request.agent, by: outcome)
            var effects = isUpgraded ? fetchMetadata(operation.request, again: true) : []
            if operation.isCancelled {
                queue.remove(index)
            } else if let times = operation.running {
                let agent = operation.request.agent
                var (verdict, outcome) = (
                    known ?? OutcomeTranslation(outcome, of: operation.request, standard: outcome.standard(of: agent)),
                    outcome
                )
                if operation.isCompleting {
                    // Without our own agent, the stock agent's word is all there is.
                    if verdict.status == .notInstalled { verdict = OutcomeTranslation(.done, .ok) }
                } else if verdict.status == .done, verdict.code == .ok,
                    let invocation = OperationInvocation(settings: settings).completion(of: operation.request)
                {
                    resources[resource]?.beginCompletion(index)
                    purposes[run] = .operation(resource: resource)
                    return effects + [.run(run, invocation)]
                }
                var passed = inventory[resource]?.passedCheck
                switch health.next(
                    after: verdict, outcome, of: operation.request, run: run, passed: &passed, at: moment.now)
                {
                case .finish(let final, let reported): (verdict, outcome) = (final, reported)
                case .run where queue.endsCheckedStart:
                    resources[resource]?.remove(index)
                    return effects + [.abandoned(operation.request)] + dispatch(resource, moment)
                case .run(let invocation):
                    purposes[run] = .operation(resource: resource)
                    return effects + [.run(run, invocation)]
                }
                let standard = outcome.standard(of: agent)
                if agent.standard == .service { serviceStandards[agent.type] = standard }
                if passed != inventory[resource]?.passedCheck {
                    effects += updateInventory(resource) { $0.passedCheck = passed }
                }
                let isInconclusive = operation.request.isProbe ? verdict.findsNothing : verdict.rejectsParameters
                if isInconclusive, let alternative = queue.tryAlternative(index, at: moment.now) {
                    effects += fetchMetadata(alternative)
                } else {
                    effects += review(&queue, index, verdict, outcome, of: standard, times, moment)
                }
            }
            resources[resource] = queue
            return effects + dispatch(resource, moment)
        }
    }

    /// Concludes a finished run, unless it must be repeated first.
    private mutating func review(
        _ queue: inout ResourceOperations, _ index: Int, _ verdict: OutcomeTranslation, _ outcome: AgentOutcome,
        of standard: AgentStandard, _ times: Operation.Times, _ moment: Moment
    ) -> [Effect] {
        var (verdict, request) = (verdict, queue.operations[index].request)
        // Without its agent, the node cannot have started anything.
        if request.operation == "stop", verdict.status == .notInstalled, !settings.servesIPCClients,
            inventory[request.resource]?.mayBeActive != true
        {
            verdict = OutcomeTranslation(.done, .ok)
        }
        let judgement = OperationEvaluation(status: verdict.status, code: verdict.code, expected: .ok, isProbe: false)
        if inventory[request.resource]?.lastResort == .giveUp, judgement.isRefusal, request.operation != "start" {
            verdict = OutcomeTranslation(.done, request.operation == "monitor" ? .notRunning : .ok)
        }
        let isSettled = interrupted.review(&verdict, of: request, isUnit: standard == .systemd, at: moment.now)
        var (isRepeated, effects) = (false, [Effect]())
        if !settings.servesIPCClients {
            (isRepeated, effects) = queue.repeatIfUnconfirmed(
                index, verdict, seeing: outcome.activity, isSuspect: health.isFailing(request.resource), at: moment.now)
        }
        if isSettled { effects.append(.note(.settled(request.resource))) }
        if isRepeated {
            repeating.insert(request.resource)
            return effects
        }
        repeating.remove(request.resource)
        return effects
            + conclude(
                &queue, index, verdict, outcome, waited: times.waited, ran: moment.now - times.began,
                lastRun: times.wallTime, moment)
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
        if operation.isRecurring, result.judgement.isFailure {
            result.sinceLastWorked = moment.now - (queue.lastWorked ?? moment.now)
        }
        let isNews = queue.conclude(index, result) || settings.servesIPCClients
        var effects: [Effect] = []
        if result.request.verifies != nil {
            let item = inventory[result.request.resource] ?? InventoryItem(result.request)
            result.confirmsHistory = item.isConfirmed(by: result)
            // Their later results would seem to be older than the probe, because they keep their call IDs.
            if !result.confirmsHistory { effects += queue.cancelRecurring() }
        }
        if isNews {
            effects += record(&result)
            if !metadata.hold(result) { effects.append(.finished(complete(result))) }
        }
        if operation.request.isCheckedStart, result.judgement.isFailure { effects += queue.dropStopOfCheckedStart() }
        if operation.request.interval > .zero {
            effects.append(
                .arm(
                    Timer(operation.request.key),
                    after: operation.isTriggered ? .zero : operation.request.pause(from: moment.now)))
        }
        return effects
    }

    // MARK: - The inventory

    /// Enters a result in the inventory, which may correct its parameters.
    private mutating func record(_ result: inout OperationResult) -> [Effect] {
        let request = result.request
        guard !settings.servesIPCClients, !result.confirmsHistory, !request.isServiceReload, !request.isPatrol,
            request.operation != "notify"
        else { return [] }
        // Most probes find nothing.
        if request.isProbe, result.code == .notRunning, inventory[request.resource] == nil {
            if !request.agent.endsWithDaemon { result.hold = ResourceHold.none }
            return []
        }
        let (metadata, node) = (metadata[request.agent], settings.nodeName)
        return updateInventory(request.resource, creatingFrom: request) { item in
            item.learn(from: &result)
            item.record(OperationRecord(result.withDigests(from: metadata), node: node).entries)
        }
    }

    private mutating func updateInventory(
        _ resource: String, creatingFrom request: OperationRequest? = nil, _ change: (inout InventoryItem) -> Void
    ) -> [Effect] {
        guard let note = inventory.update(resource, creatingFrom: request, change), !settings.isRemote else {
            return []
        }
        return [.note(note)]
    }

    // MARK: - Metadata and digests

    private mutating func fetchMetadata(_ request: OperationRequest, again: Bool = false) -> [Effect] {
        guard !settings.servesIPCClients, again || metadata.isWanted(for: request),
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
        result.withDigests(from: metadata[result.request.agent])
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

    /// Returns whether the node has nothing of a resource to stop, and no operation for it.
    package func isAtRest(_ resource: String) -> Bool {
        resources[resource] == nil && inventory[resource]?.needsStop != true
            && !interrupted.resources.contains(resource)
    }

    /// The recurring operations of a resource, sorted by operation and interval.
    package func recurringOperations(of resource: String) -> [OperationKey] {
        (resources[resource]?.recurringKeys ?? []).sorted { ($0.operation, $0.interval) < ($1.operation, $1.interval) }
    }

    /// Returns whether a resource's history shows the last result of one of its recurring operations, or
    /// there has been none.
    ///
    /// Only the results that differ from the last one are reported. If the record of one is lost, as when a client
    /// deletes it, the CIB would stay wrong until the next change.
    package func isRecorded(_ key: OperationKey, in history: RecordedResource?) -> Bool {
        guard let operation = resources[key.resource]?.operations.first(where: { $0.key == key && !$0.isCancelled })
        else { return true }
        return operation.reported == nil || history.map(operation.isRecorded) ?? false
    }

    /// Returns an agent's metadata, which is available only after one of its operations has run on this node.
    package func metadata(of agent: AgentReference) -> AgentMetadata? { metadata[agent] }

    /// Returns the full name of an agent's systemd unit, or `nil` if the agent is not a unit on this node.
    package func unit(of agent: AgentReference) -> String? {
        let mayBeUnit = agent.standard == .service && settings.directories.hasSystemd
        let isUnit = agent.standard == .systemd || mayBeUnit && serviceStandards[agent.type] != .lsb
        return isUnit && agent.isWellFormed ? agent.unitName : nil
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
        watch.maySetAttributes = request.agent.standard == .ocf && !known.isRetried && !known.reportsLink
        watch.followsLink = known.followsLink
        watch.unit = unit(of: request.agent)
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
