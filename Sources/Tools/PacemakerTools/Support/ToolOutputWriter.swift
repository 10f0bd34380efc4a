internal import ToolSupport

/// A tool's output, with the format and destination chosen by `--output-as` and `--output-to`.
struct ToolOutputWriter {
    var output: ToolOutput
    private let host: ToolHost
    private let destination: String?

    /// Sets up the output that the arguments request. Reports an error and returns `nil` if the format is unknown.
    init?(_ name: String, _ words: [String], _ arguments: ToolArguments, _ host: ToolHost) {
        let form: ToolOutput.Form
        switch arguments.value("output-as") {
        case nil, "text": form = .text(isFancy: false)
        case "xml": form = .xml
        case "none": form = .none
        case let other?:
            host.console.plainError("\(name): Error creating output format \(other): Unknown output format")
            return nil
        }
        let program = host.program.split(separator: "/").last.map(String.init) == name ? host.program : name
        let request = requestText([program] + words)
        output = ToolOutput(form, request: request, api: host.apiVersion())
        let destination = arguments.value("output-to")
        self.destination = destination == "-" ? nil : destination
        self.host = host
    }

    /// Writes the collected output. Returns `code`, or `cannotCreate` if the destination cannot be written.
    mutating func finish(_ code: ExitCode) -> Int32 {
        output.finish(code)
        var text = ""
        for chunk in output.chunks {
            if chunk.isProblem { host.console.plainError(chunk.text, end: "") } else { text += chunk.text }
        }
        guard let destination else {
            if !text.isEmpty { host.console.write(text) }
            return code.rawValue
        }
        return host.save(text, destination) ? code.rawValue : ExitCode.cannotCreate.rawValue
    }
}
