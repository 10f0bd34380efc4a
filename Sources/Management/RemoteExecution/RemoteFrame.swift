/// How a message travels to and from a remote node's daemon: a header of 40 bytes, then XML text that ends with a zero byte.
///
/// - Source: what Pacemaker 2.1.5 sends and takes. Numbers have the byte order of their sender, which the first one tells.
package enum RemoteFrame {
    static let headerLength = 40
    /// The first number of every header.
    private static let mark: UInt32 = 0xBADA_DBBD
    private static let version: UInt32 = 1

    /// The most that one TLS record holds.
    private static let recordLimit = 16 << 10

    /// The TLS records of a message. The daemon takes a header only from a record of its own: of one that holds more it sees the rest
    /// when something else comes.
    ///
    /// - Parameter number: counts the messages of a connection.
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

    /// What a header says about the message behind it.
    struct Header: Equatable {
        /// Header and message.
        var total: Int
        /// Where the message begins.
        var offset: Int
        /// The length of a compressed message; 0 for plain text.
        var compressed: Int
        var uncompressed: Int

        /// - Parameter bytes: at least `headerLength` of them.
        init(_ bytes: ArraySlice<UInt8>) throws(RemoteFrameFailure) {
            func number(at position: Int) -> UInt32 {
                bytes.dropFirst(position).prefix(4).reversed().reduce(0) { $0 << 8 | UInt32($1) }
            }
            let isSwapped = number(at: 0) == mark.byteSwapped
            guard isSwapped || number(at: 0) == mark else {
                throw RemoteFrameFailure("what came is no message of a Pacemaker Remote daemon")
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
                    "a message of \(max(total, uncompressed)) bytes came, at most \(RemoteFrameReader.limit) are read")
            }
            guard offset >= headerLength, offset + (compressed > 0 ? compressed : uncompressed) <= total else {
                throw RemoteFrameFailure("the lengths in a message's header contradict each other")
            }
        }
    }
}

/// Why bytes that came are no message.
package struct RemoteFrameFailure: Error, Sendable, Equatable, CustomStringConvertible {
    package var description: String
    init(_ description: String) { self.description = description }
}

/// Puts messages together from the bytes of a connection; trusts none of them.
package struct RemoteFrameReader: Sendable {
    /// Bytes of a message.
    package static let limit = 16 << 20

    package struct Payload: Sendable, Equatable {
        package var bytes: [UInt8]
        /// The length of the text when it is compressed (bzip2); `nil` for plain text.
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

    /// The next complete message, without the zero byte at its end; `nil` until more bytes have come.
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
