extension XMLElement {
    /// Returns the XML with one element per line, two spaces of indentation per level, and a final newline.
    package func formatted() -> String {
        var output: [UInt8] = []
        write(to: &output, indentation: 0)
        return String(decoding: output, as: UTF8.self)
    }

    /// Returns the XML without white space between elements and without a final newline.
    package func compact() -> String {
        var output: [UInt8] = []
        write(to: &output, indentation: nil)
        return String(decoding: output, as: UTF8.self)
    }

    /// Appends the element as UTF-8 text. `indentation` is the nesting level, or `nil` for no indentation.
    package func write(to output: inout [UInt8], indentation: Int?) {
        XMLText.appendMargin(indentation, to: &output)
        output.append(UInt8(ascii: "<"))
        output.append(contentsOf: name.utf8)
        for attribute in attributes { XMLText.appendAttribute(attribute.name, attribute.value, to: &output) }
        if children.isEmpty && text.isEmpty && commentsAtEnd.isEmpty {
            output.append(contentsOf: "/>".utf8)
        } else {
            output.append(UInt8(ascii: ">"))
            appendEscaped(text, to: &output, inAttribute: false)
            if !children.isEmpty || !commentsAtEnd.isEmpty {
                // White space after text would be read back as part of that text.
                let margin = text.isEmpty ? indentation : nil
                if margin != nil { output.append(UInt8(ascii: "\n")) }
                let inner = margin.map { $0 + 1 }
                for child in children {
                    for comment in child.commentsBefore { XMLText.appendComment(comment, inner, to: &output) }
                    child.write(to: &output, indentation: inner)
                }
                for comment in commentsAtEnd { XMLText.appendComment(comment, inner, to: &output) }
                XMLText.appendMargin(margin, to: &output)
            }
            output.append(contentsOf: "</".utf8)
            output.append(contentsOf: name.utf8)
            output.append(UInt8(ascii: ">"))
        }
        if indentation != nil { output.append(UInt8(ascii: "\n")) }
    }
}

/// Helpers for writing XML incrementally, without building elements first.
package enum XMLText {
    /// Appends a space, the name, and the escaped value in quotes.
    package static func appendAttribute(_ name: String, _ value: String, to output: inout [UInt8]) {
        guard isPlain(value) else { return appendEscapedAttribute(name, value, to: &output) }
        output.append(upTo: name.utf8.count + value.utf8.count + 4) { end in
            end.put(UInt8(ascii: " "))
            end.put(name)
            end.put(UInt8(ascii: "="))
            end.put(UInt8(ascii: "\""))
            end.put(value)
            end.put(UInt8(ascii: "\""))
        }
    }

    private static func appendEscapedAttribute(_ name: String, _ value: String, to output: inout [UInt8]) {
        output.append(UInt8(ascii: " "))
        append(name, to: &output)
        append("=\"", to: &output)
        appendEscapedBytes(of: value, to: &output, inAttribute: true)
        output.append(UInt8(ascii: "\""))
    }

    fileprivate static func appendMargin(_ indentation: Int?, to output: inout [UInt8]) {
        if let indentation { output.append(contentsOf: repeatElement(UInt8(ascii: " "), count: indentation * 2)) }
    }

    /// Appends a comment. Adjacent hyphens are separated, because two would end the comment.
    fileprivate static func appendComment(_ text: String, _ indentation: Int?, to output: inout [UInt8]) {
        appendMargin(indentation, to: &output)
        append("<!--", to: &output)
        var last: UInt8 = 0
        for byte in text.utf8 where byte >= 0x20 || byte == 0x0A || byte == 0x09 {
            if byte == UInt8(ascii: "-"), last == byte { output.append(0x20) }
            output.append(byte)
            last = byte
        }
        append(last == UInt8(ascii: "-") ? " -->" : "-->", to: &output)
        if indentation != nil { output.append(UInt8(ascii: "\n")) }
    }

    /// Returns the first character that XML 1.0 cannot hold, even as a character reference.
    package static func forbiddenCharacter(in text: String) -> Unicode.Scalar? {
        if isPlain(text) { return nil }
        return text.unicodeScalars.first {
            $0.value < 0x20 ? !UInt8($0.value).isXMLSpace : $0.value == 0xFFFE || $0.value == 0xFFFF
        }
    }

    /// Appends text without escaping it.
    package static func append(_ text: String, to output: inout [UInt8]) {
        output.append(upTo: text.utf8.count) { end in end.put(text) }
    }

    /// Appends a number in decimal digits.
    package static func append(_ number: Int, to output: inout [UInt8]) {
        let longest = 20
        output.append(upTo: longest) { end in
            if number < 0 { end.put(UInt8(ascii: "-")) }
            var rest = number.magnitude
            var divisor: UInt = 1
            while rest / divisor > 9 { divisor *= 10 }
            while divisor > 0 {
                end.put(UInt8(ascii: "0") + UInt8(truncatingIfNeeded: rest / divisor))
                rest %= divisor
                divisor /= 10
            }
        }
    }
}

