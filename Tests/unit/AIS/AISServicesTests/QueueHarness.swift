import AISServices
import Basics
import JSONText

/// Sends requests to a message service, and records its replies and callbacks.
final class QueueHarness {
    static let alpha = SessionID(node: NodeID(1), number: 1)
    static let beta = SessionID(node: NodeID(2), number: 1)
    static let never = Int64.max

    var service = QueueService()
    var mayGrant = true
    private(set) var now = Instant.origin
    private(set) var outputs: [ServiceContext.Output] = []
    private var replies: [UInt64: ServerFrame] = [:]
    private(set) var lastID: UInt64 = 0

    var state: [UInt8] { ByteWriter.bytes { service.write(to: &$0) } }
    var report: JSON { service.report { "node\($0.rawValue)" } }

    func run(_ action: (inout QueueService, inout ServiceContext) -> Void) {
        var context = ServiceContext(localNode: nil, now: now, wallTime: 1000 + now.nanoseconds, mayGrant: mayGrant)
        action(&service, &context)
        outputs += context.outputs
        for output in context.outputs where output.frame.kind == .reply { replies[output.frame.id] = output.frame }
    }

    func advance(_ nanoseconds: Int64) {
        now = Instant(nanoseconds: now.nanoseconds + nanoseconds)
        if let deadline = service.nextDeadline, deadline <= now { run { $0.expire(in: &$1) } }
    }

    func end(_ sessions: Set<SessionID>) { run { $0.sessionsEnded(sessions, in: &$1) } }

    /// Sends a request, and returns the error in its immediate reply.
    @discardableResult func call(
        _ operation: QueueOperation, from session: SessionID = alpha, _ body: (inout ByteWriter) -> Void
    ) -> AISError? {
        lastID += 1
        let request = ServiceRequest(
            caller: ClientKey(session, lastID), operation: operation.rawValue, body: ByteWriter.bytes(body))
        run { $0.answer(request, in: &$1) }
        return replies[lastID]?.error
    }

    /// Sends a request whose body consists of names.
    @discardableResult func call(_ operation: QueueOperation, _ names: String...) -> AISError? {
        call(operation) { writer in for name in names { AISName(name).write(to: &writer) } }
    }

    @discardableResult func open(
        _ name: String = "q", as handle: UInt64 = 1, from session: SessionID = alpha, flags: QueueOpenFlags = .create,
        _ attributes: QueueAttributes = QueueAttributes(isPersistent: true, size: 10)
    ) -> AISError? {
        call(.open, from: session) {
            $0.write(handle)
            AISName(name).write(to: &$0)
            $0.write(flags.rawValue)
            attributes.write(to: &$0)
        }
    }

    @discardableResult func close(_ handle: UInt64 = 1, from session: SessionID = alpha) -> AISError? {
        call(.close, from: session) { $0.write(handle) }
    }

    @discardableResult func send(
        _ text: String, to name: String = "q", priority: UInt8 = 0, from session: SessionID = alpha
    ) -> AISError? {
        call(.send, from: session) {
            AISName(name).write(to: &$0)
            QueueMessage(priority: priority, data: Array(text.utf8)).write(to: &$0)
        }
    }

    /// Starts a `sendReceive` from beta, and returns the ID of the request.
    func ask(_ text: String, to name: String = "q", bufferSize: UInt64 = .max, timeout: Int64 = never) -> UInt64 {
        call(.sendReceive, from: Self.beta) {
            $0.write(bufferSize)
            $0.write(timeout)
            AISName(name).write(to: &$0)
            QueueMessage(data: Array(text.utf8)).write(to: &$0)
        }
        return lastID
    }

    func answer(_ senderID: UInt64, _ text: String) -> AISError? {
        call(.reply) {
            $0.write(senderID)
            QueueMessage(data: Array(text.utf8)).write(to: &$0)
        }
    }

    /// Starts a `receive`, and returns the ID of the request, which is also its ticket.
    func receive(
        _ handle: UInt64 = 1, from session: SessionID = alpha, slot: UInt8 = 0, bufferSize: UInt64 = .max,
        timeout: Int64 = 0
    ) -> UInt64 {
        call(.receive, from: session) {
            $0.write(handle)
            $0.write(slot)
            $0.write(lastID)
            $0.write(bufferSize)
            $0.write(timeout)
        }
        return lastID
    }

    func undo(_ ticket: UInt64) {
        call(.undoReceive) {
            $0.write(UInt64(1))
            $0.write(UInt8(0))
            $0.write(ticket)
        }
    }

    /// Receives all messages that are in a queue.
    func drain(_ handle: UInt64 = 1, from session: SessionID = alpha) -> [String] {
        var texts: [String] = []
        while let message = message(receive(handle, from: session)) { texts.append(message.text) }
        return texts
    }

    @discardableResult func createGroup(_ policy: QueueGroupPolicy, _ name: String = "g") -> AISError? {
        call(.createGroup) {
            AISName(name).write(to: &$0)
            $0.write(policy.rawValue)
        }
    }

    @discardableResult func track(flags: UInt8, from session: SessionID = alpha, bufferSize: UInt32 = 0) -> AISError? {
        call(.track, from: session) {
            AISName("g").write(to: &$0)
            $0.write(flags)
            $0.write(bufferSize)
        }
    }

    func reply(_ id: UInt64) -> ServerFrame? { replies[id] }

    /// Decodes the successful reply to a `receive` or `sendReceive`.
    func message(_ id: UInt64) -> (senderID: UInt64, text: String)? {
        guard let frame = replies[id], frame.error == nil else { return nil }
        var reader = ByteReader(frame.body.dropFirst(8))
        guard let senderID = try? reader.read(UInt64.self), let message = try? QueueMessage(from: &reader) else {
            return nil
        }
        return (senderID, String(decoding: message.data, as: UTF8.self))
    }

    func callbacks(_ callback: QueueCallback, to session: SessionID = alpha) -> [[UInt8]] {
        outputs.filter { $0.session == session && $0.frame.kind == .callback && $0.frame.code == callback.rawValue }
            .map(\.frame.body)
    }
}
