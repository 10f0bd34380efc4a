/// Word-wraps lines to a terminal width, with a hanging indent.
///
/// Color codes have zero width, and a tab advances to the next multiple of eight. A word is never split. A line stays
/// unchanged if its continuation lines would have no more than half of the width.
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
    for word in line.split(separator: " ", omittingEmptySubsequences: false) {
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
