package import CommandLineSupport

/// One command, such as `resource move`: what it is called, what it takes, what it does.
package struct Command: Sendable {
    package var name: String
    /// Other names that people know it by.
    package var aliases: [String]
    /// A sentence for lists of commands, without full stop.
    package var summary: String
    /// What may follow the name, a line a form.
    package var usage: [String]
    /// Explanation and examples for `help`.
    package var details: String
    package var options: [CommandOption]
    /// What the words after the name are, for completion; the last one repeats.
    package var words: [WordKind]
    /// Whether words may begin with `-` without being options (scores such as `-inf:`).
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

    /// A command without other names.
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

    /// Whether it is for scripts of our own, and no help mentions it.
    package var isHidden: Bool { name.hasPrefix("__") }
}

/// A noun with its verbs, such as `resource`.
package struct CommandLevel: Sendable {
    package var name: String
    package var aliases: [String]
    package var summary: String
    package var commands: [Command]
    /// Commands of the crm shell that do not exist here, with what to type instead.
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
