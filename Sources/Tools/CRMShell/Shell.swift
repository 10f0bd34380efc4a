internal import APIClient
internal import CRMCommands
internal import CRMSyntax
internal import CommandSession
internal import ToolSupport

/// Runs the commands in a script, stopping at the first failure.
///
/// - Throws: The failure, prefixed with the file name and line number.
func runScript(_ text: String, named name: String, startingAt level: CommandLevel?, _ session: Session) throws {
    var shell = Shell(session, level, isInteractive: false)
    for (line, words, _) in try splitLines(text) {
        do { try shell.run(words) } catch let failure as CommandFailure {
            throw failure.inScript("\(name), line \(line)", session)
        }
        if shell.isDone { break }
    }
    try shell.finish()
}

/// Reads commands from standard input until end of file or `quit`.
///
/// On a terminal, errors are printed and the shell continues. Otherwise the first error stops it.
func runShell(_ session: Session, startingAt level: CommandLevel? = nil) throws {
    var shell = Shell(session, level, isInteractive: session.console.readsTerminal)
    let console = session.console
    var pending = ""
    var splitter = LineSplitter()
    var lineNumber = 0
    while !shell.isDone {
        let typed = try console.readCommand(prompt: pending.isEmpty ? shell.prompt : "   > ") { text in
            // A tab at the start of a continuation line is indentation, not a completion request.
            text.isEmpty && !pending.isEmpty ? [] : shell.completions(pending.replacing("\\\n", with: " ") + text)
        }
        // The last line of a script may end with a backslash.
        if typed == nil, pending.isEmpty || console.isTerminal { break }
        if let typed {
            lineNumber += 1
            pending += typed + "\n"
            splitter.read(typed + "\n")
            // A script may have values of several lines. On a terminal, an open quote is more likely a mistake.
            if splitter.expectsNextLine || splitter.isInsideQuotes && !console.isTerminal { continue }
        }
        let statements = splitter.finish()
        let linesBefore = lineNumber - pending.utf8.count { $0 == UInt8(ascii: "\n") }
        pending = ""
        splitter = LineSplitter()
        for statement in statements where !shell.isDone {
            let runLine = { (shell: inout Shell) throws in
                if let failure = statement.failure { throw failure }
                try shell.run(statement.words)
            }
            if console.isTerminal {
                _ = report(session) { try runLine(&shell) }
            } else {
                do { try runLine(&shell) } catch let failure as CommandFailure {
                    throw failure.inScript("line \(linesBefore + statement.line)", session)
                }
            }
        }
    }
    if console.isTerminal, !shell.isDone { console.print() }
    try shell.finish()
}

extension CommandFailure {
    /// Returns this error prefixed with `place`, its location in a script. If there are uncommitted changes, the advice
    /// adds that they were discarded.
    fileprivate func inScript(_ place: String, _ session: Session) -> CommandFailure {
        let isLost = session.editor.hasPendingChanges
        let loss = isLost ? "Earlier uncommitted changes were discarded." : nil
        let words = [advice, loss].compactMap { $0 }
        return CommandFailure(
            code, "\(place): \(message)", advice: words.isEmpty ? nil : words.joined(separator: "\n"))
    }
}

/// The crmsh-style interactive shell, which tracks the current command level.
struct Shell {
    private let session: Session
    private let isInteractive: Bool
    /// The levels that were entered, outermost first, such as `configure` and `cib`.
    private var levels: [CommandLevel] = []
    private var level: CommandLevel? { levels.last }
    private(set) var isDone = false

    init(_ session: Session, _ level: CommandLevel?, isInteractive: Bool) {
        self.isInteractive = isInteractive
        self.session = session
        session.isShell = true
        enter(level)
    }

    var prompt: String {
        let place: String
        switch session.place {
        case .cluster: place = "live"
        case .file(let path): place = path.split(separator: "/").last.map(String.init) ?? path
        case .shadow(let name): place = name
        }
        let changed = session.editor.hasPendingChanges ? "*" : ""
        return "\(session.programName)(\(place)\(changed))\(level?.name ?? "")# "
    }

    /// Returns the completions for the last word of a partial line.
    func completions(_ text: String) -> [String] {
        let words = text.split(separator: " ", omittingEmptySubsequences: false).map(String.init)
        let line = words.dropLast().filter { !$0.isEmpty } + words.suffix(1)
        let own = level.map { CRMShell.completions([$0.name] + line, session) } ?? []
        guard line.count == 1 || level?.command(line[0]) == nil else { return own }
        let everywhere = line.count == 1 ? ["help", "up", "quit", "ls"].filter { $0.hasPrefix(line[0]) } : []
        // List the current level's commands first. Offer others only after a prefix has been typed.
        let others = level == nil || !line[0].isEmpty ? CRMShell.completions(line, session) : []
        return (own + others + everywhere).uniqued
    }

