/// Reads the messages on an HTTP/1.1 connection from bytes that arrive in any pieces.
///
/// SwiftNIO does the parsing, and rejects ambiguous messages. This type adds size limits, and parses no further than the
/// caller has asked. Use and release a reader on one thread, and do not use it after a failure.
package final class HTTPReader<Start: Sendable & Equatable> {
    package enum Part: Sendable, Equatable {
        case head(HTTPHead<Start>)
        /// The next part of the body, at least one byte long.
        case body(ArraySlice<UInt8>)
        /// The message is complete.
        case end
    }

    private let headLimit: Int
    private let bodyLimit: Int
    private let makeDecoder: () -> MessageDecoder<Start>
    /// The decoder of the current message. Each message gets a new one, because a decoder ignores everything after a
    /// request that offers a protocol upgrade, even though the server may decline the offer.
    private var decoder: MessageDecoder<Start>?
    /// The received bytes that no decoder has seen yet.
    private var unread: ArraySlice<UInt8> = []
    /// The number of bytes decoded since the last part that were not part of the body.
    private var framingBytes = 0
    /// The number of lines in the current message that are not part of the body.
    private var framingLines = 0
    private var bodyBytes = 0
    private var contentLength: Int?
    /// `nil` unless a chunked body is being read.
    private var chunks: ChunkBoundaries?
    /// Whether closing the connection has completed a message whose end `next()` has not returned yet.
    private var endedByClosing = false

    private init(headLimit: Int, bodyLimit: Int, makeDecoder: @escaping () -> MessageDecoder<Start>) {
        (self.headLimit, self.bodyLimit, self.makeDecoder) = (headLimit, bodyLimit, makeDecoder)
    }

    /// Creates a reader for requests.
    ///
    /// A line costs the decoder far more than a byte of the body. A request may therefore have only 1,000 header lines,
    /// or half as many chunks, plus one chunk for every 64 bytes of its body.
    ///
    /// - Parameters:
    ///   - headLimit: the maximum size in bytes of the start line and header fields, of the text between two chunks,
    ///     and of the trailer.
    ///   - bodyLimit: the maximum size of the body, in bytes.
    package convenience init(headLimit: Int = 128 << 10, bodyLimit: Int = .max) where Start == RequestLine {
        self.init(headLimit: headLimit, bodyLimit: bodyLimit, makeDecoder: MessageDecoder.forRequest)
    }

    /// Creates a reader for responses, with the same size limits. It skips interim responses such as `100 Continue`, and
    /// cannot read the response to a HEAD request.
    package convenience init(headLimit: Int = 128 << 10, bodyLimit: Int = .max) where Start == StatusLine {
        self.init(headLimit: headLimit, bodyLimit: bodyLimit, makeDecoder: MessageDecoder.forResponse)
    }

    /// Adds received bytes.
    package func append(_ bytes: ArraySlice<UInt8>) { unread = (Array(unread) + bytes)[...] }

    /// Tells the reader that the connection has closed. Call this only after `next()` has returned `nil`.
    ///
    /// - Returns: true if closing the connection marks the regular end of the current message's body; false if the
    ///   message is truncated or no message was being read.
    package func close() -> Bool {
        decoder?.endInput()
        endedByClosing = (try? decoder?.next()) == .end
        decoder = nil
        return endedByClosing
    }

    /// Returns the next part, or `nil` if more bytes are needed.
    ///
    /// - Throws: 413 or 431 if a limit is exceeded, 501 or 505 for an unsupported feature, and otherwise 400.
    package func next() throws(HTTPFailure) -> Part? {
        if endedByClosing {
            endedByClosing = false
            return .end
        }
        while true {
            if let part = try decoder?.next() {
                try count(part)
                return part
            }
            try checkFramingLimit()
            guard !unread.isEmpty else { return nil }
            let piece = takePiece()
            framingBytes += piece.count
            if decoder == nil { decoder = makeDecoder() }
            decoder?.write(piece)
        }
    }

    /// Takes the rest of a chunk or of a body of known length, or else one line. A piece therefore never reaches into the
    /// next message, and the limits do not depend on how the bytes arrived.
    private func takePiece() -> ArraySlice<UInt8> {
        let bodySize = contentLength.map { max($0 - bodyBytes, 1) } ?? chunks?.remainingData
        var piece = unread.prefix(bodySize ?? headLimit - framingBytes + 1)
        if bodySize == nil, let end = piece.firstIndex(of: UInt8(ascii: "\n")) {
            piece = piece[...end]
            framingLines += 1
        }
        chunks?.advance(past: piece)
        unread = unread[piece.endIndex...]
        return piece
    }

    private func count(_ part: Part) throws(HTTPFailure) {
        switch part {
        case .head(let head):
            try checkFramingLimit()
            (framingBytes, contentLength) = (0, head.contentLength)
            chunks = head.values("transfer-encoding").isEmpty ? nil : ChunkBoundaries()
        case .body(let bytes):
            (framingBytes, bodyBytes) = (0, bodyBytes + bytes.count)
        case .end:
            try checkFramingLimit()
            (decoder, contentLength, chunks) = (nil, nil, nil)
            (framingBytes, framingLines, bodyBytes) = (0, 0, 0)
        }
        guard contentLength ?? bodyBytes <= bodyLimit else {
            throw HTTPFailure(413, "the body has more than \(bodyLimit) bytes")
        }
    }

    private func checkFramingLimit() throws(HTTPFailure) {
        guard framingBytes <= headLimit else {
            throw HTTPFailure(431, "the header section has more than \(headLimit) bytes")
        }
        // A response may be an endless stream of small events.
        guard Start.self != RequestLine.self || framingLines <= 1000 + bodyBytes / 32 else {
            throw HTTPFailure(
                431, "the request has too many header fields or small chunks; send Content-Length instead")
        }
    }
}
