import Agents
import ClusterTypes
import Executor
import Fencing
import XMLTree

/// The resources that programs have registered with the executor, and their operations.
///
/// They have an executor and a fencer of their own, so that no program can end or delay an operation of the cluster. Like those of
/// Pacemaker's executor they are in no CIB, outlive the program's connection, and are forgotten with the daemon.
struct ProgramExecutor: Sendable {
    enum Effect {
        /// To one program, or to all that may use the executor.
        case tell(XMLElement, to: UInt64?)
        case work(ProgramWork)
        /// A fence device has started or stopped: the cluster may use it, or no longer.
        case registerFencing(XMLElement)
    }

    private struct Resource {
        var agent: AgentReference
        var dropsRecurring: Bool
    }

    /// An operation that was accepted and has not ended.
    private struct Call {
        var order: ExecutorCommand.Order
        var request: OperationRequest
        var key: OperationKey
        var program: UInt64
        /// Of a recurring operation.
        var lastResult: OperationResult?
        var isOrphan = false
    }

    /// Of resources, and of operations that have not ended: their agents take descriptors that the cluster's need, too.
    private static let limit = 1000

    private var executor: OperationExecutor
    private var fencer: Fencer
    private var resources: [String: Resource] = [:]
    /// Fence devices, with the parameters of their last start.
    private var devices: [FencingDevice] = []
    private var calls: [Int32: Call] = [:]
    private var lastCall: Int32 = 0
    /// What the executor is told once it has done with the event before.
    private var inbox: [OperationExecutor.Event] = []
    /// The clocks, to be set before each event.
    var now = Instant.origin
    var wallTime = WallTime(seconds: 0)
    /// What is to be done, in order; whoever does it empties this.
    var effects: [Effect] = []

    init(executor settings: ExecutorSettings, fencer fencerSettings: FencerSettings) {
        var settings = settings
        settings.isLiteral = true
        executor = OperationExecutor(settings: settings)
        // Chance only delays fencing, which this one never does.
        fencer = Fencer(settings: fencerSettings, generator: SeededGenerator(seed: 0))
    }

    // MARK: - Commands

    /// Carries out a command, and returns the reply.
    mutating func take(_ command: ExecutorCommand, by program: UInt64) -> XMLElement {
        switch command {
        case .register(let name, let agent, let dropsRecurring):
            guard resources.count < Self.limit else { return ExecutorMessage.reply(.noSpace) }
            if resources[name]?.agent != agent {
                forget(name)
                resources[name] = Resource(agent: agent, dropsRecurring: dropsRecurring)
            }
            effects.append(.tell(ExecutorMessage.notice(of: "lrmd_rsc_register", resource: name), to: nil))
            return ExecutorMessage.reply(.ok)
        case .unregister(let name, let isOfCluster):
            // The cluster may have got a resource of that name since the program registered its own.
            if isOfCluster, resources[name] == nil { return ExecutorMessage.reply(.busy) }
            forget(name)
            effects.append(.tell(ExecutorMessage.notice(of: "lrmd_rsc_unregister", resource: name), to: nil))
            return ExecutorMessage.reply(numbers(of: name).isEmpty ? .ok : .inProgress)
        case .describe(let name):
            guard let agent = resources[name]?.agent else { return ExecutorMessage.reply(.noDevice) }
            return ExecutorMessage.description(
                of: name, standard: agent.standard.rawValue, provider: agent.provider, type: agent.type)
        case .execute(let order): return execute(order, for: program)
        case .cancel(let order):
            guard let agent = resources[order.resource]?.agent else { return ExecutorMessage.reply(.noDevice) }
            let before = calls.count
            cancel(order.request(of: agent, call: 0).key)
            return ExecutorMessage.reply(calls.count < before ? .ok : .notSupported)
        case .poke:
            effects.append(.tell(ExecutorMessage.notice(of: "lrmd_rsc_poke"), to: nil))
            return ExecutorMessage.reply(.ok)
        case .listRecurring(let name): return recurringOperations(of: name)
        }
    }

