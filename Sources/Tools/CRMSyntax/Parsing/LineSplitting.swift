package import ToolSupport

/// Splits text into statements and words, using shell-style quotes and backslash escapes. A trailing backslash
/// continues the line. A line that begins with `#` is a comment on the next statement.
///
/// - Returns: For each statement, its first line number (from 1), its words, and its comments including the `#`.
/// - Throws: `.dataError` for an unterminated quote.
package func splitLines(
    _ text: String
) throws(CommandFailure) -> [(line: Int, words: [String], comments: [String])] {
    let (lines, rest) = splitCompleteLines(text)
    if let rest { throw CommandFailure(rest.failure.code, "line \(rest.line): \(rest.failure.message)") }
    return lines
}

/// Like `splitLines`, but returns the statements before an unterminated quote, and the line where its statement begins.
package func splitCompleteLines(_ text: String) -> (
    lines: [(line: Int, words: [String], comments: [String])], rest: (line: Int, failure: CommandFailure)?
) {
    var splitter = LineSplitter()
    for var line in text.unicodeScalars.split(separator: "\n", omittingEmptySubsequences: false) {
        // Templates and Windows editors leave white space after the backslash that continues a line.
        if let last = line.lastIndex(where: { !$0.properties.isWhitespace }), line[last] == "\\" {
            line = line[...last]
        }
        for scalar in line { splitter.take(scalar) }
        splitter.take("\n")
    }
    let rest = splitter.finish()
    return (splitter.lines, rest)
}

private struct LineSplitter {
    private(set) var lines: [(line: Int, words: [String], comments: [String])] = []
    private var comments: [String] = []
    private var words: [String] = []
    private var word: String.UnicodeScalarView?
    private var quote: Unicode.Scalar?
    private var isEscaped = false
    private var isComment = false
    /// Whether the splitter is inside the XML of an `xml` statement, where quotes are kept as they are.
    private var isVerbatim = false
    private var lineNumber = 1
    private var startLine = 1

    mutating func take(_ scalar: Unicode.Scalar) {
        if scalar == "\n" { lineNumber += 1 }
        if isComment {
            if scalar == "\n" {
                (isComment, startLine) = (false, lineNumber)
            } else {
                comments[comments.count - 1].unicodeScalars.append(scalar)
            }
        } else if isEscaped {
            isEscaped = false
            if scalar != "\n" {
                // Inside double quotes, a backslash escapes only a quote or another backslash.
                if isVerbatim || (quote != nil && scalar != "\"" && scalar != "\\") { append("\\") }
                append(scalar)
            }
        } else if isVerbatim, scalar != "\n", scalar != "\\" {
            append(scalar)
        } else if let open = quote {
            if scalar == open {
                quote = nil
            } else if scalar == "\\", open == "\"" {
                isEscaped = true
            } else {
                append(scalar)
            }
        } else {
            takeUnquoted(scalar)
        }
    }

    private mutating func takeUnquoted(_ scalar: Unicode.Scalar) {
        switch scalar {
        case "\\": isEscaped = true
        case "\"", "'":
            quote = scalar
            if word == nil { word = "".unicodeScalars }
        case "\n":
            endLine()
            isVerbatim = false
            startLine = lineNumber
        case " ", "\t", "\r": endWord()
        case "<" where word == nil && words == ["xml"]:
            isVerbatim = true
            append(scalar)
        case "#" where words.isEmpty && word == nil:
            isComment = true
            comments.append("#")
        default: append(scalar)
        }
    }

    private mutating func append(_ scalar: Unicode.Scalar) {
        if word == nil { word = "".unicodeScalars }
        word?.append(scalar)
    }

    private mutating func endWord() {
        if let word { words.append(String(word)) }
        word = nil
    }

    private mutating func endLine() {
        endWord()
        if !words.isEmpty {
            lines.append((startLine, words, comments))
            comments = []
        }
        words = []
    }

    mutating func finish() -> (line: Int, failure: CommandFailure)? {
        if let quote { return (startLine, CommandFailure(.dataError, "unterminated \(quote) quote")) }
        endLine()
        return nil
    }
}
