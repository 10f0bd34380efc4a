package import ToolSupport

/// The positional arguments that one line of a command's usage allows. The help is thus the only place that lists them.
private struct ArgumentForm {
    /// For each position, the subcommand that selects this form, such as `set`, or `nil` for a value.
    private var positions: [String?] = []
    /// The words, such as `[force]`, that may stand anywhere and take no position.
    private var keywords: Set<String> = []
    private let isUnlimited: Bool

    init(_ usage: String, options: [CommandOption]) {
        isUnlimited = usage.contains("…") || usage.contains("...")
        var items = usage.replacing(" | ", with: "|").replacing("|-", with: " -").split(separator: " ")[...]
        while let item = items.popFirst() {
            let word = item.filter { !"[]{}".contains($0) }
            let isLiteral = word.allSatisfy { $0.isLowercase }
            if word.hasPrefix("-"), word != "-" {
                let option = options.first { word == "--\($0.long)" || word == $0.short.map { "-\($0)" } }
                if option?.value != nil { _ = items.popFirst() }
            } else if isLiteral, item == "[\(word)]" {
                keywords.insert(word)
            } else if word != "OPTIONS" {
                positions.append(isLiteral ? word : nil)
            }
        }
    }

    /// Returns whether the subcommands in `words`, which may be abbreviated, are those of this form.
    func isSelected(by words: [String]) -> Bool { zip(positions, words).allSatisfy { $0?.hasPrefix($1) ?? true } }

    /// Returns the words for which this form has no position.
    func surplus(in words: [String]) -> [String] {
        isUnlimited ? [] : Array(words.filter { !keywords.contains($0) }.dropFirst(positions.count))
    }
}

extension Command {
    /// Returns the positional arguments that no line of `usage` allows.
    package func surplus(in arguments: Arguments) -> [String] {
        guard !checksOwnArguments, !isHidden else { return [] }
        let forms = usage.map { ArgumentForm($0, options: options + globalOptions) }
        let selected = forms.filter { $0.isSelected(by: arguments.words) }
        // The command itself reports an unknown subcommand.
        return (selected.isEmpty ? forms : selected).map { $0.surplus(in: arguments.words) }
            .min { $0.count < $1.count } ?? []
    }
}
