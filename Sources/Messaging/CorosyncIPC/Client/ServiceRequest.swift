package import CorosyncServices
package import Messaging

/// An encoded request to a Corosync service: a `struct qb_ipc_request_header`, followed by the request's arguments.
package struct ServiceRequest: Sendable, Equatable {
    package let bytes: [UInt8]

    /// Encodes a request.
    ///
    /// - Parameters:
    ///   - function: the request type, as numbered in the service's `ipc_….h` header.
    ///   - body: writes the arguments. Fields are aligned as in C, relative to the start of the request.
    package init(_ function: UInt32, _ body: (inout WireWriter) -> Void = { _ in }) {
        var content = WireWriter(capacity: 512)
        body(&content)
        let size = LocalRequest.headerSize + content.count
        var writer = WireWriter(capacity: size)
        writer.padded(function)
        writer.padded(UInt32(clamping: size))
        writer.append(content.bytes)
        bytes = writer.bytes
    }
}

/// A response or an event: a `struct qb_ipc_response_header`, followed by a body.
package struct ServiceResponse: Sendable {
    package let function: UInt32
    package let error: ServiceError
    /// A bounds-checked reader for the body.
    package let body: WireReader

    /// Parses the header of a response or event. Returns `nil` if the bytes are shorter than a header.
    package init?(_ bytes: [UInt8]) {
        var header = WireReader(bytes[...], isSwapped: false)
        guard let function = try? header.uint32(), (try? header.align()) != nil, (try? header.uint64()) != nil,
            let code = try? header.uint32(), (try? header.align()) != nil
        else { return nil }
        self.function = function
        error = ServiceError(rawValue: code) ?? .library
        body = WireReader(bytes.dropFirst(ResponseHeader.size), isSwapped: false)
    }

    /// Decodes the body.
    ///
    /// - Throws: `messageError` if the body is too short.
    package func read<Value>(_ reading: (inout WireReader) throws -> Value) throws(ServiceError) -> Value {
        var reader = body
        do { return try reading(&reader) } catch { throw .messageError }
    }
}
