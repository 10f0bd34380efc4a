internal import ClusterTypes

/// What passes between daemon and scheduler worker: a kind, the number of the request, and a content.
///
/// On the pipe: the length of the content (4 bytes), the kind (1 byte), the number (8 bytes), the content; integers are
/// little-endian.
struct WorkerFrame: Equatable {
    enum Kind: UInt8 {
        /// Content: time (8 bytes of seconds, 4 bytes of nanoseconds), then how the CIB differs from the `WorkerCopy`.
        case compute = 1
        /// Content: a `ComputedSchedule` as XML.
        case computed = 2
        /// Content: a reason in words.
        case failed = 3
    }

    static let headerLength = 13
    /// A larger content is a broken peer.
    static let contentLimit = 512 << 20

    var kind: Kind
    var number: UInt64
    var content: [UInt8]

    var bytes: [UInt8] {
        precondition(content.count <= Self.contentLimit, "documents are limited to half of this when they are read")
        var header = ByteWriter()
        header.write(UInt32(content.count))
        header.write(kind.rawValue)
        header.write(number)
        return header.bytes + content
    }
}

/// Puts frames together from the pieces that arrive.
struct WorkerFrameReader {
    private var received: [UInt8] = []

    mutating func append(_ bytes: some Collection<UInt8>) { received.append(contentsOf: bytes) }

    /// The next complete frame, if there is one.
    ///
    /// - Throws: when the peer does not speak our language.
    mutating func next() throws(DecodingFailure) -> WorkerFrame? {
        guard received.count >= WorkerFrame.headerLength else { return nil }
        var header = ByteReader(received[...])
        let length = Int(try header.read(UInt32.self))
        guard length <= WorkerFrame.contentLimit else { throw header.failure("a frame of \(length) bytes") }
        let code = try header.read(UInt8.self)
        guard let kind = WorkerFrame.Kind(rawValue: code) else { throw header.failure("a frame of kind \(code)") }
        let number = try header.read(UInt64.self)
        let end = WorkerFrame.headerLength + length
        guard received.count >= end else { return nil }
        let frame = WorkerFrame(kind: kind, number: number, content: Array(received[WorkerFrame.headerLength..<end]))
        received.removeFirst(end)
        return frame
    }
}
