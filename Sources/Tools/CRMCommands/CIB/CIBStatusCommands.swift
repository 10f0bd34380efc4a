internal import APIClient
internal import Basics
internal import CIB
internal import CIBReading
internal import CRMSyntax
package import CommandSession
internal import ToolSupport
internal import XMLTree

/// `cibstatus …`: edits a copy of the status section, to show how the cluster would react.
package let cibStatusLevel = CommandLevel(
    "cibstatus", [], "Simulate failures in a copy of the cluster status",
    [
        Command("load", "Read the status to edit", usage: ["{FILE | shadow:NAME | live}"], words: [.file]) {
            session, arguments in
            guard let origin = arguments.word(0) else {
                throw CommandFailure.usage("cibstatus load: expected FILE, shadow:NAME or live")
            }
            session.statusDraft = try StatusEditor(session).readStatus(from: origin)
        },
        Command("save", "Write the edited status", usage: ["[FILE | shadow:NAME]"], words: [.file]) {
            session, arguments in
            let draft = try StatusEditor(session).currentStatus()
            try StatusEditor(session).save(draft, to: arguments.word(0) ?? draft.origin)
        },
        Command("origin", "Show where the status came from") { session, _ in
            let draft = try StatusEditor(session).currentStatus()
            session.console.print(draft.origin + (draft.changes.isEmpty ? "" : " (modified)"))
        },
        Command("show", "Print the status, or list the edits", usage: ["[changed]"], words: [.choice(["changed"])]) {
            session, arguments in
            let draft = try StatusEditor(session).currentStatus()
            switch arguments.words {
            case []: session.console.write(draft.cib.child("status")?.formatted() ?? "")
            case ["changed"]: for change in draft.changes { session.console.print(change) }
            default: throw CommandFailure.usage("cibstatus show: expected \"changed\" or no argument")
            }
        },
        Command("quorum", "Simulate gaining or losing quorum", usage: ["{true|false}"]) { session, arguments in
            guard let value = arguments.word(0).flatMap({ Bool(flagText: $0) }) else {
                throw CommandFailure.usage("cibstatus quorum: expected true or false")
            }
            try StatusEditor(session).edit("quorum: \(value)") { $0["have-quorum"] = value ? "1" : "0" }
        },
        Command(
            "node", "Simulate a node joining, leaving or failing", usage: ["NODE {online|offline|unclean}"],
            words: [.node, .choice(["online", "offline", "unclean"])]
        ) { session, arguments in
            let words = arguments.words
            guard words.count == 2, let event = ["online": "up", "offline": "down", "unclean": "fail"][words[1]] else {
                throw CommandFailure.usage("cibstatus node: expected NODE and online, offline or unclean")
            }
            let node = try ConfigurationDraft(CIBDocument(StatusEditor(session).currentStatus().cib)).requireNode(
                words[0])
            try StatusEditor(session).inject(
                "--node-\(event)=\(node["uname"] ?? words[0])", as: words.joined(separator: " "))
        },
        Command(
            "ticket", "Simulate a ticket change", usage: ["TICKET {grant|revoke|activate|standby}"],
            words: [.anything, .choice(ticketChanges)]
        ) { session, arguments in
            let words = arguments.words
            guard words.count == 2, ticketChanges.contains(words[1]) else {
                throw CommandFailure.usage("cibstatus ticket: expected TICKET and \(list(ticketChanges, last: "or"))")
            }
            try StatusEditor(session).inject("--ticket-\(words[1])=\(words[0])", as: words.joined(separator: " "))
        },
        Command(
            "op", "Simulate the result of an operation", usage: ["OPERATION RESOURCE RESULT [done [NODE]]"],
            details: """
                OPERATION is an action such as start, "probe", or monitor:MILLISECONDS. RESULT is an OCF exit code or
                its name, such as not_running. The node and the interval may be omitted if the history has one match.
                  cibstatus op monitor web not_running
                """, words: [.choice(["start", "stop", "monitor", "probe"]), .resource, .choice(resultNames)],
            run: injectResult),
        simulationCommand("run", "Show what the cluster would do"),
        simulationCommand("simulate", "Show what the cluster would do, and the resulting status"),
    ])

private let ticketChanges = ["grant", "revoke", "activate", "standby"]

/// crmsh's names for the OCF exit codes, indexed by code.
private let resultNames = [
    "success", "unknown", "args", "unimplemented", "perm", "installed", "configured", "not_running", "promoted",
    "failed_promoted",
]

private func simulationCommand(_ name: String, _ summary: String) -> Command {
    let extras = ["scores", "utilization"]
    return Command(name, summary, usage: ["[scores] [utilization]"], words: [.choice(extras)]) { session, arguments in
        // crmsh also accepts "nograph", and a verbosity such as "vvv".
        for word in arguments.words where !extras.contains(word) && word != "nograph" {
            guard word.allSatisfy({ $0 == "v" }) else {
                throw CommandFailure.usage("cibstatus \(name): expected scores or utilization, not \"\(word)\"")
            }
            session.console.warning("the verbosity \"\(word)\" has no effect")
        }
        let options = ["--" + name] + extras.filter(arguments.words.contains).map { "--show-" + $0 }
        try StatusEditor(session).withStatusFile { try simulate(["-x", $0] + options, session) }
    }.checkingOwnArguments
}

