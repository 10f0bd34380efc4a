internal import APIClient
internal import CIB
internal import CRMSyntax
internal import CommandSession
internal import CorosyncConf
internal import ToolSupport
internal import XMLTree

/// `cib new`, `use`, `commit`, …: tests changes in a shadow CIB, then commits or discards them.
let shadowCommands: [Command] = [
    Command(
        "new", "Create a shadow CIB and switch to it", usage: ["SHADOW [force] [empty] [withstatus]"],
        details: """
            A shadow CIB is a private copy of the CIB. Changes affect only the copy until you run "cib commit".
              cib new draft
              configure primitive web apache
              simulate -L
              cib commit
            """, words: [.anything, .choice(["force", "empty"])]
    ) { session, arguments in
        guard let name = arguments.words.first(where: { !["force", "empty", "withstatus"].contains($0) }) else {
            throw CommandFailure.usage("cib new: no shadow CIB name specified")
        }
        let replaces = arguments.words.contains("force") || session.options.forces
        let isEmpty = arguments.words.contains("empty")
        try ShadowTransfer(session).create(name, of: isEmpty ? CIBDocument() : nil, replacing: replaces)
        session.console.note("created shadow CIB \(name) \(isEmpty ? "with an empty" : "from the live") configuration")
        session.confirmToScript("cib.new: \(name) shadow CIB created")
        try use(name, session)
    },
    Command("use", "Switch to a shadow CIB or back to the live CIB", usage: ["[SHADOW|live]"], words: [.copy]) {
        session, arguments in try use(arguments.word(0) ?? "live", session)
    },
    Command(
        "commit", "Apply the changes in a shadow CIB to the cluster", usage: ["[SHADOW] [force]"],
        details: """
            Changes made to the live CIB in the meantime are kept. The commit fails if they conflict with the shadow.
            With "force", the shadow CIB replaces the live configuration entirely.
            """, words: [.copy, .choice(["force"])]
    ) { session, arguments in
        if arguments.words.contains("force") { session.options.forces = true }
        let name = try shadowInUse(arguments.words.first { $0 != "force" }, session)
        try commitShadow(name, session)
        session.confirmToScript("cib.commit: committed '\(name)' shadow CIB to the cluster")
        session.console.note("committed shadow CIB \(name) to the cluster")
    },
    Command("reset", "Reset a shadow CIB to the live configuration", usage: ["SHADOW"], words: [.copy]) {
        session, arguments in
        let name = try shadowInUse(arguments.word(0), session)
        _ = try session.shadows.file(of: name)
        try ShadowTransfer(session).create(name, replacing: true)
        session.console.note("reset shadow CIB \(name) to the live configuration")
    },
    Command("list", "List shadow CIBs") { session, _ in
        for name in session.shadows.names { session.console.print(name) }
    },
    Command(
        "import", "Create a shadow CIB from a file or a saved scheduler input", usage: ["FILE|NUMBER [SHADOW]"],
        words: [.file, .anything]
    ) { session, arguments in
        guard let word = arguments.word(0) else { throw CommandFailure.usage("cib import: no file specified") }
        // A saved scheduler input can be specified by number or by name.
        let inputs = fileExists(word) ? [] : savedInputs(in: NodeDirectory(root: session.root).schedulerInputs)
        let path = inputs.last { String($0.number) == word || $0.path.contains("/\(word).") }?.path ?? word
        let document = try CIBDocument(parsing: readDecompressedFile(path))
        if path == word { try CIBLimits.check(cib: document.root) }
        let file = path.split(separator: "/").last.map(String.init) ?? path
        let name = arguments.word(1) ?? (file.hasSuffix(".bz2") ? String(file.dropLast(4)) : file)
        try ShadowTransfer(session).create(name, of: document, replacing: true)
        try use(name, session)
    },
]

/// Makes later commands use the named shadow CIB, or the live CIB.
private func use(_ name: String, _ session: Session) throws(CommandFailure) {
    guard !session.editor.hasPendingChanges else {
        throw CommandFailure(
            .failure, "there are uncommitted changes",
            advice: "Run \"configure commit\" or \"configure refresh\" first.")
    }
    session.editor.discardPending()
    session.statusDraft = nil
    guard name != "live" else {
        session.selectedCIBSource = .cluster
        return
    }
    _ = try session.shadows.file(of: name)
    session.selectedCIBSource = .shadow(name)
    if !session.isShell {
        session.console.note("to use it in later commands, run: CIB_shadow=\(name); export CIB_shadow")
    }
}

/// Returns `name`, or the name of the active shadow CIB if it is `nil`.
private func shadowInUse(_ name: String?, _ session: Session) throws(CommandFailure) -> String {
    if let name { return name }
    guard case .shadow(let name) = session.place else {
        let names = session.shadows.names
        throw .usage(
            "no shadow CIB was specified, and none is in use",
            advice: names.isEmpty
                ? "To create one, run: \(session.programName) cib new NAME"
                : "Specify one of: " + list(names, last: "or"))
    }
    return name
}

func deleteShadow(_ name: String, _ session: Session) throws(CommandFailure) {
    if session.place == .shadow(name), session.isShell {
        throw CommandFailure(
            .failure, "cannot delete shadow CIB \(name) while it is in use", advice: "Run \"cib use live\" first.")
    }
    try session.shadows.delete(name)
}

/// Prints the changes that committing a shadow CIB would make.
func showShadowChanges(_ name: String?, _ session: Session) throws(CommandFailure) {
    let copy = try shadowCommit(try shadowInUse(name, session), session)
    session.console.write(try copy.patch().text)
    if !copy.conflicts.isEmpty { session.console.warning(copy.conflictText) }
}
