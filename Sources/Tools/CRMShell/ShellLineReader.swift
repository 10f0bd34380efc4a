/// Reads command lines for the interactive shell, with line editing and history.
final class ShellLineReader {
    private var history: CommandHistory?
    private let write: (String) -> Void
    /// The remaining lines of a multi-line paste.
    private var pasted: ArraySlice<String> = []

    /// The line editor. It is created lazily, because most runs never read a line.
    private lazy var editor: LineEditor? = {
        do throws(LineEditor.Unavailable) {
            let editor = try LineEditor(name: "crm")
            for line in history?.lines() ?? [] { editor.remember(line) }
            return editor
        } catch {
            write("\(error)\n")
            return nil
        }
    }()

    /// Creates a reader that loads earlier commands from `history` and appends new ones to it.
    init(history: CommandHistory?, write: @escaping (String) -> Void) {
        self.history = history
        self.write = write
    }

    /// Returns the next line, or `nil` at end of input.
    ///
    /// - Parameter completions: Returns the completions for the last word of a partial line.
    func read(prompt: String, completions: (String) -> [String]) -> String? {
        guard let editor else {
            write(prompt)
            return readTerminalLine()
        }
        if pasted.isEmpty {
            let text = editor.read(prompt: prompt, completions: completions)
            pasted =
                text?.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).map(String.init)[...] ?? []
        }
        guard let line = pasted.popFirst() else { return nil }
        editor.remember(line)
        history?.add(line)
        return line
    }
}
