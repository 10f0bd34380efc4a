internal import Agents
internal import ClusterTypes

/// Runs fence device actions on this node, handling host checks, delays, per-device queues, retries and timeouts.
struct DeviceRunner: Sendable {
    typealias Effect = Fencer.Effect

    /// The pause before a failed fence agent is run again for a manual fencing request. The device may be busy if it
    /// allows only one session. Automatic fencing is retried without a pause, unlike in Pacemaker.
    private static let pause = Duration.seconds(1)

    private let settings: FencerSettings
    private var generator: SeededGenerator
    /// Pending tasks in order of arrival.
    private var tasks: [DeviceTask] = []
    private var lastTask: UInt64 = 0
    private var lists = FenceHostListCache()
    /// The fence devices that the executor has started on this node.
    private(set) var startedDevices: Set<String> = []

    /// Whether a fencing action is running or waiting to run.
    var isFencing: Bool { tasks.contains(where: \.isFencing) }
    /// The devices on which an action is running or waiting to run.
    var busyDevices: [String] { tasks.map(\.device) }

    init(settings: FencerSettings, generator: SeededGenerator) {
        self.settings = settings
        self.generator = generator
    }

    // MARK: - Requests

    /// Queues a fencing step on its device, or merges it into an identical step that is already pending.
    ///
    /// - Parameter pausesBeforeRetry: Whether to pause before retrying a failed attempt, as is done for manual requests.
    mutating func fence(
        _ step: FencingStep, pausesBeforeRetry: Bool, _ context: FencerContext, _ runIDs: inout RunIDSource
    ) -> [Effect] {
        guard context.configuration.device(step.device) != nil else {
            return [.reportStep(step.id, .unable(reason: "fence device \(step.device) does not exist"))]
        }
        guard !step.targetIncarnation.isSpared(at: context.incarnation(of: step.target)) else {
            return [.reportStep(step.id, Self.spared(step.target))]
        }
        for index in tasks.indices { if tasks[index].merge(step, pausesBeforeRetry: pausesBeforeRetry) { return [] } }
        let kind = DeviceTask.Kind.fence(
            target: step.target, targetIncarnation: step.targetIncarnation, action: step.action, steps: [step.id],
            delay: step.delay)
        tasks.append(DeviceTask(id: nextTask(), device: step.device, kind: kind, timeout: step.timeout))
        tasks[tasks.count - 1].pausesBeforeRetry = pausesBeforeRetry
        return prepare(tasks.count - 1, context, &runIDs)
    }

    mutating func operate(
        _ executorRun: AgentRunID, _ operation: DeviceOperation, _ context: FencerContext, _ runIDs: inout RunIDSource
    ) -> [Effect] {
        let answer = { (ending: AgentOutcome.Ending, words: String) in
            [Effect.deviceOperationFinished(executorRun, AgentOutcome(ending, errorOutput: words))]
        }
        switch operation.operation {
        case "stop":
            startedDevices.remove(operation.device)
            return abandonMonitors(operation.device) + answer(.exited(0), "")
        case "monitor" where operation.isProbe:
            return answer(.exited(startedDevices.contains(operation.device) ? 0 : 7), "")
        case "monitor" where !startedDevices.contains(operation.device):
            return answer(.exited(7), "the fence device is not started on this node")
        case "start", "monitor":
            guard let options = context.options(operation.device) else {
                return answer(.exited(5), "the fence device is not in the configuration")
            }
            if options.device.agent == FencingConfiguration.watchdogAgent {
                // The watchdog device has no agent to run. It only lists the nodes that have a watchdog.
                guard context.hasWatchdogs, operation.device == FencingConfiguration.watchdog else {
                    return answer(
                        .exited(6),
                        "a fence_watchdog device must be named watchdog, and requires fencing-watchdog-timeout in the CIB and "
                            + "watchdog_fencing in corosync.conf"
                    )
                }
                startedDevices.insert(operation.device)
                return answer(.exited(0), "")
            }
            let isStart = operation.operation == "start"
            let kind = DeviceTask.Kind.monitor(executorRun: executorRun, isStart: isStart)
            let timeout = options.timeout("monitor") ?? operation.timeout
            tasks.append(DeviceTask(id: nextTask(), device: operation.device, kind: kind, timeout: timeout))
            return prepare(tasks.count - 1, context, &runIDs)
        default: return answer(.exited(3), "fence devices do not support the \(operation.operation) action")
        }
    }

