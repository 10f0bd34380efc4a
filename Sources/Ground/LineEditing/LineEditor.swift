internal import Glibc
package import LibraryLoading

/// Lines typed on the terminal of this process, edited as in bash and crmsh: by GNU Readline, with the user's `~/.inputrc`.
///
/// The library has one state for the whole process: one thread may use it, with one editor.
///
/// - Source: readline.h and history.h of Readline 8.
package final class LineEditor {
    private typealias Text = UnsafePointer<CChar>
    /// Made by malloc, and freed by whoever gets it.
    private typealias OwnedText = UnsafeMutablePointer<CChar>
    private typealias Generator = @convention(c) (Text?, Int32) -> OwnedText?
    private typealias Preparation = @convention(c) (Int32) -> Void
    private typealias KeyAction = @convention(c) (Int32, Int32) -> Int32

    // The library calls back without a context, on the thread that reads.
    nonisolated(unsafe) private static var reading: LineEditor?

    private let readLine: @convention(c) (Text) -> OwnedText?
    private let addHistory: @convention(c) (Text) -> Void
    private let endLine: KeyAction
    private let prepareTerminal: Preparation
    private let buffer: UnsafeMutablePointer<UnsafePointer<UInt8>?>
    private let cursor: UnsafeMutablePointer<Int32>
    private let appended: UnsafeMutablePointer<Int32>
    private var completions: ((String) -> [String])?
    private var candidates: [String] = []
    private var isAbandoned = false
    private var last = ""

    /// - Parameter name: what `$if` in an inputrc calls this program.
    package init(name: String) throws(LibraryFailure) {
        let library = try SharedLibrary("libreadline.so.8", need: "to edit lines needs Readline (package libreadline8)")
        readLine = try library.function("readline")
        addHistory = try library.function("add_history")
        endLine = try library.function("rl_newline")
        prepareTerminal = try library.function("rl_prep_terminal")
        buffer = try library.variable("rl_line_buffer")
        cursor = try library.variable("rl_point")
        appended = try library.variable("rl_completion_append_character")
        try library.variable("rl_readline_name", as: OwnedText?.self).pointee = strdup(name)
        try library.variable("rl_completer_word_break_characters", as: OwnedText?.self).pointee = strdup(" ")
        try library.variable("rl_change_environment", as: Int32.self).pointee = 0
        try library.variable("rl_completion_entry_function", as: Generator?.self).pointee = { _, count in
            LineEditor.reading?.candidate(isFirst: count == 0).flatMap { strdup($0) }
        }
        // For each line, and after Ctrl-Z; the library puts the terminal back.
        try library.variable("rl_prep_term_function", as: Preparation?.self).pointee = { takesEightBits in
            LineEditor.reading?.prepareTerminal(takesEightBits)
            takeInterruptKey()
        }
        let set: @convention(c) (Text, Text) -> Int32 = try library.function("rl_variable_bind")
        let initialise: @convention(c) () -> Int32 = try library.function("rl_initialize")
        let bind: @convention(c) (Int32, KeyAction) -> Int32 = try library.function("rl_bind_key")
        _ = set("show-all-if-unmodified", "on")
        _ = initialise()
        _ = bind(Int32(interruptKey)) { _, _ in
            LineEditor.reading?.abandon()
            return 0
        }
    }

    /// Adds a line to those that the arrow keys and Ctrl-R bring back.
    package func remember(_ line: String) {
        guard !line.isEmpty, line != last else { return }
        last = line
        addHistory(line)
    }

    /// The next line, or all that were pasted together; `nil` at the end of the input. Ctrl-C begins it anew.
    ///
    /// - Parameter completions: the words that may stand at the end of a beginning of a line.
    package func read(prompt: String, completions: (String) -> [String]) -> String? {
        withoutActuallyEscaping(completions) { completions in
            (Self.reading, self.completions) = (self, completions)
            defer { (Self.reading, self.completions) = (nil, nil) }
            while let line = readLine(prompt) {
                defer { free(line) }
                if !isAbandoned { return String(cString: line) }
                isAbandoned = false
                _ = write(STDOUT_FILENO, "^C\n", 3)
            }
            _ = write(STDOUT_FILENO, "\n", 1)
            return nil
        }
    }

    private func abandon() {
        isAbandoned = true
        _ = endLine(1, Int32(UInt8(ascii: "\n")))
    }

    private func candidate(isFirst: Bool) -> String? {
        if isFirst {
            let head = UnsafeBufferPointer(start: buffer.pointee, count: Int(cursor.pointee))
            candidates = completions?(String(decoding: head, as: UTF8.self)) ?? []
            // Behind `name=` and `folder/` the rest follows at once.
            if ["=", "/"].contains(candidates.first?.last) { appended.pointee = 0 }
        }
        return candidates.popLast()
    }
}
