/// A command such as `resource move`: its name, help, arguments and implementation.
package struct Command: Sendable {
    package var name: String
    package var aliases: [String]
    /// A one-line description for command lists, without a final period.
    package var summary: String
    /// The accepted argument forms, one per line of help.
    package var usage: [String]
    /// Explanation and examples for `help`.
    package var details: String
    package var options: [CommandOption]
    /// The kind of each positional argument, for completion. The last kind repeats.
    package var words: [WordKind]
    /// Whether arguments may begin with `-` without being options (for scores such as `-inf:`).
    package var takesRawWords: Bool
    package var run: @Sendable (Session, Arguments) throws -> Void

    package init(
        _ name: String, _ aliases: [String], _ summary: String, usage: [String] = [""], details: String = "",
        options: [CommandOption] = [], words: [WordKind] = [], takesRawWords: Bool = false,
        run: @escaping @Sendable (Session, Arguments) throws -> Void
    ) {
        self.name = name
        self.aliases = aliases
        self.summary = summary
        self.usage = usage
        self.details = details
        self.options = options
        self.words = words
        self.takesRawWords = takesRawWords
        self.run = run
    }

    /// Creates a command without aliases.
    package init(
        _ name: String, _ summary: String, usage: [String] = [""], details: String = "", options: [CommandOption] = [],
        words: [WordKind] = [], takesRawWords: Bool = false,
        run: @escaping @Sendable (Session, Arguments) throws -> Void
    ) {
        self.init(
            name, [], summary, usage: usage, details: details, options: options, words: words,
            takesRawWords: takesRawWords, run: run)
    }

    package func answers(to word: String) -> Bool { name == word || aliases.contains(word) }

    /// Whether the command is internal and omitted from help.
    var isHidden: Bool { name.hasPrefix("__") }
}

/// A group of subcommands, such as `resource`. crmsh calls this a level.
package struct CommandLevel: Sendable {
    package var name: String
    package var aliases: [String]
    package var summary: String
    package var commands: [Command]
    /// Unsupported crmsh subcommands, each with advice on what to use instead.
    package var elsewhere: [String: String]

    package init(
        _ name: String, _ aliases: [String], _ summary: String, _ commands: [Command], elsewhere: [String: String] = [:]
    ) {
        self.elsewhere = elsewhere
        self.name = name
        self.aliases = aliases
        self.summary = summary
        self.commands = commands
    }

    package func answers(to word: String) -> Bool { name == word || aliases.contains(word) }

    package func command(_ word: String) -> Command? { commands.first { $0.answers(to: word) } }
}

/// An option of a command: `--long`, `-s`, with or without a value.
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

    /// Returns the positional argument at `index`, if there is one.
    package func word(_ index: Int) -> String? { words.indices.contains(index) ? words[index] : nil }

    package mutating func set(_ option: String, _ value: String) { values.append((option, value)) }
}