    mutating func programLeft(_ program: UInt64) {
        for (_, call) in calls.sorted(by: { $0.key < $1.key }) where call.program == program {
            if call.order.interval > 0, resources[call.order.resource]?.dropsRecurring == true {
                cancel(call.key)
            }
        }
    }

    private func numbers(of resource: String) -> [Int32] {
        calls.filter { $0.value.order.resource == resource }.keys.sorted()
    }

    private mutating func execute(_ order: ExecutorCommand.Order, for program: UInt64) -> XMLElement {
        guard let agent = resources[order.resource]?.agent else { return ExecutorMessage.reply(.noDevice) }
        guard calls.count < Self.limit else { return ExecutorMessage.reply(.noSpace) }
        lastCall = lastCall == .max ? 1 : lastCall + 1
        let request = order.request(of: agent, call: lastCall)
        let key = request.key
        // A recurring operation that is ordered again goes on under the new number.
        if order.interval > 0 { calls = calls.filter { $0.value.key != key } }
        calls[lastCall] = Call(order: order, request: request, key: key, program: program)
        tellExecutor(.executionRequested(request))
        return ExecutorMessage.reply(number: Int(lastCall))
    }

    /// An operation that runs once and has begun goes on.
    private mutating func cancel(_ key: OperationKey) { tellExecutor(.cancellationRequested(key)) }

    private mutating func forget(_ name: String) {
        guard resources.removeValue(forKey: name) != nil else { return }
        let open = numbers(of: name)
        for number in open { calls[number]?.isOrphan = true }
        // The last first: none that waits may begin because one before it is gone.
        for number in open.reversed() { if let key = calls[number]?.key { cancel(key) } }
        // A device that is still being asked goes when it has answered.
        if numbers(of: name).isEmpty { forgetDevice(name) }
    }

    private func recurringOperations(of name: String?) -> XMLElement {
        if let name, resources[name] == nil { return ExecutorMessage.reply(.noDevice) }
        var operations: [String: [XMLElement]] = [:]
        for (_, call) in calls.sorted(by: { $0.key < $1.key }) where call.order.interval > 0 {
            operations[call.order.resource, default: []].append(
                XMLElement(
                    "lrmd_rsc_op",
                    [
                        "lrmd_rsc_action": call.order.action, "lrmd_rsc_interval": String(call.order.interval),
                        "lrmd_timeout": String(call.order.timeout),
                    ]))
        }
        var reply = ExecutorMessage.reply(.ok)
        reply.children = (name.map { [$0] } ?? resources.keys.sorted()).map {
            XMLElement("lrmd_rsc", ["lrmd_rsc_id": $0], children: operations[$0] ?? [])
        }
        return reply
    }

    // MARK: - Operations

    mutating func agentFinished(_ run: ProgramWork.Run, _ outcome: AgentOutcome) {
        switch run {
        case .resource(let id): tellExecutor(.agentFinished(id, outcome))
        case .device(let id): tellFencer(.agentFinished(id, outcome))
        }
    }

    mutating func timerFired(_ timer: OperationExecutor.Timer) { tellExecutor(.timerFired(timer)) }

    /// An operation that is answered at once lets the next begin, and so on: a loop, where calls within calls would use up the stack.
    private mutating func tellExecutor(_ event: OperationExecutor.Event) {
        inbox.append(event)
        guard inbox.count == 1 else { return }
        while let first = inbox.first {
            perform(executor.receive(first, at: now, wallTime: wallTime))
            inbox.removeFirst()
        }
    }