// MARK: - Unchecked appending

extension [UInt8] {
    /// Appends bytes to the output with a single capacity check. The `write` closure receives a pointer to the reserved
    /// space, stores its bytes there, and advances the pointer past them.
    ///
    /// - Parameter limit: the maximum number of bytes that `write` may store.
    @inline(__always)
    fileprivate mutating func append(upTo limit: Int, _ write: (inout UnsafeMutablePointer<UInt8>) -> Void) {
        append(addingCapacity: limit) { room in
            room.withUnsafeMutableBufferPointer { bytes, count in
                guard let start = bytes.baseAddress else { return }
                var end = start + count
                write(&end)
                count = end - start
            }
        }
    }
}

extension UnsafeMutablePointer<UInt8> {
    @inline(__always)
    fileprivate mutating func put(_ byte: UInt8) {
        initialize(to: byte)
        self += 1
    }

    @inline(__always)
    fileprivate mutating func put(_ text: String) {
        let place = self
        let count = text.utf8.withContiguousStorageIfAvailable { bytes in
            if let source = bytes.baseAddress { place.initialize(from: source, count: bytes.count) }
            return bytes.count
        }
        if let count {
            self += count
        } else {
            for byte in text.utf8 { put(byte) }
        }
    }
}

// MARK: - Escapes

private func appendEscaped(_ text: String, to output: inout [UInt8], inAttribute: Bool) {
    if isPlain(text) {
        XMLText.append(text, to: &output)
    } else {
        appendEscapedBytes(of: text, to: &output, inAttribute: inAttribute)
    }
}

/// Returns whether the text can be written without escaping. The check is conservative: it fails on any byte that may
/// need escaping, and on any byte that may be the last byte of a character that XML forbids.
@inline(__always)
private func isPlain(_ text: String) -> Bool {
    let isPlain = text.utf8.withContiguousStorageIfAvailable { bytes in
        for byte in bytes where isSpecial(byte) { return false }
        return true
    }
    return isPlain ?? false
}

@inline(__always)
private func isSpecial(_ byte: UInt8) -> Bool {
    byte < 64 ? lowSpecials >> UInt64(byte) & 1 != 0 : byte == 0xBE || byte == 0xBF
}

/// A bit mask of the special bytes below 64: control characters, `"`, `&`, `<` and `>`.
private let lowSpecials: UInt64 = 0xFFFF_FFFF | 1 << 0x22 | 1 << 0x26 | 1 << 0x3C | 1 << 0x3E

/// Escapes text. Characters that XML forbids (control characters, U+FFFE, U+FFFF) become U+FFFD, so the output always
/// parses.
private func appendEscapedBytes(of text: String, to output: inout [UInt8], inAttribute: Bool) {
    for byte in text.utf8 {
        switch byte {
        case UInt8(ascii: "&"): output.append(contentsOf: "&amp;".utf8)
        case UInt8(ascii: "<"): output.append(contentsOf: "&lt;".utf8)
        case UInt8(ascii: ">"): output.append(contentsOf: "&gt;".utf8)
        case UInt8(ascii: "\"") where inAttribute: output.append(contentsOf: "&quot;".utf8)
        case UInt8(ascii: "\n") where inAttribute: output.append(contentsOf: "&#10;".utf8)
        case UInt8(ascii: "\t") where inAttribute: output.append(contentsOf: "&#9;".utf8)
        case UInt8(ascii: "\n"), UInt8(ascii: "\t"): output.append(byte)
        case UInt8(ascii: "\r"): output.append(contentsOf: "&#13;".utf8)
        case 0..<0x20: output.append(contentsOf: replacement)
        case 0xBE where output.suffix(2) == [0xEF, 0xBF], 0xBF where output.suffix(2) == [0xEF, 0xBF]:
            output.removeLast(2)
            output.append(contentsOf: replacement)
        default: output.append(byte)
        }
    }
}

/// U+FFFD in UTF-8.
private let replacement: [UInt8] = [0xEF, 0xBF, 0xBD]
