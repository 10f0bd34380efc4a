internal import APIMessages
import Agents
import Basics
import CIB
import Executor
import Fencing
import Replication
import XMLTree

extension ManagerMessage {
    /// Decodes a message from another resource manager.
    ///
    /// - Throws: `DecodingFailure` for an unknown message type or an invalid length.
    init(from reader: inout ByteReader, version: ProtocolVersion) throws(DecodingFailure) {
        self = try Self.read(Kind(from: &reader), from: &reader, version: version)
    }

    /// Decodes one of the queued fencing messages that a member passes on inside its `Hello` message. Throws for any
    /// other type of message.
    fileprivate static func readFencing(from reader: inout ByteReader, version: ProtocolVersion) throws(DecodingFailure)
        -> ManagerMessage
    {
        let kind = try Kind(from: &reader)
        switch kind {
        case .fencingWanted, .fencingStepRequested, .fencingStepFinished, .fencingFinished, .fencingForgotten:
            return try read(kind, from: &reader, version: version)
        default: throw reader.failure("a deferred message is not a fencing message")
        }
    }

    private static func read(_ kind: Kind, from reader: inout ByteReader, version: ProtocolVersion)
        throws(DecodingFailure) -> ManagerMessage
    {
        switch kind {
        case .hello: return .hello(try Hello(from: &reader, version: version))
        case .execute: return .execute(try ActionRequest(from: &reader))
        case .reported: return .reported(try ActionReport(from: &reader))
        case .forget:
            let resource = try reader.readText()
            return .forget(resource: resource, node: NodeStateID(try reader.readText()))
        case .shutDown: return .shutDown(try NodeID(from: &reader))
        case .departing:
            let stage: DepartureNotice.Stage = try reader.readFlag() ? .final : .ready
            let left = try reader.readList { (reader) throws(DecodingFailure) in try reader.readText() }
            let unrecorded = try reader.readList { (reader) throws(DecodingFailure) in try reader.readText() }
            return .departing(DepartureNotice(stage: stage, leftRunning: left, unrecorded: unrecorded))
        case .activity: return .activity(try ActivityAnnouncement(from: &reader))
        case .deletedResources: return .deletedResources(try reader.readElement())
        case .facts: return .facts(try reader.readElement())
        case .retriesPlanned:
            return .retriesPlanned(
                try reader.readList { (reader) throws(DecodingFailure) in
                    PlannedRetry(resource: try reader.readText(), wait: try reader.readDuration())
                })
        case .reloadService:
            let (resource, node) = (try reader.readText(), try NodeID(from: &reader))
            return .reloadService(ServiceReload(resource: resource, node: node, key: try reader.readText()))
        case .serviceReloaded:
            let key = try reader.readText()
            return .serviceReloaded(key: key, failure: try reader.readOptionalText())
        case .reconsider: return .reconsider(reason: try reader.readText())
        case .load:
            let number = try reader.read(UInt8.self)
            guard let level = LoadLevel(rawValue: number) else {
                throw reader.failure("unknown load level \(number)")
            }
            return .load(level)
        case .clock: return .clock(WallTime(seconds: try reader.read()))
        case .paused:
            let (node, isStall) = (try NodeID(from: &reader), try reader.readFlag())
            return .paused(NodePause(node, isStall ? .stall : .silence, try reader.readDuration()))
        case .witnessProblem: return .witnessProblem(try reader.readOptionalText())
        case .enabledAtBoot: return .enabledAtBoot(try reader.readFlag())
        case .defects:
            let (count, daemon, scheduler) = (
                try reader.read(UInt32.self), try reader.read(Int64.self), try reader.read(Int64.self)
            )
            return .defects(
                NodeDefects(
                    invariantViolations: Int(count), daemonCrashTime: daemon > 0 ? daemon : nil,
                    schedulerCrashTime: scheduler > 0 ? scheduler : nil))
        case .findings:
            return .findings(
                source: try reader.read(),
                try reader.readList { (reader) throws(DecodingFailure) in
                    NodeFinding(
                        subject: try reader.readText(), kind: .init(rawValue: try reader.readText()),
                        detail: try reader.readText())
                })
        case .runTask:
            let kind = NodeTask.Kind(rawValue: try reader.readText())
            let arguments = try reader.readList { (reader) throws(DecodingFailure) in try reader.readText() }
            let task = NodeTask(kind, arguments, input: try reader.readText())
            return .runTask(task, node: try NodeID(from: &reader), number: try reader.read())
        case .taskFinished:
            return .taskFinished(
                origin: try NodeID(from: &reader), number: try reader.read(), isSuccess: try reader.readFlag(),
                text: try reader.readText())
        case .attribute: return .attribute(try AttributeUpdate(from: &reader))
        case .attributeNoted:
            let note = try AttributeNotes.Note(from: &reader)
            return .attributeNoted(note, number: try reader.read())
        case .fencingRegistered:
            let element = try reader.readElement()
            return .fencingRegistered(element, number: try reader.read())
        case .fencingWanted:
            let request = try FencingRequest(from: &reader)
            return .fencingWanted(request, isConfirmation: try reader.readFlag())
        case .fencingStepRequested:
            let step = try FencingStep(from: &reader)
            return .fencingStepRequested(step, executor: try reader.readText())
        case .fencingStepFinished:
            let id = try FencingStep.ID(from: &reader)
            return .fencingStepFinished(id, try FencingStep.Result(from: &reader))
        case .fencingEvidence: return .fencingEvidence(try FencingEvidence(from: &reader))
        case .notification: return .notification(try NotificationStep(from: &reader))
        case .fencingForgotten: return .fencingForgotten(target: try reader.readOptionalText())
        case .secret:
            let (resource, parameter) = (try reader.readText(), try reader.readText())
            let value = try reader.readOptionalText()
            let seconds = try reader.read(Int64.self)
            let nanoseconds = min(max(try reader.read(Int32.self), 0), 999_999_999)
            let secret = Secret(
                resource: resource, parameter: parameter, value: value,
                changed: WallTime(seconds: seconds, nanoseconds: nanoseconds))
            return .secret(secret, number: try reader.read())
        case .deviceCheckRequested: return .deviceCheckRequested(try DeviceCheck(from: &reader))
        case .deviceChecked:
            let check = try DeviceCheck(from: &reader)
            return .deviceChecked(check, complaint: try reader.readOptionalText())
        case .fencingFinished: return .fencingFinished(try FencingOutcome(from: &reader))
        case .changeFiles: return .changeFiles(try ClusterFileRequest(from: &reader))
        case .changedFiles:
            let order = try ClusterFileRequest(from: &reader)
            return .changedFiles(order, refusal: try reader.readOptionalText())
        }
    }
}