    mutating func check(_ check: DeviceCheck, _ context: FencerContext, _ runIDs: inout RunIDSource) -> [Effect] {
        guard let options = context.options(check.device) else {
            return [.reportCheck(check, complaint: "fence device \(check.device) does not exist")]
        }
        // The watchdog device has no agent to run. It only lists the nodes that have a watchdog.
        if options.device.agent == FencingConfiguration.watchdogAgent { return [.reportCheck(check, complaint: nil)] }
        let timeout = options.timeout("status") ?? .seconds(20)
        tasks.append(DeviceTask(id: nextTask(), device: check.device, kind: .check(check), timeout: timeout))
        return prepare(tasks.count - 1, context, &runIDs)
    }

    private mutating func abandonMonitors(_ device: String) -> [Effect] {
        tasks.removeAll { $0.device == device && $0.isMonitor && $0.isQueued }
        var effects: [Effect] = []
        for index in tasks.indices where tasks[index].device == device && tasks[index].isMonitor {
            tasks[index].isAbandoned = true
            if let run = tasks[index].run { effects.append(.terminate(run)) }
        }
        return effects
    }

    mutating func metadataArrived(_ agent: String, _ context: FencerContext, _ runIDs: inout RunIDSource) -> [Effect] {
        var effects: [Effect] = []
        for task in tasks {
            guard case .unprepared = task.phase, context.configuration.device(task.device)?.agent == agent,
                let index = index(task.id)
            else { continue }
            effects += prepare(index, context, &runIDs)
        }
        return effects
    }

    mutating func delayOver(_ id: DeviceTask.ID, _ context: FencerContext, _ runIDs: inout RunIDSource) -> [Effect] {
        guard let index = index(id), case .delayed = tasks[index].phase else { return [] }
        if tasks[index].began == nil { tasks[index].attempts = 0 }
        tasks[index].phase = .queued
        return serve(tasks[index].device, context, &runIDs)
    }

    /// Handles a membership change. Pending fencing of a node that has rejoined is cancelled, unless the fence agent is
    /// already running.
    mutating func membersChanged(_ context: FencerContext) -> [Effect] {
        var effects: [Effect] = []
        for id in tasks.map(\.id) {
            guard let index = index(id), case .fence(let target, let targetIncarnation, _, _, _) = tasks[index].kind,
                targetIncarnation.isSpared(at: context.incarnation(of: target))
            else { continue }
            tasks[index].isSpared = true
            if !tasks[index].isRunning { effects += finish(index, Self.spared(target), AgentOutcome(.terminated)) }
        }
        return effects
    }

    /// Ends the tasks for a node that is now known to be down, unless a pending request needs them. An agent that is
    /// waiting for an unreachable device would otherwise reboot the node after the administrator has repaired it.
    mutating func targetIsDown(_ name: String, pending: [FencingRequest.ID]) -> [Effect] {
        var effects: [Effect] = []
        for id in tasks.map(\.id) {
            guard let index = index(id), tasks[index].takesDown(name, forNoneOf: pending) else { continue }
            (tasks[index].isSpared, tasks[index].isAbandoned) = (true, true)
            if tasks[index].isRunning, let run = tasks[index].run {
                effects.append(.terminate(run))
            } else {
                effects += finish(index, .unable(reason: "\(name) is already down"), AgentOutcome(.terminated))
            }
        }
        return effects
    }

    private static func spared(_ target: String) -> FencingStep.Result {
        .unable(reason: "\(target) has rejoined the cluster")
    }

    mutating func configurationChanged(_ context: FencerContext) {
        lists.removeAll()
        startedDevices = startedDevices.filter { context.configuration.device($0) != nil }
    }

    // MARK: - Host checks and delays

    /// Continues with a task once its agent's metadata is available.
    private mutating func prepare(_ index: Int, _ context: FencerContext, _ runIDs: inout RunIDSource) -> [Effect] {
        guard let options = context.options(tasks[index].device) else {
            return giveUp(index, "the fence device was removed from the configuration")
        }
        guard options.metadata != nil || context.metadataIsSettled(options.device.agent) else { return [] }
        guard let target = tasks[index].target else { return enqueue(index, context, &runIDs) }
        if tasks[index].isFencing, target != settings.nodeName, options.isForTargetOnly(tasks[index].action) {
            // Running the agent here would unfence this node under the target's name.
            return giveUp(index, "\(options.device.agent) can only unfence the node that it runs on")
        }
        switch options.hostCheck {
        case .none: return delay(index, options, context, &runIDs)
        case .staticList: return decide(index, options.staticHosts.contains(NodeName(target)), context, &runIDs)
        case .dynamicList:
            if let hosts = lists.hosts(of: tasks[index].device, at: context.now) {
                return decide(index, hosts.contains(NodeName(options.port(of: target))), context, &runIDs)
            }
            return check(index, options, "list", nil, &runIDs)
        case .status: return check(index, options, "status", target, &runIDs)
        }
    }

