internal import BZip2
internal import XMLTree

/// Why a program's message cannot be read.
struct UnreadableMessage: Error, Equatable, CustomStringConvertible {
    var description: String
    /// The number of the request, when only what it says cannot be read: the program still waits for an answer.
    var question: Int32?
}

/// Reads the messages of one program.
struct MessageReading {
    /// The longest text that is read, in bytes: a CIB of some 50,000 resources.
    private static let textLimit = 64 << 20

    /// Whether the program knows messages in parts.
    private(set) var knowsParts = false
    /// The parts of a message that has not ended.
    private var open: (number: Int32, text: [UInt8])?

    /// How long the text that is being read will be with this message, in bytes, found without reading or decompressing it.
    func textSize(with message: ArraySlice<UInt8>) -> Int {
        let length = message.count - MessageHeader.size
        guard let header = MessageHeader(message) else { return 0 }
        return switch header.form {
        case .whole(let compressedSize): compressedSize > 0 ? max(length, Int(header.textSize)) : length
        case .parts(let number): length + (number == 0 ? 0 : open?.text.count ?? 0)
        }
    }

    /// - Returns: `nil` for a message of which a part is missing still.
    mutating func read(
        _ message: ArraySlice<UInt8>
    ) throws(UnreadableMessage) -> (header: MessageHeader, content: XMLElement)? {
        guard let header = MessageHeader(message) else {
            throw UnreadableMessage(description: "a message of \(message.count) bytes has no header that is known here")
        }
        var text = Array(message.dropFirst(MessageHeader.size))
        switch header.form {
        case .whole(let compressedSize) where compressedSize > 0:
            do { text = try decompressBZip2(text, limit: min(Int(header.textSize), Self.textLimit)) } catch {
                throw UnreadableMessage(description: "a message is \(error)")
            }
        case .whole: break
        case .parts:
            knowsParts = true
            guard let whole = try add(text, header) else { return nil }
            text = whole
        }
        while text.last == 0 { text.removeLast() }
        do { return (header, try XMLElement(parsingUntrusted: text)) } catch {
            throw UnreadableMessage(description: "a message is not XML: \(error)", question: header.question)
        }
    }

    private mutating func add(_ part: [UInt8], _ header: MessageHeader) throws(UnreadableMessage) -> [UInt8]? {
        guard header.flags & (MessageHeader.Flags.isPart | MessageHeader.Flags.isLastPart) != 0 else { return part }
        if header.form == .parts(number: 0) { open = (header.number, []) }
        guard open?.number == header.number, (open?.text.count ?? 0) + part.count <= Self.textLimit else {
            throw UnreadableMessage(description: "a part of a message has no beginning, or there are too many")
        }
        if part.last == 0 { open?.text += part.dropLast() } else { open?.text += part }
        guard header.flags & MessageHeader.Flags.isLastPart != 0 else { return nil }
        defer { open = nil }
        return open?.text
    }
}