extension ManagerMessage.Kind {
    fileprivate init(from reader: inout ByteReader) throws(DecodingFailure) {
        let number = try reader.read(UInt8.self)
        guard let kind = Self(rawValue: number) else {
            throw reader.failure("unknown message type \(number)")
        }
        self = kind
    }
}

extension NodeID {
    fileprivate init(from reader: inout ByteReader) throws(DecodingFailure) { self.init(try reader.read(UInt32.self)) }
}

extension Hello {
    fileprivate init(from reader: inout ByteReader, version: ProtocolVersion) throws(DecodingFailure) {
        incarnation = try reader.read()
        let representative = try NodeID(from: &reader)
        joined = RingID(representative: representative, sequence: try reader.read())
        isController = try reader.readFlag()
        name = try reader.readText()
        processors = try reader.read()
        attributes = try reader.readList { (reader) throws(DecodingFailure) in
            try AttributeStore.Entry(from: &reader)
        }
        let hasState = try reader.readFlag()
        let isStandby = try reader.readFlag()
        startsInStandby = hasState ? isStandby : nil
        _ = try reader.readList { (reader) throws(DecodingFailure) in try reader.readElement() }
        notes = try reader.readList { (reader) throws(DecodingFailure) in try AttributeNotes.Note(from: &reader) }
        registered = try reader.readList { (reader) throws(DecodingFailure) in try reader.readElement() }
        fencing.operations = try reader.readList { (reader) throws(DecodingFailure) in
            try FencingOperation(from: &reader)
        }
        // This list names the absent nodes, of which the holdings say more.
        _ = try reader.readList { (reader) throws(DecodingFailure) in
            _ = try reader.readText()
            if try reader.readFlag() { _ = try reader.read(UInt64.self) }
            _ = try reader.readFlag()
        }
        fencing.messages = try reader.readList { (reader) throws(DecodingFailure) in
            try ManagerMessage.readFencing(from: &reader, version: version)
        }
        proofs = try reader.readList { (reader) throws(DecodingFailure) in
            FailureDetection.Proof(node: try NodeID(from: &reader), text: try reader.readText())
        }
        remoteAttributes = try reader.readList { (reader) throws(DecodingFailure) in
            try AttributeStore.RemoteEntry(from: &reader)
        }
        witnessProblem = try reader.readOptionalText()
        details = try reader.readFlag() ? try FencingMember.Details(from: &reader) : nil
        fencing.holdings = try reader.readList { (reader) throws(DecodingFailure) in try Holding(from: &reader) }
        fencing.history = try reader.readList { (reader) throws(DecodingFailure) in
            var outcome = try FencingOutcome(from: &reader)
            (outcome.wasTargetGone, outcome.isFencingTest) = (try reader.readFlag(), try reader.readFlag())
            return outcome
        }
        actions = try reader.readList { (reader) throws(DecodingFailure) in
            InFlightActions.Entry(try ActionRequest(from: &reader), from: try NodeID(from: &reader))
        }
        crashReport = try reader.readOptionalText()
        if crashReport != nil { downNodes = try reader.readText() }
    }
}

