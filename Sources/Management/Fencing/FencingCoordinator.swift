internal import ClusterTypes

/// Tracks all pending fencing operations. Every member has an identical copy, and one member coordinates each
/// operation.
///
/// The coordinator decides which node runs which device and announces the outcome. The target coordinates its own
/// fencing only if it is the sole member. If the coordinator fails, another member continues from the same step, so a
/// pending operation is never restarted from the beginning.
struct FencingCoordinator: Sendable {
    typealias Effect = Fencer.Effect

    private let nodeName: String
    /// The pending operations in request order. There are never many.
    private(set) var operations: [FencingOperation] = []
    private var controller = ""
    /// Whether the current members have quorum.
    var isQuorate = true
    /// The last known incarnation (daemon run) of each node, by node name.
    private var lives: [String: UInt64] = [:]
    /// The nodes that were fenced or manually confirmed to be down, and have not rejoined since.
    private(set) var ended: Set<String> = []

    /// The fencing state that the members exchanged in the latest partition merge. It is kept until `membersChanged`
    /// has used it.
    private var knowledge = FencingSyncState()

    init(nodeName: String) {
        self.nodeName = nodeName
    }

    /// Returns the current run (incarnation) of a node's daemon, or the last known run if the node is not a member.
    func life(of name: String, _ world: FencerContext) -> TargetIncarnation {
        TargetIncarnation(incarnation: lives[name], isLost: world.incarnation(of: name) == nil)
    }

    // MARK: - Events, applied by every member in agreed order

    mutating func request(_ request: FencingRequest, _ world: FencerContext) -> [Effect] {
        if let index = operations.firstIndex(where: { $0.serves(request) }) {
            operations[index].join(request)
            return []
        }
        return begin(request, endsAs: resultWithoutFencing(of: request, world), world)
    }

    /// Handles an administrator's confirmation that a node is down, which completes all pending operations for it.
    mutating func confirm(_ request: FencingRequest, _ world: FencerContext) -> [Effect] {
        let isSpared = request.life.isSpared(at: world.incarnation(of: request.target))
        if isSpared { return begin(request, endsAs: .spared, world) }
        let open = operations.filter { $0.request.target == request.target }
        operations.removeAll { $0.request.target == request.target }
        let timers = open.compactMap(\.openStep).map { Effect.cancel(.answer($0.id)) }
        return timers + begin(request, serving: open.flatMap(\.requests), endsAs: .succeeded, world)
    }

    mutating func stepRequested(_ step: FencingStep, _ executor: String) {
        guard let index = operations.firstIndex(where: { $0.request.id == step.id.request }) else { return }
        operations[index].ordered(step, executor)
    }

    mutating func stepFinished(_ id: FencingStep.ID, _ result: FencingStep.Result, _ world: FencerContext) -> [Effect] {
        guard let index = operations.firstIndex(where: { $0.openStep?.id == id }) else { return [] }
        operations[index].take(result, world)
        operations[index].quorumIs(isQuorate)
        return [.cancel(.answer(id))] + orders(operations[index], world)
    }

    mutating func membersChanged(controller: String, _ world: FencerContext) -> [Effect] {
        self.controller = controller
        for member in world.members {
            lives[member.name] = member.life
            ended.remove(member.name)
        }
        var effects: [Effect] = []
        for index in operations.indices {
            let step = operations[index].openStep?.id
            let operation = operations[index]
            func isHere(_ name: String) -> Bool {
                world.incarnation(of: name) != nil && !knowledge.hasForgotten(operation, name)
            }
            let hasSuccessor = !isHere(operation.coordinator)
            if hasSuccessor { operations[index].findSuccessor(controller: controller, world) }
            operations[index].targetIs(world.incarnation(of: operations[index].request.target))
            if operations[index].openStep?.device == FencingConfiguration.watchdog {
                operations[index].restartWatchdogWait(world)
            } else if case .calling(_, let executor, _) = operations[index].stage, !isHere(executor) {
                operations[index].take(.unable(reason: "\(executor) left the cluster"), world)
            }
            operations[index].quorumIs(isQuorate)
            let hasMoved = operations[index].openStep?.id != step
            if hasMoved, let step { effects.append(.cancel(.answer(step))) }
            if hasSuccessor || hasMoved { effects += orders(operations[index], world) }
        }
        knowledge = FencingSyncState()
        return effects
    }

