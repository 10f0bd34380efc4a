internal import APIClient
internal import Basics
internal import CIB
internal import CRMCommands
package import CommandSession
internal import CorosyncConf
internal import Glibc
internal import Linux
internal import PacemakerTools
internal import Setup
internal import ToolSupport

/// Runs the program and returns its exit status.
///
/// - Parameters:
///   - arguments: The command line. The last path component of the first element selects the tool to run.
///   - environment: `LOCKSTEP_ROOT`, `CIB_file`, `EDITOR`, `NO_COLOR`, …
///   - hosted: Built-in programs that parse their own arguments.
package func runProgram(
    arguments: [String], environment: [String: String], hosted: [HostedProgram] = []
) -> Int32 {
    let name = arguments.first?.split(separator: "/").last.map(String.init) ?? "lockstep"
    if let program = hosted.first(where: { $0.tool?.rawValue == name }) {
        return program.run(Array(arguments.dropFirst()))
    }
    let streams = StandardStreams()
    let console = standardConsole(environment, arguments, streams)
    let tool = pacemakerTools.first { $0.name == name }
    // Advice names commands that Pacemaker's tools do not have.
    let session = Session(
        programName: tool == nil ? name : "lockstep", console: console, environment: environment,
        facilities: systemServices(programName: name, environment, console, streams), dispatcher: CommandTable(),
        hosted: hosted)
    if let tool { return runPacemakerTool(tool, Array(arguments.dropFirst()), session) }
    return runCommandLine(Array(arguments.dropFirst()), session, asCrmsh: name == "crm")
}

/// Returns whether the command line turns color on or off, or `nil` if it does neither.
func requestedColorUse(in arguments: [String]) -> Bool? {
    var usesColor: Bool?
    for (word, next) in zip(arguments, arguments.dropFirst() + [""]) {
        switch (word, next) {
        case ("--color=always", _), ("--color", "always"), ("-D", "color-always"): usesColor = true
        case ("--color=never", _), ("--color", "never"), ("-D", "plain"), ("--display", "plain"),
            ("--display=plain", _):
            usesColor = false
        default: break
        }
    }
    return usesColor
}

private func standardConsole(
    _ environment: [String: String], _ arguments: [String], _ streams: StandardStreams
) -> Console {
    let isTerminal = isatty(STDOUT_FILENO) == 1 && isatty(STDIN_FILENO) == 1
    // Determine color use before parsing, so that it also applies to parse errors.
    let usesColor =
        requestedColorUse(in: arguments)
        ?? (isatty(STDOUT_FILENO) == 1 && environment["NO_COLOR"] == nil && environment["TERM"] != "dumb")
    let lines = ShellLineReader(history: CommandHistory(environment)) { streams.write($0, to: STDOUT_FILENO) }
    // Prompt on standard error, because standard output may be redirected.
    let readHidden = { (prompt: String) in readHiddenLine(prompt: prompt) { streams.write($0, to: STDERR_FILENO) } }
    let input = StandardInput()
    let canEdit = isTerminal && isatty(STDIN_FILENO) == 1 && environment["TERM"].map { $0 != "dumb" } == true
    return Console(
        isTerminal: isTerminal, usesColor: usesColor, width: terminalWidth(of: STDOUT_FILENO) ?? 80,
        messageWidth: terminalWidth(of: STDERR_FILENO),
        source: { () throws(CommandFailure) in isatty(STDIN_FILENO) == 1 ? readTerminalLine() : try input.nextLine() },
        editor: canEdit ? { lines.read(prompt: $0, completions: $1) } : nil,
        secretReader: isatty(STDIN_FILENO) == 1 ? readHidden : nil,
        sink: { stream, text in streams.write(text, to: stream == .output ? STDOUT_FILENO : STDERR_FILENO) })
}

private func systemServices(
    programName: String, _ environment: [String: String], _ console: Console, _ streams: StandardStreams
) -> SessionServices {
    SessionServices(
        connect: { options throws(CommandFailure) in
            if case .file(let path)? = options.place {
                let origin = CIBOrigin(
                    node: localHostName(), client: programName, user: environment["USER"] ?? "root",
                    seconds: Int64(time(nil)))
                let subject = options.user.flatMap { name in
                    ACLSubject(restricted: name, groups: Account(name: name)?.memberships ?? [])
                }
                return FileConnection(path: path, origin: origin, subject: subject)
            }
            let root = options.root ?? environment["LOCKSTEP_ROOT"]
            var client = NodeClient(
                socketPath: NodeDirectory(root: root).socket, clientName: programName, user: options.user)
            client.requiresDurability = isRunByPcs()
            return LiveConnection(
                client: client, downAdvice: DaemonDownAdvice(programName: programName, root: root),
                warn: { console.insistentWarning($0) })
        },
        agents: { InstalledAgents.ofLocalHost(root: $0) },
        now: { WallTime(seconds: Int64(time(nil))) },
        pause: { _ = poll(nil, 0, Int32(clamping: $0.milliseconds)) },
        hostName: localHostName(), apiVersion: { .installed },
        observeMessaging: { root throws(CommandFailure) in try observeMessaging(root: root) },
        cancelWait: { root throws(CommandFailure) in try cancelWaitForAllVotes(root: root) },
        supervise: { order in superviseLocally(order, environment) }, interruptions: .ofThisProcess(streams),
        fencingHardware: { .ofLocalHost() })
}

/// Returns whether the parent process is pcs or pcsd, which discard the messages of a tool that succeeds.
private func isRunByPcs() -> Bool {
    let names: Set<Substring?> = ["pcs", "pcsd", "pcs_internal"]
    guard let parent = ProcessStatus(getppid()) else { return false }
    guard parent.name.contains("python") || parent.name.hasPrefix("ruby") else {
        return names.contains(parent.name[...])
    }
    return procStrings("/proc/\(parent.id)/cmdline").prefix(4).contains {
        names.contains(String(decoding: $0, as: UTF8.self).split(separator: "/").last)
    }
}

private func localHostName() -> String {
    var buffer = [CChar](repeating: 0, count: 256)
    guard gethostname(&buffer, buffer.count - 1) == 0 else { return "localhost" }
    return String(decoding: buffer.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
}
