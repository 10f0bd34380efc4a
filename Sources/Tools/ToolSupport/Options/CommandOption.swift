/// The definition of a command-line option: `--long` or `-s`, with or without a value.
package struct CommandOption: Sendable {
    package var long: String
    package var short: Character?
    /// The placeholder for the value in help text, or `nil` for a flag.
    package var value: String?
    package var summary: String
    /// Whether the value may be omitted, which makes it empty. The next argument is the value unless it begins with
    /// `-`.
    package var valueIsOptional = false
    /// The allowed values.
    package var choices: [String]

    package init(
        _ long: String, _ short: Character?, value: String? = nil, choices: [String] = [], _ summary: String
    ) {
        self.long = long
        self.short = short
        self.value = value
        self.choices = choices
        self.summary = summary
    }

    /// A copy of this option whose value may be omitted.
    package var withOptionalValue: CommandOption {
        var copy = self
        copy.valueIsOptional = true
        return copy
    }

    /// Creates an option without a short form.
    package init(_ long: String, value: String? = nil, choices: [String] = [], _ summary: String) {
        self.init(long, nil, value: value, choices: choices, summary)
    }
}

/// The kind of a positional argument, which determines its completions.
package enum WordKind: Sendable, Equatable {
    case anything
    case resource
    case node
    case object
    case agent
    case file
    /// The name of a shadow CIB.
    case copy
    case choice([String])
    /// Part of a configuration statement; the completions depend on the preceding words.
    case statement
}

/// The positional arguments and options of a command invocation.
package struct Arguments: Sendable {
    package var words: [String]
    /// The options in the order in which they were given.
    package private(set) var values: [(option: String, value: String)]

    package init(words: [String], values: [(option: String, value: String)] = []) {
        self.words = words
        self.values = values
    }

    /// Returns whether the option was given.
    package func has(_ option: String) -> Bool { values.contains { $0.option == option } }

    /// Returns the value of an option. If it was repeated, the last value wins.
    package func value(_ option: String) -> String? { values.last { $0.option == option }?.value }

    /// Returns all values of a repeatable option.
    package func all(_ option: String) -> [String] { values.filter { $0.option == option }.map(\.value) }

    /// Returns the positional argument at `index`, if there is one.
    package func word(_ index: Int) -> String? { words.indices.contains(index) ? words[index] : nil }

    package mutating func set(_ option: String, _ value: String) { values.append((option, value)) }
}
