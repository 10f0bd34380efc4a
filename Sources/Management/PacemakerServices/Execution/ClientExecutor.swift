import Agents
import Basics
import DequeModule
import Executor
import Fencing
import XMLTree

/// Runs agents for external programs that use Pacemaker's executor API (`liblrmd`) to register resources of their own.
///
/// It has its own `OperationExecutor` and `Fencer`, so that no such client can cancel or delay a cluster operation. As
/// in Pacemaker, these resources are not in the CIB, outlive the client's connection, and are lost when the daemon
/// exits.
struct ClientExecutor: Sendable {
    enum Effect {
        /// Sends a notification to one client, or to all executor clients if the ID is `nil`.
        case tell(XMLElement, to: UInt64?)
        case work(ClientJob)
        /// Registers a started fence device with the cluster, or unregisters a stopped one.
        case registerFencing(XMLElement)
    }

    private struct Resource {
        var agent: AgentReference
        var dropsRecurring: Bool
    }

    /// An operation that was accepted and has not finished.
    private struct Call {
        var order: ExecutorCommand.Order
        var request: OperationRequest
        var key: OperationKey
        var ipcClient: UInt64
        /// The last result of a recurring operation.
        var lastResult: OperationResult?
        var isOrphan = false
    }

    /// The maximum number of registered resources, and also of unfinished operations. The limit exists because clients'
    /// agents use file descriptors that cluster operations also need.
    private static let limit = 1000

    private var executor: OperationExecutor
    private var fencer: Fencer
    private var resources: [String: Resource] = [:]
    /// The fence devices, with the parameters of their last start.
    private var devices: [FencingDevice] = []
    private var calls: [Int32: Call] = [:]
    private var lastCall: Int32 = 0
    /// Events that are queued until the executor has finished handling the previous one.
    private var inbox = Deque<OperationExecutor.Event>()
    /// The current monotonic time. The caller must set this and `wallTime` before each event.
    var now = Instant.origin
    var wallTime = WallTime(seconds: 0)
    /// The pending effects, in order. The caller must clear them after performing them.
    var effects: [Effect] = []

    init(executor settings: ExecutorSettings, fencer fencerSettings: FencerSettings) {
        var settings = settings
        settings.servesIPCClients = true
        executor = OperationExecutor(settings: settings)
        // Randomness is only used for fencing delays, and this fencer never fences.
        fencer = Fencer(settings: fencerSettings, generator: SeededGenerator(seed: 0))
    }

    // MARK: - Commands

    /// Performs a command from the client with the connection ID `ipcClient`, and returns the reply.
    mutating func handle(_ command: ExecutorCommand, by ipcClient: UInt64) -> XMLElement {
        switch command {
        case .register(let name, let agent, let dropsRecurring):
            guard resources.count < Self.limit else { return ExecutorMessage.reply(.noSpace) }
            if resources[name]?.agent != agent {
                forget(name)
                resources[name] = Resource(agent: agent, dropsRecurring: dropsRecurring)
            }
            effects.append(.tell(ExecutorMessage.notice(of: "lrmd_rsc_register", resource: name), to: nil))
            return ExecutorMessage.reply(.ok)
        case .unregister(let name, let isClusterResource):
            // The cluster may have added a resource with the same name after the client registered its own.
            if isClusterResource, resources[name] == nil { return ExecutorMessage.reply(.busy) }
            forget(name)
            effects.append(.tell(ExecutorMessage.notice(of: "lrmd_rsc_unregister", resource: name), to: nil))
            return ExecutorMessage.reply(numbers(of: name).isEmpty ? .ok : .inProgress)
        case .describe(let name):
            guard let agent = resources[name]?.agent else { return ExecutorMessage.reply(.noDevice) }
            return ExecutorMessage.description(
                of: name, standard: agent.standard.rawValue, provider: agent.provider, type: agent.type)
        case .execute(let order): return execute(order, for: ipcClient)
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

    mutating func pacemakerClientLeft(_ ipcClient: UInt64) {
        for (_, call) in calls.sorted(by: { $0.key < $1.key }) where call.ipcClient == ipcClient {
            if call.order.interval > 0, resources[call.order.resource]?.dropsRecurring == true {
                cancel(call.key)
            }
        }
    }

    private func numbers(of resource: String) -> [Int32] {
        calls.filter { $0.value.order.resource == resource }.keys.sorted()
    }

    private mutating func execute(_ order: ExecutorCommand.Order, for ipcClient: UInt64) -> XMLElement {
        guard let agent = resources[order.resource]?.agent else { return ExecutorMessage.reply(.noDevice) }
        guard calls.count < Self.limit else { return ExecutorMessage.reply(.noSpace) }
        lastCall = lastCall == .max ? 1 : lastCall + 1
        let request = order.request(of: agent, call: lastCall)
        let key = request.key
        // A recurring operation that is requested again continues under the new call ID.
        if order.interval > 0 { calls = calls.filter { $0.value.key != key } }
        calls[lastCall] = Call(order: order, request: request, key: key, ipcClient: ipcClient)
        tellExecutor(.executionRequested(request))
        return ExecutorMessage.reply(number: Int(lastCall))
    }

    /// Cancels an operation. A non-recurring operation that has already started continues.
    private mutating func cancel(_ key: OperationKey) { tellExecutor(.cancellationRequested(key)) }

    private mutating func forget(_ name: String) {
        guard resources.removeValue(forKey: name) != nil else { return }
        let open = numbers(of: name)
        for number in open { calls[number]?.isOrphan = true }
        // Cancel in reverse order, so that cancelling one operation does not start the next.
        for number in open.reversed() { if let key = calls[number]?.key { cancel(key) } }
        // A device with an operation in progress is removed when that operation finishes.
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

    mutating func agentFinished(_ run: ClientJob.Run, _ outcome: AgentOutcome) {
        switch run {
        case .resource(let id): tellExecutor(.agentFinished(id, outcome))
        case .device(let id): tellFencer(.agentFinished(id, outcome))
        }
    }

    mutating func timerFired(_ timer: OperationExecutor.Timer) { tellExecutor(.timerFired(timer)) }

    /// Queues an event for the executor. Events are handled in a loop, because a chain of immediately completing
    /// operations would overflow the stack if handled recursively.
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
                    .notSupported, .unimplemented, exitReason: "only the cluster can connect to remote nodes")
                tellExecutor(.delegatedOperationFinished(id, refusal))
            case .began, .expects, .note, .log: break
            case .finished(let result): conclude(result)
            case .cancelled(let key) where key.interval > .zero:
                if let number = calls.first(where: { $0.value.key == key })?.key { concludeCancelled(number) }
            case .cancelled: break  // An operation that had not started also gets an `abandoned` effect.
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
        if !(isKnown && call.order.reportsOnlyChanges) { tell(result, of: call, number) }
    }

    /// Reports a cancelled operation with the exit code of its last run.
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
        effects.append(.tell(notice, to: call.order.isPrivate ? call.ipcClient : nil))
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
            // These effects occur only for fencing, which this fencer never does.
            case .arm, .cancel, .requestStep, .reportStep, .announce, .concluded, .reportCheck, .failureProved,
                .reportEvidence, .lateNodeIsOff, .log:
                break
            }
        }
    }
}
