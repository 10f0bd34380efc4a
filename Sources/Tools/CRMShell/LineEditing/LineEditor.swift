internal import CReadline
internal import Glibc

/// Reads lines from the terminal with GNU Readline, as bash and crmsh do. The user's `~/.inputrc` applies.
///
/// Readline's state is global, so a process may have only one editor and use it on only one thread.
package final class LineEditor {
    /// Readline could not be loaded.
    package struct Unavailable: Error, CustomStringConvertible {
        package let description: String
    }

    // Readline's callbacks have no context argument. They run on the thread that is reading.
    nonisolated(unsafe) private static var reading: LineEditor?

    private var completions: ((String) -> [String])?
    private var candidates: [String] = []
    private var isAbandoned = false
    private var last = ""

    /// Loads and configures Readline.
    ///
    /// - Parameter name: the program name that `$if` tests in an inputrc file.
    package init(name: String) throws(Unavailable) {
        if let reason = lockstep_load_readline() {
            throw Unavailable(
                description: "line editing requires Readline (package libreadline8): \(String(cString: reason))")
        }
        late_rl_readline_name().pointee = UnsafePointer(strdup(name))
        late_rl_completer_word_break_characters().pointee = UnsafePointer(strdup(" "))
        late_rl_change_environment().pointee = 0
        late_rl_completion_entry_function().pointee = { _, count in
            LineEditor.reading?.candidate(isFirst: count == 0).flatMap { strdup($0) }
        }
        // Called for each line and after Ctrl-Z. Readline restores the terminal modes itself.
        late_rl_prep_term_function().pointee = { takesEightBits in
            rl_prep_terminal(takesEightBits)
            captureInterruptKey()
        }
        _ = rl_variable_bind("show-all-if-unmodified", "on")
        _ = rl_initialize()
        _ = rl_bind_key(Int32(interruptKey)) { _, _ in
            LineEditor.reading?.abandon()
            return 0
        }
    }

    /// Adds a line to the history that the arrow keys and Ctrl-R search.
    package func remember(_ line: String) {
        guard !line.isEmpty, line != last else { return }
        last = line
        add_history(line)
    }

    /// Returns the next line, or several lines if they were pasted together, or `nil` at the end of input. Ctrl-C discards the line.
    ///
    /// - Parameter completions: given the text before the cursor, returns the candidates for its last word.
    package func read(prompt: String, completions: (String) -> [String]) -> String? {
        withoutActuallyEscaping(completions) { completions in
            (Self.reading, self.completions) = (self, completions)
            defer { (Self.reading, self.completions) = (nil, nil) }
            while let line = readline(prompt) {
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
        _ = rl_newline(1, Int32(UInt8(ascii: "\n")))
    }

    private func candidate(isFirst: Bool) -> String? {
        if isFirst {
            let head = UnsafeRawBufferPointer(start: late_rl_line_buffer().pointee, count: Int(late_rl_point().pointee))
            candidates = completions?(String(decoding: head, as: UTF8.self)) ?? []
            // Do not append a space after `name=` or `directory/`.
            if ["=", "/"].contains(candidates.first?.last) { late_rl_completion_append_character().pointee = 0 }
        }
        return candidates.popLast()
    }
}
