package import Agents
package import ClusterTypes

/// The fencer of one node. It runs fence devices locally and tracks all fencing in the cluster.
///
/// This is a pure state machine. Requests, steps, step results and outcomes are messages that every member's fencer
/// processes in the same order. One member coordinates each request by breaking it into steps (one device, one action,
/// one executing node). The executing node applies the delays, runs the agent and reports the result. If the
/// coordinator fails, another member continues from the same step.
///
/// - Source: Pacemaker Explained, "Fencing"; pacemaker-fenced(7); ClusterLabs Fence Agent API.
package struct Fencer: Sendable {
    package enum Event: Sendable, Equatable {
        case configurationChanged(FencingConfiguration)
        /// The membership changed. The list contains the nodes that can run fence agents, including this one;
        /// `controller` is the DC's name.
        case membersChanged([FencingMember], controller: String, isQuorate: Bool = true)
        /// The Totem ring or its vote counts changed. Watchdog fencing depends on both.
        case partitionChanged(FencingPartition)
        /// Partitions have merged, and the members have exchanged their pending fencing operations. The value is the
        /// combined state. A `membersChanged` event follows.
        case operationsSynced(FencingSyncState)
        /// Reports, for each fence device ID, the nodes on which it is started. Those nodes are preferred for running
        /// it.
        case devicesStarted([String: [String]])
        /// The nodes that are running Pacemaker. They must not be fenced.
        case pacemakerNodesChanged([String])
        /// A node must be fenced or unfenced. All members receive this event in the same order, as they do
        /// `confirmedManually`, `stepRequested`, `stepFinished`, `evidenceReported` and `outcomeAnnounced`.
        case fencingRequested(FencingRequest)
        /// An administrator confirmed that the node is down. This completes pending requests and counts as successful
        /// fencing.
        case confirmedManually(FencingRequest)
        case stepRequested(FencingStep, executor: String)
        case stepFinished(FencingStep.ID, FencingStep.Result)
        case outcomeAnnounced(FencingOutcome)
        case evidenceReported(FencingEvidence)
        /// The executor requests a `start`, `stop` or `monitor` of a `stonith` resource. The run ID is the executor's,
        /// and is returned in `deviceOperationFinished`.
        case deviceOperationRequested(AgentRunID, DeviceOperation)
        /// A user wants a fence device checked. All members receive this event, but only the node
        /// `DeviceCheck.executor` queries the device.
        case checkRequested(DeviceCheck)
        case agentFinished(AgentRunID, AgentOutcome)
        case timerFired(Timer)
        /// A fence device has started working, or nodes or devices have changed, so failed fencing may now succeed.
        case retryMaySucceed
        /// The name of the member that this node watches for failures, or `nil` if there is none.
        case successorChanged(String?)
        /// That member is now suspected or, if the value is `nil`, no longer suspected.
        case suspicionChanged(Suspicion?)
        /// The absent nodes that are not fenced yet because they may still join. Their fence devices are asked whether
        /// they are off.
        case lateNodesChanged([String])
        /// Whether any of this node's cluster links has a carrier.
        case carrierRead(Bool)
    }

    package enum Effect: Sendable, Equatable {
        case run(AgentRunID, AgentInvocation)
        case terminate(AgentRunID)
        case arm(Timer, after: Duration)
        case cancel(Timer)
        /// Asks the node `executor` to run one action on one fence device. Like the next three, this is multicast
        /// to all members, including this node.
        case requestStep(FencingStep, executor: String)
        case reportStep(FencingStep.ID, FencingStep.Result)
        case reportEvidence(FencingEvidence)
        case announce(FencingOutcome)
        /// A fencing operation has ended, and all members have received its outcome. The outcome lists every request
        /// that it completes.
        case concluded(FencingOutcome)
        case deviceOperationFinished(AgentRunID, AgentOutcome)
        /// Multicasts the result of a device check. `complaint` describes the problem, or is `nil` if the device works.
        case reportCheck(DeviceCheck, complaint: String?)
        /// Fence devices have confirmed that a suspected node is down. The node must still be fenced.
        case failureProved(Suspicion, FailureEvidence)
        /// Fence devices report that a late node is off. The node must still be fenced.
        case lateNodeIsOff(String)
        case log(LogLevel, String)
    }

    package enum Timer: Hashable, Sendable {
        /// The executing node has not reported the result of a step in time.
        case answer(FencingStep.ID)
        /// The target's watchdog must have reset it by now.
        case reset(FencingStep.ID)
        /// The delay before a task's first or next attempt has ended, or fencing has waited long enough for the task.
        case delay(task: UInt64)
        /// A query about the member that this node watches is due.
        case evidence
        /// A query about this absent node is due.
        case absentNode(String)
    }

    private let settings: FencerSettings
    private var configuration = FencingConfiguration()
    private var metadata = FenceAgentMetadataCache()
    private var startedDevices: [String: [String]] = [:]
    private var members: [FencingMember] = []
    private var pacemakerNodes: [String] = []
    private var coordinator: FencingCoordinator
    private var runner: DeviceRunner
    private var evidence: EvidenceCollectors
    private var hasCarrier = true
    private var stopwatch = TestStopwatch()
    private var resets = WatchdogWaits()
    private var runIDs = RunIDSource()
    /// What each node may still hold. The fencer records membership changes and fencing, and its owner the rest.
    package var holdings = Holdings()
    /// The known fencing outcomes, oldest first, up to `FencerSettings.historyLimit`.
    package private(set) var history: [FencingOutcome] = []
    /// The retry backoff for nodes that could not be fenced. It is the same on all members.
    package private(set) var backoff = FencingBackoff()

    /// Creates a fencer with no devices and no members.
    ///
    /// - Parameter generator: The source of randomness for `pcmk_delay_max`.
    package init(settings: FencerSettings, generator: SeededGenerator) {
        self.settings = settings
        coordinator = FencingCoordinator(nodeName: settings.nodeName)
        runner = DeviceRunner(settings: settings, generator: generator)
        evidence = EvidenceCollectors(settings: settings, generator: generator)
    }

    /// Handles one event. Returns the effects that the caller must carry out, in order, such as running an agent or
    /// sending a message.
    package mutating func receive(_ event: Event, at now: Instant, wallTime: WallTime) -> [Effect] {
        var effects = handle(event, now, wallTime)
        stopwatch.observe(effects, at: now)
        if resets.isPeerDown { effects += coordinator.peerWasReset(context(now, wallTime)) }
        // A query that is in the way must be killed before another agent starts.
        return evidence.advance(coordinator.operations, runner, context(now, wallTime), &runIDs) + effects
    }

    private mutating func handle(_ event: Event, _ now: Instant, _ wallTime: WallTime) -> [Effect] {
        let context = context(now, wallTime)
        switch event {
        case .configurationChanged(let new): return configure(new, now, wallTime)
        case .membersChanged(let new, let controller, let isQuorate):
            coordinator.isQuorate = isQuorate
            return change(to: new, controller: controller, now, wallTime)
        case .partitionChanged(let partition): return resets.partitionChanged(partition)
        case .operationsSynced(let syncState):
            coordinator.restore(syncState, at: now)
            if syncState.holdings.isEmpty { holdings.merge(absent: syncState.absent) }
            holdings.merge(syncState.holdings)
            return []
        case .devicesStarted(let devices):
            startedDevices = devices
            return []
        case .pacemakerNodesChanged(let nodes):
            pacemakerNodes = nodes
            return []
        case .fencingRequested(let request):
            let effects = coordinator.request(request, context)
            return runner.endTasks(for: request.target, pending: operations.flatMap(\.requests)) + effects
        case .evidenceReported(let report): return coordinator.evidenceDelivered(report, context)
        case .confirmedManually(let request): return coordinator.confirm(request, context)
        case .stepFinished(let id, let result): return coordinator.stepFinished(id, result, context)
        case .stepRequested(let step, let executor):
            coordinator.stepRequested(step, executor)
            guard executor == settings.nodeName else { return [] }
            let operation = operations.first { $0.request.id == step.id.request }
            let request = operation?.request
            guard step.device == FencingConfiguration.watchdog else {
                // The operation has ended while the step was on its way.
                if operation == nil { return [] }
                // Both sides of a partition wait equally long for a crash kernel.
                if request?.purpose == .trial, context.options(step.device)?.known.listensForCrash == false {
                    stopwatch.began(step.id, at: now)
                }
                let manner = DeviceTask.Manner(
                    pausesBeforeRetry: request?.purpose == .order, isConfirming: operation?.isConfirming == true,
                    completesReboot: request?.completesReboot == true)
                return runner.fence(step, manner, context, &runIDs)
            }
            return resets.begin(step, objection: request.flatMap(context.objectionToWatchdog))
        case .outcomeAnnounced(let outcome): return outcomeDelivered(outcome, context)
        case .deviceOperationRequested(let executorRun, let operation):
            return runner.operate(executorRun, operation, context, &runIDs)
        case .checkRequested(let check):
            return check.executor == settings.nodeName ? runner.check(check, context, &runIDs) : []
        case .agentFinished(let run, let outcome): return finish(run, outcome, now, wallTime)
        case .timerFired(.answer(let id)): return [.reportStep(id, .timedOut)]
        case .timerFired(.reset(let id)): return resets.timerFired(id, context)
        case .timerFired(.delay(let task)):
            return runner.timerFired(DeviceTask.ID(rawValue: task), context, &runIDs)
        case .timerFired(let timer):
            evidence.timerFired(timer)
            return []
        case .lateNodesChanged(let names):
            evidence.setLateNodes(names)
            return []
        case .carrierRead(let isPresent):
            hasCarrier = isPresent
            return []
        case .successorChanged(let name): return evidence.watch(name, at: now)
        case .suspicionChanged(let suspicion): return evidence.suspect(suspicion, at: now)
        case .retryMaySucceed:
            backoff.reset()
            return []
        }
    }

    // MARK: - Events

    private mutating func configure(
        _ new: FencingConfiguration, _ now: Instant, _ wallTime: WallTime
    ) -> [Effect] {
        if new == configuration { return [] }
        var effects: [Effect] = []
        if new.devices != configuration.devices || new.levels != configuration.levels {
            backoff.reset()
            effects = evidence.devicesChanged(
                configuration.devices.filter { old in new.device(old.id).map { !$0.isSameDevice(as: old) } ?? true }
                    .map(\.id), at: now)
        }
        configuration = new
        effects += fetchMetadata()
        return effects + runner.configurationChanged(context(now, wallTime), &runIDs)
    }

    private mutating func change(
        to new: [FencingMember], controller: String, _ now: Instant, _ wallTime: WallTime
    ) -> [Effect] {
        let joined = new.filter { member in
            !members.contains { $0.name == member.name && $0.incarnation == member.incarnation }
        }
        members = new.sorted { $0.name < $1.name }
        holdings.membersChanged(members)
        evidence.membersChanged(members)
        if !joined.isEmpty { backoff.reset() }
        for member in joined { backoff.forget(member.name) }
        let context = context(now, wallTime)
        return coordinator.membersChanged(controller: controller, context) + runner.membersChanged(context)
    }

    private mutating func outcomeDelivered(_ outcome: FencingOutcome, _ context: FencerContext) -> [Effect] {
        var (complete, proof, effects) = coordinator.outcomeDelivered(outcome, context)
        if let proof { holdings.release(outcome.target, by: proof) }
        if proof == .watchdog { runner.detachReboots(of: outcome.target, context) }
        if outcome.result == .succeeded, outcome.action != .on {
            effects += runner.endTasks(for: outcome.target, pending: operations.flatMap(\.requests))
        }
        if outcome.action == .on, outcome.client == FencingRequest.rebootCompletion {
            guard outcome.result != .succeeded else {
                return effects + [.log(.info, "\(outcome.target) was powered on again")]
            }
            remember(outcome)
            return effects + [
                .log(.error, "\(outcome.target) was fenced, but could not be powered on again: \(outcome.result)")
            ]
        }
        let present = context.incarnation(of: complete.target)
        complete.wasTargetGone = present == nil || complete.targetIncarnation.hasRestarted(at: present)
        complete.duration = stopwatch.time(of: complete.requests)
        backoff.record(outcome, at: context.now)
        remember(complete)
        return effects + [.concluded(complete)]
    }

    private mutating func finish(
        _ run: AgentRunID, _ outcome: AgentOutcome, _ now: Instant, _ wallTime: WallTime
    ) -> [Effect] {
        let isMetadata = metadata.store(outcome, of: run)
        let context = context(now, wallTime)
        if isMetadata { return runner.prepareWaitingTasks(context, &runIDs) }
        return evidence.agentFinished(run, outcome, context) ?? runner.agentFinished(run, outcome, context, &runIDs)
    }

    /// Clears the fencing history of one node, or of all nodes if `target` is `nil`.
    package mutating func forgetHistory(of target: String?) {
        history.removeAll { target == nil || $0.target == target }
    }

    private mutating func remember(_ outcome: FencingOutcome) {
        if history.contains(outcome) { return }
        history.append(outcome)
        if history.count > settings.historyLimit { history.removeFirst(history.count - settings.historyLimit) }
    }

    /// Requests any agent metadata that is not cached yet.
    private mutating func fetchMetadata() -> [Effect] {
        var effects: [Effect] = []
        for device in configuration.devices where metadata.isUnknown(device.agent) {
            guard let call = FenceAgentCall(settings: settings).metadata(device.agent) else {
                metadata.giveUp(device.agent)
                continue
            }
            let run = runIDs.next()
            metadata.fetchBegan(device.agent, run)
            effects.append(.run(run, call))
        }
        return effects
    }

    private func context(_ now: Instant, _ wallTime: WallTime) -> FencerContext {
        var configuration = configuration
        if !resets.hasMajority { configuration.watchdogResetWait = nil }
        return FencerContext(
            nodeName: settings.nodeName, configuration: configuration, metadata: metadata,
            startedDevices: startedDevices,
            hasWatchdogs: self.configuration.watchdogResetWait != nil, members: members, holdings: holdings,
            hasWitness: resets.hasWitness, hasMajority: resets.hasMajority, pacemakerNodes: pacemakerNodes,
            hasCarrier: hasCarrier, now: now, wallTime: wallTime)
    }
}

