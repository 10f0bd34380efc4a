internal import BZip2
internal import PacemakerServices
internal import XMLTree

/// Serializes messages to clients. The text of the CIB is cached and shared between them.
struct IPCMessageWriter {
    /// A message or message part. It is sent as `head` followed by `rest`, so that a large payload need not be copied.
    struct Message {
        var head: [UInt8]
        var rest: ArraySlice<UInt8> = []
    }

    /// The maximum message size in bytes for clients that support multipart messages.
    private static let partLimit = 128 << 10

    /// A cache of the CIB that was last serialized. `text` is the CIB's XML, followed by `closing` (the closing tags of
    /// the reply elements around it) and a NUL.
    private var document: (root: XMLElement, closing: String, text: [UInt8])?

    /// The buffer size in bytes to use for a message that contains the whole CIB, with room for the CIB to grow. It is
    /// 4 MiB until a CIB has been serialized.
    var documentMessageSize: Int { document.map { $0.text.count + $0.text.count / 4 + 1 << 16 } ?? 4 << 20 }

    /// Serializes content as one or more IPC messages.
    ///
    /// - Parameters:
    ///   - limit: The maximum message size that the client accepts, in bytes.
    ///   - inParts: Whether the client uses multipart messages instead of compression.
    /// - Returns: An empty array if the message exceeds the limit even when compressed.
    mutating func messages(
        _ saying: ClientMessageBody, number: Int32, flags: UInt32, limit: Int, inParts: Bool
    ) -> [Message] {
        var (text, rest): ([UInt8], [UInt8]) = ([], [])
        switch saying {
        case .element(let element):
            element.write(to: &text, indentation: nil)
            text.append(0)
        case .document(let root, let enclosing):
            for element in enclosing {
                element.write(to: &text, indentation: nil)
                text.replaceSubrange((text.count - 2)..., with: [UInt8(ascii: ">")])
            }
            rest = documentText(root, closing: enclosing.reversed().map { "</\($0.name)>" }.joined())
        }
        let size = text.count + rest.count
        if size + MessageHeader.size <= (inParts ? min(limit, Self.partLimit) : limit) {
            let header = MessageHeader(
                inParts ? .parts() : .whole(), number: number, textSize: size, flags: flags)
            return [Message(head: header.bytes + text, rest: rest[...])]
        }
        if inParts { return parts(of: text + rest, number: number, flags: flags) }
        guard let compressed = compressBZip2(text + rest, limit: limit - MessageHeader.size) else { return [] }
        let header = MessageHeader(
            .whole(compressedSize: UInt32(clamping: compressed.count)), number: number, textSize: size,
            flags: flags | MessageHeader.Flags.isCompressed)
        return [Message(head: header.bytes, rest: compressed[...])]
    }

    /// Splits NUL-terminated text into the parts of a multipart message.
    private func parts(of text: [UInt8], number: Int32, flags: UInt32) -> [Message] {
        let length = Self.partLimit - MessageHeader.size - 1
        var messages: [Message] = []
        var rest = text.dropLast()
        while !rest.isEmpty, let part = UInt16(exactly: messages.count) {
            let piece = rest.prefix(length)
            rest = rest.dropFirst(length)
            let end = rest.isEmpty ? MessageHeader.Flags.isLastPart : 0
            let header = MessageHeader(
                .parts(number: part), number: number, textSize: piece.count + 1,
                flags: flags | MessageHeader.Flags.isPart | end)
            messages.append(Message(head: header.bytes + piece + [0]))
        }
        return rest.isEmpty ? messages : []
    }

    private mutating func documentText(_ root: XMLElement, closing: String) -> [UInt8] {
        // This comparison is fast for copies of the same CIB, because they share storage.
        if let document, document.closing == closing, document.root == root { return document.text }
        var text: [UInt8] = []
        text.reserveCapacity(document.map { $0.text.count + 1 << 12 } ?? 0)
        root.write(to: &text, indentation: nil)
        text += closing.utf8
        text.append(0)
        document = (root, closing, text)
        return text
    }
}
