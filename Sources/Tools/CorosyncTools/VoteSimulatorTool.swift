internal import CorosyncConf
internal import Glibc
internal import Linux
internal import Messaging
internal import ToolSupport

/// Runs `corosync-vqsim`, which simulates votes, splits and joins for the nodes of a corosync.conf(5).
///
/// - Source: corosync-vqsim(8) of corosync 3.1.
/// - Parameter defaultConfiguration: the file to read if `-c` is not given.
package func runVoteSimulator(_ arguments: [String], program: String, defaultConfiguration: String) -> Int32 {
    let context = ToolContext(program: program)
    do {
        var tool = VoteSimulatorTool(configuration: defaultConfiguration, context: context)
        try tool.read(arguments)
        try tool.simulate()
        return 0
    } catch { return (error as? ToolExit)?.status ?? 1 }
}

private struct VoteSimulatorTool {
    private static let outputFailed = ToolExit(status: 3)

    var configuration: String
    let context: ToolContext
    /// The destination for quorum states; `nil` for standard output.
    var file: Console?
    var printsAtOnce = false

    mutating func read(_ arguments: [String]) throws {
        var options = OptionReader(arguments, program: context.program, letters: "c:o:nh")
        while let item = options.next() {
            switch item {
            case .option("c", let path): configuration = path
            case .option("o", let path): file = try openOutput(path)
            case .option("n", _): printsAtOnce = true
            case .option("h", _):
                usage()
                throw ToolExit.success
            case .option: break
            case .mistake(let text):
                context.console.plainError(text)
                usage()
                throw ToolExit.success
            }
        }
        context.warn(ofIgnored: options.words)
    }

    private func usage() {
        context.console.write(
            """
            \(context.program) [-c FILE] [-o FILE] [-n] [-h]

            Simulates a cluster's quorum decisions. Reads commands from standard input;
            enter 'help' to list them.
            options:
            \t-c\tRead this configuration (default: \(configuration)).
            \t-o\tWrite quorum states to this file instead of standard output.
            \t-n\tShow each change as it happens, not all nodes after each command.
            \t-h\tShow this help.

            """)
    }

    private func openOutput(_ path: String) throws -> Console {
        let descriptor = open(path, O_CREAT | O_WRONLY | O_TRUNC | O_CLOEXEC, 0o666)
        guard descriptor >= 0 else {
            context.console.plainError(SystemCallFailure.latest("Unable to open \(path) for output").description)
            throw Self.outputFailed
        }
        return .plain(output: descriptor)
    }

    private func settings() throws -> ClusterSettings {
        do {
            return try ClusterSettings.parse(readCorosyncFile(configuration), file: configuration).settings
        } catch {
            context.console.plainError("\(error)")
            throw ToolExit.failure
        }
    }

    func simulate() throws {
        var session = VoteSession(try settings(), printsAtOnce: printsAtOnce)
        let clock = ContinuousClock()
        let isTerminal = isatty(STDIN_FILENO) == 1
        let input = StandardInput()
        var moment = clock.now
        _ = write(session.begin())
        while true {
            // Programs that parse a script's output skip lines that start with "#".
            context.console.write(isTerminal ? "vqsim> " : "#vqsim> ")
            context.console.flush()
            let next: String?
            do { next = try input.nextLine() } catch {
                context.console.plainError(error.description)
                throw ToolExit.failure
            }
            guard let line = next else { return }
            if !isTerminal { context.console.print(line) }
            let now = clock.now
            let output = session.receive(line, after: now - moment)
            moment = now
            guard write(output) else { return }
        }
    }

    /// Writes the output, and returns false if the session has ended.
    private func write(_ output: [VoteSession.Output]) -> Bool {
        for item in output {
            switch item {
            case .state(let line): (file ?? context.console).print(line)
            case .console(let line): context.console.print(line)
            case .complaint(let line):
                context.console.flush()
                context.console.plainError(line)
            case .end: return false
            }
        }
        return true
    }
}
