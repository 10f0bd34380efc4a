internal import CIB
package import CommandSession
internal import JSONText
internal import ToolSupport

private let formatOption = CommandOption(
    "output-as", value: "FORMAT", choices: ["text", "json"], "Output format: text or json")

/// `verify` and `configure verify`: check the cluster's configuration, or a file.
package let verifyCommand = Command(
    "verify", "Check the configuration, or a file, for errors", usage: ["[FILE]"],
    details: """
        FILE holds a whole configuration in crm syntax, or a CIB in XML; use - for standard input. Checking it needs
        neither a cluster nor root. Parameters are checked for the agents that are installed on this host.
        """, options: [formatOption, CommandOption("strict", "Also fail if FILE causes warnings")], words: [.file]
) { session, arguments in
    guard let path = arguments.word(0) else {
        guard !arguments.has("strict"), !arguments.has("output-as") else {
            throw CommandFailure.usage("verify: --strict and --output-as require a FILE")
        }
        return try verify(session, try session.editor.draft())
    }
    let report = try FileReport(of: "verify", arguments, session)
    let problems = ConfigurationFile.problems(in: try readFile(path), session)
    report.print(problems)
    report.printJSON(problems)
    try report.requireNone(arguments.has("strict") ? problems : problems.filter(\.isError))
}

/// The commands for a configuration that is kept in a file.
let configurationFileCommands = [
    Command(
        "export", "Write the configuration without operational state, for \"apply\"", usage: ["[FILE]"],
        details: "Without FILE, prints it.", words: [.file], run: exportConfiguration),
    Command(
        "diff", "Show what applying a file would change, stop, start and move", usage: ["FILE"],
        details: "The exit status is 0 if the cluster matches FILE, 1 if it differs, and greater after an error.",
        options: [formatOption], words: [.file], run: compareConfiguration),
    Command(
        "apply", "Make the configuration match a file, in one change", usage: ["FILE"],
        details: """
            Objects that are not in FILE are deleted. Operational state stays as it is: standby, maintenance, stopped
            resources, moves, secrets, the list of nodes, and what agents and the cluster record. So does fencing, if
            FILE defines no fence device. A change that weakens fencing requires --force.
              configure export cluster.crm
              configure diff cluster.crm
              configure apply cluster.crm --wait
            """,
        options: [formatOption, CommandOption("allow-deletion", "Also delete running resources, and alerts")],
        words: [.file], run: applyConfiguration),
]

private func exportConfiguration(_ session: Session, _ arguments: Arguments) throws {
    let document = try session.connection().document()
    let exported = ExportedConfiguration(document)
    try save(exported.text, of: document.configuration, to: arguments.word(0) ?? "-", session)
    if !exported.interventions.isEmpty {
        session.console.note("left out as operational state: " + exported.interventions.joined(separator: ", "))
    }
    for (resource, name) in exported.passwords {
        session.console.warning(
            "the file contains \(name) of \(resource). To keep it out of the configuration, run: "
                + "\(session.programName) resource secret \(resource) stash \(name)")
    }
}

private func compareConfiguration(_ session: Session, _ arguments: Arguments) throws {
    let report = try FileReport(of: "diff", arguments, session)
    let change: FileChange
    do throws(CommandFailure) { change = try report.readChange() } catch {
        // As with diff(1), status 1 means only that there are differences.
        throw error.code == .failure ? CommandFailure(.invalidParameter, error.message, advice: error.advice) : error
    }
    report.printJSON(change.problems, change, isChanged: change.isChange)
    for risk in change.risks { session.console.warning("this \(risk.phrase), so \"apply\" requires \(risk.option)") }
    if change.isChange { throw ProgramExit(status: 1) }
}

private func applyConfiguration(_ session: Session, _ arguments: Arguments) throws {
    let report = try FileReport(of: "apply", arguments, session)
    let change = try report.readChange()
    let refused = change.risks.filter { !session.options.forces && !($0.isDeletion && arguments.has("allow-deletion")) }
    if let risk = refused.first(where: { !$0.isDeletion }) ?? refused.first {
        report.printJSON(change.problems, change, isChanged: false)
        throw CommandFailure(
            .unsafe, "nothing was changed, because this " + list(refused.map(\.phrase), last: "and"),
            advice: (refused.compactMap(\.advice) + ["If that is intended, use \(risk.option)."])
                .joined(separator: "\n       "))
    }
    for risk in change.risks { session.console.warning("this \(risk.phrase)") }
    if change.impact?.effects.contains(where: { $0.action != "start" }) == true { try confirm(session, "") }
    try change.commit(session) {
        report.printJSON(change.problems, change, isChanged: change.isChange)
        report.print(
            change.isChange
                ? "Changed: the configuration now matches \(report.name)."
                : "Unchanged: the configuration already matches \(report.name).")
    }
}

