internal import ClusterClient
internal import ClusterCommands
package import ClusterSession
internal import CommandLineSupport
internal import ConfigurationLanguage
internal import PacemakerTools
internal import ToolReports

/// Runs one command line.
///
/// - Parameter words: The arguments after the program name.
/// - Returns: The exit status.
package func runCommandLine(_ words: [String], _ session: Session) -> Int32 {
    report(session) { () throws in
        guard var rest = try takeLeadingOptions(words, session) else { return }
        // Accept `lockstep crm status`, because guides write `crm status`.
        if rest.first == "crm" { rest.removeFirst() }
        if rest.isEmpty {
            try runShell(session)
        } else {
            try runWords(rest, session)
        }
    }
}

/// Parses the options before the command: `--root DIR`, `-f FILE`, `-F`, `-w`, `--version`, …
///
/// - Returns: The remaining command, or `nil` if there is nothing left to do.
private func takeLeadingOptions(_ words: [String], _ session: Session) throws -> [String]? {
    let leading = Command(
        session.programName, [], "",
        options: [
            CommandOption("commands", "f", value: "FILE", ""), CommandOption("cib", "c", value: "NAME", ""),
            CommandOption("display", "D", value: "TYPE", ""), CommandOption("debug", "d", ""),
            CommandOption("version", "v", ""),
        ]
    ) { _, _ in }
    var count = 0
    while count < words.count, words[count].hasPrefix("-"), words[count] != "-" {
        let takesValue = (leading.options + globalOptions).contains { option in
            option.value != nil && (words[count] == "--" + option.long || words[count] == option.short.map { "-\($0)" })
        }
        count += takesValue ? 2 : 1
    }
    let given = try parseArguments(words.prefix(count), for: leading)
    let rest = Array(words.dropFirst(count))
    try session.options.apply(given)
    if given.has("version") {
        session.console.print("\(session.programName) \(lockstepVersion)")
        return nil
    }
    if given.has("help") {
        session.console.write(overview(session))
        return nil
    }
    if let name = given.value("cib") {
        // The value is a shadow CIB name, as in crmsh, or a file path.
        let isFile = name.contains("/") || !session.shadows.has(name) && fileExists(name)
        session.options.place = isFile ? .file(name) : .shadow(name)
    }
    if let file = given.value("commands") {
        // In crmsh, -f names a command file. A file that starts with XML is used as the CIB instead.
        let content = try readFile(file)
        if content.first(where: { $0 > 0x20 }) == UInt8(ascii: "<") {
            session.options.place = .file(file)
        } else {
            try runScript(String(decoding: content, as: UTF8.self), named: file, session)
            if rest.isEmpty { return nil }
        }
    }
    return rest
}

/// Runs a command given as words: `resource move web n2`, `status`, `configure primitive …`.
func runWords(_ words: [String], _ session: Session) throws {
    // Split a statement passed as a single argument: `crm configure "primitive …"`.
    var words = words
    if words.count == 2, words[1].contains(" "), let line = try splitLines(words[1]).first?.words {
        words = [words[0]] + line
    }
    guard let first = words.first else { return }
    if let level = commandLevels.first(where: { $0.answers(to: first) }) {
        let namesNoCommand = words.dropFirst().first.map { $0.hasPrefix("--") && $0 != "--help" } ?? true
        if let name = level.defaultCommand, namesNoCommand { words.insert(name, at: 1) }
        guard words.count > 1 else { return try runShell(session, startingAt: level) }
        try run(words.dropFirst(), in: level, session)
    } else if let command = plainCommands.first(where: { $0.answers(to: first) }) {
        try run(command, words.dropFirst(), session, subject: command.name)
    } else if let program = session.hosted.first(where: { $0.answers(to: first) }) {
        try program.run(words.dropFirst(), session)
    } else if let program = pacemakerTools.first(where: { $0.name == first }) {
        throw ProgramExit(status: runPacemakerTool(program, Array(words.dropFirst()), session))
    } else if let advice = unsupported[first] {
        throw CommandFailure(.unavailable, "the crmsh command \"\(first)\" is not supported", advice: advice)
    } else {
        let homes = commandLevels.filter { $0.command(first) != nil }.map {
            "\(session.programName) \($0.name) \(first)"
        }
        throw CommandFailure.usage(
            "unknown command \"\(first)\"",
            advice: homes.isEmpty
                ? suggestion(for: first, among: session.topLevelWords)
                    ?? "To list the commands, run: \(session.programName) help"
                : "Did you mean \(list(homes.map { "\"\($0)\"" }, last: "or"))?")
    }
}

func run(_ words: ArraySlice<String>, in level: CommandLevel, _ session: Session) throws {
    guard let first = words.first else { return }
    if first == "help" || first == "--help" || first == "-h" {
        return session.console.write(help(for: Array(words.dropFirst().prefix(1)), in: level, session))
    }
    guard let command = level.command(first) else {
        if let advice = level.unsupported[first] {
            throw CommandFailure(
                .unavailable, "the crmsh command \"\(level.name) \(first)\" is not supported", advice: advice)
        }
        // One level can be called from another, as in `configure cib new` or `configure ra info`.
        if let other = commandLevels.first(where: { $0.answers(to: first) }), words.count > 1 {
            return try run(words.dropFirst(), in: other, session)
        }
        let known = level.commands.flatMap { [$0.name] + $0.aliases }
        throw CommandFailure.usage(
            "\(level.name): unknown command \"\(first)\"",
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
    let before = session.options
    session.invalidateCachedCIB()
    session.printedMessages = []
    defer { session.options = before }
    // A command that runs another program has its own --wait and --timeout, which are those of flock(1).
    let own = command.programPosition == nil ? [] : command.options.map(\.long)
    try session.options.apply(Arguments(words: [], values: arguments.values.filter { !own.contains($0.option) }))
    try command.run(session, arguments)
    if session.options.confirmTimeout != nil, !session.hasUnconfirmedChange, !session.isShell {
        session.once(
            "--confirm-within had no effect: the command made no change that can be rolled back",
            session.console.warning)
    }
}
