internal import APIClient
internal import BZip2
internal import Basics
internal import CRMCommands
internal import CRMSyntax
package import CommandSession
internal import PacemakerTools
internal import ToolSupport

/// Runs one command line.
///
/// - Parameters:
///   - words: The arguments after the program name.
///   - asCrmsh: Whether crmsh's commands follow crmsh's conventions (see `Session.actsAsCrmsh`).
/// - Returns: The exit status.
package func runCommandLine(_ words: [String], _ session: Session, asCrmsh: Bool = false) -> Int32 {
    let status = report(session) { () throws in
        var (given, rest) = try splitLeadingOptions(words, session)
        if given.has("version") {
            return session.console.print("\(session.programName) \(asCrmsh ? crmshVersion : lockstepVersion)")
        }
        if given.has("help") { return session.console.write(overview(session)) }
        // Accept `lockstep crm status`, because guides write `crm status`.
        if rest.first == "crm" { rest.removeFirst() }
        let first = Abbreviations(session).expanded(rest.first ?? "")
        let isKnown =
            !Abbreviations(session).commands(matching: first, in: nil).isEmpty
            || pacemakerTools.contains { $0.name == first }
        // Another program's arguments and exit status are passed on unchanged.
        let command = commandLevel(named: first)?.commands.first { $0.name == rest.dropFirst().first }
        // crmsh ends every failure with status 1, with which `configure diff` reports differences.
        let hasOwnStatus =
            commandLevel(named: first)?.name == configureLevel.name && ["diff", "apply"].contains(command?.name)
        if asCrmsh, command?.programPosition == nil, !hasOwnStatus,
            !isKnown || crmshCommands[""]?.contains(commandLevel(named: first)?.name ?? first) == true
        {
            session.actsAsCrmsh = true
            // crmsh has no time limit, and resources may take minutes to stop.
            session.options.waitLimit = 86_400
        }
        if let level = commandLevel(named: first) { rest = try cleanArguments(rest, of: level, session) }
        if session.actsAsCrmsh {
            try refuseRereadSecret(in: rest, level: commandLevel(named: first), session)
            // Lockstep's own `cib` commands take XML and XPath expressions.
            if first != "cib" { rest = try rereadArguments(rest) }
        }
        if let script = try applyLeadingOptions(given, session) {
            let level = rest.count == 1 ? commandLevel(named: first) : nil
            // Otherwise, a command that was meant for a damaged CIB file would run on the live cluster.
            guard rest.isEmpty || level != nil else {
                throw CommandFailure(
                    .dataError, "\(script.name) does not contain a CIB",
                    advice: "To run the commands in it, specify no other command.")
            }
            return try runScript(script.text, named: script.name, startingAt: level, session)
        }
        try rest.isEmpty ? runShell(session) : runWords(rest, session)
    }
    return session.actsAsCrmsh && status != 0 ? ExitCode.failure.rawValue : status
}

/// Refuses a secret from which crmsh's second reading of the arguments would remove something. It is unclear whether a
/// quote or a backslash was meant to be part of it.
private func refuseRereadSecret(in words: [String], level: CommandLevel?, _ session: Session) throws(CommandFailure) {
    guard level?.name == resourceLevel.name, words.count > 1,
        Abbreviations(session).expanded(words[1], in: level) == "secret", let verb = words.firstIndex(of: "set"),
        case let given = Array(words[verb...]), (try? rereadArguments(given)) != given
    else { return }
    throw .usage(
        "the secret has a quote, backslash or other character that crm does not take literally",
        advice: "Nothing was changed. Give the secret on standard input, or call \"lockstep\" instead of \"crm\".")
}

/// crmsh's options for its own debugging, reports and scripts.
private let ineffectiveOptions = [
    CommandOption("history", "H", value: "SOURCE", ""), CommandOption("scriptdir", value: "DIR", ""),
    CommandOption("profile", "X", value: "FILE", ""), CommandOption("regression-tests", "R", ""),
]