    /// The number of arguments that the shell's own commands take.
    private static let argumentLimits = [
        "quit": 0, "bye": 0, "exit": 0, "ls": 0, "up": 0, "end": 0, "back": 0, "..": 0, "cd": 1,
    ]

    /// Runs one line.
    mutating func run(_ words: [String]) throws {
        guard let first = words.first.map(expanded) else { return }
        let words = [first] + words.dropFirst()
        if let limit = Self.argumentLimits[first], words.count > limit + 1 {
            throw CommandFailure.usage("\(first): unexpected argument \"\(words[limit + 1])\"")
        }
        switch first {
        // Accept a leading `crm`, as written in guides and typed at a system shell.
        case "crm" where words.count > 1: try run(Array(words.dropFirst()))
        case "clear" where words.count == 1 && level?.command(first) == nil:
            if session.console.isTerminal { session.console.write("\u{1b}[H\u{1b}[2J") }
        case "quit", "bye", "exit":
            try leave()
            isDone = true
        case "up", "end", "back", "..", "cd":
            if levels.count > 1, words.dropFirst().allSatisfy({ $0 == ".." }) { return levels.removeLast(1) }
            try leave()
            enter(words.count > 1 ? commandLevel(named: Abbreviations(session).expanded(words[1])) : nil)
        case "ls":
            let names = level.map { $0.commands.map(\.name) } ?? topLevelWords(session)
            printColumns(names + ["help", "up", "quit"], session.console)
        case "help" where level != nil && words.count > 1:
            if let level, level.command(words[1]) != nil {
                session.console.write(CRMShell.help(for: [words[1]], in: level, session))
            } else {
                try runWords(words, session)
            }
        case "help" where level != nil:
            if let level { session.console.write(CRMShell.help(for: [], in: level, session)) }
        default: try runCommand(words, first)
        }
    }

    /// Expands an abbreviation. The commands of the current level come before those of the top level.
    private func expanded(_ word: String) -> String {
        if word == "crm" || word == "clear" || topLevelWords(session).contains(word) { return word }
        return Abbreviations(session).expanded(
            word, in: Abbreviations(session).commands(matching: word, in: level).isEmpty ? nil : level)
    }

    /// Returns the levels that a line such as `configure cib` enters, or `nil` if the line contains a command.
    private func path(_ words: [String]) -> [CommandLevel]? {
        var path: [CommandLevel] = []
        for word in words {
            let name = path.last.map { Abbreviations(session).expanded(word, in: $0) } ?? word
            guard path.last?.command(name) == nil, let next = commandLevel(named: name) else { return nil }
            path.append(next)
        }
        return path
    }

    private mutating func runCommand(_ words: [String], _ first: String) throws {
        if let level, level.command(first) != nil || level.definesResource(words) {
            try CRMShell.run(words[...], in: level, session)
        } else if let path = path(words) {
            if let level, first != "resource", crmshCommands[level.name]?.contains(first) == true {
                levels += path
            } else {
                try leave()
                enter(path.first)
                levels = path
            }
        } else if let level, first != "options", !topLevelWords(session).contains(first) {
            try CRMShell.run(words[...], in: level, session)
        } else if session.console.isTerminal, session.place == .cluster, runsUntilInterrupted(words) {
            runUntilInterrupted(words, session)
        } else {
            // A command from another level takes effect immediately, outside the batch.
            let wasBatch = session.editor.isBatch
            session.editor.isBatch = false
            defer { session.editor.isBatch = wasBatch }
            try runWords(words, session)
        }
    }

    private mutating func enter(_ level: CommandLevel?) {
        levels = level.map { [$0] } ?? []
        session.editor.isBatch = level?.name == configureLevel.name
    }

    /// Leaves the current level. As in crmsh, a script's pending changes are committed, and a user is asked.
    private mutating func leave() throws {
        if let draft = session.editor.pending, draft.isChanged {
            let mustAsk = isInteractive || session.console.declines
            if !mustAsk || session.console.confirms("There are uncommitted changes. Commit them?") {
                try session.editor.commit(draft, consequences: .confirm)
            } else {
                session.console.note("the changes were discarded")
            }
        }
        session.editor.discardPending()
    }

    /// Handles the end of the input.
    mutating func finish() throws { try leave() }
}
