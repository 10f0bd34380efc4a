/// Where a command writes, and how: plain text, or with colours where a person looks at it.
package final class Console {
    package enum Stream: Sendable { case output, error }

    /// Whether standard output is a terminal: progress and prompts only then.
    package let isTerminal: Bool
    /// Whether output may carry colours.
    package let usesColour: Bool
    /// Columns of the terminal, 80 when unknown.
    package let width: Int
    /// Columns at which messages are broken; `nil` where a program may read them.
    private let messageWidth: Int?
    private let sink: (Stream, String) -> Void
    /// Says nothing: while somebody else puts into words what a command does.
    package var isMuted = false
    private let source: () -> String?
    /// Reads a line with editing and completion; `nil` where lines just come.
    private let editor: ((_ prompt: String, _ completions: (String) -> [String]) -> String?)?
    /// Reads a line that is not shown while it is typed; `nil` where lines just come.
    private let hiddenSource: ((_ prompt: String) -> String?)?

    /// - Parameters:
    ///   - messageWidth: the columns of the terminal that standard error is; `nil` when it is none.
    ///   - source: returns the next line of standard input without its newline, `nil` at the end.
    ///   - sink: takes what is written, at once.
    package init(
        isTerminal: Bool = false, usesColour: Bool = false, width: Int = 80, messageWidth: Int? = nil,
        source: @escaping () -> String? = { nil },
        editor: ((_ prompt: String, _ completions: (String) -> [String]) -> String?)? = nil,
        hiddenSource: ((_ prompt: String) -> String?)? = nil,
        sink: @escaping (Stream, String) -> Void
    ) {
        self.isTerminal = isTerminal
        self.usesColour = usesColour
        self.width = width
        self.messageWidth = messageWidth
        self.source = source
        self.editor = editor
        self.hiddenSource = hiddenSource
        self.sink = sink
    }

    private func emit(_ stream: Stream, _ text: String) {
        if !isMuted { sink(stream, text) }
    }

    /// Writes a line to standard output.
    package func print(_ line: String = "") { emit(.output, line + "\n") }

    /// Writes text as it is, without a newline of its own.
    package func write(_ text: String) { emit(.output, text) }

    /// Writes `ERROR: …` to standard error.
    package func error(_ message: String) { tell("ERROR", .red, message) }

    /// Writes a line to standard error as it is.
    package func plainError(_ line: String, end: String = "\n") { emit(.error, line + end) }

    /// Writes `WARNING: …` to standard error.
    package func warning(_ message: String) { tell("WARNING", .yellow, message) }

    /// Writes `INFO: …` to standard error, so that output stays clean for pipes.
    package func note(_ message: String) { tell("INFO", .green, message) }

    /// Writes what to do instead, under an error.
    package func hint(_ text: String) { emit(.error, broken("       " + text, hanging: 7) + "\n") }

    private func tell(_ kind: String, _ style: TextStyle, _ message: String) {
        emit(.error, broken(styled(kind, style) + ": " + message, hanging: kind.count + 2) + "\n")
    }

    private func broken(_ text: String, hanging: Int) -> String {
        messageWidth.map { wrapped(text, to: $0, hanging: hanging) } ?? text
    }

    /// Replaces the line that was last shown this way, cut to the terminal's width: only on a terminal.
    package func progress(_ text: String) {
        // A line that reaches the last column could not be taken back.
        let line = text.count < width ? text : text.prefix(max(0, width - 2)) + "…"
        if isTerminal { emit(.error, "\r\u{1b}[K" + line) }
    }

    /// The next line of standard input, `nil` at its end.
    package func readLine() -> String? { source() }

    /// Asks a question; whether the answer is yes.
    package func confirms(_ question: String) -> Bool {
        // The space for the answer stays behind the last word.
        write((isTerminal ? wrapped(question + " (y/n)", to: width - 2, hanging: 0) : question + " (y/n)") + " ")
        return ["y", "yes"].contains(readLine()?.lowercased())
    }

    /// The next line of standard input; on a terminal it is asked for, and not shown while it is typed.
    package func readSecret(prompt: String) -> String? {
        if let hiddenSource { return hiddenSource(prompt) }
        return source()
    }

    /// The next line of commands: typed behind a prompt on a terminal, where Tab completes words.
    ///
    /// - Parameter completions: the words that may stand at the end of the beginning of a line.
    package func readCommand(prompt: String, completions: (String) -> [String]) -> String? {
        if let editor { return editor(prompt, completions) }
        if isTerminal { write(prompt) }
        return source()
    }

    package func styled(_ text: String, _ style: TextStyle...) -> String { styled(text, style) }

    package func styled(_ text: String, _ styles: [TextStyle]) -> String {
        usesColour && !text.isEmpty ? TextStyle.mark(text, styles) : text
    }
}

/// How text stands out on a terminal: ECMA-48 "select graphic rendition" codes.
package enum TextStyle: Int, Sendable {
    case bold = 1
    case red = 31
    case green = 32
    case yellow = 33
    case blue = 34
    case cyan = 36

    package static func mark(_ text: String, _ styles: [TextStyle]) -> String {
        styles.isEmpty ? text : styles.map { "\u{1b}[\($0.rawValue)m" }.joined() + text + "\u{1b}[0m"
    }
}