/// Separates the options before the command (`--root DIR`, `-f FILE`, `-F`, `-w`, `--version`, …) from the command.
private func splitLeadingOptions(_ words: [String], _ session: Session) throws -> (Arguments, [String]) {
    let leading = Command(
        session.programName, [], "",
        options: ineffectiveOptions + [
            CommandOption("file", "f", value: "FILE", ""), CommandOption("cib", "c", value: "NAME", ""),
            CommandOption("display", "D", value: "TYPE", ""), CommandOption("debug", "d", ""),
            CommandOption("version", "v", ""), CommandOption("no", "n", ""),
            CommandOption("opt", "o", value: "NAME=VALUE", ""),
        ]
    ) { _, _ in }
    let given = try parseArguments(words, for: leading.runningProgram(at: 0))
    return (given, given.words)
}

/// Applies the options before the command, and returns the script that they name, if any.
private func applyLeadingOptions(_ given: Arguments, _ session: Session) throws -> (name: String, text: String)? {
    try session.options.apply(Arguments(words: [], values: given.values.filter { $0.option != "file" }))
    session.console.declines = given.has("no")
    for option in ineffectiveOptions where given.has(option.long) {
        session.console.warning("the crmsh option --\(option.long) has no effect")
    }
    for setting in given.all("opt") {
        guard let (name, value) = splitPair(setting) else {
            throw CommandFailure.usage("invalid value \"\(setting)\" for --opt, expected NAME=VALUE")
        }
        try setPreference(name, to: value, session)
    }
    if let name = given.value("cib") {
        // The value is a shadow CIB name, as in crmsh, or a file path.
        let isFile = name.contains("/") || !session.shadows.has(name) && fileExists(name)
        session.selectedCIBSource = name == "live" ? .cluster : isFile ? .file(name) : .shadow(name)
    }
    var script: (name: String, text: String)?
    for file in given.all("file") where !file.isEmpty {
        // In crmsh, this is a command file. A file with XML, which may be compressed, is used as the CIB instead.
        let content = try readFile(file)
        do throws(TextFailure) {
            if !isBZip2(content), case .text(let text) = try TextOrXML(content) {
                script = (file, text)
            } else {
                session.options.place = .file(file)
            }
        } catch { throw CommandFailure(error, in: inputName(file)) }
    }
    return script
}

/// Runs a command given as words: `resource move web n2`, `status`, `configure primitive …`.
func runWords(_ words: [String], _ session: Session) throws {
    var words = words
    guard let first = words.first.map({ Abbreviations(session).expanded($0) }) else { return }
    if let level = commandLevel(named: first) {
        // Split a statement passed as a single argument: `crm configure "primitive …"`.
        if words.count == 2, words[1].contains(" "), let line = try splitLines(words[1]).first?.words {
            words = [words[0]] + line
        }
        let namesNoCommand = words.dropFirst().first.map { $0.hasPrefix("--") && $0 != "--help" } ?? true
        if let name = level.defaultCommand, namesNoCommand { words.insert(name, at: 1) }
        guard words.count > 1 else { return try runShell(session, startingAt: level) }
        try run(words.dropFirst(), in: level, session)
    } else if let command = plainCommands.first(where: { $0.answers(to: first) }) {
        try run(command, words.dropFirst(), session, subject: command.name)
    } else if let program = session.hosted.first(where: { $0.answers(to: first) }) {
        try program.run(words.dropFirst(), session)
    } else if let program = pacemakerTools.first(where: { $0.name == first }) {
        let before = (session.options, session.commandLine)
        defer { (session.options, session.commandLine) = before }
        try ProgramExit.check(runPacemakerTool(program, Array(words.dropFirst()), session))
    } else if first == "options" {
        try runOptionsCommand(words.dropFirst(), session)
    } else if let advice = unsupportedCommands[first] {
        throw CommandFailure(.unavailable, "the crmsh command \"\(first)\" is not supported", advice: advice)
    } else {
        try refuseAmbiguity(of: first, in: nil, session)
        let homes = commandLevels.filter { $0.command(first) != nil }.map {
            "\(session.programName) \($0.name) \(first)"
        }
        throw CommandFailure.usage(
            "unknown command \"\(excerpt(first))\"",
            advice: homes.isEmpty
                ? suggestion(for: first, among: topLevelWords(session))
                    ?? "To list the commands, run: \(session.programName) help"
                : "Did you mean \(list(homes.map { "\"\($0)\"" }, last: "or"))?")
    }
}

