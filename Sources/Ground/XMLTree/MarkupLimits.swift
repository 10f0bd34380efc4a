internal import Basics

/// Checks text, before parsing, for markup that would take superlinear time or too much memory to parse.
///
/// This single pass does not require well-formed text. Every `<` counts as a tag, even inside a comment, because a
/// parser may resume there after an error.
func checkMarkupLimits(_ bytes: UnsafeRawBufferPointer) throws(XMLFailure) {
    var scan = MarkupScan(bytes)
    while scan.skip(to: UInt8(ascii: "<")) { try scan.readTag() }
}

private struct MarkupScan {
    private let bytes: UnsafeRawBufferPointer
    private var position = 0
    private var tags = 0
    private var namespaces = 0
    /// The hashes of all element and attribute names.
    private var names: Set<UInt64> = []
    /// A cache in front of `names`, because nearly every name is a repetition.
    private var recentNames = [UInt64](repeating: 0, count: 256)

    init(_ bytes: UnsafeRawBufferPointer) { self.bytes = bytes }

    /// Advances to the next `byte` or `<`, and returns whether it has found `byte`.
    mutating func skip(to byte: UInt8) -> Bool {
        var index = position
        while index < bytes.count, bytes[index] != byte, bytes[index] != UInt8(ascii: "<") { index += 1 }
        position = index
        return index < bytes.count && bytes[index] == byte
    }

    /// Reads from a `<` to the end of the tag, or to the next `<`.
    mutating func readTag() throws(XMLFailure) {
        tags += 1
        try check(tags, XMLLimits.tags, "tags in one document")
        position += 1
        let isComment = position < bytes.count && bytes[position] == UInt8(ascii: "!")
        var word = readWord()
        if !isComment { try count(name: word) }
        var attributes = 0
        while position < bytes.count {
            switch bytes[position] {
            case UInt8(ascii: "<"), UInt8(ascii: ">"): return
            case UInt8(ascii: "="):
                position += 1
                try count(name: word)
            case UInt8(ascii: "\""), UInt8(ascii: "'"):
                attributes += 1
                try check(attributes, XMLLimits.attributes, "attributes in one element")
                position += 1
                if skip(to: bytes[position - 1]) { position += 1 }
            case 0...0x20: position += 1
            default:
                if bytes[position] == UInt8(ascii: "x"), bytes[position...].starts(with: "xmlns".utf8) {
                    namespaces += 1
                    try check(namespaces, XMLLimits.attributes, "namespace declarations in one document")
                }
                word = readWord()
            }
        }
    }

    /// Reads up to the next space or delimiter, and returns a hash of that text without any slash.
    private mutating func readWord() -> UInt64 {
        var hash: UInt64 = 0
        while position < bytes.count {
            switch bytes[position] {
            case 0...0x20, UInt8(ascii: "<")...UInt8(ascii: ">"), UInt8(ascii: "\""), UInt8(ascii: "'"): return hash
            case UInt8(ascii: "/"): break
            case let byte: hash = (hash ^ UInt64(byte)) &* 0x100_0000_01B3
            }
            position += 1
        }
        return hash
    }

    private mutating func count(name hash: UInt64) throws(XMLFailure) {
        let slot = Int(truncatingIfNeeded: hash) & 0xFF
        if recentNames[slot] == hash { return }
        recentNames[slot] = hash
        names.insert(hash)
        try check(names.count, XMLLimits.names, "different names of elements and attributes")
    }

    private func check(_ count: Int, _ limit: Int, _ what: StaticString) throws(XMLFailure) {
        guard count > limit else { return }
        let line = 1 + bytes[..<position].count { $0 == 0x0A }
        throw XMLFailure(.limitExceeded, "more than the limit of \(limit) \(what)", line: line)
    }
}

extension XMLElement {
    /// Enforces the `CombiningMarks` limit. It runs after parsing, once character references have been replaced.
    package func checkCombiningMarks() throws(XMLFailure) {
        let isExcessive = CombiningMarks.areExcessive
        if isExcessive(name) || isExcessive(text)
            || attributes.contains(where: { isExcessive($0.name) || isExcessive($0.value) })
            || hasComments && comments.contains(where: isExcessive)
        {
            throw XMLFailure(.limitExceeded, CombiningMarks.complaint, line: Int(line))
        }
        for child in children { try child.checkCombiningMarks() }
    }
}
