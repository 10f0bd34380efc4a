/// Word-wraps lines to a terminal width, with a hanging indent.
///
/// Color codes have zero width, and a tab advances to the next multiple of eight. A word is never split, and neither is
/// a command that the reader may want to copy, even if it is longer than the line. A line stays unchanged if its
/// continuation lines would have no more than half of the width.
///
/// - Parameter hanging: The column where continuation lines start, or `nil` for two more than the line's own indent.
package func wrapped(_ text: String, to width: Int, hanging: Int? = nil) -> String {
    text.split(separator: "\n", omittingEmptySubsequences: false).map { wrappedLine($0, width, hanging) }
        .joined(separator: "\n")
}

private func wrappedLine(_ line: Substring, _ width: Int, _ hanging: Int?) -> String {
    guard endColumn(of: line, from: 0) > width else { return String(line) }
    let indent = hanging ?? line.prefix { $0 == " " || $0 == "*" }.count + 2
    guard indent * 2 < width else { return String(line) }
    var result = ""
    var column = 0
    var isFirstWord = true
    for word in unbreakableParts(of: line) {
        let end = endColumn(of: word, from: isFirstWord ? 0 : column + 1)
        if end > width, let tab = word.firstIndex(of: "\t"), tab > word.startIndex,
            endColumn(of: word[..<tab], from: isFirstWord ? 0 : column + 1) <= width
        {
            // If a tab-separated column does not fit, move it to the next line.
            let rest = word[tab...].drop { $0 == "\t" }
            result += (isFirstWord ? "" : " ") + word[..<tab] + "\n" + String(repeating: " ", count: indent) + rest
            column = endColumn(of: rest, from: indent)
        } else if end > width, !isFirstWord, column > indent {
            result += "\n" + String(repeating: " ", count: indent) + word
            column = endColumn(of: word, from: indent)
        } else {
            result += (isFirstWord ? "" : " ") + word
            column = end
        }
        isFirstWord = false
    }
    return result
}

/// Splits a line into its words, but keeps each command in one part.
///
/// A command follows an introduction such as "run:", and extends to the end of the sentence or to a remark in
/// parentheses. A quoted `crm` command extends to the closing quote.
private func unbreakableParts(of line: Substring) -> [Substring] {
    let words = line.split(separator: " ", omittingEmptySubsequences: false)
    var parts: [Substring] = []
    var first = 0
    while first < words.count {
        var last = first
        if words[first].hasPrefix("\""), isProgramName(words[first].dropFirst()) {
            last = words[(first + 1)...].firstIndex { $0.contains("\"") } ?? first
        } else if introducesCommand(words[..<first], words[first]) {
            while last + 1 < words.count, !words[last].hasSuffix("."), !words[last + 1].hasPrefix("(") { last += 1 }
        }
        parts.append(line[words[first].startIndex..<words[last].endIndex])
        first = last + 1
    }
    return parts
}

/// Returns whether `word` is one of the names of the administration command.
package func isProgramName(_ word: Substring) -> Bool { word == "crm" || word == "lockstep" }

/// Returns whether a command begins with the word `next` after the words `before`.
private func introducesCommand(_ before: ArraySlice<Substring>, _ next: Substring) -> Bool {
    guard let colon = before.last, colon.hasSuffix(":"), !next.isEmpty else { return false }
    if isProgramName(next) || colon == "with:" { return true }
    // The longest introduction is "run on each of the others:".
    guard let verb = before.suffix(6).lastIndex(where: { ["run", "run:"].contains($0.lowercased()) }) else {
        return false
    }
    // Only the imperative counts. "It cannot run on n1:" is followed by a reason.
    guard let previous = before[..<verb].last, let end = previous.last else { return true }
    return ",.;:".contains(end) || ["and", "or", "then", "first", "you", "*"].contains(previous)
}

/// Returns the column at which `text` ends on a terminal if it begins at column `start`.
package func endColumn(of text: Substring, from start: Int) -> Int {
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
