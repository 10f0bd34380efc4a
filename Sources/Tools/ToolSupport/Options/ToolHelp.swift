internal import Basics
internal import Glibc

extension ToolDescription {
    /// Returns the help, in the layout of GLib's option parser.
    ///
    /// - Parameters:
    ///   - topic: empty for `--help`, `all`, or the name of a group.
    ///   - width: the terminal width to wrap lines to; `nil` disables wrapping.
    package func help(topic: String, width: Int? = terminalWidth()) -> String {
        let text = wholeHelp(topic: topic)
        guard let width else { return text }
        return text.split(separator: "\n", omittingEmptySubsequences: false).map { line in
            wrapped(String(line), to: width, hanging: min(Self.descriptionColumn(of: line), (width - 1) / 2))
        }.joined(separator: "\n")
    }

    /// Returns the column at which an option's description starts, or the indentation of any other line.
    private static func descriptionColumn(of line: Substring) -> Int {
        let start = line.prefix { $0 == " " }.count
        // The description starts after the first run of two or more spaces that follows the option.
        let gap = line.dropFirst(start).hasPrefix("-") ? line.dropFirst(start).firstRange(of: "  ") : nil
        let hanging = gap.map { line.distance(from: line.startIndex, to: $0.lowerBound) }.map { form in
            form + line.dropFirst(form).prefix { $0 == " " }.count
        }
        return hanging ?? start
    }

    private func wholeHelp(topic: String) -> String {
        var text = "Usage:\n  \(name) [OPTION\(Self.ellipsis)]\n\n" + summary + "\n\n"
        if topic.isEmpty || topic == "all" {
            var lines = [line("-h, --help", "Show this help"), line("--help-all", "List every option")]
            lines += groups.map { line("--help-\($0.name)", $0.help) }
            text += "Help:\n" + lines.joined() + "\n"
        }
        for group in groups where topic == "all" || topic == group.name {
            text += "\(group.title)\n" + lines(of: group.options) + "\n"
        }
        if topic.isEmpty || topic == "all" { text += "Options:\n" + lines(of: ownOptions) + "\n" }
        return text + epilogue + "\n"
    }

    private func lines(of options: [Option]) -> String {
        options.filter { !$0.help.isEmpty }.map { line($0.form, $0.help) }.joined()
    }

    private func line(_ form: String, _ help: String) -> String {
        let lines = help.split(separator: "\n", omittingEmptySubsequences: false)
        let indent = String(repeating: " ", count: column)
        return "  " + form + String(repeating: " ", count: max(1, column - 2 - form.count))
            + lines.joined(separator: "\n" + indent) + "\n"
    }

    /// The column in which descriptions start, just past the longest option.
    private var column: Int {
        let forms = options.map { $0.form.count - 2 } + groups.map { $0.name.count + 7 }
        return (forms.max() ?? 0) + 9
    }

    /// The ellipsis in the usage line. As in GLib, it becomes `?` unless the locale uses UTF-8.
    private static var ellipsis: String {
        for name in ["LC_ALL", "LC_CTYPE", "LANG"] {
            guard let value = getenv(name).map({ String(cString: $0).lowercased() }), !value.isEmpty else { continue }
            return value.hasSuffix("utf-8") || value.hasSuffix("utf8") ? "…" : "?"
        }
        return "?"
    }
}

extension ToolDescription.Option {
    fileprivate var form: String {
        (letter.map { "-\($0), " } ?? "") + "--" + name + (valueName.isEmpty ? "" : "=" + valueName)
    }
}
