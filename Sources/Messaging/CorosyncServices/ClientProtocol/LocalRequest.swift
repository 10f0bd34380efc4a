package import Messaging

/// One undecoded request from a client: a 16-byte `struct qb_ipc_request_header`, followed by the request's arguments.
///
/// Fields are in host byte order, aligned like the C structures in Corosync's ipc_….h.
package struct LocalRequest: Sendable, Equatable {
    /// The size of the request header, in bytes. It contains the request type and the request size, 8 bytes each.
    package static let headerSize = 16

    /// The whole request as it was sent.
    package let bytes: ArraySlice<UInt8>
    /// The request type. Each service has its own numbering.
    package let function: UInt32

    /// Wraps the bytes of a request. Returns `nil` if they are shorter than a header.
    ///
    /// The size in the header is not trusted; only the number of bytes received counts.
    package init?(_ bytes: ArraySlice<UInt8>) {
        guard let function = Self.function(of: bytes) else { return nil }
        self.bytes = bytes
        self.function = function
    }

    /// Returns the request type from a request's header, or `nil` if the bytes are shorter than a header.
    static func function(of bytes: ArraySlice<UInt8>) -> UInt32? {
        guard bytes.count >= headerSize else { return nil }
        return bytes.withUnsafeBytes { UInt32(littleEndian: $0.loadUnaligned(as: UInt32.self)) }
    }

    /// Returns a reader for the bytes after `offset`. Alignment is relative to `offset`, which must be a multiple of 8.
    package func body(after offset: Int = Self.headerSize) -> WireReader {
        WireReader(bytes.dropFirst(offset), isSwapped: false)
    }
}

/// The 24-byte header of every response and event (`struct qb_ipc_response_header`): message type, size and error code.
package enum ResponseHeader {
    package static let size = 24
    /// The byte offset of the message size within the header.
    static let sizeField = 8

    /// Returns a writer that contains the header for a message of type `function`, ready for a body of `bodySize`
    /// bytes.
    package static func begin(_ function: UInt32, _ error: ServiceError = .ok, bodySize: Int) -> WireWriter {
        var writer = WireWriter(capacity: size + bodySize)
        writer.padded(function)
        writer.padded(UInt32(clamping: size + bodySize))
        writer.padded(error.rawValue)
        return writer
    }

    /// Returns a response that contains only a status code.
    package static func status(_ function: UInt32, _ error: ServiceError) -> [UInt8] {
        begin(function, error, bodySize: 0).bytes
    }

    /// Returns the response to a request that is malformed or of an unknown type.
    package static func failure(_ error: ServiceError) -> [UInt8] { status(0, error) }
}

/// A status code of the Corosync client API: `cs_error_t` in corotypes.h.
package enum ServiceError: UInt32, Sendable, Error {
    case ok = 1
    case library = 2
    case version = 3
    case initialization = 4
    case timeout = 5
    case tryAgain = 6
    case invalidParameter = 7
    case noMemory = 8
    case badHandle = 9
    case busy = 10
    case access = 11
    case notExist = 12
    case nameTooLong = 13
    case exist = 14
    case noSpace = 15
    case interrupt = 16
    case nameNotFound = 17
    case noResources = 18
    case notSupported = 19
    case badOperation = 20
    case failedOperation = 21
    case messageError = 22
    case queueFull = 23
    case queueNotAvailable = 24
    case badFlags = 25
    case tooBig = 26
    case noSections = 27
    case contextNotFound = 28
    case tooManyGroups = 30
    case security = 100
}
