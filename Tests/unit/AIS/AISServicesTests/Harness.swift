import Basics
import Testing

@testable import AISServices

/// One field of a request or reply body.
enum Field {
    case flag(Bool)
    case u8(UInt8)
    case u32(UInt32)
    case u64(UInt64)
    case time(Int64)
    case text(String)
    case data([UInt8])
    case attributes(CheckpointAttributes)

    static func encode(_ fields: [Field]) -> [UInt8] {
        var writer = ByteWriter()
        for field in fields {
            switch field {
            case .flag(let value): writer.write(value)
            case .u8(let value): writer.write(value)
            case .u32(let value): writer.write(value)
            case .u64(let value): writer.write(value)
            case .time(let value): writer.write(value)
            case .text(let value): writer.write(value)
            case .data(let value): writer.writeBytes(value)
            case .attributes(let value): value.write(to: &writer)
            }
        }
        return writer.bytes
    }
}

let alice = SessionID(node: NodeID(1), number: 1, processID: 10)
let bob = SessionID(node: NodeID(2), number: 1, processID: 20)
let second: Int64 = 1_000_000_000

extension CheckpointAttributes {
    static let small = CheckpointAttributes(
        checkpointSize: 10, retention: 0, maxSections: 3, maxSectionSize: 16, maxSectionIDSize: 4)
}

/// Runs a service with a simulated clock.
final class Harness {
    private(set) var service: CheckpointService
    private(set) var now: Int64
    /// The frames from the last step.
    private(set) var outputs: [ServiceContext.Output] = []
    var wallTimeOffset = 1000 * second

    init(_ service: CheckpointService = CheckpointService(), now: Int64 = 0) {
        self.service = service
        self.now = now
    }

    var wallTime: Int64 { now + wallTimeOffset }
    var snapshot: [UInt8] { ByteWriter.bytes(service.write(to:)) }
    var replyBody: [UInt8]? { outputs.last?.frame.body }
    var callbacks: [ServiceContext.Output] { outputs.filter { $0.frame.kind == .callback } }

    /// Sends a request, and returns the error in its reply.
    func send(_ operation: UInt16, body: [UInt8], from session: SessionID) -> AISError? {
        step { $0.answer(ServiceRequest(caller: ClientKey(session, 1), operation: operation, body: body), in: &$1) }
        let replies = outputs.filter { $0.frame.kind == .reply }
        #expect(replies.map(\.session) == [session])
        return replies.first?.frame.error
    }

    func call(_ operation: CheckpointOperation, _ fields: Field..., from session: SessionID = alice) -> AISError? {
        send(operation.rawValue, body: Field.encode(fields), from: session)
    }

    /// Opens a checkpoint for reading and writing, and creates it if necessary.
    func open(
        _ name: String = "c", as handle: UInt64 = 1, _ attributes: CheckpointAttributes = .small,
        from session: SessionID = alice
    ) -> AISError? {
        call(.open, .u64(handle), .text(name), .u32(7), .flag(true), .attributes(attributes), from: session)
    }

    func create(_ id: String, _ data: String = "", expiring time: Int64 = .max) -> AISError? {
        call(.createSection, .u64(1), .flag(false), .text(id), .time(time), .text(data))
    }

    func get(_ id: String, in name: String = "c") -> String? {
        guard call(.get, .text(name), .text(id)) == nil, let body = replyBody else { return nil }
        return String(decoding: body.dropFirst(4), as: UTF8.self)
    }

    func advance(by nanoseconds: Int64) {
        now += nanoseconds
        step { $0.expire(in: &$1) }
    }

    func end(_ sessions: Set<SessionID>) { step { $0.sessionsEnded(sessions, in: &$1) } }

    func restored() throws -> Harness {
        var reader = ByteReader(snapshot[...])
        let service = try CheckpointService(from: &reader)
        try reader.expectEnd()
        return Harness(service, now: now)
    }

    private func step(_ action: (inout CheckpointService, inout ServiceContext) -> Void) {
        var context = ServiceContext(localNode: nil, now: Instant(nanoseconds: now), wallTime: wallTime)
        action(&service, &context)
        outputs = context.outputs
    }
}
