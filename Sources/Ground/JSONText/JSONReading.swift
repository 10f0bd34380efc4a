internal import Basics
internal import CJansson

/// The reason why text is not valid JSON or exceeds a limit.
package struct JSONFailure: Error, Sendable, Equatable, CustomStringConvertible {
    package var message: String
    /// The position in bytes from the start of the text, or `nil` if it is unknown.
    package var offset: Int?

    package var description: String { offset.map { "\(message) at byte \($0)" } ?? message }
}

/// Limits on parsed JSON.
package enum JSONLimits {
    /// The maximum nesting depth.
    package static let depth = 64
}

extension JSON {
    /// Parses exactly one value, with Jansson. If an object repeats a name, the last value counts.
    ///
    /// - Parameter text: UTF-8.
    /// - Throws: `JSONFailure` if the text is not JSON, is nested deeper than `JSONLimits.depth`, or contains a number
    ///   that does not fit in 64 bits or a member name with a NUL character.
    package init(parsing text: some Sequence<UInt8>) throws(JSONFailure) {
        self = try Self.parse(Array(text), valueLimit: .max, isTrusted: true)
    }

    /// Parses text from a client.
    ///
    /// - Parameter valueLimit: the maximum number of values at any depth. A value takes much more memory than its text.
    /// - Throws: `JSONFailure` in the same cases as `init(parsing:)`, and also if there are too many values, a string
    ///   exceeds the `CombiningMarks` limit, or an object repeats a name, which makes its meaning ambiguous.
    package init(parsingUntrusted text: some Sequence<UInt8>, valueLimit: Int) throws(JSONFailure) {
        self = try Self.parse(Array(text), valueLimit: valueLimit, isTrusted: false)
    }

    private static func parse(_ text: [UInt8], valueLimit: Int, isTrusted: Bool) throws(JSONFailure) -> JSON {
        try checkLimits(text, valueLimit: valueLimit)
        let flags = JSON_DECODE_ANY | JSON_ALLOW_NUL | (isTrusted ? 0 : JSON_REJECT_DUPLICATES)
        var error = json_error_t()
        let root = text.withUnsafeBytes { bytes in
            json_loadb(bytes.baseAddress?.assumingMemoryBound(to: CChar.self), bytes.count, Int(flags), &error)
        }
        guard let root else {
            let message = withUnsafeBytes(of: error.text) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
            // Jansson ends with the token that it was reading, which may be a password.
            let reason = message[..<(message.firstRange(of: " near '")?.lowerBound ?? message.endIndex)]
            throw JSONFailure(message: String(reason), offset: Int(error.position))
        }
        defer { json_decref(root) }
        return try JSON(root, isTrusted: isTrusted)
    }

    /// Enforces the limits before Jansson sees the text, because Jansson has no setting for them: it would recurse 2,048
    /// levels deep and allocate any number of values. The syntax is left to Jansson, which stops at the first error.
    private static func checkLimits(_ text: [UInt8], valueLimit: Int) throws(JSONFailure) {
        var (depth, valueCount) = (0, 0)
        var (isInString, isEscaped, startsElement) = (false, false, true)
        for (offset, byte) in text.enumerated() {
            // Jansson 2.14 overlooks a NUL byte that follows a number or a keyword.
            guard byte != 0 else { throw JSONFailure(message: "unexpected NUL byte", offset: offset) }
            let character = Unicode.Scalar(byte)
            if isInString {
                isInString = isEscaped || character != "\""
                isEscaped = !isEscaped && character == "\\"
            } else if character == "]" || character == "}" {
                (depth, startsElement) = (depth - 1, false)
            } else if character > " " {
                if startsElement { valueCount += 1 }
                guard depth < JSONLimits.depth else {
                    throw JSONFailure(message: "values are nested deeper than \(JSONLimits.depth)", offset: offset)
                }
                guard valueCount <= valueLimit else {
                    throw JSONFailure(message: "more than the limit of \(valueLimit) values", offset: offset)
                }
                let opens = character == "[" || character == "{"
                if opens { depth += 1 }
                (isInString, startsElement) = (character == "\"", opens || character == ",")
            }
        }
    }

    /// Copies one of Jansson's values. Jansson iterates over an object's members in the order of the text.
    private init(_ value: UnsafeMutablePointer<json_t>, isTrusted: Bool) throws(JSONFailure) {
        func string(_ start: UnsafePointer<CChar>?, count: Int) throws(JSONFailure) -> String {
            let string = String(decoding: UnsafeRawBufferPointer(start: start, count: count), as: UTF8.self)
            guard isTrusted || !CombiningMarks.areExcessive(in: string) else {
                throw JSONFailure(message: CombiningMarks.complaint)
            }
            return string
        }
        switch value.pointee.type {
        case JSON_OBJECT:
            var members: [Member] = []
            var position = json_object_iter(value)
            while position != nil {
                // The parser refuses a name with a NUL character.
                let name = try string(json_object_iter_key(position), count: strlen(json_object_iter_key(position)))
                members.append(Member(name, try JSON(json_object_iter_value(position), isTrusted: isTrusted)))
                position = json_object_iter_next(value, position)
            }
            self = .object(members)
        case JSON_ARRAY:
            self = .array(
                try (0..<json_array_size(value)).map { index throws(JSONFailure) in
                    try JSON(json_array_get(value, index), isTrusted: isTrusted)
                })
        case JSON_STRING: self = .string(try string(json_string_value(value), count: json_string_length(value)))
        case JSON_INTEGER: self = .integer(json_integer_value(value))
        case JSON_REAL: self = .number(json_real_value(value))
        case JSON_TRUE: self = .bool(true)
        case JSON_FALSE: self = .bool(false)
        default: self = .null
        }
    }
}
