internal import NIOCore
internal import NIOEmbedded
internal import NIOHTTP1

/// SwiftNIO's decoder for one message, on a channel that has no socket or thread of its own.
///
/// It must be created, used and released on the same thread.
final class MessageDecoder<Start: Sendable & Equatable> {
    typealias Part = HTTPReader<Start>.Part

    private let channel: EmbeddedChannel
    private let takePart: (EmbeddedChannel) throws -> Part?
    /// The decoder's error, which is reported after the parts that precede it.
    private var failure: (any Error)?

    private init<Head: Equatable, Unused>(
        _ decoder: HTTPDecoder<HTTPPart<Head, ByteBuffer>, Unused>,
        convert: @escaping (Head) throws -> HTTPHead<Start>
    ) {
        channel = EmbeddedChannel(handler: ByteToMessageHandler(decoder))
        takePart = { channel in
            switch try channel.readInbound(as: HTTPPart<Head, ByteBuffer>.self) {
            case .head(let head): .head(try convert(head))
            case .body(let buffer): .body(buffer.withUnsafeReadableBytes { Array($0) }[...])
            case .end: .end
            case nil: nil
            }
        }
    }

    // The decoder and its channel refer to each other until the channel is finished.
    deinit { _ = try? channel.finish() }

    /// Decodes more bytes. `next()` returns the result.
    func write(_ bytes: ArraySlice<UInt8>) {
        do { try channel.writeInbound(ByteBuffer(bytes: bytes)) } catch { failure = error }
    }

    /// Tells the decoder that no more bytes will come. If that completes the message, `next()` returns its end.
    func endInput() { channel.pipeline.fireChannelInactive() }

    /// Returns the next part, or `nil` if more bytes are needed.
    func next() throws(HTTPFailure) -> Part? {
        do {
            if let part = try takePart(channel) { return part }
        } catch { throw error as? HTTPFailure ?? HTTPFailure(decoderError: error) }
        if let failure { throw HTTPFailure(decoderError: failure) }
        return nil
    }

    /// Turns off the decoder's limits in favor of those of `HTTPReader`, which also count white space and chunk extensions.
    private static var noLimits: NIOHTTPDecoderLimitConfiguration {
        var limits = NIOHTTPDecoderLimitConfiguration()
        (limits.maxHeaderFieldSize, limits.maxHeaderListSize, limits.maxHeaderFieldCount) = (.max, .max, .max)
        return limits
    }
}

extension MessageDecoder<RequestLine> {
    static func forRequest() -> MessageDecoder {
        MessageDecoder(HTTPRequestDecoder(limitConfiguration: noLimits)) {
            try HTTPHead(RequestLine($0), fields: $0.headers)
        }
    }
}

extension MessageDecoder<StatusLine> {
    static func forResponse() -> MessageDecoder {
        let decoder = HTTPResponseDecoder(informationalResponseStrategy: .drop, limitConfiguration: noLimits)
        // The decoder rejects a response unless it has seen a request. Only HEAD and CONNECT would change how it reads.
        decoder.write(data: .head(HTTPRequestHead(version: .http1_1, method: .GET, uri: "/")))
        return MessageDecoder(decoder) { try HTTPHead(StatusLine(status: Int($0.status.code)), fields: $0.headers) }
    }
}