extension FileChange.Risk {
    fileprivate var option: String { isDeletion ? "--allow-deletion" : "--force" }
}

/// The output about a file. With JSON, standard output has one object and nothing else.
private struct FileReport {
    private let session: Session
    private let path: String
    private let isJSON: Bool

    var name: String { path == "-" ? "standard input" : path }

    init(of command: String, _ arguments: Arguments, _ session: Session) throws(CommandFailure) {
        guard let path = arguments.word(0) else {
            throw .usage(
                "configure \(command): no file specified",
                advice: "To create one, run: \(session.programName) configure export FILE")
        }
        (self.session, self.path, isJSON) = (session, path, arguments.value("output-as") == "json")
    }

    /// Compares the file with the cluster, and prints its problems, the differences and their effects.
    func readChange() throws(CommandFailure) -> FileChange {
        let change = try FileChange(try readFile(path), session)
        print(change.problems)
        let errors = change.problems.filter(\.isError)
        if !errors.isEmpty { printJSON(change.problems, change, isChanged: false) }
        try requireNone(errors, advice: "Nothing was changed.")
        if !change.kept.isEmpty {
            session.console.note("kept, although not in the file: " + change.kept.joined(separator: "; "))
        }
        guard let impact = change.impact, !isJSON else { return change }
        ObjectDifference(from: change.old, to: change.new).print(on: session.console)
        print("This \(impact.phrases.isEmpty ? "stops, starts and moves nothing" : list(impact.phrases, last: "and")).")
        return change
    }

    func print(_ line: String) { if !isJSON { session.console.printLines(line) } }

    /// Uses the form of compilers, which editors and build servers recognize.
    func print(_ problems: [FileProblem]) {
        for problem in problems {
            session.console.plainError(
                name + (problem.line > 0 ? ":\(problem.line)" : "") + (problem.isError ? ": error: " : ": warning: ")
                    + problem.message)
            if let advice = problem.advice { session.console.hint(advice) }
        }
    }

    func requireNone(_ problems: [FileProblem], advice: String? = nil) throws(CommandFailure) {
        guard !problems.isEmpty else { return }
        let kind = (problems.allSatisfy(\.isError) ? "error" : "problem") + (problems.count == 1 ? "" : "s")
        throw CommandFailure(.configuration, "\(name) has \(problems.count) \(kind)", advice: advice)
    }

    func printJSON(_ problems: [FileProblem], _ change: FileChange? = nil, isChanged: Bool? = nil) {
        guard isJSON else { return }
        func array<Item>(_ items: [Item]?, _ json: (Item) -> JSON) -> JSON? { items.map { .array($0.map(json)) } }
        func entry(_ problem: FileProblem) -> JSON {
            .object([
                "line": problem.line > 0 ? .integer(Int64(problem.line)) : nil, "message": .string(problem.message),
                "advice": problem.advice.map(JSON.string),
            ])
        }
        let difference = change.map { ObjectDifference(from: $0.old, to: $0.new) }
        let json = JSON.object([
            "file": .string(path), "changed": isChanged.map(JSON.bool),
            "removed": array(difference?.removed, JSON.string), "added": array(difference?.added, JSON.string),
            "actions": array(change.map { $0.impact?.effects ?? [] }) {
                .object([
                    "action": .string($0.action), "resource": .string($0.resource), "from": $0.from.map(JSON.string),
                    "to": $0.to.map(JSON.string),
                ])
            },
            "risks": array(change?.risks) { .object(["message": .string($0.phrase), "requires": .string($0.option)]) },
            "kept": array(change?.kept, JSON.string), "errors": array(problems.filter(\.isError), entry),
            "warnings": array(problems.filter { !$0.isError }, entry),
        ])
        session.console.print(json.text)
    }
}
