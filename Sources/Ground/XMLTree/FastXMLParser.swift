internal import Glibc

/// A fast parser for machine-generated XML. It supports only ASCII elements, attributes, text, comments and the
/// predefined entities.
///
/// If it finds any other construct or an error, it gives up, and the input is passed to libxml2 instead. It therefore
/// never accepts input that libxml2 would reject or parse differently. Its purpose is to save command-line tools from
/// loading libxml2, which would take longer than most of their actual work.
struct FastXMLParser {
    private let start: UnsafePointer<UInt8>
    private let count: Int
    private var position = 0
    private var line: Int32 = 1
    private var elements = OpenElements()
    /// The positions of the open elements' names, for matching end tags.
    private var names: [Range<Int>] = []
    private var values = XMLValueCache()

    /// Parses a document. Returns `nil` if libxml2 has to parse it instead.
    static func read(_ bytes: UnsafeRawBufferPointer) -> XMLElement? {
        guard let start = bytes.bindMemory(to: UInt8.self).baseAddress else { return nil }
        var document = FastXMLParser(start: start, count: bytes.count)
        return document.readAll() ? document.elements.root : nil
    }

    private init(start: UnsafePointer<UInt8>, count: Int) {
        self.start = start
        self.count = count
    }

    // MARK: - Characters

    /// The byte at the current position, or 0 at the end of the input. Valid XML never contains a zero byte.
    private var current: UInt8 { byte(at: position) }

    private func byte(at index: Int) -> UInt8 { index < count ? start[index] : 0 }

    private mutating func takes(_ expected: StaticString) -> Bool {
        let length = expected.utf8CodeUnitCount
        guard count - position >= length, memcmp(start + position, expected.utf8Start, length) == 0 else {
            return false
        }
        position += length
        return true
    }

    /// Skips white space and returns whether there was any.
    @discardableResult private mutating func skipSpace() -> Bool {
        let first = position
        while position < count {
            switch start[position] {
            case 0x20, 0x09: break
            case 0x0A: line += 1
            default: return position > first
            }
            position += 1
        }
        return position > first
    }

    private mutating func takeName() -> Range<Int>? {
        let first = position
        guard isNameStart(current) else { return nil }
        repeat { position += 1 } while isNameStart(current) || isInnerNameCharacter(current)
        // Stay well below libxml2's limit of 50,000 characters per name.
        return position - first < 1000 ? first..<position : nil
    }

    private func bytes(_ range: Range<Int>) -> UnsafeBufferPointer<UInt8> {
        UnsafeBufferPointer(start: start + range.lowerBound, count: range.count)
    }

    // MARK: - Document structure