    /// Returns, sorted by name, a record for each node that is not in `names`: the last known run (incarnation) of its
    /// daemon, and whether it is known to be down.
    func absent(except names: Set<String>) -> [AbsentNode] {
        ended.union(lives.keys).subtracting(names).sorted().map {
            AbsentNode($0, life: lives[$0], hasEnded: ended.contains($0))
        }
    }

    /// Adopts the fencing state that the members exchanged when partitions merged. It replaces this node's pending
    /// operations and its knowledge of which non-members are down. Every member adopts the same state.
    mutating func told(_ knowledge: FencingSyncState, at now: Instant) {
        self.knowledge = knowledge
        ended = []
        for (name, known) in Dictionary(grouping: knowledge.absent, by: \.name) {
            // If members last saw different incarnations, it is impossible to know which one is the latest.
            guard Set(known.map(\.life)).count == 1 else { continue }
            lives[name] = known[0].life
            if known.contains(where: \.hasEnded) { ended.insert(name) }
        }
        operations = knowledge.operations.map { operation in
            var operation = operation
            operation.began = operations.first { $0.request.id == operation.request.id }?.began ?? now
            return operation
        }
    }

    /// Removes a finished fencing operation when its outcome is delivered to the members.
    ///
    /// - Returns: The outcome, with the IDs of all requests that were merged into the operation, and the effects to
    ///   carry out.
    mutating func learn(_ outcome: FencingOutcome, _ world: FencerContext) -> (
        outcome: FencingOutcome, effects: [Effect]
    ) {
        // A member that has not tracked the operation cannot know which incarnation it applied to.
        guard let index = operations.firstIndex(where: { outcome.requests.contains($0.request.id) }) else {
            return (outcome, [])
        }
        let operation = operations.remove(at: index)
        if outcome.result == .succeeded, outcome.action != .on, operation.isForKnownIncarnation {
            ended.insert(outcome.target)
        }
        var complete = outcome
        complete.requests += operation.requests.filter { !outcome.requests.contains($0) }
        complete.lackedDevice = operation.lackedDevice
        complete.isTrial = operation.request.purpose == .trial
        return (complete, operation.openStep.map { [.cancel(.answer($0.id))] } ?? [])
    }

    // MARK: - Coordinating

    private mutating func begin(
        _ request: FencingRequest, serving others: [FencingRequest.ID] = [], endsAs foregone: FencingOutcome.Result?,
        _ world: FencerContext
    ) -> [Effect] {
        var operation = FencingOperation(request, controller: controller, endsAs: foregone, world)
        operation.beganQuorate = isQuorate
        operation.add(others)
        operations.append(operation)
        return orders(operation, world)
    }

    /// Returns the result of a request that can be answered without running a fence device, because the target has
    /// rejoined or is already known to be down. Returns `nil` if a device must be run.
    private func resultWithoutFencing(of request: FencingRequest, _ world: FencerContext) -> FencingOutcome.Result? {
        if request.life.isSpared(at: world.incarnation(of: request.target)) { return .spared }
        let isDown = request.purpose == .safety && request.action != .on && ended.contains(request.target)
        return isDown ? .succeeded : nil
    }

    /// Returns the effects that move a fencing operation forward: a request to run its current step, or the multicast
    /// of its outcome. The result is empty unless this node coordinates the operation.
    private func orders(_ operation: FencingOperation, _ world: FencerContext) -> [Effect] {
        guard operation.coordinator == nodeName else { return [] }
        switch operation.stage {
        case .calling(let step, let executor, let isOrdered):
            let request = isOrdered ? [] : [Effect.requestStep(step, executor: executor)]
            // The coordinator times the watchdog wait itself, and restarts it on every new ring.
            if step.device == FencingConfiguration.watchdog { return request }
            return request + [.arm(.answer(step.id), after: limit(of: step, world))]
        case .ended(let result): return [.announce(operation.outcome(result, at: world.wallTime))]
        }
    }

    /// Returns how long the coordinator waits for a step's result. As in Pacemaker, it adds 20% to the step's timeout
    /// for the round trip.
    private func limit(of step: FencingStep, _ world: FencerContext) -> Duration {
        let delay = step.delay.map { $0 + (world.options(step.device)?.longestDelay(step.target) ?? .zero) } ?? .zero
        return delay + step.timeout + step.timeout / 5 + .seconds(1)
    }
}