extension OperationKey {
    fileprivate init(from reader: inout ByteReader) throws(DecodingFailure) {
        let resource = try reader.readText()
        let operation = try reader.readText()
        self.init(resource: resource, operation: operation, interval: try reader.readDuration())
    }
}

extension ActionRequest {
    fileprivate init(from reader: inout ByteReader) throws(DecodingFailure) {
        node = try NodeID(from: &reader)
        remote = try reader.readOptionalText()
        transition = try reader.read()
        action = try reader.read()
        let resource = try reader.readText()
        let standardName = try reader.readText()
        guard let standard = AgentStandard(rawValue: standardName) else {
            throw reader.failure("unknown agent standard \"\(standardName)\"")
        }
        let provider = try reader.readText()
        let agent = AgentReference(standard, provider: provider.isEmpty ? nil : provider, try reader.readText())
        let operation = try reader.readText()
        let transitionKey = try reader.readText()
        let attributes = try reader.readList { (reader) throws(DecodingFailure) in
            let name = try reader.readText()
            return XMLElement.Attribute(name, try reader.readText())
        }
        request = OperationRequest(
            resource: resource, agent: agent, operation: operation, attributes: attributes,
            transitionKey: transitionKey)
        cancels = try reader.readFlag() ? try OperationKey(from: &reader) : nil
        request.shutdownLock = try reader.readFlag() ? try reader.read() : nil
    }
}

extension ActionReport {
    fileprivate init(from reader: inout ByteReader) throws(DecodingFailure) {
        node = try NodeID(from: &reader)
        remote = try reader.readOptionalText()
        transitionKey = try reader.readText()
        key = try OperationKey(from: &reader)
        let number = try reader.read(Int32.self)
        guard let status = ExecutionStatus(rawValue: number) else {
            throw reader.failure("unknown execution status \(number)")
        }
        self.status = status
        code = ResultCode(rawValue: try reader.read())
        expectedCode = ResultCode(rawValue: try reader.read())
        exitReason = try reader.readText()
        ignoresFailure = try reader.readFlag()
        isCancellation = try reader.readFlag()
        isCounted = try reader.readFlag()
    }
}

extension ActivityAnnouncement {
    fileprivate init(from reader: inout ByteReader) throws(DecodingFailure) {
        let form = try reader.read(UInt8.self)
        switch form {
        case 0: activity = .idle
        case 1: activity = .computing
        case 2:
            var numbers: [Int] = []
            for _ in 0..<3 { numbers.append(Int(clamping: try reader.read(Int64.self))) }
            activity = .transition(id: numbers[0], completed: numbers[1], actions: numbers[2])
        default: throw reader.failure("unknown activity \(form)")
        }
        let adminEpoch = try reader.read(UInt32.self)
        let epoch = try reader.read(UInt32.self)
        version = CIBVersion(adminEpoch: adminEpoch, epoch: epoch, updates: try reader.read())
        requestCount = try reader.read()
    }
}
