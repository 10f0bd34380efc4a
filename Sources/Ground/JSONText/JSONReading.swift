internal import ClusterTypes

/// A JSON syntax error and its position.
package struct JSONFailure: Error, Sendable, Equatable, CustomStringConvertible {
    package var message: String
    /// The position in bytes from the start of the text.
    package var offset: Int

    package var description: String { "\(message) at byte \(offset)" }
}

/// Limits on parsed JSON.
package enum JSONLimits {
    /// The maximum nesting depth.
    package static let depth = 64
}

extension JSON {
    /// Parses exactly one value.
    ///
    /// - Parameter text: UTF-8.
    /// - Throws: `JSONFailure` with the offset of the error.
    package init(parsing text: some Sequence<UInt8>) throws(JSONFailure) {
        var reader = Reader(bytes: Array(text), valueLimit: .max, isTrusted: true)
        self = try reader.readDocument()
    }

    /// Parses text from a client, and also enforces the `CombiningMarks` limit.
    ///
    /// - Parameter valueLimit: the maximum number of values at any depth. A value takes much more memory than its text.
    package init(parsingUntrusted text: some Sequence<UInt8>, valueLimit: Int) throws(JSONFailure) {
        var reader = Reader(bytes: Array(text), valueLimit: valueLimit, isTrusted: false)
        self = try reader.readDocument()
    }
}

private struct Reader {
    let bytes: [UInt8]
    let valueLimit: Int
    let isTrusted: Bool
    var position = 0
    var valueCount = 0

    var next: UInt8? { position < bytes.count ? bytes[position] : nil }

    func failure(_ message: String) -> JSONFailure { JSONFailure(message: message, offset: position) }

    mutating func readDocument() throws(JSONFailure) -> JSON {
        let value = try readValue(depth: 0)
        skipWhiteSpace()
        guard next == nil else { throw failure("unexpected text after the value") }
        return value
    }

    mutating func skipWhiteSpace() {
        while let byte = next, [0x20, 0x09, 0x0A, 0x0D].contains(byte) { position += 1 }
    }

    mutating func take(_ byte: UInt8) -> Bool {
        guard next == byte else { return false }
        position += 1
        return true
    }

    mutating func readValue(depth: Int) throws(JSONFailure) -> JSON {
        guard depth < JSONLimits.depth else { throw failure("values are nested deeper than \(JSONLimits.depth)") }
        valueCount += 1
        guard valueCount <= valueLimit else { throw failure("more than the limit of \(valueLimit) values") }
        skipWhiteSpace()
        switch next {
        case nil: throw failure("unexpected end of input; expected a value")
        case UInt8(ascii: "{"): return try readObject(depth: depth)
        case UInt8(ascii: "["): return try readArray(depth: depth)
        case UInt8(ascii: "\""): return .string(try readString())
        case UInt8(ascii: "t"): return try readWord("true", .bool(true))
        case UInt8(ascii: "f"): return try readWord("false", .bool(false))
        case UInt8(ascii: "n"): return try readWord("null", .null)
        default: return try readNumber()
        }
    }

    mutating func readWord(_ word: String, _ value: JSON) throws(JSONFailure) -> JSON {
        guard bytes[position...].starts(with: word.utf8) else { throw failure("expected a value") }
        position += word.utf8.count
        return value
    }

    mutating func readObject(depth: Int) throws(JSONFailure) -> JSON {
        position += 1
        var members: [JSON.Member] = []
        skipWhiteSpace()
        if take(UInt8(ascii: "}")) { return .object(members) }
        while true {
            skipWhiteSpace()
            guard next == UInt8(ascii: "\"") else { throw failure("expected a member name") }
            let name = try readString()
            skipWhiteSpace()
            guard take(UInt8(ascii: ":")) else { throw failure("expected \":\"") }
            members.append(JSON.Member(name, try readValue(depth: depth + 1)))
            skipWhiteSpace()
            if take(UInt8(ascii: "}")) { return .object(members) }
            guard take(UInt8(ascii: ",")) else { throw failure("expected \",\" or \"}\"") }
        }
    }

