package import ClusterTypes

/// A node being fenced, for all who want the same: which call of which device its plan has come to.
///
/// Every member holds the operation and takes it the same steps forward, at the same places of the agreed order. So whoever has to
/// coordinate it next goes on where the last one stopped. Who joins meanwhile is told of it as it stands.
package struct FencingOperation: Sendable, Equatable {
    enum Stage: Sendable, Equatable {
        /// A node is to call a device; `isOrdered`: all members know of it, that node too.
        case calling(FencingStep, executor: String, isOrdered: Bool)
        /// Only the announcement of the outcome is missing.
        case ended(FencingOutcome.Result)
    }

    package let request: FencingRequest
    private(set) var requests: [FencingRequest.ID]
    /// The member that has devices called and announces the outcome.
    private(set) var coordinator: String
    private(set) var stage: Stage
    /// When this member heard of it.
    package var began: Instant
    /// The target has started anew since.
    private(set) var isOver = false
    /// Those who began it could act for the cluster.
    var beganQuorate = true
    /// There is no reason to call a device any more.
    private(set) var isSpared = false

    private let plan: FencingPlan
    private var way = 0
    private var call = 0
    /// Nodes that may still try the current call.
    private var executors: [String] = []
    private var stepCount: UInt64 = 0
    private var hasActed = false
    /// A device was called, whatever came of it.
    private var wasTried = false
    private var lastFailure = FencingOutcome.Result.noDevice
    private(set) var lastExecutor: String?
    private(set) var usedDevices: [String] = []

    /// - Parameter foregone: how it ends when no device is needed.
    init(
        _ request: FencingRequest, controller: String, endsAs foregone: FencingOutcome.Result? = nil, _ world: World
    ) {
        self.request = request
        requests = [request.id]
        coordinator = Self.coordinator(for: request.target, among: world.members, controller: controller)
        began = world.now
        let candidates = world.configuration.devices.map(\.id).filter { world.mayFence($0, request.target) }
        plan = FencingPlan(
            world.configuration, target: request.target, action: request.action, candidates: candidates)
        stage = .ended(foregone ?? .noDevice)
        if foregone == nil { beginCall(world) }
    }

    /// Whether what is done here is what another request wants.
    ///
    /// A device that is at work although the node was heard again ends the same life for who has lost the node since.
    func serves(_ other: FencingRequest) -> Bool {
        let isStillWanted = !isSpared || (openStep != nil && !isOver && other.life == request.life)
        guard other.target == request.target, isStillWanted else { return false }
        if other.action == request.action { return true }
        return other.purpose == .safety && other.action != .on && request.action != .on
    }

    mutating func add(_ ids: [FencingRequest.ID]) { requests += ids.filter { !requests.contains($0) } }

    /// Does it for another request too, which it `serves`.
    mutating func join(_ other: FencingRequest) {
        add([other.id])
        isSpared = false
    }

    /// Whether it is about the last life of a node that can be a member. Of others nobody here learns when they are back.
    var isOfLastLife: Bool { !isOver && request.life != TargetLife() }

    /// It came to the end of its plan, and no device could be called.
    var lackedDevice: Bool { stage == .ended(lastFailure) && !wasTried }

    /// The step that waits for an answer.
    var openStep: FencingStep? {
        if case .calling(let step, _, _) = stage { return step }
        return nil
    }

    func outcome(_ result: FencingOutcome.Result, at time: WallTime) -> FencingOutcome {
        FencingOutcome(
            requests: requests, target: request.target, life: request.life, action: request.action, result: result,
            executor: lastExecutor, devices: usedDevices, origin: request.origin, client: request.client,
            completed: time)
    }

    // MARK: - Who coordinates

    /// The designated controller, or another member when that is the target; the target itself when it is alone.
    static func coordinator(for target: String, among members: [FencingMember], controller: String) -> String {
        if controller != target, members.contains(where: { $0.name == controller }) { return controller }
        return members.first { $0.name != target }?.name ?? target
    }

    /// Finds another coordinator: the present one has left, or started anew.
    mutating func findSuccessor(controller: String, _ world: World) {
        coordinator = Self.coordinator(for: request.target, among: world.members, controller: controller)
        // Left alone, a node does not carry out what others were to do to it.
        if coordinator == request.target {
            stage = .ended(.failed(reason: "the nodes that were to do it have left the cluster"))
        }
    }

    // MARK: - What happens

    /// The target is a member in that incarnation now, or none.
    mutating func targetIs(_ present: UInt64?) {
        if request.life.isOver(at: present) { isOver = true }
        guard !isSpared, request.life.isSpared(at: present) else { return }
        isSpared = true
        if case .calling(_, _, isOrdered: false) = stage, !hasActed { stage = .ended(.spared) }
    }

    /// Who has lost quorum calls no further device for those who had it: they may be alive elsewhere, and have done it. That holds for an
    /// operator's request too, who can repeat it. Who asks without quorum knows why.
    mutating func quorumIs(_ isQuorate: Bool) {
        guard !isQuorate, beganQuorate, !hasActed, case .calling(_, _, isOrdered: false) = stage
        else { return }
        stage = .ended(.failed(reason: "quorum was lost before it was done"))
    }

    /// The members changed during the wait for the target's watchdog, so the target may have pinged it meanwhile. A new step
    /// replaces the open one, whose result then counts nowhere, even if it is already on its way.
    mutating func restartWatchdogWait(_ world: World) {
        executors = isSpared ? [] : candidates(for: FencingConfiguration.watchdog, world)
        guard executors.isEmpty else { return tryNext(world) }
        take(.unable(reason: isSpared ? "\(request.target) has rejoined the cluster" : WatchdogWaits.noMajority), world)
    }

    /// The order of a step has come to all members.
    mutating func ordered(_ step: FencingStep, _ executor: String) {
        guard case .calling(let expected, _, _) = stage, step.id.number >= expected.id.number else { return }
        stepCount = step.id.number
        executors.removeAll { $0 == executor }
        stage = .calling(step, executor: executor, isOrdered: true)
    }

    /// The answer to the open step has come to all members.
    mutating func take(_ result: FencingStep.Result, _ world: World) {
        guard case .calling(_, let executor, _) = stage else { return }
        lastExecutor = executor
        if case .unable = result {} else { wasTried = true }
        switch result {
        case .succeeded:
            hasActed = true
            advance(world)
            return
        case .failed(let reason): lastFailure = .failed(reason: reason)
        case .timedOut: lastFailure = .timedOut
        case .unable(let reason):
            // Weaker than a failure: somebody else's words about the device say more.
            if lastFailure == .noDevice { lastFailure = .failed(reason: reason) }
        }
        executors.removeAll { world.life(of: $0) == nil }
        // A device that has switched something off must still switch it on.
        if isSpared, !hasActed {
            stage = .ended(.spared)
        } else if !executors.isEmpty {
            tryNext(world)
        } else if plan.ways[way][call].mayFail {
            advance(world)
        } else {
            way += 1
            call = 0
            beginCall(world)
        }
    }

    // MARK: - Along the plan

    /// Begins the call that is due, or the first of the next way, or ends when no way is left.
    private mutating func beginCall(_ world: World) {
        while way < plan.ways.count {
            executors = candidates(for: plan.ways[way][call].device, world)
            if !executors.isEmpty {
                tryNext(world)
                return
            }
            if plan.ways[way][call].mayFail {
                advance(world)
                return
            }
            way += 1
            call = 0
        }
        stage = .ended(lastFailure)
    }

    private mutating func advance(_ world: World) {
        call += 1
        if call < plan.ways[way].count {
            beginCall(world)
        } else {
            stage = .ended(.succeeded)
        }
    }

    /// Chooses the next node that may try the current call.
    private mutating func tryNext(_ world: World) {
        let planned = plan.ways[way][call]
        let isFirst = stepCount == 0
        stepCount += 1
        let step = FencingStep(
            id: FencingStep.ID(request: request.id, number: stepCount), device: planned.device, target: request.target,
            // What has begun is finished: one of two power supplies is off already.
            life: hasActed ? TargetLife() : request.life, action: planned.action,
            timeout: planned.device == FencingConfiguration.watchdog
                ? world.configuration.resetWait ?? request.timeout
                : world.options(planned.device)?.timeout(planned.action.rawValue) ?? request.timeout,
            delay: isFirst ? request.delay : nil)
        if !usedDevices.contains(planned.device) { usedDevices.append(planned.device) }
        stage = .calling(step, executor: executors.removeFirst(), isOrdered: false)
    }

    /// The nodes that may run a device, best first: where it is started, the coordinator, the others; the target itself last. It is the only one
    /// that some devices let in (`DeviceOptions.isForTargetOnly`).
    private func candidates(for device: String, _ world: World) -> [String] {
        if device == FencingConfiguration.watchdog {
            return !world.configuration.hasWatchdog(request.target) || coordinator == request.target
                ? [] : [coordinator]
        }
        guard let banned = world.configuration.device(device)?.bannedNodes else { return [] }
        let rank = { (name: String) in
            name == request.target ? 3 : world.isStarted(device, name) ? 0 : name == coordinator ? 1 : 2
        }
        return world.members.map(\.name).filter { !banned.contains($0) }.sorted { (rank($0), $0) < (rank($1), $1) }
    }
}

