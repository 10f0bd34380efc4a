import AISServices
import Basics

/// Drives a `LockService`, and keeps what it sends. The ID of a lock request is also its lock ID.
struct LockFixture {
    var service = LockService()
    var mayGrant = true
    private(set) var now: Int64 = 0
    private(set) var token: UInt64 = 0
    private(set) var outputs: [ServiceContext.Output] = []
    private var lastID: UInt64 = 1_000_000

    mutating func step(_ action: (inout LockService, inout ServiceContext) -> Void) {
        token += 1
        var context = ServiceContext(localNode: nil, now: Instant(nanoseconds: now), token: token, mayGrant: mayGrant)
        action(&service, &context)
        outputs += context.outputs
    }

    mutating func takeOutputs() -> [ServiceContext.Output] {
        defer { outputs = [] }
        return outputs
    }

    /// Sends a request, and returns its reply if that comes at once.
    @discardableResult
    mutating func send(
        _ operation: LockOperation, from session: SessionID, id: UInt64? = nil, _ body: (inout ByteWriter) -> Void
    ) -> ServerFrame? {
        lastID += 1
        let caller = ClientKey(session, id ?? lastID)
        let request = ServiceRequest(caller: caller, operation: operation.rawValue, body: ByteWriter.bytes(body))
        let start = outputs.count
        step { $0.answer(request, in: &$1) }
        return outputs[start...].first { $0.session == session && $0.frame.id == caller.id }?.frame
    }

    @discardableResult
    mutating func open(_ name: String, _ session: SessionID, handle: UInt64 = 1, creates: Bool = true) -> AISError? {
        send(.open, from: session) { writer in
            writer.write(handle)
            AISName(name).write(to: &writer)
            writer.write(creates)
        }?.error
    }

    /// Sends `close`, `release` or `purge`.
    @discardableResult
    mutating func send(_ operation: LockOperation, _ session: SessionID, _ id: UInt64) -> AISError? {
        send(operation, from: session) { $0.write(id) }?.error
    }

    @discardableResult
    mutating func lock(
        _ session: SessionID, _ id: UInt64, _ mode: LockMode, handle: UInt64 = 1, flags: LockFlags = [],
        timeout: Int64 = .max
    ) -> Outcome {
        let reply = send(.lock, from: session, id: id) { writer in
            writer.write(handle)
            writer.write(id)
            writer.write(mode.rawValue)
            writer.write(flags.rawValue)
            writer.write(id &+ 500)
            writer.write(timeout)
        }
        return Outcome(reply)
    }

    @discardableResult
    mutating func acquire(
        _ session: SessionID, _ id: UInt64, _ mode: LockMode, name: String = "a", noWait: Bool = false,
        timeout: Int64 = .max, label: String = ""
    ) -> Outcome {
        let request = NamedLockRequest(
            name: AISName(name), lockID: id, mode: mode, noWait: noWait, timeout: timeout, label: label)
        return Outcome(send(.acquire, from: session, id: id, request.write))
    }

    mutating func summary(
        _ name: String = "a", by operation: LockOperation = .query, from session: SessionID = .observer
    ) throws -> LockSummary {
        let body = send(operation, from: session, AISName(name).write)?.body ?? []
        var reader = ByteReader(body[...])
        return try LockSummary(from: &reader)
    }

    mutating func end(_ sessions: SessionID...) { step { $0.sessionsEnded(Set(sessions), in: &$1) } }

    mutating func changeCluster(unreachable: Set<NodeID> = []) {
        step { $0.clusterChanged(unreachable: unreachable, in: &$1) }
    }

    mutating func advance(by nanoseconds: Int64) {
        now += nanoseconds
        step { $0.expire(in: &$1) }
    }

    func outcome(_ session: SessionID, _ id: UInt64) -> Outcome {
        Outcome(outputs.last { $0.session == session && $0.frame.id == id }?.frame)
    }

    func callbacks(_ code: LockCallback, to session: SessionID) -> [ServerFrame] {
        outputs.filter { $0.session == session }.map(\.frame).filter {
            $0.kind == .callback && $0.code == code.rawValue
        }
    }

    var encoded: [UInt8] { ByteWriter.bytes(service.write) }
    var isEmpty: Bool { encoded == ByteWriter.bytes(LockService().write) && service.nextDeadline == nil }
}

/// What has become of a lock request.
enum Outcome: Equatable {
    case waiting
    case status(LockStatus)
    case failed(AISError)

    static let granted = Outcome.status(.granted)

    init(_ reply: ServerFrame?) {
        guard let reply else {
            self = .waiting
            return
        }
        self = reply.result.map { .status($0.status) } ?? .failed(reply.error ?? .library)
    }
}

extension ServerFrame {
    var result: LockResult? {
        var reader = ByteReader(body[...])
        return error == nil ? try? LockResult(from: &reader) : nil
    }
}

extension SessionID {
    static let first = SessionID(node: NodeID(1), number: 1, processID: 11)
    static let second = SessionID(node: NodeID(2), number: 1, processID: 22)
    static let third = SessionID(node: NodeID(3), number: 1, processID: 33)
    static let observer = SessionID(node: NodeID(1), number: 99)
}
