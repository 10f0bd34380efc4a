internal import Basics
package import ToolSupport

/// Splits text into statements and words; see `LineSplitter`.
///
/// - Returns: For each statement, its first line number (from 1), its words, and its comments including the `#`.
/// - Throws: `.dataError` for the first statement that cannot be split.
package func splitLines(
    _ text: String
) throws(CommandFailure) -> [(line: Int, words: [String], comments: [String])] {
    let statements = LineSplitter.statements(in: text)
    for statement in statements {
        guard let failure = statement.failure else { continue }
        throw CommandFailure(failure.code, "line \(statement.line): \(failure.message)", advice: failure.advice)
    }
    return statements.map { ($0.line, $0.words, $0.comments) }
}

/// Splits text into statements and words, using shell-style quotes and backslash escapes. A trailing backslash
/// continues the line. A line that begins with `#` is a comment on the next statement.
///
/// It works on Unicode scalars, because a `Character` can be CR LF, or a quote with a combining mark.
package struct LineSplitter {
    package struct Statement {
        /// The number of the first line, from 1.
        package var line: Int
        package var words: [String] = []
        /// Each includes its `#`.
        package var comments: [String] = []
        /// Why the words cannot be used.
        package var failure: CommandFailure?
    }

    package enum Source {
        /// Text that may have been pasted, or saved on another system.
        case text
        /// Such text that began as an export in the first format, which has no quotes around the values in rules.
        case firstFormatExport
        /// Command-line arguments, in which only ASCII characters have a meaning.
        case arguments
    }

    typealias Cursor = String.UnicodeScalarView.Iterator

    private enum Context {
        case bare, singleQuotes, doubleQuotes, comment
        /// The rest of an `xml` statement, where quotes and backslashes are kept as they are.
        case xml
    }

    private let source: Source
    private var statements: [Statement] = []
    private var current = Statement(line: 1)
    private var context = Context.bare
    private var word: [UInt8] = []
    /// A word in quotes may be empty.
    private var hasWord = false
    /// The first character of the statement that is refused, and the index of its word.
    private var refused: (scalar: Unicode.Scalar, index: Int)?
    /// A curly quote between straight ones, which explains a missing closing quote.
    private var quotedCurlyQuote: Unicode.Scalar?
    /// Whether the last line outside quotes ended in CR LF. If so, that is also how lines inside quotes end.
    private var hasDOSLineEnds = false
    private var isContinued = false
    private var lineNumber = 1
    private var textSize = 0
    private var textWords = 0
    private var statementSize = 0
    private var exceededLimit: String?

    package init(_ source: Source = .text) { self.source = source }

    package static func statements(in text: String, from source: Source = .text) -> [Statement] {
        var splitter = LineSplitter(source)
        splitter.read(text)
        return splitter.finish()
    }

    /// Whether the last line was continued with a backslash.
    package var expectsNextLine: Bool { isContinued && exceededLimit == nil }

    package var isInsideQuotes: Bool { (context == .singleQuotes || context == .doubleQuotes) && exceededLimit == nil }

    /// Reads one or more whole lines.
    package mutating func read(_ text: String) {
        textSize += text.utf8.count
        if textSize > SyntaxLimits.textSize { exceed("the text is larger", "\(SyntaxLimits.textSize >> 20) MiB") }
        var rest = text.unicodeScalars.makeIterator()
        while exceededLimit == nil, let scalar = rest.next() {
            if lineNumber > SyntaxLimits.textLines { exceed("the text has more lines", "\(SyntaxLimits.textLines)") }
            isContinued = false
            switch context {
            case .bare: takeBare(scalar, &rest)
            case .singleQuotes where scalar == "'", .doubleQuotes where scalar == "\"": context = .bare
            case .doubleQuotes where scalar == "\\": takeQuotedBackslash(&rest)
            case .singleQuotes, .doubleQuotes:
                if scalar == "\n" { lineNumber += 1 }
                if scalar.isCurlyQuote { quotedCurlyQuote = scalar }
                append(scalar)
            case .comment: takeComment(scalar, &rest)
            case .xml: takeXML(scalar, &rest)
            }
        }
    }

    /// Returns the statements. Past a limit, that is a single one with the failure.
    package mutating func finish() -> [Statement] {
        if isInsideQuotes {
            let quote = context == .singleQuotes ? "'" : "\""
            current.failure = CommandFailure(
                .dataError, "unterminated \(quote) quote",
                advice: quotedCurlyQuote.map { "The curly quote \($0) does not close it. Type a straight quote." })
        }
        endStatement()
        guard let exceededLimit else { return statements }
        return [Statement(line: current.line, failure: CommandFailure(.dataError, exceededLimit))]
    }

    // MARK: - Characters

    private mutating func takeBare(_ scalar: Unicode.Scalar, _ rest: inout Cursor) {
        switch scalar {
        case " ", "\t": endWord()
        case "\\": takeBareBackslash(&rest)
        case "\"", "'":
            context = scalar == "'" ? .singleQuotes : .doubleQuotes
            hasWord = true
        case "<" where !hasWord && current.words == ["xml"]:
            context = .xml
            append(scalar)
        case "#" where !hasWord && current.words.isEmpty:
            context = .comment
            append(scalar)
        case "!"..."~": append(scalar)
        case _ where endsLine(scalar): endLine(at: scalar, &rest)
        case _ where source == .arguments: append(scalar)
        case _ where scalar.isSpace: endWord()
        case _ where source == .firstFormatExport && hasWord && isAfterComparison: append(scalar)
        case _ where scalar.isInvisible:
            // In a value, it may be meant.
            if word.contains(UInt8(ascii: "=")) || hasWord && isAfterComparison { refuse(scalar) }
        default:
            if scalar.isLookalike(after: word) { refuse(scalar) }
            append(scalar)
        }
    }

    /// Whether the current word is the value of an expression in a rule, as in `site string:eq east`.
    private var isAfterComparison: Bool {
        ["eq", "ne", "lt", "gt", "lte", "gte"].contains(current.words.last?.split(separator: ":").last)
    }

    private mutating func takeComment(_ scalar: Unicode.Scalar, _ rest: inout Cursor) {
        guard endsLine(scalar) else { return append(scalar) }
        // Many editors show what follows as a part of the comment.
        if !scalar.isASCII { current.failure = scalar.refusal(in: "the comment before this statement", advice: "") }
        endLine(at: scalar, &rest)
    }

    private mutating func takeBareBackslash(_ rest: inout Cursor) {
        if continueLine(&rest) { return }
        // systemd escapes characters as in var-app\x2ddata.mount, and a plain x needs no backslash.
        var ahead = rest
        if ahead.next() == "x", (0..<2).allSatisfy({ _ in ahead.next()?.properties.isASCIIHexDigit == true }) {
            append("\\")
        }
        if let escaped = rest.next() { append(escaped) }
    }

    /// Inside double quotes, a backslash escapes only a quote, another backslash or the end of the line.
    private mutating func takeQuotedBackslash(_ rest: inout Cursor) {
        if continueLine(&rest) { return }
        var ahead = rest
        guard let escaped = ahead.next(), escaped == "\"" || escaped == "\\" else { return append("\\") }
        rest = ahead
        append(escaped)
    }

    private mutating func takeXML(_ scalar: Unicode.Scalar, _ rest: inout Cursor) {
        if scalar == "\n" || scalar == "\r" { return endLine(at: scalar, &rest) }
        guard scalar == "\\", continueLine(&rest) else { return append(scalar) }
        // XML does not accept no-break spaces as indentation.
        var ahead = rest
        while let blank = ahead.next(), blank.isSpace, !blank.isLineEnd {
            append(blank.isASCII ? blank : " ")
            rest = ahead
        }
    }

    private func endsLine(_ scalar: Unicode.Scalar) -> Bool {
        scalar.isLineEnd && (scalar.isASCII || source != .arguments)
    }

    /// Moves to the next line if the backslash that was just read is the last visible character of its line.
    private mutating func continueLine(_ rest: inout Cursor) -> Bool {
        guard let next = Self.nextLine(after: rest, inQuotes: context != .bare) else { return false }
        rest = next
        lineNumber += 1
        isContinued = true
        return true
    }

    /// Returns the start of the next line, or `nil` if something visible precedes it. Templates, Windows editors and
    /// web pages leave white space after the backslash that continues a line.
    static func nextLine(after cursor: Cursor, inQuotes: Bool) -> Cursor? {
        var cursor = cursor
        var afterOtherLineEnd: Cursor?
        while let scalar = cursor.next(), scalar != "\n" {
            guard scalar.isSpace || scalar.isInvisible else { return afterOtherLineEnd }
            if scalar.isLineEnd, !inQuotes, afterOtherLineEnd == nil { afterOtherLineEnd = cursor }
        }
        return cursor
    }

    // MARK: - Words and statements

    private mutating func append(_ scalar: Unicode.Scalar) {
        hasWord = true
        if scalar.isASCII { word.append(UInt8(truncatingIfNeeded: scalar.value)) } else { word += scalar.utf8 }
        // XML cannot store these.
        if scalar.value < 0x20, context != .comment, source != .arguments, !"\t\n\r".unicodeScalars.contains(scalar) {
            refuse(scalar)
        }
        if statementSize + word.count > SyntaxLimits.statementSize {
            exceed("the statement or comment is longer", "\(SyntaxLimits.statementSize >> 20) MiB")
        }
    }

    private mutating func refuse(_ scalar: Unicode.Scalar) { refused = refused ?? (scalar, current.words.count) }

    private mutating func exceed(_ what: String, _ limit: String) {
        exceededLimit = exceededLimit ?? "\(what) than the limit of \(limit)"
    }

    private mutating func endWord() {
        guard hasWord, exceededLimit == nil else { return }
        let text = String(decoding: word, as: UTF8.self)
        if context == .comment {
            current.comments.append(text)
        } else {
            current.words.append(text)
            statementSize += word.count
        }
        word.removeAll(keepingCapacity: true)
        hasWord = false
        textWords += 1
        if CombiningMarks.areExcessive(in: text) { exceededLimit = CombiningMarks.complaint }
        if textWords > SyntaxLimits.textWords { exceed("the text has more words", "\(SyntaxLimits.textWords)") }
        if current.words.count > SyntaxLimits.statementWords {
            exceed("the statement has more words", "\(SyntaxLimits.statementWords)")
        }
    }

    private mutating func endLine(at scalar: Unicode.Scalar, _ rest: inout Cursor) {
        hasDOSLineEnds = scalar == "\r" && source != .arguments
        var ahead = rest
        if scalar == "\r", ahead.next() == "\n" { rest = ahead }
        endStatement()
        guard exceededLimit == nil else { return }
        lineNumber += 1
        current.line = lineNumber
    }

    private mutating func endStatement() {
        endWord()
        context = .bare
        guard !current.words.isEmpty, exceededLimit == nil else { return }
        if hasDOSLineEnds { current.words = current.words.map(\.withUnixLineEnds) }
        if let (scalar, index) = refused {
            current.failure = scalar.refusal(
                in: place(ofWord: index, in: current.words),
                advice: scalar.isASCII ? "" : "If it is part of a value, put the value in straight quotes.")
        }
        statements.append(current)
        current = Statement(line: lineNumber)
        refused = nil
        quotedCurlyQuote = nil
        statementSize = 0
    }
}

extension String {
    fileprivate var withUnixLineEnds: String {
        guard utf8.contains(UInt8(ascii: "\r")) else { return self }
        return String(decoding: Array(utf8).replacing("\r\n".utf8, with: "\n".utf8), as: UTF8.self)
    }
}
