internal import Basics

/// Tracks all pending fencing operations. Every member has an identical copy, and one member coordinates each
/// operation.
///
/// The coordinator decides which node runs which device and announces the outcome. The target coordinates its own
/// fencing only if it is the sole member. If the coordinator fails, another member continues from the same step, so a
/// pending operation is never restarted from the beginning.
struct FencingCoordinator: Sendable {
    typealias Effect = Fencer.Effect

    /// Each attempt to power a node on waits this much longer than the one before.
    private static let powerOnPauseStep = Duration.seconds(2)
    /// The attempts end after a quarter of an hour. By then, a technician may be working on the machine.
    private static let longestPowerOnPause = Duration.seconds(60)

    private let nodeName: String
    /// The pending operations in request order. There are never many.
    private(set) var operations: [FencingOperation] = []
    private var controller = ""
    /// Whether the current members have quorum.
    var isQuorate = true

    /// The fencing state that the members exchanged in the latest partition merge. It is kept until `membersChanged`
    /// has used it.
    private var syncState = FencingSyncState()

    init(nodeName: String) {
        self.nodeName = nodeName
    }

    // MARK: - Events, applied by every member in agreed order

    mutating func request(_ request: FencingRequest, _ context: FencerContext) -> [Effect] {
        if let index = operations.firstIndex(where: { $0.serves(request) }) {
            operations[index].join(request)
            return []
        }
        let result = resultWithoutFencing(of: request, context)
        guard result == nil else { return begin(request, endsAs: result, context) }
        // An earlier reboot must not power the node on while this request is fencing it. A request to power it on
        // replaces the repeated attempts, which it would otherwise have to wait for.
        let outdated = operations.filter {
            $0.request.completesReboot && $0.request.target == request.target
                && (request.action != .on || $0.request.delay != nil)
        }
        operations.removeAll(where: outdated.contains)
        return outdated.compactMap(\.openStep).map { .cancel(.answer($0.id)) } + begin(request, endsAs: nil, context)
    }

    mutating func evidenceDelivered(_ report: FencingEvidence, _ context: FencerContext) -> [Effect] {
        guard let index = operations.firstIndex(where: { $0.request.id == report.request }),
            let step = operations[index].openStep
        else { return [] }
        operations[index].apply(report.evidence, context)
        if operations[index].openStep == step { return [] }
        return [.cancel(.answer(step.id))] + nextEffects(operations[index], context)
    }

    /// Handles an administrator's confirmation that a node is down, which completes all pending operations for it.
    mutating func confirm(_ request: FencingRequest, _ context: FencerContext) -> [Effect] {
        let isSpared = request.targetIncarnation.isSpared(at: context.incarnation(of: request.target))
        if isSpared { return begin(request, endsAs: .spared, context) }
        let open = operations.filter { $0.request.target == request.target }
        operations.removeAll { $0.request.target == request.target }
        let timers = open.compactMap(\.openStep).map { Effect.cancel(.answer($0.id)) }
        return timers + begin(request, serving: open.flatMap(\.requests), endsAs: .succeeded, context)
    }

    mutating func stepRequested(_ step: FencingStep, _ executor: String) {
        guard let index = operations.firstIndex(where: { $0.request.id == step.id.request }) else { return }
        operations[index].stepDelivered(step, executor)
    }

    mutating func stepFinished(_ id: FencingStep.ID, _ result: FencingStep.Result, _ context: FencerContext) -> [Effect]
    {
        guard let index = operations.firstIndex(where: { $0.openStep?.id == id }) else { return [] }
        operations[index].record(result, context)
        operations[index].failIfQuorumLost(isQuorate)
        return [.cancel(.answer(id))] + nextEffects(operations[index], context)
    }

    /// Completes the fencing of the other node of a pair, because the witness has established that it runs no
    /// resources. This does not wait for a fence device, which may have lost power together with the node.
    ///
    /// This node is alone, so no other copy of the operations needs to be told.
    mutating func peerWasReset(_ context: FencerContext) -> [Effect] {
        var effects: [Effect] = []
        for index in operations.indices {
            let request = operations[index].request
            guard let step = operations[index].openStep, request.action != .on, context.members.count == 1,
                request.purpose == .safety || step.device == FencingConfiguration.watchdog,
                request.target != nodeName, context.configuration.hasWatchdog(request.target),
                context.configuration.nodes.contains(where: { $0.name == request.target && $0.number != nil }),
                context.objectionToWatchdog(for: request) == nil
            else { continue }
            operations[index].targetWasReset()
            effects += [.cancel(.answer(step.id))] + nextEffects(operations[index], context)
        }
        return effects
    }