    private mutating func readAll() -> Bool {
        if byte(at: 1) == UInt8(ascii: "?") {
            guard takes(#"<?xml version="1.0""#) else { return false }
            _ = takes(#" encoding="UTF-8""#) || takes(#" encoding="utf-8""#)
            guard takes("?>") else { return false }
        }
        while elements.root == nil || position < count {
            guard elements.depth > 0 ? readText() : readSpaceOutside() else { return false }
            if position == count { return elements.root != nil }
            guard readMarkup() else { return false }
        }
        return true
    }

    private mutating func readSpaceOutside() -> Bool {
        skipSpace()
        return position == count || current == UInt8(ascii: "<")
    }

    /// Parses a construct that starts with `<`.
    private mutating func readMarkup() -> Bool {
        switch byte(at: position + 1) {
        case UInt8(ascii: "/"):
            position += 2
            guard let open = names.popLast(), let name = takeName(), name.count == open.count,
                memcmp(start + name.lowerBound, start + open.lowerBound, name.count) == 0
            else { return false }
            skipSpace()
            elements.end()
            return takes(">")
        case UInt8(ascii: "!"): return readComment()
        default: return elements.root == nil && readElement()
        }
    }

    private mutating func readComment() -> Bool {
        guard takes("<!--") else { return false }
        let first = position
        while position < count {
            switch start[position] {
            case UInt8(ascii: "-") where byte(at: position + 1) == UInt8(ascii: "-"):
                elements.addComment(String(decoding: bytes(first..<position), as: UTF8.self))
                return takes("-->")
            case 0x0A: line += 1
            case 0x20...0x7E, 0x09: break
            default: return false
            }
            position += 1
        }
        return false
    }

    private mutating func readElement() -> Bool {
        position += 1
        guard let name = takeName(), elements.depth < XMLLimits.depth else { return false }
        elements.endText()
        var attributes: [XMLElement.Attribute] = []
        // A bit mask of name lengths and first bytes avoids most comparisons in the duplicate check.
        var seen: UInt64 = 0
        while skipSpace(), isNameStart(current) {
            guard let name = takeName() else { return false }
            skipSpace()
            guard takes("=") else { return false }
            skipSpace()
            guard let value = takeValue() else { return false }
            let attribute = XMLElement.Attribute(values.text(bytes(name)), value)
            let mark: UInt64 = 1 << UInt64((Int(start[name.lowerBound]) &* 7 &+ name.count) & 63)
            if seen & mark != 0, attributes.contains(where: { $0.name == attribute.name }) { return false }
            seen |= mark
            // Namespaces change how names are interpreted.
            if attribute.name == "xmlns" { return false }
            attributes.append(attribute)
        }
        let isEmpty = current == UInt8(ascii: "/")
        elements.begin(
            XMLElement(name: values.text(bytes(name)), attributes: attributes, children: [], text: "", line: line))
        if isEmpty {
            position += 1
            elements.end()
        } else {
            names.append(name)
        }
        return takes(">")
    }

    // MARK: - Text and values

    /// Parses text up to the next markup, dropping it if it is only white space.
    private mutating func readText() -> Bool {
        let before = (position, line)
        skipSpace()
        if current == UInt8(ascii: "<") { return true }
        (position, line) = before
        let first = position
        while position < count, start[position] != UInt8(ascii: "<") {
            switch start[position] {
            case 0x0A: line += 1
            case UInt8(ascii: ">") where start[position - 1] == UInt8(ascii: "]"): return false
            case 0x20...0x7E, 0x09: break
            default: return false
            }
            position += 1
        }
        let text = bytes(first..<position)
        guard text.contains(UInt8(ascii: "&")) else {
            elements.add(text)
            return true
        }
        guard let resolved = resolve(text, isValue: false) else { return false }
        resolved.withUnsafeBufferPointer { elements.add($0) }
        return true
    }

    private mutating func takeValue() -> String? {
        let quote = current
        guard quote == UInt8(ascii: "\"") || quote == UInt8(ascii: "'") else { return nil }
        position += 1
        let first = position
        var isPlain = true
        while true {
            switch current {
            case quote:
                let value = bytes(first..<position)
                position += 1
                if isPlain { return values.text(value) }
                return resolve(value, isValue: true).map { String(decoding: $0, as: UTF8.self) }
            case 0x0A:
                line += 1
                isPlain = false
            case 0x09, UInt8(ascii: "&"): isPlain = false
            case UInt8(ascii: "<"): return nil
            case 0x20...0x7E: break
            default: return nil
            }
            position += 1
        }
    }

    /// Expands the predefined entities, and normalizes white space in attribute values. Returns `nil` for any other
    /// entity.
    private func resolve(_ bytes: UnsafeBufferPointer<UInt8>, isValue: Bool) -> [UInt8]? {
        var resolved: [UInt8] = []
        resolved.reserveCapacity(bytes.count)
        var rest = bytes[...]
        while let byte = rest.first {
            if byte == UInt8(ascii: "&") {
                guard let entity = predefinedEntities.first(where: { rest.starts(with: $0.name) }) else { return nil }
                resolved.append(entity.character)
                rest = rest.dropFirst(entity.name.count)
            } else {
                resolved.append(isValue && isSpace(byte) ? 0x20 : byte)
                rest = rest.dropFirst()
            }
        }
        return resolved
    }
}

private let predefinedEntities: [(name: [UInt8], character: UInt8)] = [
    ("&quot;", "\""), ("&amp;", "&"), ("&lt;", "<"), ("&gt;", ">"), ("&apos;", "'"),
].map { (Array($0.utf8), UInt8(ascii: $1)) }

private func isSpace(_ byte: UInt8) -> Bool { byte == 0x20 || byte == 0x0A || byte == 0x09 }

private func isNameStart(_ byte: UInt8) -> Bool {
    (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte | 0x20) || byte == UInt8(ascii: "_")
}

private func isInnerNameCharacter(_ byte: UInt8) -> Bool {
    (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) || byte == UInt8(ascii: "-") || byte == UInt8(ascii: ".")
}
