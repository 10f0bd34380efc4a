internal import Basics

/// A request whose arguments are being read.
struct Call {
    let caller: ClientKey
    var reader: ByteReader

    /// Reads a handle. It is combined with the caller's session, so no client can use another client's handles.
    mutating func readHandle() throws(DecodingFailure) -> ClientKey { ClientKey(caller.session, try reader.read()) }

    mutating func readName() throws(DecodingFailure) -> AISName { try AISName(from: &reader) }

    mutating func readAttributes() throws -> CheckpointAttributes {
        guard let attributes = try CheckpointAttributes(from: &reader) else { throw AISError.invalidParameter }
        return attributes
    }

    /// Reads the elements of a read or write request.
    mutating func readVector<Element>(_ element: (inout ByteReader) throws -> Element) throws -> [Element] {
        let count = try reader.readCount(eachAtLeast: 1)
        guard count <= CheckpointLimits.vectorLength else { throw AISError.noResources }
        return try (0..<count).map { _ in try element(&reader) }
    }
}
