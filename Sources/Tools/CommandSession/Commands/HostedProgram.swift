package import Basics
internal import CRMSyntax
internal import Glibc
package import ToolSupport
package import XMLTree

/// A program built into this executable that parses its own arguments, such as `simulate` or `demo`.
package struct HostedProgram: Sendable {
    /// The subcommand name.
    package var name: String
    package var summary: String
    /// The standalone tool, such as `crm_simulate`, that this program replaces, if any. Invoking the executable under
    /// the tool's name runs this program.
    package var tool: CompatibleTool?
    /// Whether the program accepts a CIB file with `-x`. If so, the session's CIB can be passed to it that way.
    package var readsCIB: Bool
    /// The program's options, for help and completion only.
    package var options: [CommandOption]
    /// Runs the program with the arguments that follow its name, and returns the exit status.
    package var run: @Sendable ([String]) -> Int32

    package init(
        _ name: String, _ summary: String, tool: CompatibleTool? = nil, readsCIB: Bool = false,
        options: [CommandOption] = [], run: @escaping @Sendable ([String]) -> Int32
    ) {
        self.name = name
        self.summary = summary
        self.tool = tool
        self.readsCIB = readsCIB
        self.options = options
        self.run = run
    }

    /// Creates a subcommand with the same name as the tool that it implements.
    package init(_ tool: CompatibleTool, _ summary: String, run: @escaping @Sendable ([String]) -> Int32) {
        self.init(tool.rawValue, summary, tool: tool, run: run)
    }

    package func answers(to word: String) -> Bool { name == word || tool?.rawValue == word }
}

/// Thrown to exit with a specific status and no message.
package struct ProgramExit: Error {
    package var status: Int32

    package init(status: Int32) {
        self.status = status
    }

    /// Throws unless `status` is 0. A program that succeeds must not end the script that runs it.
    package static func check(_ status: Int32) throws(ProgramExit) {
        if status != 0 { throw ProgramExit(status: status) }
    }
}

extension HostedProgram {
    /// Runs the program as a subcommand. Unless a file is specified, it uses the session's CIB.
    package func run(_ words: ArraySlice<String>, _ session: Session) throws {
        // Hosted programs read LOCKSTEP_ROOT. Without this, they would ignore `--root` and use the system's node.
        if let root = session.options.root { setenv("LOCKSTEP_ROOT", root, 1) }
        var words = Array(words)
        let namesFile = words.contains { $0.hasPrefix("-x") || $0.hasPrefix("--xml") || $0.hasPrefix("-X") }
        let asksForHelp = words.contains { $0.hasPrefix("--help") || ["-h", "-?", "--version", "-$"].contains($0) }
        guard readsCIB, !namesFile, !asksForHelp else {
            return try ProgramExit.check(run(words))
        }
        words.removeAll { $0 == "-L" || $0 == "--live-check" }
        if tool == .crmSimulate { words.append("--lockstep-plan") }
        let edited = try session.editor.draft().edited
        let document = session.statusDraft?.applied(to: edited) ?? edited
        try withTemporaryFile(of: document, session) { try ProgramExit.check(run(["-x", $0] + words)) }
    }
}

/// Calls `body` with the path of a temporary file that holds `cib`.
package func withTemporaryFile(of cib: XMLElement, _ session: Session, _ body: (String) throws -> Void) throws {
    let directory = try TemporaryDirectory(environment: session.environment)
    defer { directory.remove() }
    let path = directory.path + "/cib.xml"
    try writeFile(path, Array(cib.formatted().utf8), mode: 0o600)
    try body(path)
}

/// Runs `crm_simulate` on the session's CIB.
package func simulate(_ options: [String], _ session: Session) throws {
    guard let program = session.hosted.first(where: { $0.tool == .crmSimulate }) else {
        throw CommandFailure(.notInstalled, "crm_simulate is not available in this program")
    }
    try program.run(options[...], session)
}