    /// - Parameter rebooted: The nodes that have joined after a reboot.
    mutating func membersChanged(controller: String, rebooted: [String], _ context: FencerContext) -> [Effect] {
        self.controller = controller
        var effects: [Effect] = []
        for index in operations.indices {
            let step = operations[index].openStep?.id
            let operation = operations[index]
            func isHere(_ name: String) -> Bool {
                context.incarnation(of: name) != nil && !syncState.hasForgotten(operation, name)
            }
            let hasSuccessor = !isHere(operation.coordinator)
            if hasSuccessor { operations[index].findSuccessor(controller: controller, context) }
            let target = operation.request.target
            let hasReset = operations[index].awaitsSelfReset && rebooted.contains(target)
            operations[index].updateTarget(context.incarnation(of: target))
            if hasReset, operations[index].hasRestarted {
                // A machine can boot in less time than the wait for its watchdog.
                operations[index].targetWasReset()
            } else if operations[index].openStep?.device == FencingConfiguration.watchdog {
                operations[index].restartWatchdogWait(context)
            } else if case .calling(_, let executor, _) = operations[index].stage, !isHere(executor) {
                operations[index].record(.unable(reason: "\(executor) left the cluster"), context)
            }
            operations[index].failIfQuorumLost(isQuorate)
            let hasMoved = operations[index].openStep?.id != step
            invariant(
                !hasSuccessor || context.members.isEmpty
                    || context.incarnation(of: operations[index].coordinator) != nil,
                "no member coordinates the fencing of \(target)")
            if hasMoved, let step { effects.append(.cancel(.answer(step))) }
            if hasSuccessor || hasMoved { effects += nextEffects(operations[index], context) }
        }
        syncState = FencingSyncState()
        return effects
    }

    /// Adopts the pending operations that the members exchanged when partitions merged. Every member adopts the same
    /// ones.
    mutating func restore(_ syncState: FencingSyncState, at now: Instant) {
        self.syncState = syncState
        operations = syncState.operations.map { operation in
            var operation = operation
            operation.began = operations.first { $0.request.id == operation.request.id }?.began ?? now
            return operation
        }
    }

    /// Removes a finished fencing operation when its outcome is delivered to the members.
    ///
    /// - Returns: The outcome, with the IDs of all requests that were merged into the operation; what it proves about
    ///   the target's latest run, if anything; and the effects to carry out.
    mutating func outcomeDelivered(_ outcome: FencingOutcome, _ context: FencerContext) -> (
        outcome: FencingOutcome, proof: Holding.Proof?, effects: [Effect]
    ) {
        // A member that has not tracked the operation cannot know which incarnation it applied to.
        guard let index = operations.firstIndex(where: { outcome.requests.contains($0.request.id) }) else {
            return (outcome, nil, [])
        }
        let operation = operations.remove(at: index)
        var outcome = outcome
        // The witness's word that a node has stopped its resources can be overtaken by the return of that very daemon.
        if context.hasWitness, outcome.result == .succeeded, outcome.devices == [FencingConfiguration.watchdog],
            operation.isSpared, !operation.hasRestarted, context.incarnation(of: outcome.target) != nil
        {
            outcome.result = .spared
        }
        let isProof =
            outcome.result == .succeeded && outcome.action != .on && operation.isForKnownIncarnation
            && !(outcome.wasAlreadyDown && context.holdings[outcome.target]?.isFenced == true)
        var proof = isProof ? context.proof(of: operation.effectiveDevices(among: outcome.devices)) : nil
        // The members that missed the earlier fencing cannot know how much it proved.
        if outcome.wasAlreadyDown, proof != nil { proof = .storageFenced }
        var complete = outcome
        complete.requests += operation.requests.filter { !outcome.requests.contains($0) }
        complete.lackedDevice = operation.lackedDevice
        complete.isFencingTest = operation.request.purpose == .trial
        let timers = operation.openStep.map { [Effect.cancel(.answer($0.id))] } ?? []
        return (
            complete, proof, timers + powerOn(after: operation, context) + repeatPowerOn(operation, outcome, context)
        )
    }

