internal import Basics

extension Console {
    /// Prints text, word-wrapped on a terminal.
    ///
    /// - Parameter hanging: See `wrapped(_:to:hanging:)`.
    package func printLines(_ text: String, hanging: Int? = nil) {
        print(isTerminal ? wrapped(text, to: width, hanging: hanging) : text)
    }
}

/// Rewraps paragraphs to a terminal width. Indented lines, such as examples and lists, are not joined, and an
/// example of a command stays on one line.
package func reflowed(_ text: String, to width: Int) -> String {
    var lines: [String] = []
    var isParagraph = false
    for line in text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init) {
        let isSentence = !line.isEmpty && !line.hasPrefix(" ")
        if isSentence, isParagraph, let last = lines.popLast() {
            lines.append(last + " " + line)
        } else {
            lines.append(line)
        }
        isParagraph = isSentence
    }
    return lines.map { line in
        guard line.hasPrefix(" ") else { return wrapped(line, to: width, hanging: 0) }
        return line.split(separator: " ").first.map(isProgramName) == true ? line : wrapped(line, to: width)
    }.joined(separator: "\n")
}

/// Wraps long crmsh statements, which must have no comments, with backslash continuations, so that they still parse the same way.
package func continued(_ text: String, to width: Int) -> String {
    split(text[...], outsideQuotesAt: "\n").map { line in
        guard endColumn(of: line, from: 0) > width else { return String(line) }
        var result = ""
        var column = 0
        for (index, word) in configurationWords(line).enumerated() {
            let end = endColumn(of: word, from: index == 0 ? 0 : column + 1)
            // Leave room for a trailing backslash.
            if index > 0, end > width - 2, column > 16, word != "\\" {
                result += " \\\n\t\t" + word
                column = endColumn(of: word, from: 16)
            } else {
                result += (index == 0 ? "" : " ") + word
                column = end
            }
        }
        return result
    }.joined(separator: "\n")
}

/// Splits a line at spaces outside double quotes.
package func configurationWords(_ line: Substring) -> [Substring] { split(line, outsideQuotesAt: " ") }

private func split(_ text: Substring, outsideQuotesAt separator: Unicode.Scalar) -> [Substring] {
    let scalars = text.unicodeScalars
    var parts: [Substring] = []
    var start = scalars.startIndex
    var (isQuoted, isProtected) = (false, false)
    for index in scalars.indices {
        let scalar = scalars[index]
        if scalar == "\"", !isProtected { isQuoted.toggle() }
        isProtected = scalar == "\\" && !isProtected
        if scalar == separator, !isQuoted {
            parts.append(Substring(scalars[start..<index]))
            start = scalars.index(after: index)
        }
    }
    return parts + [Substring(scalars[start...])]
}
