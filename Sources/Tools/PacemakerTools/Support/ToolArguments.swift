internal import ToolSupport

/// A tool's parsed arguments.
package struct ToolArguments: Equatable {
    /// The options in the order they were given, by their long names.
    private(set) var given: [Given] = []
    /// The name after `--help-`, empty for `--help`.
    let helpTopic: String?
    /// The positional arguments, which none of these tools uses.
    let ignored: [String]

    struct Given: Equatable {
        var name: String
        var value: String
    }

    init(_ words: [String], _ tool: ToolDescription) throws(UsageFailure) {
        var given: [Given] = []
        let rest = try readOptions(words, tool.options, helpTopics: ["all"] + tool.groups.map(\.name)) {
            option, value, _ in given.append(Given(name: option.name, value: value))
        }
        (helpTopic, ignored) = (rest.helpTopic, rest.words)
        self.given = given
    }

    func values(_ name: String) -> [String] { given.filter { $0.name == name }.map(\.value) }
    func value(_ name: String) -> String? { given.last { $0.name == name }?.value }
    func has(_ name: String) -> Bool { given.contains { $0.name == name } }
    var verbosity: Int { values("verbose").count }
}
