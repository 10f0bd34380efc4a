internal import ToolSupport

/// The result of a tool's common startup, which handles help, version and invalid arguments.
package enum ToolStart {
    case arguments(ToolArguments)
    /// The tool has finished with this exit code.
    case done(Int32)
}

extension ToolDescription {
    /// Parses the arguments and handles `--help` and `--version`.
    package func start(_ words: [String], _ host: ToolHost) -> ToolStart {
        let arguments: ToolArguments
        do { arguments = try ToolArguments(words, self) } catch {
            host.console.plainError("\(name): \(error.message)")
            return .done(ExitCode.usage.rawValue)
        }
        if let topic = arguments.helpTopic {
            host.console.write(help(topic: topic))
            return .done(ExitCode.ok.rawValue)
        }
        if arguments.has("version") {
            var writer = ToolOutputWriter(name, words, arguments, host)
            writer?.output.reportVersion()
            return .done(writer?.finish(.ok) ?? ExitCode.failure.rawValue)
        }
        for warning in ignoredArgumentWarnings(arguments.ignored) { host.console.plainError("\(name): \(warning)") }
        return .arguments(arguments)
    }
}

extension ToolHost {
    /// Writes a log line in the format that Pacemaker's libraries use on a terminal.
    func log(_ origin: String, _ severity: String, _ message: String) {
        console.plainError("(\(origin)) \t\(severity): \(message)")
    }
}