    mutating func readArray(depth: Int) throws(JSONFailure) -> JSON {
        position += 1
        var values: [JSON] = []
        skipWhiteSpace()
        if take(UInt8(ascii: "]")) { return .array(values) }
        while true {
            values.append(try readValue(depth: depth + 1))
            skipWhiteSpace()
            if take(UInt8(ascii: "]")) { return .array(values) }
            guard take(UInt8(ascii: ",")) else { throw failure("expected \",\" or \"]\"") }
        }
    }

    mutating func readNumber() throws(JSONFailure) -> JSON {
        let start = position
        _ = take(UInt8(ascii: "-"))
        let whole = takeDigits()
        guard whole > 0, whole == 1 || bytes[position - whole] != UInt8(ascii: "0") else {
            position = start
            throw failure("expected a value")
        }
        var isInteger = true
        if take(UInt8(ascii: ".")) {
            isInteger = false
            guard takeDigits() > 0 else { throw failure("expected a digit") }
        }
        if next == UInt8(ascii: "e") || next == UInt8(ascii: "E") {
            isInteger = false
            position += 1
            if next == UInt8(ascii: "+") || next == UInt8(ascii: "-") { position += 1 }
            guard takeDigits() > 0 else { throw failure("expected a digit") }
        }
        let text = String(decoding: bytes[start..<position], as: UTF8.self)
        if isInteger, let value = Int64(text) { return .integer(value) }
        guard let value = Double(text), value.isFinite else { throw failure("the number \(text) is too large") }
        return .number(value)
    }

    mutating func takeDigits() -> Int {
        let start = position
        while let byte = next, (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) { position += 1 }
        return position - start
    }

    mutating func readString() throws(JSONFailure) -> String {
        let start = position
        position += 1
        var text: [UInt8] = []
        while let byte = next {
            position += 1
            switch byte {
            case UInt8(ascii: "\""):
                guard let string = String(validating: text, as: UTF8.self) else {
                    position = start
                    throw failure("a string is not UTF-8")
                }
                guard isTrusted || !CombiningMarks.areExcessive(in: string) else {
                    throw failure(CombiningMarks.complaint)
                }
                return string
            case UInt8(ascii: "\\"): try readEscape(into: &text)
            case 0..<0x20: throw failure("a control character must be escaped")
            default: text.append(byte)
            }
        }
        throw failure("unterminated string")
    }

    mutating func readEscape(into text: inout [UInt8]) throws(JSONFailure) {
        guard let byte = next else { throw failure("unterminated string") }
        position += 1
        switch byte {
        case UInt8(ascii: "\""), UInt8(ascii: "\\"), UInt8(ascii: "/"): text.append(byte)
        case UInt8(ascii: "b"): text.append(0x08)
        case UInt8(ascii: "f"): text.append(0x0C)
        case UInt8(ascii: "n"): text.append(0x0A)
        case UInt8(ascii: "r"): text.append(0x0D)
        case UInt8(ascii: "t"): text.append(0x09)
        case UInt8(ascii: "u"): try readCodePoint(into: &text)
        default: throw failure("unknown escape sequence in a string")
        }
    }

    mutating func readCodePoint(into text: inout [UInt8]) throws(JSONFailure) {
        var code = try readFourDigits()
        if (0xD800..<0xDC00).contains(code) {
            guard take(UInt8(ascii: "\\")), take(UInt8(ascii: "u")) else { throw failure("unpaired UTF-16 surrogate") }
            let low = try readFourDigits()
            guard (0xDC00..<0xE000).contains(low) else { throw failure("unpaired UTF-16 surrogate") }
            code = 0x10000 + (code - 0xD800) << 10 + (low - 0xDC00)
        }
        guard let scalar = Unicode.Scalar(code) else { throw failure("unpaired UTF-16 surrogate") }
        text.append(contentsOf: String(Character(scalar)).utf8)
    }

    mutating func readFourDigits() throws(JSONFailure) -> UInt32 {
        guard bytes.count - position >= 4,
            let digits = String(validating: bytes[position..<position + 4], as: UTF8.self),
            digits.utf8.allSatisfy({ $0 != UInt8(ascii: "+") && $0 != UInt8(ascii: "-") }),
            let code = UInt32(digits, radix: 16)
        else { throw failure("expected four hexadecimal digits") }
        position += 4
        return code
    }
}