// MARK: - For members that join meanwhile

extension FencingOperation {
    package func write(to writer: inout ByteWriter) {
        request.write(to: &writer)
        writer.writeList(requests) { writer, id in writer.write(id.rawValue) }
        writer.write(coordinator)
        switch stage {
        case .calling(let step, let executor, let isOrdered):
            writer.write(true)
            step.write(to: &writer)
            writer.write(executor)
            writer.write(isOrdered)
        case .ended(let result):
            writer.write(false)
            result.write(to: &writer)
        }
        for flag in [isOver, beganQuorate, isSpared, hasActed] { writer.write(flag) }
        writer.writeList(plan.ways) { writer, calls in
            writer.writeList(calls) { writer, call in
                writer.write(call.device)
                writer.write(call.action.rawValue)
                writer.write(call.mayFail)
            }
        }
        writer.write(UInt32(clamping: way))
        writer.write(UInt32(clamping: call))
        writer.writeList(executors) { writer, name in writer.write(name) }
        writer.write(stepCount)
        lastFailure.write(to: &writer)
        writer.write(lastExecutor)
        writer.writeList(usedDevices) { writer, device in writer.write(device) }
    }

    /// - Throws: `DecodingFailure` also for an operation that stands outside its plan.
    package init(from reader: inout ByteReader) throws(DecodingFailure) {
        request = try FencingRequest(from: &reader)
        requests = try reader.readList { (reader) throws(DecodingFailure) in
            FencingRequest.ID(try reader.readText())
        }
        coordinator = try reader.readText()
        if try reader.readFlag() {
            let step = try FencingStep(from: &reader)
            let executor = try reader.readText()
            stage = .calling(step, executor: executor, isOrdered: try reader.readFlag())
        } else {
            stage = .ended(try FencingOutcome.Result(from: &reader))
        }
        isOver = try reader.readFlag()
        beganQuorate = try reader.readFlag()
        isSpared = try reader.readFlag()
        hasActed = try reader.readFlag()
        plan = FencingPlan(
            ways: try reader.readList { (reader) throws(DecodingFailure) in
                try reader.readList { (reader) throws(DecodingFailure) in
                    let device = try reader.readText()
                    let action = try FencingAction(from: &reader)
                    return FencingPlan.Call(device: device, action: action, mayFail: try reader.readFlag())
                }
            })
        way = Int(try reader.read(UInt32.self))
        call = Int(try reader.read(UInt32.self))
        executors = try reader.readList { (reader) throws(DecodingFailure) in try reader.readText() }
        stepCount = try reader.read()
        lastFailure = try FencingOutcome.Result(from: &reader)
        lastExecutor = try reader.readOptionalText()
        wasTried = lastExecutor != nil
        usedDevices = try reader.readList { (reader) throws(DecodingFailure) in try reader.readText() }
        began = .origin
        let isAtCall = way < plan.ways.count && call < plan.ways[way].count
        guard !plan.ways.contains(where: \.isEmpty), isAtCall || openStep == nil else {
            throw reader.failure("the fencing of \(request.target) stands outside its plan")
        }
    }
}
