internal import CommandSession
internal import ToolSupport
internal import XMLTree

/// Applies `--output-as` and `--output-to` to a tool whose XML output only wraps its text output.
///
/// - Parameters:
///   - work: Runs the tool, which prints its text to the console.
///   - element: Returns the XML form of that text. It is not called if the tool printed nothing.
func wrapOutput(
    _ session: Session, _ arguments: Arguments, of work: () throws -> Void, in element: (String) -> XMLElement?
) throws {
    var output = ToolPrinter(session).output(arguments)
    if case .text = output.form, !arguments.has("output-to") { return try work() }
    var code = ExitCode.ok
    let text = try session.console.capturingOutput {
        do { try work() } catch let exit as ProgramExit { code = ExitCode(rawValue: exit.status) ?? .failure }
    }
    output.verbatim(text)
    if !text.isEmpty, let element = element(text) { output.add(element) }
    try ToolPrinter(session).show(&output, arguments, ending: code)
    if code != .ok { throw ProgramExit(status: code.rawValue) }
}
