internal import ToolSupport

/// The result of a tool's common startup, which handles help, version and invalid arguments.
package enum ToolStart {
    case arguments(ToolArguments)
    /// The tool has finished with this exit code.
    case done(Int32)
}

extension ToolDescription {
    /// Parses the arguments and handles `--help` and `--version`.
    package func start(_ words: [String], _ console: ToolConsole) -> ToolStart {
        let arguments: ToolArguments
        do { arguments = try ToolArguments(words, self) } catch {
            console.write(.error, "\(name): \(error.message)\n")
            return .done(ExitCode.usage.rawValue)
        }
        if let topic = arguments.helpTopic {
            console.write(.output, help(topic: topic))
            return .done(ExitCode.ok.rawValue)
        }
        if arguments.has("version") {
            var writer = ToolOutputWriter(name, words, arguments, console)
            writer?.output.reportVersion()
            return .done(writer?.finish(.ok) ?? ExitCode.failure.rawValue)
        }
        for warning in ignoredArgumentWarnings(arguments.ignored) { console.write(.error, "\(name): \(warning)\n") }
        return .arguments(arguments)
    }
}

extension ToolConsole {
    /// Writes a log line in the format that Pacemaker's libraries use on a terminal.
    func log(_ origin: String, _ severity: String, _ message: String) {
        write(.error, "(\(origin)) \t\(severity): \(message)\n")
    }
}
