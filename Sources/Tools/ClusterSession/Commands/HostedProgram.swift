package import ClusterTypes
package import CommandLineSupport
internal import ConfigurationLanguage
internal import Glibc
internal import ToolReports
internal import XMLTree

/// A program with arguments of its own that the executable answers for, such as `simulate` and `demo`.
package struct HostedProgram: Sendable {
    /// The command that runs it.
    package var name: String
    package var summary: String
    /// The program that it stands for when the executable is called by that name: `crm_simulate`.
    package var tool: CompatibleTool?
    /// Whether it reads a CIB from a file named by `-x`, and so can be given the cluster's.
    package var readsCIB: Bool
    /// For help and completion; the program reads its words itself.
    package var options: [CommandOption]
    /// Takes the words after its name, returns an exit status.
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

    /// A command that has the name of the program that it stands for.
    package init(_ tool: CompatibleTool, _ summary: String, run: @escaping @Sendable ([String]) -> Int32) {
        self.init(tool.rawValue, summary, tool: tool, run: run)
    }

    package func answers(to word: String) -> Bool { name == word || tool?.rawValue == word }
}

/// Ends a command with an exit status of its own, without a message.
package struct ProgramExit: Error {
    package var status: Int32

    package init(status: Int32) {
        self.status = status
    }
}

extension HostedProgram {
    /// Runs it as a command of a session; without a file of its own it works on the session's CIB.
    package func run(_ words: ArraySlice<String>, _ session: Session) throws {
        // That is where they look, and `--root` must not leave them with the node of the machine.
        if let root = session.options.root { setenv("LOCKSTEP_ROOT", root, 1) }
        var words = Array(words)
        let namesFile = words.contains { $0.hasPrefix("-x") || $0.hasPrefix("--xml") || $0.hasPrefix("-X") }
        guard readsCIB, !namesFile, !words.contains("--help"), !words.contains("-h") else {
            throw ProgramExit(status: run(words))
        }
        words.removeAll { $0 == "-L" || $0 == "--live-check" }
        if tool == .crmSimulate { words.append("--lockstep-plan") }
        let document = try session.currentDraft().edited
        let path = (session.environment["TMPDIR"] ?? "/tmp") + "/lockstep-cib.\(getpid()).xml"
        try writeFile(path, Array(document.formatted().utf8), mode: 0o600)
        defer { unlink(path) }
        throw ProgramExit(status: run(["-x", path] + words))
    }
}

extension Session {
    /// Runs `crm_simulate` on the session's CIB.
    package func simulate(_ options: [String]) throws {
        guard let program = hosted.first(where: { $0.tool == .crmSimulate }) else {
            throw CommandFailure(.notInstalled, "crm_simulate is not available in this program")
        }
        try program.run(options[...], self)
    }
}
