/// The framing of Pacemaker Remote messages: a 40-byte header followed by NUL-terminated XML.
///
/// - Source: The messages of Pacemaker 2.1.5. Numbers are in the sender's byte order, which the first field reveals.
package enum RemoteFrame {
    static let headerLength = 40
    /// The magic number at the start of every header.
    private static let mark: UInt32 = 0xBADA_DBBD
    private static let version: UInt32 = 1

    /// The maximum size of a TLS record.
    private static let recordLimit = 16 << 10

    /// Frames a message and splits it into TLS records. The header is sent in a record of its own: if the payload
    /// shared that record, the remote daemon would not notice it until more data arrived.
    ///
    /// - Parameter number: The message's sequence number on the connection.
    package static func records(of text: [UInt8], number: UInt64) -> [[UInt8]] {
        let length = UInt32(clamping: text.count + 1)
        var header: [UInt8] = []
        func append(_ value: some FixedWidthInteger) {
            withUnsafeBytes(of: value.littleEndian) { header.append(contentsOf: $0) }
        }
        append(mark)
        append(version)
        append(number)
        append(UInt64(0))
        append(UInt32(headerLength).addingReportingOverflow(length).partialValue)
        append(UInt32(headerLength))
        append(UInt32(0))
        append(length)
        let message = text + [0]
        let pieces = stride(from: 0, to: message.count, by: recordLimit).map { start in
            Array(message[start..<min(start + recordLimit, message.count)])
        }
        return [header] + pieces
    }

    /// A parsed message header.
    struct Header: Equatable {
        /// The combined length of header and payload.
        var total: Int
        /// The offset of the payload.
        var offset: Int
        /// The length of the compressed payload, or 0 if it is not compressed.
        var compressed: Int
        var uncompressed: Int

        /// Parses a header from the start of `bytes`, which must contain at least `headerLength` bytes.
        init(_ bytes: ArraySlice<UInt8>) throws(RemoteFrameFailure) {
            func number(at position: Int) -> UInt32 {
                bytes.dropFirst(position).prefix(4).reversed().reduce(0) { $0 << 8 | UInt32($1) }
            }
            let isSwapped = number(at: 0) == mark.byteSwapped
            guard isSwapped || number(at: 0) == mark else {
                throw RemoteFrameFailure("the data is not a Pacemaker Remote message")
            }
            func size(at position: Int) -> Int {
                Int(isSwapped ? number(at: position).byteSwapped : number(at: position))
            }
            total = size(at: 24)
            offset = size(at: 28)
            compressed = size(at: 32)
            uncompressed = size(at: 36)
            guard total <= RemoteFrameReader.limit, uncompressed <= RemoteFrameReader.limit else {
                throw RemoteFrameFailure(
                    "a message of \(max(total, uncompressed)) bytes exceeds the limit of \(RemoteFrameReader.limit) bytes"
                )
            }
            guard offset >= headerLength, offset + (compressed > 0 ? compressed : uncompressed) <= total else {
                throw RemoteFrameFailure("the lengths in a message header are inconsistent")
            }
        }
    }
}

/// An error for received data that is not a valid message.
package struct RemoteFrameFailure: Error, Sendable, Equatable, CustomStringConvertible {
    package var description: String
    init(_ description: String) { self.description = description }
}

/// Reassembles messages from the untrusted bytes of a connection.
package struct RemoteFrameReader: Sendable {
    /// The maximum message size in bytes.
    package static let limit = 16 << 20

    package struct Payload: Sendable, Equatable {
        package var bytes: [UInt8]
        /// The uncompressed length if the payload is compressed with bzip2, and otherwise `nil`.
        package var uncompressedLength: Int?
    }

    private var buffer: [UInt8] = []
    private var start = 0

    package init() {}

    package mutating func append(_ bytes: some Sequence<UInt8>) {
        if start > 0, start == buffer.count {
            buffer.removeAll(keepingCapacity: buffer.capacity < 1 << 20)
            start = 0
        }
        buffer.append(contentsOf: bytes)
    }

    /// Returns the next complete message without its terminating NUL, or `nil` if more data is needed.
    package mutating func next() throws(RemoteFrameFailure) -> Payload? {
        guard buffer.count - start >= RemoteFrame.headerLength else { return nil }
        let header = try RemoteFrame.Header(buffer[start...])
        guard buffer.count - start >= header.total else { return nil }
        let isCompressed = header.compressed > 0
        let begin = start + header.offset
        var bytes = Array(buffer[begin..<begin + (isCompressed ? header.compressed : header.uncompressed)])
        start += header.total
        if start > 1 << 20 {
            buffer.removeFirst(start)
            start = 0
        }
        if isCompressed { return Payload(bytes: bytes, uncompressedLength: header.uncompressed) }
        while bytes.last == 0 { bytes.removeLast() }
        return Payload(bytes: bytes)
    }
}
