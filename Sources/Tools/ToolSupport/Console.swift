internal import AccessControl
internal import Basics
internal import Linux

/// A command's input and output, with colors and line wrapping on a terminal.
package final class Console {
    package enum Stream: Sendable { case output, error }

    /// Whether standard output is a terminal. Progress and prompts are shown only if it is.
    package let isTerminal: Bool
    /// Whether output may use colors.
    package let usesColor: Bool
    /// The terminal width in columns, or 80 if unknown.
    package let width: Int
    /// The width at which error and warning messages are wrapped. It is `nil`, for no wrapping, if standard error is
    /// not a terminal, because a program may be parsing it.
    private let messageWidth: Int?
    private var sink: (Stream, String) -> Void
    private var reported: Set<String> = []
    private var buffer = ""
    private var secrets = SecretValues()
    /// Whether standard output is held back until `flush()`, as in a C program.
    package var buffersOutput = false
    /// Whether messages begin with `INFO:`, `WARNING:` or `ERROR:`.
    package var labelsMessages = true
    /// Suppresses all output, for callers that report a command's result in their own format.
    package var isMuted = false

    /// Runs `work` without printing anything.
    package func muted<Failure>(_ work: () throws(Failure) -> Void) throws(Failure) {
        let before = isMuted
        isMuted = true
        defer { isMuted = before }
        try work()
    }

    /// Whether every yes/no question is answered with no, without being asked.
    package var declines = false
    private let source: () throws(CommandFailure) -> String?
    /// Reads a line with editing and completion. `nil` if input is not interactive.
    private let editor: ((_ prompt: String, _ completions: (String) -> [String]) -> String?)?
    /// Reads a line without echoing it. `nil` if input is not interactive.
    private let secretReader: ((_ prompt: String) -> String?)?

    /// Creates a console that reads from `source` and writes to `sink`.
    ///
    /// - Parameters:
    ///   - messageWidth: The width of the terminal on standard error, or `nil` if it is not a terminal.
    ///   - source: Returns the next line of standard input without its newline, or `nil` at end of file.
    ///   - sink: Receives the output, unbuffered.
    package init(
        isTerminal: Bool = false, usesColor: Bool = false, width: Int = 80, messageWidth: Int? = nil,
        source: @escaping () throws(CommandFailure) -> String? = { nil },
        editor: ((_ prompt: String, _ completions: (String) -> [String]) -> String?)? = nil,
        secretReader: ((_ prompt: String) -> String?)? = nil,
        sink: @escaping (Stream, String) -> Void
    ) {
        self.isTerminal = isTerminal
        self.usesColor = usesColor
        self.width = width
        self.messageWidth = messageWidth
        self.source = source
        self.editor = editor
        self.secretReader = secretReader
        self.sink = sink
    }

    deinit { flush() }

    /// Returns a console that only writes, to a file descriptor and to standard error. It ignores write errors.
    package static func plain(output: Int32 = 1, usesColor: Bool = false) -> Console {
        Console(usesColor: usesColor, sink: { writeAll($0 == .output ? output : 2, Array($1.utf8)) })
    }

    /// Whether a person types the input, even if the output is redirected.
    package var readsTerminal: Bool { isTerminal || secretReader != nil }

    private func emit(_ stream: Stream, _ text: String) {
        guard !isMuted else { return }
        guard buffersOutput, stream == .output else { return sink(stream, text) }
        buffer += text
        if buffer.utf8.count > 1 << 16 { flush() }
    }

    /// Keeps a value out of all later messages.
    package func conceal(_ secret: String) { secrets.insert(secret) }

    /// The longest line of an error, in bytes.
    static let errorLimit = 1000
    /// The longest line of other messages, which have lists, and commands to copy.
    private static let messageLimit = 4000

    /// Returns a message without secrets, and without the bulk of any long input that it quotes.
    private func presentable(_ message: String, limit: Int = Console.messageLimit) -> String {
        secrets.masking(message).shorteningLines(to: limit)
    }

    /// Writes the output that `buffersOutput` has held back.
    package func flush() {
        if !buffer.isEmpty { sink(.output, buffer) }
        buffer = ""
    }

    /// Runs `work`, and returns what it writes to standard output instead of printing it.
    package func capturingOutput(of work: () throws -> Void) rethrows -> String {
        let original = sink
        defer { sink = original }
        var captured = ""
        sink = { stream, text in if stream == .output { captured += text } else { original(stream, text) } }
        try work()
        return captured
    }

    /// Writes a line to standard output.
    package func print(_ line: String = "") { emit(.output, line + "\n") }

    /// Writes text to standard output without adding a newline.
    package func write(_ text: String) { emit(.output, text) }

    /// Writes `ERROR: …` to standard error.
    package func error(_ message: String) { tell("ERROR", .red, presentable(message, limit: Self.errorLimit)) }

    /// Writes a line to standard error without a prefix.
    package func plainError(_ line: String, end: String = "\n") {
        emit(.error, presentable(line, limit: Self.errorLimit) + end)
    }

    /// Writes `WARNING: …` to standard error.
    package func warning(_ message: String) { tell("WARNING", .yellow, presentable(message)) }

    /// Writes a warning even if the console is muted.
    package func insistentWarning(_ message: String) {
        let before = isMuted
        isMuted = false
        defer { isMuted = before }
        warning(message)
    }

    /// Writes `INFO: …` to standard error, so that output stays clean for pipes.
    package func note(_ message: String) { tell("INFO", .green, message.shorteningLines(to: Self.messageLimit)) }

    /// Writes a warning, unless the current command has already done so. A command retries after a version conflict.
    package func warnOnce(_ message: String) { if isNew(message) { warning(message) } }

    /// Writes a note, unless the current command has already done so.
    package func noteOnce(_ message: String) { if isNew(message) { note(message) } }

    /// Returns whether the current command has yet to report a message, and counts it as reported from now on.
    package func isNew(_ message: String) -> Bool { reported.insert(message).inserted }

    /// Starts a new command, which may repeat the messages of the last.
    package func forgetMessages() { reported = [] }

    /// Writes indented advice below an error message.
    package func hint(_ text: String) { emit(.error, broken("       " + presentable(text), hanging: 7) + "\n") }

    private func tell(_ kind: String, _ style: TextStyle, _ message: String) {
        guard labelsMessages else { return emit(.error, message + "\n") }
        emit(.error, broken(styled(kind, style) + ": " + message, hanging: kind.count + 2) + "\n")
    }

    private func broken(_ text: String, hanging: Int) -> String {
        messageWidth.map { wrapped(text, to: $0, hanging: hanging) } ?? text
    }

    /// Replaces the previous progress line, truncated to the terminal width. Does nothing without a terminal.
    package func progress(_ text: String) {
        // A line that reached the last column would wrap and could not be erased.
        let line = text.count < width ? text : text.prefix(max(0, width - 2)) + "…"
        if isTerminal { emit(.error, "\r\u{1b}[K" + line) }
    }

    /// Returns the next line of standard input, or `nil` at end of file.
    package func readLine() throws(CommandFailure) -> String? { try source() }

    /// Asks a yes/no question and returns whether the answer is yes.
    package func confirms(_ question: String) -> Bool {
        if declines { return false }
        // Leave room for the answer after the last word.
        write((isTerminal ? wrapped(question + " (y/n)", to: width - 2, hanging: 0) : question + " (y/n)") + " ")
        return ["y", "yes"].contains(trimmed((try? readLine()) ?? "").lowercased())
    }

    /// Reads a line from standard input. On a terminal, shows a prompt and disables echo.
    package func readSecret(prompt: String) throws(CommandFailure) -> String? {
        if let secretReader { return secretReader(prompt) }
        return try source()
    }

    /// Reads the next command line. On a terminal, shows a prompt and supports Tab completion.
    ///
    /// - Parameter completions: Returns the completions for the last word of a partial line.
    package func readCommand(prompt: @autoclosure () -> String, completions: (String) -> [String])
        throws(CommandFailure) -> String?
    {
        if let editor { return editor(prompt(), completions) }
        if isTerminal { write(prompt()) }
        return try source()
    }

    package func styled(_ text: String, _ style: TextStyle...) -> String { styled(text, style) }

    package func styled(_ text: String, _ styles: [TextStyle]) -> String {
        usesColor && !text.isEmpty ? TextStyle.mark(text, styles) : text
    }
}

/// A terminal text style, as an ECMA-48 "select graphic rendition" code.
package enum TextStyle: Int, Sendable {
    case bold = 1
    case faint = 2
    case red = 31
    case green = 32
    case yellow = 33
    case blue = 34
    case cyan = 36

    package static func mark(_ text: String, _ styles: [TextStyle]) -> String {
        styles.isEmpty ? text : styles.map { "\u{1b}[\($0.rawValue)m" }.joined() + text + "\u{1b}[0m"
    }
}
