internal import Basics

/// Checks text from a client, before parsing, for markup that would take superlinear time or too much memory to parse.
///
/// This single pass does not require well-formed text. Every `<` counts as a tag, even inside a comment, because a
/// parser may resume there after an error.
func checkUntrustedMarkup(_ bytes: UnsafeRawBufferPointer) throws(XMLFailure) {
    var (tags, attributes, namespaces, line) = (0, 0, 0, 1)
    var isInTag = false
    var quote: UInt8?
    func check(_ count: Int, _ limit: Int, _ what: StaticString) throws(XMLFailure) {
        if count > limit { throw XMLFailure(.limitExceeded, "more than the limit of \(limit) \(what)", line: line) }
    }
    var index = 0
    while index < bytes.count {
        let byte = bytes[index]
        index += 1
        if byte == 0x0A {
            line += 1
        } else if byte == UInt8(ascii: "<") {
            (tags, attributes, isInTag, quote) = (tags + 1, 0, true, nil)
            try check(tags, XMLLimits.untrustedTags, "tags in one document")
        } else if quote != nil {
            if byte == quote { quote = nil }
        } else if !isInTag || byte == UInt8(ascii: ">") {
            isInTag = false
        } else if byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "'") {
            (attributes, quote) = (attributes + 1, byte)
            try check(attributes, XMLLimits.untrustedAttributes, "attributes in one element")
        } else if byte == UInt8(ascii: "x"), bytes[index...].starts(with: "mlns".utf8) {
            namespaces += 1
            try check(namespaces, XMLLimits.untrustedAttributes, "namespace declarations in one document")
        }
    }
}

extension XMLElement {
    /// Enforces the `CombiningMarks` limit. It runs after parsing, once character references have been replaced.
    func checkCombiningMarks() throws(XMLFailure) {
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
