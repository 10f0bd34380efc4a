internal import BZip2
internal import CIB
internal import ClusterClient
internal import ClusterConfiguration
internal import ClusterSession
internal import CommandLineSupport
internal import ConfigurationLanguage
internal import ToolReports
internal import XMLTree

/// `cib new`, `use`, `commit`, …: changes are tried on a copy, and committed or dropped.
let shadowCommands: [Command] = [
    Command(
        "new", "Copy the configuration, and work on the copy", usage: ["COPY [force] [empty]"],
        details: """
            What follows changes the copy only, until: cib commit.
              cib new draft
              configure primitive web apache
              simulate -L
              cib commit
            """, words: [.anything, .choice(["force", "empty"])]
    ) { session, arguments in
        guard let name = arguments.word(0) else { throw CommandFailure.usage("cib new: how is the copy called?") }
        let replaces = arguments.words.contains("force") || session.options.forces
        let isEmpty = arguments.words.contains("empty")
        try session.makeShadow(name, of: isEmpty ? CIBDocument() : nil, replacing: replaces)
        session.console.note("\(name) is \(isEmpty ? "an empty configuration" : "a copy of the configuration")")
        try use(name, session)
    },
    Command("use", "Work on a copy, or again on the cluster (live)", usage: ["[COPY|live]"], words: [.copy]) {
        session, arguments in try use(arguments.word(0) ?? "live", session)
    },
    Command(
        "commit", "Bring the changes made on a copy to the cluster", usage: ["[COPY] [force]"],
        details: """
            What others have changed in the cluster meanwhile stays. When they changed the same, nothing is done; with force
            the cluster then gets the configuration of the copy as it is.
            """, words: [.copy, .choice(["force"])]
    ) { session, arguments in
        if arguments.words.contains("force") { session.options.forces = true }
        let name = try shadowInUse(arguments.words.first { $0 != "force" }, session)
        try session.commitCopy(name)
        session.console.note("the cluster has the changes of \(name)")
    },
    Command("reset", "Copy the cluster's configuration again", usage: ["COPY"], words: [.copy]) {
        session, arguments in
        let name = try shadowInUse(arguments.word(0), session)
        _ = try session.shadows.file(of: name)
        try session.makeShadow(name, replacing: true)
        session.console.note("\(name) is a copy of the configuration as it is now")
    },
    Command("list", "List the copies") { session, _ in
        for name in session.shadows.names { session.console.print(name) }
    },
    Command(
        "import", "Make a copy from a file, such as an input of the scheduler", usage: ["FILE|NUMBER [COPY]"],
        words: [.file, .anything]
    ) { session, arguments in
        guard let word = arguments.word(0) else { throw CommandFailure.usage("cib import: which file?") }
        // The scheduler's inputs are known by number and name.
        let inputs = fileExists(word) ? [] : savedInputs(in: NodeDirectory(root: session.root).schedulerInputs)
        let path = inputs.last { String($0.number) == word || $0.path.contains("/\(word).") }?.path ?? word
        let bytes = try readFile(path)
        let document = try CIBDocument(
            parsing: isBZip2(bytes) ? decompressBZip2(bytes, limit: XMLLimits.documentSize) : bytes)
        let file = path.split(separator: "/").last.map(String.init) ?? path
        let name = arguments.word(1) ?? (file.hasSuffix(".bz2") ? String(file.dropLast(4)) : file)
        try session.makeShadow(name, of: document, replacing: true)
        try use(name, session)
    },
]

/// Makes a copy, or the cluster, what the commands that follow work on.
private func use(_ name: String, _ session: Session) throws(CommandFailure) {
    guard session.draft?.isChanged != true else {
        throw CommandFailure(.failure, "there are uncommitted changes", advice: "First: configure commit, or refresh.")
    }
    session.draft = nil
    guard name != "live" else {
        session.chosenPlace = .cluster
        return
    }
    _ = try session.shadows.file(of: name)
    session.chosenPlace = .shadow(name)
    if !session.isShell { session.console.note("for the commands that follow: CIB_shadow=\(name); export CIB_shadow") }
}

/// The copy that is named, else the one in use.
private func shadowInUse(_ name: String?, _ session: Session) throws(CommandFailure) -> String {
    if let name { return name }
    guard case .shadow(let name) = session.place else {
        let names = session.shadows.names
        throw .usage(
            "which copy? None is in use",
            advice: names.isEmpty
                ? "\(session.programName) cib new NAME makes one."
                : "Name it: " + list(names, last: "or"))
    }
    return name
}

func deleteShadow(_ name: String, _ session: Session) throws(CommandFailure) {
    if session.place == .shadow(name), session.isShell {
        throw CommandFailure(.failure, "\(name) is in use", advice: "First: cib use live")
    }
    try session.shadows.delete(name)
}

/// What a commit would change in the cluster.
func showShadowChanges(_ name: String?, _ session: Session) throws(CommandFailure) {
    let copy = try session.returningCopy(try shadowInUse(name, session))
    session.console.write(copy.patch.text)
    if !copy.conflicts.isEmpty {
        session.console.warning(
            "since \(copy.name) was copied, the cluster's configuration was changed in the same place: "
                + list(copy.conflicts, last: "and"))
    }
}
