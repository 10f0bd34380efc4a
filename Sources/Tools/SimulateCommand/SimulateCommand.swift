internal import Basics
internal import Glibc
internal import Linux
package import ToolSupport
internal import XMLTree

/// Runs `crm_simulate` and returns its exit status.
///
/// - Parameter arguments: the arguments, without the program name.
/// - Source: crm_simulate(8); texts and exit statuses as of Pacemaker 2.1.
package func runSimulateCommand(arguments: [String]) -> Int32 {
    let options: SimulateOptions
    do throws(UsageFailure) {
        options = try SimulateOptions(arguments: arguments)
    } catch {
        complain(error.message)
        return ExitCode.usage.rawValue
    }
    if let topic = options.helpTopic {
        Console.plain().write(SimulateOption.description.help(topic: topic))
        return ExitCode.ok.rawValue
    }
    for warning in ignoredArgumentWarnings(options.ignored) { complain(warning) }
    guard let form = outputForm(options) else {
        Console.plain().plainError("Error creating output format \(options.outputFormat ?? ""): Unknown output format")
        return ExitCode.noSuchObject.rawValue
    }
    let descriptor: Int32
    do throws(SystemCallFailure) {
        descriptor = try openOutput(options.outputFile)
    } catch {
        let name = options.outputFormat ?? "text"
        Console.plain().plainError("Error creating output format \(name): \(error.reason)")
        return ExitCode(systemError: error.code).rawValue
    }
    let request = requestText(["crm_simulate"] + arguments)
    var output = ToolOutput(form, isQuiet: options.isQuiet, request: request, api: .installed)
    let code = perform(options, at: Int64(time(nil)), saying: &output)
    return deliver(output, descriptor) ? code.rawValue : ExitCode.failure.rawValue
}

/// Performs the operations that the options select.
///
/// - Parameters:
///   - time: the current time, in seconds since the epoch. It is recorded for injected and simulated operations, and
///     rules are evaluated against it unless the options or the CIB specify a time.
///   - output: receives all normal output. Fatal errors go directly to standard error.
package func perform(_ options: SimulateOptions, at time: Int64, saying output: inout ToolOutput) -> ExitCode {
    if options.showsVersion { output.reportVersion() }
    let code = options.showsVersion ? .ok : work(options, time, &output)
    output.finish(code)
    return code
}

/// Writes an error message to standard error.
func complain(_ message: String) { Console.plain().plainError("crm_simulate: \(message)") }

private func work(_ options: SimulateOptions, _ time: Int64, _ output: inout ToolOutput) -> ExitCode {
    if let directory = options.profileDirectory {
        profile(directory, options, &output)
        return .ok
    }
    do throws(InputFailure) {
        return try simulate(readInput(options.source), options, at: time, &output)
    } catch {
        complain(error.message)
        return error.exit
    }
}

private func outputForm(_ options: SimulateOptions) -> ToolOutput.Form? {
    switch options.outputFormat {
    case nil, "text": .text(isFancy: options.isFancy || !(options.showsScores || options.showsUtilization))
    case "xml": .xml
    case "none": ToolOutput.Form.none
    default: nil
    }
}

private func openOutput(_ path: String?) throws(SystemCallFailure) -> Int32 {
    guard let path, path != "-" else { return 1 }
    let descriptor = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o640)
    guard descriptor >= 0 else { throw .latest(path) }
    return descriptor
}

private func deliver(_ output: ToolOutput, _ descriptor: Int32) -> Bool {
    for chunk in output.chunks where !writeAll(chunk.isProblem ? 2 : descriptor, Array(chunk.text.utf8)) {
        return false
    }
    return true
}
