/// An option of a command: `--long`, `-s`, with or without a value.
package struct CommandOption: Sendable {
    package var long: String
    package var short: Character?
    /// The name of the value in help texts; `nil` for a switch.
    package var value: String?
    package var summary: String
    /// Whether the value may be left out: it is then empty. The next word is the value unless it begins with `-`.
    package var valueIsOptional = false
    /// What the value can be, for completion.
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

    /// The same with a value that may be left out.
    package var withOptionalValue: CommandOption {
        var copy = self
        copy.valueIsOptional = true
        return copy
    }

    /// An option without a short form.
    package init(_ long: String, value: String? = nil, choices: [String] = [], _ summary: String) {
        self.init(long, nil, value: value, choices: choices, summary)
    }
}

/// What a word of a command line can be: what completion offers there.
package enum WordKind: Sendable, Equatable {
    case anything
    case resource
    case node
    case object
    case agent
    case file
    /// A copy of the configuration.
    case copy
    case choice([String])
    /// What the words before it leave open in a line of the configuration.
    case statement
}

/// The words and options a command was called with.
package struct Arguments: Sendable {
    package var words: [String]
    /// The options in the order in which they were given.
    package private(set) var values: [(option: String, value: String)]

    package init(words: [String], values: [(option: String, value: String)] = []) {
        self.words = words
        self.values = values
    }

    /// Whether a switch (or an option with a value) was given.
    package func has(_ option: String) -> Bool { values.contains { $0.option == option } }

    /// The value of an option, the last one when it was given more than once.
    package func value(_ option: String) -> String? { values.last { $0.option == option }?.value }

    /// All values of an option that may be given more than once.
    package func all(_ option: String) -> [String] { values.filter { $0.option == option }.map(\.value) }

    /// The word at an index, `nil` when there are fewer.
    package func word(_ index: Int) -> String? { words.indices.contains(index) ? words[index] : nil }

    package mutating func set(_ option: String, _ value: String) { values.append((option, value)) }
}
