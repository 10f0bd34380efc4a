/// An incremental parser for the messages on an HTTP/1.1 connection.
///
/// It is strict, to prevent request smuggling: every line must end with CR LF, and ambiguous messages are rejected. The
/// reader cannot be used after a failure.
///
/// - Source: RFC 9112.
package struct HTTPReader<Start: StartLine>: Sendable {
    package enum Part: Sendable, Equatable {
        case head(HTTPHead<Start>)
        /// The next part of the body, at least one byte long.
        case body(ArraySlice<UInt8>)
        /// The message is complete.
        case end
    }

    private enum Stage {
        case startLine
        case fields
        /// Reading a body of known length, of which `rest` bytes are still expected.
        case body(rest: Int)
        case untilClosed
        case chunkSize
        case chunk(rest: Int)
        case chunkEnd
        /// The trailer fields after the last chunk, which are ignored.
        case trailer
        case complete
    }

    private let headLimit: Int
    private let bodyLimit: Int
    private var stage = Stage.startLine
    /// The start line and header fields of the message that is being read.
    private var head: HTTPHead<Start>?
    /// The received bytes. The bytes before `position` have been parsed. The bytes from `position` to `searched` are
    /// known to contain no line ending.
    private var buffer: [UInt8] = []
    private var position = 0
    private var searched = 0
    /// The number of bytes in the text lines (such as header fields) that were read since the current message or chunk
    /// began.
    private var lineBytes = 0
    private var chunkBytes = 0

    /// Creates a reader that rejects oversized messages.
    ///
    /// - Parameters:
    ///   - headLimit: the maximum size of the start line and header fields, in bytes.
    ///   - bodyLimit: the maximum size of the body, in bytes.
    package init(headLimit: Int = 128 << 10, bodyLimit: Int = .max) {
        self.headLimit = headLimit
        self.bodyLimit = bodyLimit
    }

    package mutating func append(_ bytes: ArraySlice<UInt8>) {
        if position > 0 {
            buffer.removeSubrange(..<position)
            searched -= position
            position = 0
        }
        buffer.append(contentsOf: bytes)
    }

    /// Tells the reader that the connection has closed.
    ///
    /// - Returns: true if closing the connection marks the regular end of the current message's body; false if the
    ///   message is truncated or no message was being read.
    package mutating func close() -> Bool {
        guard case .untilClosed = stage else { return false }
        stage = .complete
        return true
    }

    /// Returns the next part, or `nil` if more bytes are needed.
    package mutating func next() throws(HTTPFailure) -> Part? {
        while true {
            switch stage {
            case .startLine:
                guard let line = try takeLine() else { return nil }
                // Some clients send an extra empty line after a body.
                guard !line.isEmpty else { continue }
                head = HTTPHead(try Start(line))
                stage = .fields
            case .fields:
                guard let line = try takeLine() else { return nil }
                if !line.isEmpty { try head?.add(line) } else if let part = try takeHead() { return part }
            case .body(let rest):
                guard let bytes = takeBytes(rest) else { return nil }
                stage = bytes.count < rest ? .body(rest: rest - bytes.count) : .complete
                return .body(bytes)
            case .untilClosed: return takeBytes(.max).map { .body($0) }
            case .chunkSize:
                lineBytes = 0
                guard let line = try takeLine() else { return nil }
                let size = try chunkSize(line)
                stage = size == 0 ? .trailer : .chunk(rest: size)
            case .chunk(let rest):
                guard let bytes = takeBytes(rest) else { return nil }
                stage = bytes.count < rest ? .chunk(rest: rest - bytes.count) : .chunkEnd
                return .body(bytes)
            case .chunkEnd:
                guard let line = try takeLine() else { return nil }
                guard line.isEmpty else { throw .malformed("a chunk is longer than its declared size") }
                stage = .chunkSize
            case .trailer:
                guard let line = try takeLine() else { return nil }
                if line.isEmpty { stage = .complete }
            case .complete:
                stage = .startLine
                (lineBytes, chunkBytes) = (0, 0)
                return .end
            }
        }
    }

    private mutating func takeHead() throws(HTTPFailure) -> Part? {
        guard let head else { return nil }
        switch try head.body() {
        case .none, .length(0): stage = .complete
        case .length(let length):
            guard length <= bodyLimit else { throw tooLarge }
            stage = .body(rest: length)
        case .chunked: stage = .chunkSize
        case .untilClosed: stage = .untilClosed
        }
        self.head = nil
        return .head(head)
    }

    private var tooLarge: HTTPFailure { HTTPFailure(413, "the body has more than \(bodyLimit) bytes") }

    private mutating func chunkSize(_ line: ArraySlice<UInt8>) throws(HTTPFailure) -> Int {
        let digits = line.prefix { $0.isDigit || UInt8(ascii: "a")...UInt8(ascii: "f") ~= $0 | 0x20 }
        // Chunk extensions after the size are ignored.
        let rest = line[digits.endIndex...].drop { $0 == 0x20 || $0 == 0x09 }
        guard !digits.isEmpty, rest.isEmpty || rest.first == UInt8(ascii: ";") else {
            throw .malformed("a chunk has no valid size")
        }
        guard let size = Int(String(decoding: digits, as: UTF8.self), radix: 16), size <= bodyLimit - chunkBytes else {
            throw tooLarge
        }
        // Without a limit the total is not tracked, because an event stream is endless.
        if bodyLimit < .max { chunkBytes += size }
        return size
    }

    private mutating func takeBytes(_ limit: Int) -> ArraySlice<UInt8>? {
        let bytes = buffer[position...].prefix(limit)
        position = bytes.endIndex
        searched = position
        return bytes.isEmpty ? nil : bytes
    }

    /// Returns the next line without its ending, or `nil` if it is incomplete.
    private mutating func takeLine() throws(HTTPFailure) -> ArraySlice<UInt8>? {
        let end = buffer[searched...].firstIndex(of: UInt8(ascii: "\n"))
        searched = end.map { $0 + 1 } ?? buffer.count
        guard searched - position <= headLimit - lineBytes else {
            throw HTTPFailure(431, "the header section has more than \(headLimit) bytes")
        }
        guard let end else { return nil }
        guard end > position, buffer[end - 1] == UInt8(ascii: "\r") else {
            throw .malformed("a line does not end with CR LF")
        }
        let line = buffer[position..<end - 1]
        guard line.allSatisfy({ $0 >= 0x20 && $0 != 0x7F || $0 == 0x09 }) else {
            throw .malformed("a line contains a control character")
        }
        lineBytes += searched - position
        position = searched
        return line
    }
}