private func refuseAmbiguity(of word: String, in level: CommandLevel?, _ session: Session) throws(CommandFailure) {
    let names = Abbreviations(session).commands(matching: word, in: level)
    guard names.count > 1 else { return }
    throw .usage("the command \"\(word)\" is ambiguous", advice: "Did you mean \(list(names, last: "or"))?")
}

extension CommandLevel {
    /// Returns whether `words` use crmsh's alias `configure resource`, and not a command of the `resource` level.
    func definesResource(_ words: [String]) -> Bool {
        name == configureLevel.name && words.count > 2 && words[0] == "resource"
            && resourceLevel.command(words[1]) == nil
    }
}

func run(_ words: ArraySlice<String>, in level: CommandLevel, _ session: Session) throws {
    guard var first = words.first.map({ Abbreviations(session).expanded($0, in: level) }) else { return }
    if level.definesResource([first] + words.dropFirst()) { first = "primitive" }
    if first == "help" || first == "--help" || first == "-h" {
        return session.console.write(help(for: Array(words.dropFirst().prefix(1)), in: level, session))
    }
    guard let command = level.command(first) else {
        if let advice = level.unsupported[first] {
            throw CommandFailure(
                .unavailable, "the crmsh command \"\(level.name) \(first)\" is not supported", advice: advice)
        }
        // One level can be called from another, as in `configure cib new` or `configure ra info`.
        if commandLevel(named: first) != nil { return try runWords([first] + words.dropFirst(), session) }
        try refuseAmbiguity(of: first, in: level, session)
        let known = level.commands.flatMap { [$0.name] + $0.aliases }
        throw CommandFailure.usage(
            "\(level.name): unknown command \"\(excerpt(first))\"",
            advice: suggestion(for: first, among: known)
                ?? "To list the commands, run: \(session.programName) help \(level.name)")
    }
    try run(command, words.dropFirst(), session, subject: level.name + " " + command.name)
}

private func run(_ command: Command, _ words: ArraySlice<String>, _ session: Session, subject: String) throws {
    let arguments: Arguments
    do { arguments = try parseArguments(words, for: command) } catch {
        throw CommandFailure(
            error.code, error.message,
            advice: error.advice ?? "For usage, run: \(session.programName) help \(subject)")
    }
    if arguments.has("help") { return session.console.write(help(for: command, subject: subject, session)) }
    if command.programPosition == nil, !arguments.has("force") {
        try refusePastedArguments(Array(words), of: subject, session)
    }
    if let word = command.surplus(in: arguments).first {
        let forms = command.usage.map { trimmed("\(session.programName) \(subject) \($0)") }
        throw CommandFailure.usage(
            "\(subject): unexpected argument \"\(word)\"", advice: "Usage: " + forms.joined(separator: ", or "))
    }
    let before = session.options
    session.console.forgetMessages()
    defer { session.options = before }
    // A command that runs another program has its own --wait and --timeout, which are those of flock(1). A command's own
    // --file is not a CIB.
    let own = command.options.map(\.long).filter { command.programPosition != nil || $0 == "file" }
    try session.options.apply(Arguments(words: [], values: arguments.values.filter { !own.contains($0.option) }))
    try command.run(session, arguments)
    if session.options.confirmTimeout != nil, !session.editor.hasUnconfirmedChange, !session.isShell {
        session.console.warnOnce(
            "--confirm-within had no effect: the command made no change that can be rolled back")
    }
}
