/// Double-quotes a value unless it consists only of letters, digits, `_`, `.` and `-`.
func quoted(_ value: String) -> String {
    !value.isEmpty && value.unicodeScalars.allSatisfy(\.isPlain) ? value : inQuotes(value)
}

/// Double-quotes a name, an agent or a pattern only if it would otherwise not be read as one word with this text.
func word(_ text: String) -> String {
    let isOneWord = text.unicodeScalars.allSatisfy {
        $0.isASCII ? $0 > " " && $0 <= "~" && $0 != "\"" && $0 != "'" && $0 != "\\" : $0.isPlain
    }
    return isOneWord && !text.isEmpty ? text : inQuotes(text)
}

/// Escapes a backslash only where `LineSplitter` would give it a meaning, so that patterns stay readable.
private func inQuotes(_ value: String) -> String {
    var text = "\"".unicodeScalars
    var rest = (value + "\"").unicodeScalars.makeIterator()
    for scalar in value.unicodeScalars {
        _ = rest.next()
        if scalar == "\"" || scalar == "\\" && hasMeaningAfterBackslash(rest) { text.append("\\") }
        text.append(scalar)
    }
    return String(text) + "\""
}

private func hasMeaningAfterBackslash(_ rest: LineSplitter.Cursor) -> Bool {
    var ahead = rest
    let next = ahead.next()
    return next == "\\" || next == "\"" || LineSplitter.nextLine(after: rest, inQuotes: true) != nil
}

extension Unicode.Scalar {
    /// Whether this is a letter, a digit, `_`, `.` or `-`.
    var isPlain: Bool {
        switch self {
        case "a"..."z", "A"..."Z", "0"..."9", "_", ".", "-": true
        default: !isASCII && (properties.isAlphabetic || properties.numericType != nil)
        }
    }
}