private func injectResult(_ session: Session, _ arguments: Arguments) throws {
    let words = arguments.words
    guard (3...5).contains(words.count),
        let code = Int(words[2]) ?? resultNames.firstIndex(of: words[2].replacing("master", with: "promoted"))
    else {
        throw CommandFailure.usage(
            "cibstatus op: expected OPERATION RESOURCE RESULT [done [NODE]]",
            advice: "RESULT is a number, or \(list(resultNames, last: "or")).")
    }
    if let status = arguments.word(3), !["done", "0"].contains(status) {
        session.console.warning("the operation status \"\(status)\" is not simulated, only the exit code")
    }
    let name = (words[0] == "probe" ? "monitor:0" : words[0]).split(separator: ":").map(String.init)
    let (action, resource) = (name.first ?? "", words[1])
    let interval: String? = name.count > 1 ? name[1] : action == "monitor" ? nil : "0"
    let document = try CIBDocument(StatusEditor(session).currentStatus().cib)
    let draft = ConfigurationDraft(document)
    _ = try draft.requireResource(resource)
    let node = try arguments.word(4).flatMap { try draft.requireNode($0)["uname"] }
    // Each candidate is INTERVAL@NODE.
    var candidates: Set<String> = []
    if let node, let interval { candidates = ["\(interval)@\(node)"] }
    for state in document.recordedNodes where node == nil || state.name == node {
        for entry in state.resources.first(where: { $0.id == resource })?.entries ?? [] {
            guard entry.name == action, let recorded = entry.intervalText else { continue }
            if interval.map({ $0 == recorded }) ?? (recorded != "0") {
                candidates.insert("\(recorded)@\(state.name ?? "")")
            }
        }
    }
    guard candidates.count == 1, let place = candidates.first else {
        throw CommandFailure.usage(
            "the history of \(resource) has \(candidates.count) matches for \(words[0])",
            advice: "Specify the interval and the node, for example: op monitor:10000 \(resource) \(words[2]) done NODE"
        )
    }
    let operation = "\(resource)_\(action)_\(place)"
    try StatusEditor(session).inject("--op-inject=\(operation)=\(code)", as: "\(operation) rc=\(code)")
}

/// Reads, edits and saves a session's `StatusDraft`.
private struct StatusEditor {
    private let session: Session

    init(_ session: Session) { self.session = session }

    /// Returns the loaded or edited status, or else that of the CIB in use.
    func currentStatus() throws(CommandFailure) -> StatusDraft {
        if let draft = session.statusDraft { return draft }
        switch session.place {
        case .cluster: return try readStatus(from: "live")
        case .shadow(let name): return try readStatus(from: "shadow:" + name)
        case .file(let path): return try readStatus(from: path)
        }
    }

    func readStatus(from origin: String) throws(CommandFailure) -> StatusDraft {
        let document = try origin == "live" ? ShadowTransfer(session).liveDocument() : readDocument(file(of: origin))
        return StatusDraft(origin: origin, cib: document.root)
    }

    /// Replaces the status in an existing CIB file, or writes the whole CIB to a new one.
    func save(_ draft: StatusDraft, to destination: String) throws(CommandFailure) {
        guard destination != "live" else {
            throw .usage("a simulated status cannot be saved to the cluster", advice: "Specify FILE or shadow:NAME.")
        }
        let path = try file(of: destination)
        guard fileExists(path) else { return try writeFile(path, Array(draft.cib.formatted().utf8), mode: 0o600) }
        try overwriteFile(path, Array(draft.applied(to: readDocument(path).root).formatted().utf8))
    }

    /// Edits the status with an option of `crm_simulate`.
    func inject(_ option: String, as change: String) throws {
        try edit(change) { cib in
            try withStatusFile { path in
                try simulate(["-x", path, "--quiet", "--save-input", path, option], session)
                cib = try readDocument(path).root
            }
        }
    }

    /// Applies and records an edit. A shadow CIB is updated at once, so that separate calls of the shell can build on
    /// each other.
    func edit(_ change: String, _ body: (inout XMLElement) throws -> Void) throws {
        var draft = try currentStatus()
        try body(&draft.cib)
        draft.changes.append(change)
        session.statusDraft = draft
        if draft.origin.hasPrefix("shadow:") {
            try save(draft, to: draft.origin)
        } else if !session.isShell {
            session.console.warning(
                "this edit is lost when the command ends. Use a shadow CIB, or run: \(session.programName) cibstatus")
        }
    }

    /// Calls `body` with the path of a temporary file that holds the CIB with the edited status.
    func withStatusFile(_ body: (String) throws -> Void) throws {
        try withTemporaryFile(of: currentStatus().cib, session, body)
    }

    private func file(of origin: String) throws(CommandFailure) -> String {
        try origin.hasPrefix("shadow:") ? session.shadows.file(of: String(origin.dropFirst(7))) : origin
    }
}
