internal import Basics
internal import CRMCommands
package import CommandSession
internal import ToolSupport

/// The Pacemaker tools that this executable implements when it is invoked under their names, as resource agents and
/// scripts do. Text output and exit codes match Pacemaker 2.1.5, and the options of later releases up to 3.0.3 work too.
package let pacemakerTools: [Command] =
    [
        crmAttributeProgram, crmMasterProgram, crmFailcountProgram, crmStandbyProgram, attrdUpdaterProgram,
        crmNodeProgram, crmResourceProgram, cibadminProgram, crmMonProgram, crmShadowProgram, crmDiffProgram,
        crmAdminProgram, stonithAdminProgram, cibsecretProgram, crmTicketProgram, crmErrorProgram, pacemakerdProgram,
        crmReportProgram, fenceWatchdogProgram,
    ] + daemonMetadataPrograms

/// Runs one of the tools and returns its exit status.
///
/// Error messages are prefixed with the tool's name and have no color, because scripts compare them.
package func runPacemakerTool(_ program: Command, _ words: [String], _ session: Session) -> Int32 {
    var arguments = Arguments(words: [])
    do {
        let helpTopic: String?
        (arguments, helpTopic) = try readArguments(words, for: program)
        if let helpTopic {
            session.console.write(program.description.help(topic: helpTopic))
            return ExitCode.ok.rawValue
        }
        session.commandLine = [program.name] + words
        if arguments.has("version") {
            var output = ToolPrinter(session).output(arguments)
            output.reportVersion()
            try ToolPrinter(session).show(&output, arguments)
        } else {
            // Agents and daemons that act on behalf of a user name that user in `CIB_user`.
            session.options.user = session.environment["CIB_user"].flatMap { $0.isEmpty ? nil : $0 }
            try session.options.apply(arguments)
            try refusePastedArguments(words, of: program.name, session)
            for warning in ignoredArgumentWarnings(arguments.words.dropFirst(program.wordsUsed(arguments))) {
                session.console.plainError("\(program.name): \(warning)")
            }
            try program.run(session, arguments)
        }
        return ExitCode.ok.rawValue
    } catch let end as ProgramExit {
        return end.status
    } catch let failure as CommandFailure {
        session.console.isMuted = false
        let named = failure.message.hasPrefix(program.name + ":")
        var message = (named ? "" : program.name + ": ") + failure.message
        if let phrase = CompatibleTool(rawValue: program.name)?.errorPhrase(for: failure.code),
            !message.contains(phrase)
        {
            message += "\n" + phrase
        }
        // If XML output was requested, report errors as XML too.
        if arguments.value("output-as") == "xml" {
            var output = ToolPrinter(session).output(arguments)
            output.problem(message)
            if let advice = failure.advice { output.problem(advice) }
            if (try? ToolPrinter(session).show(&output, arguments, ending: failure.code)) != nil {
                return failure.code.rawValue
            }
        }
        session.console.plainError(message)
        if let advice = failure.advice { session.console.plainError(advice) }
        return failure.code.rawValue
    } catch {
        session.console.plainError("\(program.name): \(error)")
        return ExitCode.software.rawValue
    }
}

/// Runs `work`, converting parse and schema errors to the "invalid configuration" exit status that Pacemaker's tools
/// use.
func reportingConfigurationErrors(_ work: () throws -> Void) throws {
    do { try work() } catch let failure as CommandFailure where failure.code == .dataError {
        throw CommandFailure(.configuration, failure.message, advice: failure.advice)
    }
}

extension CommandOption: ToolOption {
    package var letter: Character? { short }
    package var name: String { long }
    package var takesValue: Bool { value != nil }
}

/// Parses a tool's arguments with Pacemaker's option syntax.
///
/// - Returns: The arguments, and the help topic if help was requested.
private func readArguments(
    _ words: [String], for program: Command
) throws(CommandFailure) -> (Arguments, helpTopic: String?) {
    var words = words
    // Nothing after the subcommand of such a tool is an option, because a password may begin with a dash.
    if program.takesRawWords, case .choice(let commands)? = program.words.first,
        let start = words.firstIndex(where: commands.contains), !words[..<start].contains("--")
    {
        words.insert("--", at: start)
    }
    var arguments = Arguments(words: [])
    // Also accept Lockstep's global options, such as `--root` and `--file`.
    let options = program.options + globalOptions.filter { $0.long != "help" }
    let found: RemainingArguments
    do throws(UsageFailure) {
        found = try readOptions(words, options, helpTopics: ["all"]) { option, value, _ in
            arguments.set(option.long, value)
        }
    } catch { throw .usage(error.message) }
    for (name, value) in arguments.values {
        guard let choices = options.first(where: { $0.long == name })?.choices, !choices.isEmpty,
            !choices.contains(value)
        else { continue }
        if name == "output-as" {
            throw CommandFailure(.failure, "Error creating output format \(value): Unknown output format")
        }
        throw .usage("invalid value \"\(value)\" for --\(name), expected \(list(choices, last: "or"))")
    }
    arguments.words = found.words
    return (arguments, found.helpTopic)
}

extension Command {
    /// Returns how many positional arguments the tool uses or refuses by itself.
    fileprivate func wordsUsed(_ arguments: Arguments) -> Int {
        switch name {
        case crmResourceProgram.name, crmErrorProgram.name, cibsecretProgram.name, crmReportProgram.name: .max
        case cibadminProgram.name: arguments.has("empty") ? 1 : .max
        case crmAttributeProgram.name, crmMasterProgram.name:
            arguments.has("name") || arguments.has("attr-name") ? 0 : 1
        default: daemonMetadataPrograms.contains { $0.name == name } ? 1 : 0
        }
    }

    /// The description from which the tool's help is generated.
    fileprivate var description: ToolDescription {
        let forms = usage.filter { !$0.isEmpty }.map { "  \(name) \($0)" }
        let explanation = [name + " - " + summary, forms.joined(separator: "\n"), details].filter { !$0.isEmpty }
        return ToolDescription(
            name: name, summary: explanation.joined(separator: "\n\n"),
            ownOptions: options.map { ToolDescription.Option($0.short, $0.long, $0.summary, value: $0.value) },
            epilogue: "")
    }
}

extension CommandFailure {
    /// Pacemaker's error for a value or element that does not exist.
    static let noSuchDevice = CommandFailure(
        .noSuchObject, "Error performing operation: No such device or address")
}
