internal import LineEditing

/// The commands that are typed in the interactive shell, with those of former sessions at hand.
final class TerminalLines {
    private var history: CommandHistory?
    private let write: (String) -> Void
    /// What came together with the last line.
    private var pasted: ArraySlice<String> = []

    /// Made for the first line: most runs read none.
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

    /// - Parameter history: the lines of former sessions, where those of this one are added.
    init(history: CommandHistory?, write: @escaping (String) -> Void) {
        self.history = history
        self.write = write
    }

    /// The next line; `nil` at the end of the input.
    ///
    /// - Parameter completions: the words that may stand at the end of a beginning of a line.
    func read(prompt: String, completions: (String) -> [String]) -> String? {
        guard let editor else {
            write(prompt)
            return readLine(strippingNewline: true)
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
