internal import ClusterTypes

/// All fencing that is under way in the cluster, as every member follows it; one member coordinates each operation.
///
/// The coordinator says which node calls which device, and how it ended. It is never the node to be fenced, unless that is alone; and
/// when it is gone, another one goes on where it stopped. So nobody begins anew what is under way.
struct FencingCoordinator: Sendable {
    typealias Effect = Fencer.Effect

    private let nodeName: String
    /// In the order of the requests; there are never many.
    private(set) var operations: [FencingOperation] = []
    private var controller = ""
    /// Whether the present members may act for the cluster.
    var isQuorate = true
    /// The last incarnation that was seen of each node, by name.
    private var lives: [String: UInt64] = [:]
    /// Nodes whose last life is known to be over: a device or the operator says so, and they have not come back since.
    private(set) var ended: Set<String> = []

    /// What members said that have just met.
    private var knowledge = FencingKnowledge()

    init(nodeName: String) {
        self.nodeName = nodeName
    }

    /// The life in which a node is now, or was last.
    func life(of name: String, _ world: World) -> TargetLife {
        TargetLife(incarnation: lives[name], isLost: world.life(of: name) == nil)
    }

    // MARK: - Events, at every member at the same place of the agreed order

    mutating func request(_ request: FencingRequest, _ world: World) -> [Effect] {
        if let index = operations.firstIndex(where: { $0.serves(request) }) {
            operations[index].join(request)
            return []
        }
        return begin(request, endsAs: foregoneResult(of: request, world), world)
    }

    /// The operator vouches for the node: whatever was under way for it is done.
    mutating func confirm(_ request: FencingRequest, _ world: World) -> [Effect] {
        let isSpared = request.life.isSpared(at: world.life(of: request.target))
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

    mutating func stepFinished(_ id: FencingStep.ID, _ result: FencingStep.Result, _ world: World) -> [Effect] {
        guard let index = operations.firstIndex(where: { $0.openStep?.id == id }) else { return [] }
        operations[index].take(result, world)
        operations[index].quorumIs(isQuorate)
        return [.cancel(.answer(id))] + orders(operations[index], world)
    }

    mutating func membersChanged(controller: String, _ world: World) -> [Effect] {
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
                world.life(of: name) != nil && !knowledge.hasForgotten(operation, name)
            }
            let hasSuccessor = !isHere(operation.coordinator)
            if hasSuccessor { operations[index].findSuccessor(controller: controller, world) }
            operations[index].targetIs(world.life(of: operations[index].request.target))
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
        knowledge = FencingKnowledge()
        return effects
    }

    /// What is known of the nodes beside these, by name.
    func absent(except names: Set<String>) -> [AbsentNode] {
        ended.union(lives.keys).subtracting(names).sorted().map {
            AbsentNode($0, life: lives[$0], hasEnded: ended.contains($0))
        }
    }

    /// Members that meet have told each other what each has under way, and knows of the absent: that is all of it, in the same order
    /// everywhere.
    mutating func told(_ knowledge: FencingKnowledge, at now: Instant) {
        self.knowledge = knowledge
        ended = []
        for (name, known) in Dictionary(grouping: knowledge.absent, by: \.name) {
            // Where one met it in another life than that which ended, nobody can tell which of them was the later one.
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

    /// The outcome of an operation has come to all members.
    ///
    /// - Returns: the outcome with all requests that it answers.
    mutating func learn(_ outcome: FencingOutcome, _ world: World) -> (outcome: FencingOutcome, effects: [Effect]) {
        // Who has not followed the operation cannot judge which life it was about.
        guard let index = operations.firstIndex(where: { outcome.requests.contains($0.request.id) }) else {
            return (outcome, [])
        }
        let operation = operations.remove(at: index)
        if outcome.result == .succeeded, outcome.action != .on, operation.isOfLastLife { ended.insert(outcome.target) }
        var complete = outcome
        complete.requests += operation.requests.filter { !outcome.requests.contains($0) }
        complete.lackedDevice = operation.lackedDevice
        complete.isTrial = operation.request.purpose == .trial
        return (complete, operation.openStep.map { [.cancel(.answer($0.id))] } ?? [])
    }

    // MARK: - Coordinating

    private mutating func begin(
        _ request: FencingRequest, serving others: [FencingRequest.ID] = [], endsAs foregone: FencingOutcome.Result?,
        _ world: World
    ) -> [Effect] {
        var operation = FencingOperation(request, controller: controller, endsAs: foregone, world)
        operation.beganQuorate = isQuorate
        operation.add(others)
        operations.append(operation)
        return orders(operation, world)
    }

    /// How a request ends for which no device need be called.
    private func foregoneResult(of request: FencingRequest, _ world: World) -> FencingOutcome.Result? {
        if request.life.isSpared(at: world.life(of: request.target)) { return .spared }
        let isDown = request.purpose == .safety && request.action != .on && ended.contains(request.target)
        return isDown ? .succeeded : nil
    }

    /// What the coordinator has to say at the point that an operation has come to.
    private func orders(_ operation: FencingOperation, _ world: World) -> [Effect] {
        guard operation.coordinator == nodeName else { return [] }
        switch operation.stage {
        case .calling(let step, let executor, let isOrdered):
            let request = isOrdered ? [] : [Effect.requestStep(step, executor: executor)]
            // The coordinator itself waits for a watchdog, and starts again with every new ring.
            if step.device == FencingConfiguration.watchdog { return request }
            return request + [.arm(.answer(step.id), after: limit(of: step, world))]
        case .ended(let result): return [.announce(operation.outcome(result, at: world.wallTime))]
        }
    }

    /// How long the coordinator waits for an answer: a fifth more than the node itself is given, as the incumbent allows for the way
    /// there and back.
    private func limit(of step: FencingStep, _ world: World) -> Duration {
        let delay = step.delay.map { $0 + (world.options(step.device)?.longestDelay(step.target) ?? .zero) } ?? .zero
        return delay + step.timeout + step.timeout / 5 + .seconds(1)
    }
}
