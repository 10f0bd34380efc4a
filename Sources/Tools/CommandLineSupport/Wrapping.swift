/// Word-wraps lines to a terminal width, with a hanging indent.
///
/// Color codes have zero width, and a tab advances to the next multiple of eight.
///
/// - Parameter hanging: The column where continuation lines start, or `nil` for two more than the line's own indent.
package func wrapped(_ text: String, to width: Int, hanging: Int? = nil) -> String {
    text.split(separator: "\n", omittingEmptySubsequences: false).map { wrappedLine($0, width, hanging) }
        .joined(separator: "\n")
}

extension Console {
    /// Prints text, word-wrapped on a terminal.
    ///
    /// - Parameter hanging: See ``wrapped(_:to:hanging:)``.
    package func printLines(_ text: String, hanging: Int? = nil) {
        print(isTerminal ? wrapped(text, to: width, hanging: hanging) : text)
    }
}

/// Rewraps paragraphs to a terminal width. Indented lines, such as examples and lists, are not joined.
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
    return lines.map { wrapped($0, to: width, hanging: $0.hasPrefix(" ") ? nil : 0) }.joined(separator: "\n")
}

/// Wraps long crmsh statements with backslash continuations, so that they still parse the same way.
package func continued(_ text: String, to width: Int) -> String {
    text.split(separator: "\n", omittingEmptySubsequences: false).map { line in
        guard columns(line, from: 0) > width, !line.hasPrefix("#") else { return String(line) }
        var result = ""
        var column = 0
        for (index, word) in configurationWords(line).enumerated() {
            let end = columns(word, from: index == 0 ? 0 : column + 1)
            // Leave room for a trailing backslash.
            if index > 0, end > width - 2, column > 16, word != "\\" {
                result += " \\\n\t\t" + word
                column = columns(word, from: 16)
            } else {
                result += (index == 0 ? "" : " ") + word
                column = end
            }
        }
        return result
    }.joined(separator: "\n")
}

/// Splits a line at spaces outside double quotes.
package func configurationWords(_ line: Substring) -> [Substring] {
    var words: [Substring] = []
    var start = line.startIndex
    var (isQuoted, isProtected) = (false, false)
    for index in line.indices {
        let character = line[index]
        if character == "\"", !isProtected { isQuoted.toggle() }
        isProtected = character == "\\" && !isProtected
        if character == " ", !isQuoted {
            words.append(line[start..<index])
            start = line.index(after: index)
        }
    }
    return words + [line[start...]]
}

private func wrappedLine(_ line: Substring, _ width: Int, _ hanging: Int?) -> String {
    guard columns(line, from: 0) > width else { return String(line) }
    let indent = hanging ?? line.prefix { $0 == " " || $0 == "*" }.count + 2
    guard indent * 2 < width else { return String(line) }
    var result = ""
    var column = 0
    var isFirstWord = true
    for word in line.split(separator: " ", omittingEmptySubsequences: false) {
        let end = columns(word, from: isFirstWord ? 0 : column + 1)
        if end > width, let tab = word.firstIndex(of: "\t"), tab > word.startIndex,
            columns(word[..<tab], from: isFirstWord ? 0 : column + 1) <= width
        {
            // If a tab-separated column does not fit, move it to the next line.
            let rest = word[tab...].drop { $0 == "\t" }
            result += (isFirstWord ? "" : " ") + word[..<tab] + "\n" + String(repeating: " ", count: indent) + rest
            column = columns(rest, from: indent)
        } else if end > width, !isFirstWord, column > indent {
            result += "\n" + String(repeating: " ", count: indent) + word
            column = columns(word, from: indent)
        } else {
            result += (isFirstWord ? "" : " ") + word
            column = end
        }
        isFirstWord = false
    }
    return result
}

/// Returns the column at which `text` ends if it begins at column `start`.
private func columns(_ text: Substring, from start: Int) -> Int {
    var column = start
    var isInEscape = false
    for character in text {
        if isInEscape {
            isInEscape = character != "m"
        } else if character == "\u{1b}" {
            isInEscape = true
        } else {
            column = character == "\t" ? (column / 8 + 1) * 8 : column + 1
        }
    }
    return column
}
