internal import BZip2
internal import XMLTree

/// An error for a client message that cannot be parsed.
struct UnreadableMessage: Error, Equatable, CustomStringConvertible {
    var description: String
    /// The message number to use in an error response. It is `nil` if the header was invalid or the client expects no
    /// response.
    var requestNumber: Int32?
}

/// Parses and reassembles the messages of one client.
struct IPCMessageReader {
    /// The maximum text size in bytes, enough for a CIB with about 50,000 resources.
    private static let textLimit = 64 << 20

    /// Whether the client supports multipart messages.
    private(set) var supportsMultipart = false
    /// The parts received so far of an incomplete message.
    private var open: (number: Int32, text: [UInt8])?

    /// Returns the size in bytes of the message's XML, including any earlier parts, without parsing or decompressing
    /// it.
    func textSize(with message: ArraySlice<UInt8>) -> Int {
        let length = message.count - MessageHeader.size
        guard let header = MessageHeader(message) else { return 0 }
        return switch header.form {
        case .whole(let compressedSize): compressedSize > 0 ? max(length, Int(header.textSize)) : length
        case .parts(let number): length + (number == 0 ? 0 : open?.text.count ?? 0)
        }
    }

    /// Parses a message, or adds it to a multipart message. Returns `nil` if more parts are still to come.
    mutating func read(
        _ message: ArraySlice<UInt8>
    ) throws(UnreadableMessage) -> (header: MessageHeader, content: XMLElement)? {
        guard let header = MessageHeader(message) else {
            throw UnreadableMessage(description: "a message of \(message.count) bytes has an unrecognized header")
        }
        var text = Array(message.dropFirst(MessageHeader.size))
        switch header.form {
        case .whole(let compressedSize) where compressedSize > 0:
            do { text = try decompressBZip2(text, limit: min(Int(header.textSize), Self.textLimit)) } catch {
                throw UnreadableMessage(description: "cannot decompress a message: \(error)")
            }
        case .whole: break
        case .parts:
            supportsMultipart = true
            guard let whole = try add(text, header) else { return nil }
            text = whole
        }
        while text.last == 0 { text.removeLast() }
        do { return (header, try XMLElement(parsingUntrusted: text)) } catch {
            throw UnreadableMessage(
                description: "a message is not valid XML: \(error)", requestNumber: header.requestNumber)
        }
    }

    private mutating func add(_ part: [UInt8], _ header: MessageHeader) throws(UnreadableMessage) -> [UInt8]? {
        guard header.flags & (MessageHeader.Flags.isPart | MessageHeader.Flags.isLastPart) != 0 else { return part }
        if header.form == .parts(number: 0) { open = (header.number, []) }
        guard open?.number == header.number, (open?.text.count ?? 0) + part.count <= Self.textLimit else {
            throw UnreadableMessage(description: "a multipart message is missing its first part or is too large")
        }
        if part.last == 0 { open?.text += part.dropLast() } else { open?.text += part }
        guard header.flags & MessageHeader.Flags.isLastPart != 0 else { return nil }
        defer { open = nil }
        return open?.text
    }
}
