/// A usage error, worded as in Pacemaker's tools.
package struct UsageFailure: Error, Equatable {
    package var message: String

    package init(message: String) { self.message = message }
}

/// The parts of a command line that are not ordinary options.
package struct RemainingArguments: Equatable {
    /// The requested help topic: empty for `--help`, or `nil` if no help was requested.
    package var helpTopic: String?
    /// The positional arguments.
    package var words: [String] = []
}

/// Returns a warning for each positional argument that a tool does not use. Pacemaker's tools ignore them, so a script
/// that passes one must keep working. An empty argument usually comes from an unset variable, and says nothing.
package func ignoredArgumentWarnings(_ words: some Sequence<String>) -> [String] {
    words.filter { !$0.isEmpty }.map { "warning: the argument \"\($0)\" is ignored" }
}

/// Parses arguments as Pacemaker's tools do: `-x VALUE`, `-xVALUE`, `--name VALUE`, `--name=VALUE` and grouped letters.
/// `--` ends the options, and a help option stops parsing.
///
/// - Parameters:
///   - helpTopics: the topics that may follow `--help-`.
///   - take: called with each option, its value (empty if it takes none), and the form in which it was typed.
package func readOptions<Option: ToolOption>(
    _ arguments: [String], _ options: [Option], helpTopics: [String],
    take: (_ option: Option, _ value: String, _ form: String) throws(UsageFailure) -> Void
) throws(UsageFailure) -> RemainingArguments {
    var found = RemainingArguments()
    var rest = arguments[...]
    while let word = rest.popFirst(), found.helpTopic == nil {
        if word == "--" {
            found.words += rest
            break
        } else if word.hasPrefix("--") {
            found.helpTopic = try readName(word, options, helpTopics, &rest, take)
        } else if word.hasPrefix("-"), word != "-" {
            found.helpTopic = try readLetters(word, options, &rest, take)
        } else {
            found.words.append(word)
        }
    }
    return found
}

/// Parses `--name` or `--name=VALUE`. Returns the topic if it is a help option.
private func readName<Option: ToolOption>(
    _ word: String, _ options: [Option], _ helpTopics: [String], _ rest: inout ArraySlice<String>,
    _ take: (_ option: Option, _ value: String, _ form: String) throws(UsageFailure) -> Void
) throws(UsageFailure) -> String? {
    let parts = word.dropFirst(2).split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
    let name = parts.first.map(String.init) ?? ""
    guard let option = options.first(where: { $0.name == name }) else {
        if name == "help" { return "" }
        if let topic = helpTopics.first(where: { name == "help-" + $0 }) { return topic }
        throw UsageFailure(message: "Unknown option \(word)")
    }
    // If the option takes no value, the text after `=` becomes a positional argument.
    if parts.count > 1, !option.takesValue { rest = [String(parts[1])] + rest }
    guard let value = parts.count > 1 && option.takesValue ? String(parts[1]) : nextValue(of: option, &rest) else {
        throw UsageFailure(message: "Missing argument for --\(name)")
    }
    try take(option, value, "--\(name)")
    return nil
}

/// Parses `-x`, `-xVALUE` or grouped letters. Returns the topic if one of them is a help option.
private func readLetters<Option: ToolOption>(
    _ word: String, _ options: [Option], _ rest: inout ArraySlice<String>,
    _ take: (_ option: Option, _ value: String, _ form: String) throws(UsageFailure) -> Void
) throws(UsageFailure) -> String? {
    var letters = word.dropFirst()
    // Reject a negative number as a whole, unless it is an option such as `crm_mon -1`.
    if isNumber(letters), !options.contains(where: { $0.letter == letters.first }) {
        throw UsageFailure(message: "Unknown option \(word)")
    }
    while let letter = letters.popFirst() {
        guard let option = options.first(where: { $0.letter == letter }) else {
            if letter == "h" || letter == "?" { return "" }
            throw UsageFailure(message: "Unknown option -\(letter)")
        }
        guard let value = option.takesValue && !letters.isEmpty ? String(letters) : nextValue(of: option, &rest) else {
            throw UsageFailure(message: "Missing argument for -\(letter)")
        }
        if option.takesValue { letters = "" }
        try take(option, value, "-\(letter)")
    }
    return nil
}

/// Consumes an option's value. Returns an empty string if it takes none or an optional value is omitted, and `nil` if a
/// required value is missing.
private func nextValue(of option: some ToolOption, _ rest: inout ArraySlice<String>) -> String? {
    guard option.takesValue else { return "" }
    if option.valueIsOptional, rest.first.map({ $0.hasPrefix("-") }) ?? true { return "" }
    return rest.popFirst()
}

private func isNumber(_ text: Substring) -> Bool {
    text.first != "0" && !text.isEmpty && text.allSatisfy { $0.isASCII && $0.isNumber }
}
