package import ToolSupport

/// The options for tools that support several output formats.
package let outputFormatOptions = [
    CommandOption("output-as", value: "FORMAT", choices: ["text", "xml", "none"], "Output format: text, xml or none"),
    CommandOption("output-to", value: "FILE", "Write to a file; \"-\" is standard output"),
    CommandOption("text-fancy", "With --output-as=text: add list titles"),
]

/// The additional options for tools that support HTML output.
package let htmlOutputOptions = [
    CommandOption("html-title", value: "TITLE", "With --output-as=html: the page title"),
    CommandOption("html-stylesheet", value: "URI", "With --output-as=html: the stylesheet URI"),
]

/// Prints the output of a Pacemaker-compatible tool as `--output-as` and `--output-to` request.
package struct ToolPrinter {
    private let session: Session

    package init(_ session: Session) { self.session = session }

    /// Returns the output buffer for a Pacemaker-compatible tool, in the format that the options select.
    package func output(_ arguments: Arguments) -> ToolOutput {
        let form: ToolOutput.Form =
            switch arguments.value("output-as") {
            case "xml": .xml
            case "none": .none
            case "html":
                .html(
                    title: arguments.value("html-title") ?? requestText(session.commandLine),
                    stylesheet: arguments.value("html-stylesheet"))
            default: .text(isFancy: arguments.has("text-fancy"))
            }
        return ToolOutput(
            form, isQuiet: arguments.has("quiet"), request: requestText(session.commandLine),
            api: form == .xml ? session.facilities.apiVersion() : .oldest)
    }

    /// Finishes the output and prints it, or writes it to the file given by `--output-to`.
    package func show(
        _ output: inout ToolOutput, _ arguments: Arguments, ending code: ExitCode = .ok
    ) throws(CommandFailure) {
        output.finish(code)
        for chunk in output.chunks where chunk.isProblem { session.console.plainError(trimmed(chunk.text)) }
        let text = output.chunks.filter { !$0.isProblem }.map(\.text).joined()
        guard let path = arguments.value("output-to"), path != "-" else { return session.console.write(text) }
        try writeFile(path, Array(text.utf8), mode: nil)
    }
}

/// The options that all the tools share.
package let commonToolOptions = [
    CommandOption("quiet", "Q", "Print less output"),
    CommandOption("verbose", "V", "Ignored (accepted for compatibility)"),
    CommandOption("version", "$", "Show the version"),
]