// MARK: - Queries

extension Fencer {
    /// Returns the IDs of the devices that may be able to fence a node, in configuration order. Only static host lists
    /// are checked; no agent is run.
    package func devices(thatCanFence target: String) -> [String] {
        let context = context(.origin, WallTime(seconds: 0))
        return configuration.devices.map(\.id).filter { context.mayFence($0, target) }
    }

    /// Returns the incarnation of the node's daemon that a new fencing request applies to: the current one, or the last
    /// known one if the node is not a member.
    package func targetIncarnation(of name: String) -> TargetIncarnation {
        TargetIncarnation(incarnation: holdings[name]?.incarnation, isLost: !members.contains { $0.name == name })
    }

    /// Returns whether waiting for the watchdog of an absent node would prove that the node is down.
    package func canRelyOnWatchdog(of name: String) -> Bool {
        resets.hasMajority && configuration.hasWatchdog(name)
            && holdings.objectionToWatchdog(of: name, hasWitness: resets.hasWitness) == nil
    }

    /// Whether there are fence devices, and all of them are known to stop the node rather than cut it off.
    package var fencesByPower: Bool {
        !configuration.devices.isEmpty
            && configuration.devices.allSatisfy { DeviceOptions(device: $0, metadata: metadata[$0.agent]).stopsNode }
    }

    /// The pending fencing operations of the whole cluster.
    package var operations: [FencingOperation] { coordinator.operations }

    /// Whether a fencing operation is pending for a node.
    package func isFencing(_ target: String) -> Bool {
        operations.contains { $0.request.target == target && !$0.request.completesReboot }
    }

    /// The nodes that are being powered off or rebooted.
    package var targets: [String] { operations.filter { $0.request.action != .on }.map(\.request.target) }

    /// Whether a resource is a fence device.
    package func isDevice(_ resource: String) -> Bool { configuration.device(resource) != nil }

    /// The devices that the executor has started on this node, sorted.
    package var devicesStartedHere: [String] { runner.startedDevices.sorted() }

    /// Whether this node is running, or is about to run, a fencing action.
    package var isFencingHere: Bool { runner.isFencing }
}
