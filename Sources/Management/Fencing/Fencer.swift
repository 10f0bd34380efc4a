package import Agents
package import ClusterTypes

/// Fencing on one node: runs fence devices, and follows all fencing of the cluster.
///
/// Pure logic. Requests, steps, answers and outcomes are messages that the fencers of all members take in, in the same order. One of
/// them coordinates: it turns a request into steps (one device, one action, one node); that node's fencer waits out the delays, runs
/// the agent and reports. When the coordinator is lost, another one goes on where it stopped.
///
/// - Source: Pacemaker Explained, "Fencing"; pacemaker-fenced(7); Fence Agent API of ClusterLabs.
package struct Fencer: Sendable {
    package enum Event: Sendable, Equatable {
        case configurationChanged(FencingConfiguration)
        /// The nodes that can run agents now, this one included, the name of the designated controller, and whether they may act
        /// for the cluster.
        case membersChanged([FencingMember], controller: String, isQuorate: Bool = true)
        /// The ring or its votes have changed.
        case partitionChanged(FencingPartition)
        /// All that the members have under way, this one included, told when nodes meet; `membersChanged` follows.
        case operationsTold(FencingKnowledge)
        /// The nodes that have a device started, for every device: they are the first to run it.
        case devicesStarted([String: [String]])
        /// The nodes that are running Pacemaker. They must not be fenced.
        case pacemakerNodesChanged([String])
        /// Told to all, as are the next four.
        case fencingRequested(FencingRequest)
        /// The operator vouches that the node is down: ends requests for it, and counts as fencing without one.
        case confirmedManually(FencingRequest)
        case stepRequested(FencingStep, executor: String)
        case stepFinished(FencingStep.ID, FencingStep.Result)
        case outcomeAnnounced(FencingOutcome)
        /// A resource of the class `stonith`: `start`, `stop`, `monitor`; the number is the asker's.
        case deviceOperationRequested(AgentRunID, DeviceOperation)
        /// Told to all; the member that it names asks the device.
        case checkRequested(DeviceCheck)
        case agentFinished(AgentRunID, AgentOutcome)
        case timerFired(Timer)
        /// A fence device works, or nodes or devices are other ones: what failed may succeed now.
        case prospectsImproved
    }

    package enum Effect: Sendable, Equatable {
        case run(AgentRunID, AgentInvocation)
        case terminate(AgentRunID)
        case arm(Timer, after: Duration)
        case cancel(Timer)
        /// To all, as are the next two: this node included, and in the agreed order.
        case requestStep(FencingStep, executor: String)
        case reportStep(FencingStep.ID, FencingStep.Result)
        case announce(FencingOutcome)
        /// An outcome has come to all members; it names all requests that it answers.
        case concluded(FencingOutcome)
        case deviceOperationFinished(AgentRunID, AgentOutcome)
        /// To all: what is wrong with a device, `nil` for nothing.
        case reportCheck(DeviceCheck, complaint: String?)
    }

    package enum Timer: Hashable, Sendable {
        /// A node has not answered for a step.
        case answer(FencingStep.ID)
        /// The watchdog of a node has reset it by now.
        case reset(FencingStep.ID)
        /// The delay before a task's agent runs, or runs again, is over.
        case delay(task: UInt64)
    }

    private let settings: FencerSettings
    private var configuration = FencingConfiguration()
    private var metadata = FenceAgentMetadata()
    private var startedDevices: [String: [String]] = [:]
    private var members: [FencingMember] = []
    private var pacemakerNodes: [String] = []
    private var coordinator: FencingCoordinator
    private var runner: DeviceRunner
    private var resets = WatchdogWaits()
    private var numbers = RunNumbers()
    /// Outcomes that this node knows of, oldest first, at most `FencerSettings.historyLimit`.
    package private(set) var history: [FencingOutcome] = []
    /// Which nodes could not be fenced, and when they are tried again: the same on all members.
    package private(set) var pace = FencingPace()

    /// - Parameter generator: draws the random part of delays.
    package init(settings: FencerSettings, generator: SeededGenerator) {
        self.settings = settings
        coordinator = FencingCoordinator(nodeName: settings.nodeName)
        runner = DeviceRunner(settings: settings, generator: generator)
    }

    /// Applies one event and returns what the driver must do, in order.
    package mutating func receive(_ event: Event, at now: Instant, wallTime: WallTime) -> [Effect] {
        let world = world(now, wallTime)
        switch event {
        case .configurationChanged(let new): return configure(new, now, wallTime)
        case .membersChanged(let new, let controller, let isQuorate):
            coordinator.isQuorate = isQuorate
            return change(to: new, controller: controller, now, wallTime)
        case .partitionChanged(let partition): return resets.partitionChanged(partition)
        case .operationsTold(let knowledge):
            coordinator.told(knowledge, at: now)
            return []
        case .devicesStarted(let devices):
            startedDevices = devices
            return []
        case .pacemakerNodesChanged(let nodes):
            pacemakerNodes = nodes
            return []
        case .fencingRequested(let request): return coordinator.request(request, world)
        case .confirmedManually(let request): return coordinator.confirm(request, world)
        case .stepFinished(let id, let result): return coordinator.stepFinished(id, result, world)
        case .stepRequested(let step, let executor):
            coordinator.stepRequested(step, executor)
            guard executor == settings.nodeName else { return [] }
            guard step.device == FencingConfiguration.watchdog else {
                let purpose = operations.first { $0.request.id == step.id.request }?.request.purpose
                return runner.fence(step, isPatient: purpose == .order, world, &numbers)
            }
            return resets.begin(step)
        case .outcomeAnnounced(let outcome): return learn(outcome, world)
        case .deviceOperationRequested(let asker, let operation):
            return runner.operate(asker, operation, world, &numbers)
        case .checkRequested(let check):
            return check.executor == settings.nodeName ? runner.check(check, world, &numbers) : []
        case .agentFinished(let run, let outcome): return finish(run, outcome, now, wallTime)
        case .timerFired(.answer(let id)): return [.reportStep(id, .timedOut)]
        case .timerFired(.reset(let id)): return resets.timerFired(id, world)
        case .timerFired(.delay(let task)):
            return runner.delayOver(DeviceTask.ID(rawValue: task), world, &numbers)
        case .prospectsImproved:
            pace.hope()
            return []
        }
    }

    // MARK: - Events

    private mutating func configure(
        _ new: FencingConfiguration, _ now: Instant, _ wallTime: WallTime
    ) -> [Effect] {
        if new == configuration { return [] }
        if new.devices != configuration.devices || new.levels != configuration.levels { pace.hope() }
        configuration = new
        runner.configurationChanged(world(now, wallTime))
        return fetchMetadata()
    }

    private mutating func change(
        to new: [FencingMember], controller: String, _ now: Instant, _ wallTime: WallTime
    ) -> [Effect] {
        let joined = new.filter { !members.contains($0) }
        members = new.sorted { $0.name < $1.name }
        if !joined.isEmpty { pace.hope() }
        for member in joined { pace.forget(member.name) }
        let world = world(now, wallTime)
        return coordinator.membersChanged(controller: controller, world) + runner.membersChanged(world)
    }

    private mutating func learn(_ outcome: FencingOutcome, _ world: World) -> [Effect] {
        var (complete, effects) = coordinator.learn(outcome, world)
        let present = world.life(of: complete.target)
        complete.wasTargetGone = present == nil || complete.life.isOver(at: present)
        pace.take(outcome, at: world.now)
        remember(complete)
        return effects + [.concluded(complete)]
    }

    private mutating func finish(
        _ run: AgentRunID, _ outcome: AgentOutcome, _ now: Instant, _ wallTime: WallTime
    ) -> [Effect] {
        guard let agent = metadata.store(outcome, of: run) else {
            return runner.agentFinished(run, outcome, world(now, wallTime), &numbers)
        }
        return runner.metadataArrived(agent, world(now, wallTime), &numbers)
    }

    /// Forgets what became of fencings of a node, or of all.
    package mutating func forgetHistory(of target: String?) {
        history.removeAll { target == nil || $0.target == target }
    }

    private mutating func remember(_ outcome: FencingOutcome) {
        if history.contains(outcome) { return }
        history.append(outcome)
        if history.count > settings.historyLimit { history.removeFirst(history.count - settings.historyLimit) }
    }

    /// Reads the meta-data of agents that are new here.
    private mutating func fetchMetadata() -> [Effect] {
        var effects: [Effect] = []
        for device in configuration.devices where metadata.isUnknown(device.agent) {
            guard let call = FenceAgentCall(settings: settings).metadata(device.agent) else {
                metadata.giveUp(device.agent)
                continue
            }
            let run = numbers.next()
            metadata.fetchBegan(device.agent, run)
            effects.append(.run(run, call))
        }
        return effects
    }

    private func world(_ now: Instant, _ wallTime: WallTime) -> World {
        var configuration = configuration
        if !resets.hasMajority { configuration.resetWait = nil }
        return World(
            configuration: configuration, metadata: metadata, startedDevices: startedDevices,
            hasWatchdogs: self.configuration.resetWait != nil, members: members, pacemakerNodes: pacemakerNodes,
            now: now, wallTime: wallTime)
    }
}

