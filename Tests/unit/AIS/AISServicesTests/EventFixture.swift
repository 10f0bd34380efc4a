import AISServices
import Basics
import JSONText

/// A request of the event service, encoded as the C library does it.
struct EventCall {
    var operation: UInt16
    var body: [UInt8]

    init(_ operation: EventOperation, _ fill: (inout ByteWriter) -> Void) {
        self.operation = operation.rawValue
        body = ByteWriter.bytes(fill)
    }

    static func open(_ handle: UInt64, _ name: String = "channel", flags: UInt8 = 7) -> EventCall {
        EventCall(.open) {
            $0.write(handle)
            $0.write(flags)
            $0.write(name)
        }
    }

    static func close(_ handle: UInt64) -> EventCall { EventCall(.close) { $0.write(handle) } }

    static func unlink(_ name: String = "channel") -> EventCall { EventCall(.unlink) { $0.write(name) } }

    static func publish(
        _ handle: UInt64, _ patterns: [String] = [], priority: UInt8 = 3, retention: Int64 = 0, size: Int = 1
    ) -> EventCall {
        EventCall(.publish) {
            $0.write(handle)
            $0.write(priority)
            $0.write(retention)
            $0.write("publisher")
            $0.writeList(patterns) { $0.write($1) }
            $0.writeBytes([UInt8](repeating: 7, count: size))
        }
    }

    static func subscribe(
        _ handle: UInt64, _ id: UInt32, _ filters: [(type: UInt32, text: String)] = [], skipsExtra: Bool = false
    ) -> EventCall {
        EventCall(.subscribe) {
            $0.write(handle)
            $0.write(id)
            $0.write(skipsExtra)
            $0.writeList(filters) { writer, filter in
                writer.write(filter.type)
                writer.write(filter.text)
            }
        }
    }

    static func unsubscribe(_ handle: UInt64, _ id: UInt32) -> EventCall {
        EventCall(.unsubscribe) {
            $0.write(handle)
            $0.write(id)
        }
    }

    static func clear(_ handle: UInt64, _ event: UInt64) -> EventCall {
        EventCall(.clearRetention) {
            $0.write(handle)
            $0.write(event)
        }
    }
}

/// An event service with a clock, and the frames that its last request produced.
final class EventFixture {
    struct Delivery: Equatable {
        var client: UInt64 = 1
        var handle: UInt64 = 1
        var subscriptions: [UInt32]
        var event: UInt64
    }

    var service = EventService()
    var now: Int64 = 0
    private(set) var outputs: [ServiceContext.Output] = []

    static func session(_ client: UInt64) -> SessionID {
        SessionID(node: NodeID(UInt32(client % 2) + 1), number: client)
    }

    /// Returns the error, or `nil` if the request succeeded.
    @discardableResult
    func send(_ call: EventCall, from client: UInt64 = 1) -> AISError? {
        let caller = ClientKey(Self.session(client), 1)
        let request = ServiceRequest(caller: caller, operation: call.operation, body: call.body)
        run { $0.answer(request, in: &$1) }
        return outputs.last?.frame.error
    }

    func end(_ clients: [UInt64]) { run { $0.sessionsEnded(Set(clients.map(Self.session)), in: &$1) } }

    func advance(by nanoseconds: Int64) {
        now += nanoseconds
        run { $0.expire(in: &$1) }
    }

    private func run(_ step: (inout EventService, inout ServiceContext) -> Void) {
        var context = ServiceContext(localNode: nil, now: Instant(nanoseconds: now), wallTime: now + 5)
        step(&service, &context)
        outputs = context.outputs
    }

    func deliveries() throws -> [Delivery] {
        var all: [Delivery] = []
        for output in outputs where output.frame.kind == .callback {
            var reader = ByteReader(output.frame.body[...])
            let handle: UInt64 = try reader.read()
            let ids: [UInt32] = try (0..<reader.readCount(eachAtLeast: 4)).map { _ in try reader.read() }
            let event: UInt64 = try reader.read()
            all.append(Delivery(client: output.session.number, handle: handle, subscriptions: ids, event: event))
        }
        return all
    }

    var state: [UInt8] { ByteWriter.bytes(service.write) }
    var report: JSON { service.report { "n\($0)" } }

    /// Returns a fixture that has received this one's state, as a joining node does.
    func replica() throws -> EventFixture {
        let copy = EventFixture()
        var reader = ByteReader(state[...])
        copy.service = try EventService(from: &reader)
        try reader.expectEnd()
        copy.now = now
        return copy
    }
}