    private mutating func check(
        _ index: Int, _ options: DeviceOptions, _ action: String, _ target: String?,
        _ runIDs: inout RunIDSource
    ) -> [Effect] {
        let call = FenceAgentCall(settings: settings).invocation(
            options, action: action, target: target, timeout: options.timeout(action) ?? .seconds(20))
        guard let call else { return giveUp(index, noAgent(options)) }
        let run = runIDs.next()
        tasks[index].attempts += 1
        tasks[index].phase = .checking(run)
        return [.run(run, call)]
    }

    private mutating func decide(
        _ index: Int, _ isAble: Bool, _ context: FencerContext, _ runIDs: inout RunIDSource
    ) -> [Effect] {
        guard isAble, let options = context.options(tasks[index].device) else {
            let reason = "\(tasks[index].device) cannot fence \(tasks[index].target ?? "")"
            return giveUp(index, reason)
        }
        return delay(index, options, context, &runIDs)
    }

    /// Applies the delays that prevent two nodes from fencing each other at the same time.
    private mutating func delay(
        _ index: Int, _ options: DeviceOptions, _ context: FencerContext, _ runIDs: inout RunIDSource
    ) -> [Effect] {
        guard case .fence(let target, _, let action, _, let requested?) = tasks[index].kind, action != .on else {
            return enqueue(index, context, &runIDs)
        }
        let total = requested + generator.duration(in: options.baseDelay(target)...options.longestDelay(target))
        if total <= .zero { return enqueue(index, context, &runIDs) }
        tasks[index].phase = .delayed
        return [.arm(.delay(task: tasks[index].id.rawValue), after: total)]
    }

    // MARK: - Device queue

    private mutating func enqueue(_ index: Int, _ context: FencerContext, _ runIDs: inout RunIDSource) -> [Effect] {
        tasks[index].phase = .queued
        return serve(tasks[index].device, context, &runIDs)
    }

    /// Starts a device's queued tasks, up to its action limit. Fencing takes priority over monitors.
    private mutating func serve(_ device: String, _ context: FencerContext, _ runIDs: inout RunIDSource) -> [Effect] {
        guard let options = context.options(device) else { return failQueued(device) }
        var effects: [Effect] = []
        while let index = nextQueued(device) {
            let running = tasks.indices.filter { tasks[$0].device == device && tasks[$0].isRunning }
            if running.count >= options.actionLimit {
                if tasks[index].isFencing { effects += preemptMonitors(running) }
                break
            }
            effects += attempt(index, options, context, &runIDs)
        }
        return effects
    }

    private func nextQueued(_ device: String) -> Int? {
        let queued = tasks.indices.filter { tasks[$0].device == device && tasks[$0].isQueued }
        return queued.first { tasks[$0].isFencing } ?? queued.first
    }

    private mutating func preemptMonitors(_ running: [Int]) -> [Effect] {
        var effects: [Effect] = []
        for index in running where !tasks[index].isFencing && !tasks[index].isPreempted {
            guard let run = tasks[index].run else { continue }
            tasks[index].isPreempted = true
            effects.append(.terminate(run))
        }
        return effects
    }

    private mutating func attempt(
        _ index: Int, _ options: DeviceOptions, _ context: FencerContext, _ runIDs: inout RunIDSource
    ) -> [Effect] {
        let task = tasks[index]
        if case .fence(let target, _, let action, _, _) = task.kind, action != .on,
            context.pacemakerNodes.contains(target)
        {
            return giveUp(index, "\(target) is running Pacemaker")
        }
        let spent = task.began.map { context.now - $0 } ?? .zero
        let call = FenceAgentCall(settings: settings).invocation(
            options, action: task.action, target: task.target,
            number: context.configuration.nodes.first { $0.name == task.target }?.number,
            timeout: max(.seconds(1), task.timeout - spent))
        guard let call else { return giveUp(index, noAgent(options)) }
        let run = runIDs.next()
        tasks[index].began = task.began ?? context.now
        tasks[index].attempts += 1
        tasks[index].phase = .running(run, since: context.now)
        return [.run(run, call)]
    }

    private func noAgent(_ options: DeviceOptions) -> String {
        "\(options.device.agent) is not a valid fence agent name"
    }

    // MARK: - Results

