internal import Basics

/// A message between the daemon and one of its worker processes.
///
/// Wire format: content length (4 bytes), kind (1 byte), request number (8 bytes), content. Integers are little-endian.
struct WorkerFrame: Equatable {
    enum Kind: UInt8 {
        /// A request to run the scheduler. It contains the time (8 bytes of seconds, 4 bytes of nanoseconds), then the
        /// diff against the `WorkerCIBCopy`.
        case compute = 1
        /// The reply after a successful run. It contains a `ComputedSchedule` as XML.
        case computed = 2
        /// The reply after a failed run. It contains an error message.
        case failed = 3
        /// A request for one attempt of a health check: the timeout in milliseconds (4 bytes), then the URL.
        case check = 4
        /// The reply after an attempt. It contains the problem, or nothing if the check has passed.
        case checked = 5
        /// The reply after an attempt that may have failed only because the worker was not running.
        case interrupted = 6
    }

    static let headerLength = 13
    /// The maximum size of a frame's content, in bytes. A larger frame is a protocol error.
    static let contentLimit = 512 << 20

    var kind: Kind
    var number: UInt64
    var content: [UInt8]

    var bytes: [UInt8] {
        precondition(content.count <= Self.contentLimit, "the frame content exceeds its size limit")
        var header = ByteWriter()
        header.write(UInt32(content.count))
        header.write(kind.rawValue)
        header.write(number)
        return header.bytes + content
    }
}

/// Reassembles frames from a byte stream.
struct WorkerFrameReader {
    private var received: [UInt8] = []

    mutating func append(_ bytes: some Collection<UInt8>) { received.append(contentsOf: bytes) }

    /// Returns the next complete frame, if there is one.
    ///
    /// - Throws: if the peer violates the protocol.
    mutating func next() throws(DecodingFailure) -> WorkerFrame? {
        guard received.count >= WorkerFrame.headerLength else { return nil }
        var header = ByteReader(received[...])
        let length = Int(try header.read(UInt32.self))
        guard length <= WorkerFrame.contentLimit else {
            throw header.failure("a frame of \(length) bytes is too large")
        }
        let code = try header.read(UInt8.self)
        guard let kind = WorkerFrame.Kind(rawValue: code) else { throw header.failure("unknown frame kind \(code)") }
        let number = try header.read(UInt64.self)
        let end = WorkerFrame.headerLength + length
        guard received.count >= end else { return nil }
        let frame = WorkerFrame(kind: kind, number: number, content: Array(received[WorkerFrame.headerLength..<end]))
        received.removeFirst(end)
        return frame
    }
}