    /// Begins the second half of a reboot. It is an operation like any other, so it survives its coordinator.
    private mutating func powerOn(after reboot: FencingOperation, _ context: FencerContext) -> [Effect] {
        reboot.devicesToPowerOn.flatMap { device in
            let request = FencingRequest(
                id: .init("\(reboot.request.id)/\(device)"), target: reboot.request.target, purpose: .order,
                action: .on,
                timeout: context.options(device, on: controller)?.timeout("reboot") ?? reboot.request.timeout,
                delay: nil,
                origin: reboot.request.origin, client: FencingRequest.rebootCompletion)
            return beginPowerOn(request, device: device, context)
        }
    }

    /// Tries the second half of a reboot again if it has failed. The cluster may lack quorum without that node.
    private mutating func repeatPowerOn(_ last: FencingOperation, _ outcome: FencingOutcome, _ context: FencerContext)
        -> [Effect]
    {
        var request = last.request
        let pause = (request.delay ?? .zero) + Self.powerOnPauseStep
        guard request.completesReboot, outcome.result != .succeeded,
            pause <= Self.longestPowerOnPause, let device = last.usedDevices.first
        else { return [] }
        (request.id, request.delay) = (.init("\(request.id)+"), pause)
        return beginPowerOn(request, device: device, context)
    }

    private mutating func beginPowerOn(_ request: FencingRequest, device: String, _ context: FencerContext) -> [Effect]
    {
        var operation = FencingOperation(request, controller: controller, device: device, context)
        operation.beganQuorate = false
        operations.append(operation)
        return nextEffects(operation, context)
    }

    // MARK: - Coordinating

    private mutating func begin(
        _ request: FencingRequest, serving others: [FencingRequest.ID] = [], endsAs knownResult: FencingOutcome.Result?,
        _ context: FencerContext
    ) -> [Effect] {
        var operation = FencingOperation(request, controller: controller, endsAs: knownResult, context)
        operation.beganQuorate = isQuorate
        operation.add(others)
        operations.append(operation)
        return nextEffects(operation, context)
    }

    /// Returns the result of a request that can be answered without running a fence device, because the target has
    /// rejoined or is already known to be down. Returns `nil` if a device must be run.
    private func resultWithoutFencing(of request: FencingRequest, _ context: FencerContext) -> FencingOutcome.Result? {
        if request.targetIncarnation.isSpared(at: context.incarnation(of: request.target)) { return .spared }
        // The other half of a pair may have cut this node off from storage, and unfencing would undo that.
        if request.action == .on, request.purpose == .safety, !context.hasMajority,
            let rival = context.holdings.lost.first
        {
            return .failed(reason: "\(rival) may have fenced it, so \(rival) must be fenced or rejoin first")
        }
        let isDown =
            request.purpose == .safety && request.action != .on && !request.isForWatchdogOnly
            && context.holdings[request.target]?.isFenced == true
        return isDown ? .succeeded : nil
    }

    /// Returns the effects that move a fencing operation forward: a request to run its current step, or the multicast
    /// of its outcome. The result is empty unless this node coordinates the operation.
    private func nextEffects(_ operation: FencingOperation, _ context: FencerContext) -> [Effect] {
        guard operation.coordinator == nodeName else { return [] }
        switch operation.stage {
        case .calling(let step, let executor, let isDelivered):
            let request = isDelivered ? [] : [Effect.requestStep(step, executor: executor)]
            // The coordinator times the watchdog wait itself, and restarts it on every new ring.
            if step.device == FencingConfiguration.watchdog { return request }
            return request + [.arm(.answer(step.id), after: limit(of: step, on: executor, context))]
        case .ended(let result): return [.announce(operation.outcome(result, at: context.wallTime))]
        }
    }

    /// Returns how long the coordinator waits for a step's result. As in Pacemaker, it adds 20% to the step's timeout
    /// for the round trip. The step may also have to wait for a query, or make one first; see `DeviceAnswers`.
    private func limit(of step: FencingStep, on executor: String, _ context: FencerContext) -> Duration {
        let run = context.longestDelay(of: step, on: executor) + step.timeout
        let mayAskFirst =
            step.targetIncarnation.isLost && step.action != .on
            && context.options(step.device, on: executor)?.switchesPower == true
        return run + step.timeout / 5 + DeviceRunner.patience + (mayAskFirst ? run + DeviceAnswers.grace : .zero)
    }
}
