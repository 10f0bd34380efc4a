/// A command-line option of a Pacemaker-compatible tool.
package protocol ToolOption {
    /// The short form, used with one dash.
    var letter: Character? { get }
    /// The long form, used with two dashes.
    var name: String { get }
    /// Whether the option takes a value.
    var takesValue: Bool { get }
    /// Whether the value may be omitted, in which case it is empty. The next argument is the value unless it starts
    /// with `-`.
    var valueIsOptional: Bool { get }
}

/// The option groups and help text of a Pacemaker-compatible tool.
package struct ToolDescription: Sendable {
    package struct Option: ToolOption, Sendable {
        package var letter: Character?
        package var name: String
        /// The value's name in the help; empty if it is not shown.
        package var valueName: String
        /// The help text; empty for a hidden option.
        package var help: String
        package var takesValue: Bool
        package var valueIsOptional = false

        package init(_ letter: Character?, _ name: String, _ help: String, value: String? = nil) {
            self.letter = letter
            self.name = name
            self.help = help
            valueName = value ?? ""
            takesValue = value != nil
        }
    }

    package struct Group: Sendable {
        /// The NAME in `--help-NAME`.
        package var name: String
        package var title: String
        /// The description of `--help-NAME` in the main help.
        package var help: String
        package var options: [Option]

        package init(name: String, title: String, help: String, options: [Option]) {
            self.name = name
            self.title = title
            self.help = help
            self.options = options
        }
    }

    package var name: String
    /// The text below the usage line.
    package var summary: String
    package var groups: [Group]
    /// The options that belong to no group.
    package var ownOptions: [Option]
    /// The text at the end of the help.
    package var epilogue: String

    package init(
        name: String, summary: String, groups: [Group] = [],
        ownOptions: [Option] = commonOptions, epilogue: String
    ) {
        self.name = name
        self.summary = summary
        self.groups = groups
        self.ownOptions = ownOptions
        self.epilogue = epilogue
    }

    /// The output options of tools that support XML output.
    package static let outputGroup = Group(
        name: "output", title: "Output:", help: "List the options for the output",
        options: [
            Option(nil, "output-as", "Write text (the default) or xml", value: "FORMAT"),
            Option(nil, "output-to", "Write to the file DEST; - is standard output", value: "DEST"),
            Option(nil, "text-fancy", "Ignored (accepted for compatibility)"),
        ])

    package static let commonOptions = [
        Option("$", "version", "Show the version"),
        Option("V", "verbose", "Explain problems in more detail"),
    ]

    package var options: [Option] { groups.flatMap(\.options) + ownOptions }
}