// MARK: - Queries

extension Fencer {
    /// The devices that can fence a node as far as their static lists say, in the order of the configuration.
    package func devices(thatCanFence target: String) -> [String] {
        let world = world(.origin, WallTime(seconds: 0))
        return configuration.devices.map(\.id).filter { world.mayFence($0, target) }
    }

    /// The life in which a node is a member or, when it is none, was seen last.
    package func life(of name: String) -> TargetLife {
        coordinator.life(of: name, world(.origin, WallTime(seconds: 0)))
    }

    /// The names of the nodes that are no members and certainly down: their last life ended by a device, or by an operator's word.
    package var endedNodes: Set<String> { coordinator.ended }

    /// What this node knows of the nodes beside these.
    package func absent(except names: Set<String>) -> [AbsentNode] { coordinator.absent(except: names) }

    /// All that is under way in the cluster.
    package var operations: [FencingOperation] { coordinator.operations }

    /// Whether something is under way to fence a node.
    package func isFencing(_ target: String) -> Bool { operations.contains { $0.request.target == target } }

    /// The nodes that are being powered off or rebooted.
    package var targets: [String] { operations.filter { $0.request.action != .on }.map(\.request.target) }

    /// Whether a resource is a fence device.
    package func isDevice(_ resource: String) -> Bool { configuration.device(resource) != nil }

    /// The devices that the executor has started on this node, sorted.
    package var devicesStartedHere: [String] { runner.startedDevices.sorted() }

    /// Whether this node uses a device to fence another one.
    package var isFencingHere: Bool { runner.isFencing }
}
