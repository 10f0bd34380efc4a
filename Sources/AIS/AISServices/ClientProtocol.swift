package import Basics

// The frames that applications exchange with their local daemon. Libraries/common/client.h is the C counterpart, and
// docs/development/ais-design.md describes the format.

/// The service that a request is addressed to.
package enum ServiceKind: UInt8, Sendable, CaseIterable, Comparable {
    /// Requests about the session itself; see ``SessionOperation``.
    case session = 0
    case membership, checkpoints, events, locks, queues, components, protectionGroups

    package static func < (left: ServiceKind, right: ServiceKind) -> Bool { left.rawValue < right.rawValue }
}

/// The operations of `ServiceKind.session`.
package enum SessionOperation: UInt16, Sendable {
    /// The first request of every session. The body is the client protocol version (2 bytes) and a flag (1 byte) that is
    /// set if the client handles `ServerFrame.Kind.revocation`. The reply is the local node's ID (4 bytes), its name,
    /// and the session's marker (a string).
    ///
    /// The client binds its socket to the marker as an abstract address. If the connection breaks, the session keeps its
    /// locks until that address disappears, which shows that the client has noticed or has exited.
    case hello = 1
    /// Releases everything that the session holds. The reply is empty, and no other request may follow.
    case finalize
    /// Describes this node's copy of the state. It also works while the services are unavailable. The body is a
    /// `ServiceKind` (1 byte), where `.session` selects the status of the services as a whole. The reply is JSON text.
    case report

    package static let clientProtocolVersion: UInt16 = 1
}

/// A request from a client.
package struct ClientFrame: Sendable, Equatable {
    /// The size in bytes of the header of both client and server frames, including the 4-byte length at its start.
    package static let headerSize = 16
    /// The largest body of a client frame, in bytes. Services keep their replies within this limit too.
    package static let bodyLimit = 8 << 20

    /// The ID that the reply will have. If it is 0, no reply is sent.
    package var id: UInt64
    package var service: ServiceKind
    /// Whether the request waits while the services are unavailable, instead of failing with `AISError.tryAgain`.
    package var waitsForService: Bool
    package var operation: UInt16
    package var body: [UInt8]

    package init(id: UInt64, service: ServiceKind, operation: UInt16, waitsForService: Bool = false, body: [UInt8]) {
        self.id = id
        self.service = service
        self.waitsForService = waitsForService
        self.operation = operation
        self.body = body
    }

    package init(from reader: inout ByteReader) throws(DecodingFailure) {
        let size = try reader.read(UInt32.self)
        id = try reader.read()
        guard let service = ServiceKind(rawValue: try reader.read()) else { throw reader.failure("unknown service") }
        self.service = service
        waitsForService = try reader.readFlag()
        operation = try reader.read()
        body = try reader.readBody(size)
    }

    package func write(to writer: inout ByteWriter) {
        writer.write(UInt32(clamping: body.count))
        writer.write(id)
        writer.write(service.rawValue)
        writer.write(waitsForService)
        writer.write(operation)
        writer.append(body)
    }

    /// Returns the total size of the client or server frame at the start of `bytes`, or `nil` if the length field is
    /// incomplete.
    package static func size(ofFirstIn bytes: ArraySlice<UInt8>) -> Int? {
        var reader = ByteReader(bytes)
        return (reader.integer(isBigEndian: false) as UInt32?).map { headerSize + Int($0) }
    }
}

/// A reply or an unsolicited message from the daemon.
package struct ServerFrame: Sendable, Equatable {
    package enum Kind: UInt8, Sendable {
        /// The answer to the request with the same `id`. `code` is an `SaAisErrorT`. If the code is `AISError.tryAgain`
        /// and the body is not empty, the body is a string that explains why the services are unavailable.
        case reply
        /// A notification. The service defines `code` and the body.
        case callback
        /// Droppable callbacks were discarded at this point, because the client was not reading them.
        case overflow
        /// The client must stop using its locks and then disconnect. The body is a string with the reason.
        case revocation
    }

    package var id: UInt64
    package var kind: Kind
    /// Whether the daemon may discard this frame if the client is not reading.
    package var isDroppable: Bool
    package var code: UInt16
    package var body: [UInt8]

    package init(_ kind: Kind, id: UInt64 = 0, code: UInt16 = 0, isDroppable: Bool = false, body: [UInt8] = []) {
        self.id = id
        self.kind = kind
        self.isDroppable = isDroppable
        self.code = code
        self.body = body
    }

    package init(from reader: inout ByteReader) throws(DecodingFailure) {
        let size = try reader.read(UInt32.self)
        id = try reader.read()
        guard let kind = Kind(rawValue: try reader.read()) else { throw reader.failure("unknown frame type") }
        self.kind = kind
        isDroppable = try reader.readFlag()
        code = try reader.read()
        body = try reader.readBody(size)
    }

    package func write(to writer: inout ByteWriter) {
        writer.write(UInt32(clamping: body.count))
        writer.write(id)
        writer.write(kind.rawValue)
        writer.write(isDroppable)
        writer.write(code)
        writer.append(body)
    }

    /// The error that a reply reports, or `nil` if the request succeeded.
    package var error: AISError? { code == AISError.successCode ? nil : AISError(rawValue: code) ?? .library }
}

extension ByteReader {
    fileprivate mutating func readBody(_ size: UInt32) throws(DecodingFailure) -> [UInt8] {
        guard let body = take(Int(size)) else { throw failure("the frame is shorter than its length field says") }
        return Array(body)
    }
}

extension ByteWriter {
    /// Returns the bytes that `fill` writes.
    package static func bytes(_ fill: (inout ByteWriter) -> Void) -> [UInt8] {
        var writer = ByteWriter()
        fill(&writer)
        return writer.bytes
    }
}
