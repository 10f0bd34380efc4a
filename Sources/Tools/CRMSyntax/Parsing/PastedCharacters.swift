internal import Basics
package import ToolSupport

// Web pages and word processors replace ASCII characters with ones that look alike, and add some that cannot be seen.

extension Unicode.Scalar {
    /// Whether this has no glyph, like a zero-width space, a soft hyphen or a byte-order mark.
    var isInvisible: Bool { !isASCII && properties.generalCategory == .format }

    var isSpace: Bool { isASCII ? self == " " || (9...13).contains(value) : properties.isWhitespace }

    /// Whether this ends a line outside quotes.
    var isLineEnd: Bool { self == "\n" || self == "\r" || value == 0x85 || value == 0x2028 || value == 0x2029 }

    /// Returns whether this probably stands for an ASCII quote or hyphen, if it follows `start` in a word without quotes.
    func isLookalike(after start: some BidirectionalCollection<UInt8>) -> Bool {
        guard isCurlyQuote || isTypographicDash else { return false }
        // After a letter, this is an apostrophe. A closing quote would have had an opening one.
        if self == "’", let last = start.reversed().first, !(0x21...0x40).contains(last) { return false }
        // A description is prose, which has dashes and apostrophes of its own.
        let name = "description=".utf8
        let isProse = start.starts(with: name) && start.count > name.count
        return !isProse || isCurlyQuote && self != "’"
    }

    /// Returns the refusal of a word that has this character outside quotes.
    func refusal(in place: String, advice literal: String) -> CommandFailure {
        let code = codePointText
        let (what, remedy) =
            if isCurlyQuote {
                ("the curly quote \(self) (\(code))", "Type a straight quote instead.")
            } else if isTypographicDash {
                ("the typographic dash \(self) (\(code))", "Type a hyphen instead.")
            } else if isLineEnd {
                ("a line separator (\(code))", "Type an ordinary line end instead.")
            } else if isSpace {
                ("a special space (\(code))", "Type an ordinary space instead.")
            } else {
                ("an invisible character (\(code))", "Type the word again.")
            }
        return CommandFailure(.dataError, "\(place) contains \(what)", advice: trimmed(remedy + " " + literal))
    }
}

private let argumentAdvice =
    "If it is part of a value, give the whole statement as one argument, with straight quotes around the value."

/// Returns the words of a statement that was given as command-line arguments.
///
/// The system's shell splits only at ASCII white space, and has removed the quotes that would show what is meant
/// literally. So keywords and names are cleaned as in a file, but a value is either kept as it is or refused.
package func statementWords(ofArguments arguments: [String]) throws(CommandFailure) -> [String] {
    var words: [String] = []
    for (index, argument) in arguments.enumerated() {
        let scalars = argument.unicodeScalars
        guard !scalars.allSatisfy(\.isASCII), !scalars.contains(where: { $0 == " " || $0 == "\"" || $0 == "'" }) else {
            words.append(argument)
            continue
        }
        let equals = scalars.firstIndex(of: "=") ?? scalars.endIndex
        var parts = String.UnicodeScalarView(scalars[..<equals].filter { !$0.isInvisible })
            .split(whereSeparator: \.isSpace).map { String($0) }
        if equals != scalars.endIndex { parts.append((parts.popLast() ?? "") + String(scalars[equals...])) }
        // After a backslash, such a space keeps the system's shell from reading the next line.
        if parts.isEmpty, index == arguments.count - 1, let blank = scalars.first {
            throw blank.refusal(in: "the end of the line", advice: "")
        }
        for part in parts {
            words.append(part)
            let suspect = part.unicodeScalars.indices.first { position in
                let scalar = part.unicodeScalars[position]
                return !scalar.isASCII
                    && (scalar.isSpace || scalar.isInvisible || scalar.isLookalike(after: part.utf8[..<position]))
            }
            guard let suspect else { continue }
            throw part.unicodeScalars[suspect].refusal(
                in: place(ofWord: words.count - 1, in: words), advice: argumentAdvice)
        }
    }
    return words
}