    private mutating func perform(_ orders: [OperationExecutor.Effect]) {
        for effect in orders {
            switch effect {
            case .run(let id, let invocation): effects.append(.work(.run(.resource(id), invocation)))
            case .terminate(let id): effects.append(.work(.terminate(.resource(id))))
            case .arm(let timer, let delay): effects.append(.work(.arm(timer, after: delay)))
            case .cancel(let timer): effects.append(.work(.cancel(timer)))
            case .operateDevice(let id, let request): operateDevice(id, request)
            case .delegate(let id, _):
                let refusal = DelegatedOutcome(
                    .notSupported, .unimplemented, exitReason: "only the cluster connects to remote nodes")
                tellExecutor(.delegatedOperationFinished(id, refusal))
            case .began: break
            case .finished(let result): conclude(result)
            case .cancelled(let key) where key.interval > .zero:
                if let number = calls.first(where: { $0.value.key == key })?.key { concludeCancelled(number) }
            case .cancelled: break  // If it had not begun, it is abandoned too.
            case .abandoned(let request): if let number = Int32(request.transitionKey) { concludeCancelled(number) }
            }
        }
    }

    private mutating func conclude(_ result: OperationResult) {
        guard let number = Int32(result.request.transitionKey), let call = calls[number] else { return }
        if call.order.interval > 0 { calls[number]?.lastResult = result } else { calls[number] = nil }
        if result.request.agent.standard == .stonith {
            if call.isOrphan { forgetDevice(call.order.resource) } else { noteDevice(result, call.order) }
        }
        let isKnown = call.lastResult.map { ($0.status, $0.code) == (result.status, result.code) } ?? false
        if !(isKnown && call.order.tellsOnlyChanges) { tell(result, of: call, number) }
    }

    /// A cancelled operation is told with the code of its last run.
    private mutating func concludeCancelled(_ number: Int32) {
        guard let call = calls.removeValue(forKey: number) else { return }
        let last = call.lastResult
        let result = OperationResult(
            request: call.request, callID: number, status: .cancelled, code: last?.code ?? .ok,
            lastRun: last?.lastRun ?? wallTime, lastChange: last?.lastChange ?? wallTime)
        tell(result, of: call, number)
    }

    private mutating func tell(_ result: OperationResult, of call: Call, _ number: Int32) {
        let notice = ExecutorMessage.notice(of: result, call.order, call: number, isOrphan: call.isOrphan)
        effects.append(.tell(notice, to: call.order.isPrivate ? call.program : nil))
    }

    // MARK: - Fence devices

    private mutating func operateDevice(_ id: AgentRunID, _ request: OperationRequest) {
        if request.operation == "start" {
            devices.removeAll { $0.id == request.resource }
            devices.append(
                FencingDevice(id: request.resource, agent: request.agent.type, parameters: request.attributes))
            tellFencer(.configurationChanged(FencingConfiguration(devices: devices)))
        }
        let operation = DeviceOperation(
            device: request.resource, operation: request.operation, isProbe: request.interval == .zero,
            timeout: request.timeout)
        tellFencer(.deviceOperationRequested(id, operation))
    }

    private mutating func noteDevice(_ result: OperationResult, _ order: ExecutorCommand.Order) {
        guard result.status == .done, result.code == .ok else { return }
        if order.action == "start" {
            let parameters = order.parameters.map { (name: $0.name, value: $0.value) }
            effects.append(
                .registerFencing(.fenceDevice(order.resource, agent: result.request.agent.type, parameters: parameters))
            )
        } else if order.action == "stop" {
            forgetDevice(order.resource)
        }
    }

    private mutating func forgetDevice(_ name: String) {
        guard let index = devices.firstIndex(where: { $0.id == name }) else { return }
        devices.remove(at: index)
        tellFencer(.configurationChanged(FencingConfiguration(devices: devices)))
        effects.append(.registerFencing(.fenceDevice(name, agent: nil)))
    }

    private mutating func tellFencer(_ event: Fencer.Event) {
        for effect in fencer.receive(event, at: now, wallTime: wallTime) {
            switch effect {
            case .run(let id, let invocation): effects.append(.work(.run(.device(id), invocation)))
            case .terminate(let id): effects.append(.work(.terminate(.device(id))))
            case .deviceOperationFinished(let id, let outcome): tellExecutor(.deviceOperationFinished(id, outcome))
            // Those of fencing, which nobody asks of this one.
            case .arm, .cancel, .requestStep, .reportStep, .announce, .concluded, .reportCheck: break
            }
        }
    }
}
