// Other programs see text as bytes or scalars. To Swift, CR LF is one `Character`, and so is a quote with a combining mark
// after it, so a search by `Character` misses both.

extension StringProtocol {
    /// Returns the lines, without their LF or CR LF.
    package func textLines(keepingEmpty: Bool = false) -> [Substring] {
        let lines = Substring(self).utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        return lines.map { Substring($0.last == UInt8(ascii: "\r") ? $0.dropLast() : $0) }.filter {
            keepingEmpty || !$0.isEmpty
        }
    }

    /// Whether the text contains an LF or a CR.
    package var hasLineEnd: Bool { utf8.contains { $0 == UInt8(ascii: "\n") || $0 == UInt8(ascii: "\r") } }

    /// Returns the text with each scalar that is a key of `escapes` replaced by its value.
    package func escaping(_ escapes: KeyValuePairs<Unicode.Scalar, String>) -> String {
        var result = ""
        for scalar in unicodeScalars {
            if let escape = escapes.first(where: { $0.key == scalar }) {
                result += escape.value
            } else {
                result.unicodeScalars.append(scalar)
            }
        }
        return result
    }

    /// Returns the text with the middle of each line omitted that has more than `limit` bytes. A message may quote input of
    /// any size, and its beginning and end say what is wrong.
    package func shorteningLines(to limit: Int) -> String {
        guard utf8.count > limit else { return String(self) }
        return textLines(keepingEmpty: true).map { line in
            guard line.utf8.count > limit else { return String(line) }
            let scalars = line.unicodeScalars
            return "\(Substring(scalars.prefix(limit / 4))) … \(Substring(scalars.suffix(limit / 4)))"
        }.joined(separator: "\n")
    }
}

extension Unicode.Scalar {
    /// Its number as Unicode writes it, such as `U+00A0`.
    package var codePointText: String {
        let digits = String(value, radix: 16, uppercase: true)
        return "U+" + String(repeating: "0", count: max(0, 4 - digits.count)) + digits
    }
}

extension Substring {
    /// The text without white space and invisible characters at either end.
    package var trimmed: Substring {
        var rest = unicodeScalars.drop(while: \.isBlank)
        while rest.last?.isBlank == true { rest.removeLast() }
        return Substring(rest)
    }
}

/// The characters that word processors and web pages put in place of plain ones.
extension Unicode.Scalar {
    /// Whether this is white space, a zero-width space or a byte-order mark.
    package var isBlank: Bool { properties.isWhitespace || [0x200b, 0x2060, 0xfeff].contains(value) }

    /// Converters also turn a quote after a digit into a prime.
    package var isCurlyQuote: Bool {
        switch value {
        case 0x2018...0x201F, 0xAB, 0xBB, 0x2039, 0x203A, 0x2032, 0x2033, 0xFF02, 0xFF07: true
        default: false
        }
    }

    package var isTypographicDash: Bool {
        switch value {
        case 0x2010...0x2015, 0x2212, 0xFE58, 0xFE63, 0xFF0D: true
        default: false
        }
    }

    /// What to call this character in a message, if it is easily taken for a plain quote, dash or space.
    package var lookalikeName: String? {
        if isASCII { return nil }
        if isCurlyQuote { return "a curly quote (\(self))" }
        if isTypographicDash { return "a typographic dash (\(self))" }
        if self == "\u{feff}" { return "a byte-order mark" }
        return isBlank ? "a no-break or invisible space" : nil
    }
}
