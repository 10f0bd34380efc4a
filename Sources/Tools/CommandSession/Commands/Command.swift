package import ToolSupport

/// A command such as `resource move`: its name, help, arguments and implementation.
package struct Command: Sendable {
    package var name: String
    package var aliases: [String]
    /// A one-line description for command lists, without a final period.
    package var summary: String
    /// The accepted argument forms, one per line of help. The shell refuses arguments that none of them allows.
    package var usage: [String]
    /// Explanation and examples for `help`.
    package var details: String
    package var options: [CommandOption]
    /// The kind of each positional argument, for tab completion. The last entry also applies to any further arguments.
    package var words: [WordKind]
    /// Whether arguments may begin with `-` without being options (for scores such as `-inf:`).
    package var takesRawWords: Bool
    /// The index of the positional argument that names another program to run. All arguments after it belong to that
    /// program, even if they look like options.
    package var programPosition: Int?
    /// Whether `run` refuses surplus arguments itself, with a message that suits it better than the general one.
    package private(set) var checksOwnArguments = false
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

    /// Returns a copy of this command with the given `programPosition`.
    package func runningProgram(at position: Int) -> Command {
        var copy = self
        copy.programPosition = position
        return copy
    }

    /// A copy of this command that `checksOwnArguments`.
    package var checkingOwnArguments: Command {
        var copy = self
        copy.checksOwnArguments = true
        return copy
    }

    package func answers(to word: String) -> Bool { name == word || aliases.contains(word) }

    /// Whether the command is internal and omitted from help.
    package var isHidden: Bool { name.hasPrefix("__") }
}

/// A group of subcommands, such as `resource`. crmsh calls this a level.
package struct CommandLevel: Sendable {
    package var name: String
    package var aliases: [String]
    package var summary: String
    package var commands: [Command]
    /// Unsupported crmsh subcommands, each with advice on what to use instead.
    package var unsupported: [String: String]
    /// The subcommand that runs if none is named. If it is `nil`, the interactive shell starts at this level instead.
    package var defaultCommand: String?

    package init(
        _ name: String, _ aliases: [String], _ summary: String, _ commands: [Command],
        unsupported: [String: String] = [:], defaultCommand: String? = nil
    ) {
        self.defaultCommand = defaultCommand
        self.unsupported = unsupported
        self.name = name
        self.aliases = aliases
        self.summary = summary
        self.commands = commands
    }

    package func answers(to word: String) -> Bool { name == word || aliases.contains(word) }

    package func command(_ word: String) -> Command? { commands.first { $0.answers(to: word) } }
}