    mutating func agentFinished(
        _ run: AgentRunID, _ outcome: AgentOutcome, _ context: FencerContext, _ runIDs: inout RunIDSource
    ) -> [Effect] {
        guard let index = tasks.firstIndex(where: { $0.run == run }) else { return [] }
        let device = tasks[index].device
        switch tasks[index].phase {
        case .unprepared, .delayed, .queued: return []
        case .checking: return checked(index, outcome, context, &runIDs)
        case .running:
            let effects = conclude(index, outcome, context, &runIDs)
            return effects + serve(device, context, &runIDs)
        }
    }

    private mutating func checked(
        _ index: Int, _ outcome: AgentOutcome, _ context: FencerContext, _ runIDs: inout RunIDSource
    ) -> [Effect] {
        guard let options = context.options(tasks[index].device), let target = tasks[index].target else {
            return giveUp(index, "the fence device was removed from the configuration")
        }
        let (action, subject) = options.hostCheck == .status ? ("status", target) : ("list", nil)
        // Exit status 2 means "off", so the device does know the node.
        if case .exited(let code) = outcome.ending, code != 0, code != 2 || subject == nil,
            tasks[index].attempts < options.attempts(action)
        {
            return check(index, options, action, subject, &runIDs)
        }
        if subject != nil {
            return decide(index, outcome.ending == .exited(0) || outcome.ending == .exited(2), context, &runIDs)
        }
        guard outcome.ending == .exited(0) else {
            let reason = "the list action of \(tasks[index].device) failed: \(outcome.fencingFailure)"
            return giveUp(index, reason)
        }
        let hosts = lists.store(outcome.output, of: tasks[index].device, at: context.now)
        return decide(index, hosts.contains(NodeName(options.port(of: target))), context, &runIDs)
    }

    private mutating func conclude(
        _ index: Int, _ outcome: AgentOutcome, _ context: FencerContext, _ runIDs: inout RunIDSource
    ) -> [Effect] {
        if tasks[index].isAbandoned { return finish(index, .failed(reason: "it is no longer needed"), outcome) }
        if tasks[index].isPreempted {
            tasks[index].requeue()
            return []
        }
        if outcome.ending == .exited(0) { return finish(index, .succeeded, outcome) }
        switch outcome.ending {
        case .notStarted(.missing), .notStarted(.notExecutable):
            // Retrying cannot help if the agent is not installed.
            return finish(index, .unable(reason: outcome.fencingFailure), outcome)
        default: break
        }
        let task = tasks[index]
        if case .check(let check) = task.kind, outcome.ending == .exited(2) {
            let isUp = context.incarnation(of: check.target) != nil
            let reason =
                "the device reports that \(check.target) is off, but the node is running, so the device controls the wrong host"
            return finish(index, isUp ? .failed(reason: reason) : .succeeded, outcome)
        }
        let spent = task.began.map { context.now - $0 } ?? .zero
        let attempts = context.options(task.device)?.attempts(task.action) ?? 1
        if outcome.ending != .timedOut, task.mayRetry(limit: attempts, spent: spent) {
            let pauses = task.pausesBeforeRetry && spent + Self.pause < task.timeout
            tasks[index].phase = pauses ? .delayed : .queued
            return pauses ? [.arm(.delay(task: task.id.rawValue), after: Self.pause)] : []
        }
        if outcome.ending == .timedOut { return finish(index, .timedOut, outcome) }
        return finish(index, .failed(reason: outcome.fencingFailure), outcome)
    }

    private mutating func finish(_ index: Int, _ result: FencingStep.Result, _ outcome: AgentOutcome) -> [Effect] {
        let task = tasks.remove(at: index)
        switch task.kind {
        case .fence(_, _, _, let steps, _): return steps.map { .reportStep($0, result) }
        case .monitor(let executorRun, let isStart):
            if result == .succeeded, isStart, !task.isAbandoned { startedDevices.insert(task.device) }
            return [.deviceOperationFinished(executorRun, outcome)]
        case .check(let check): return [.reportCheck(check, complaint: check.complaint(result))]
        }
    }

    /// Fails a task without running its fence agent.
    private mutating func giveUp(_ index: Int, _ reason: String) -> [Effect] {
        finish(index, .unable(reason: reason), AgentOutcome(.exited(5), errorOutput: reason))
    }

    private mutating func failQueued(_ device: String) -> [Effect] {
        var effects: [Effect] = []
        while let index = nextQueued(device) {
            effects += giveUp(index, "the fence device was removed from the configuration")
        }
        return effects
    }

    private func index(_ id: DeviceTask.ID) -> Int? { tasks.firstIndex { $0.id == id } }

    private mutating func nextTask() -> DeviceTask.ID {
        lastTask += 1
        return DeviceTask.ID(rawValue: lastTask)
    }
}
