internal import Basics
internal import CommandSession
internal import CorosyncConf
internal import CorosyncIPC
internal import Glibc
internal import ProcessSupervision
internal import Supervision
internal import ToolSupport

/// `supervise -- COMMAND`: provides the features of Corosync's SAM library for any command.
let superviseCommand = Command(
    "supervise", "Run a command, monitor it, and restart it if it fails",
    usage: ["[OPTIONS] -- COMMAND [ARGUMENT …]"],
    details: """
        COMMAND inherits the terminal, working directory and environment. Its state is published in this node's
        configuration map (corosync-cmapctl resources.process), as for programs that use Corosync's SAM library. Exit
        status 0 means that the command has finished; any other exit, or a failed health check, is a failure. SIGTERM or
        SIGINT stops the command and the supervisor, and a second signal stops them immediately. SIGHUP, SIGUSR1 and
        SIGUSR2 are forwarded to the command. Any processes that it leaves behind are killed. The exit status is that of
        the command, except that 0 becomes 1 if it was stopped for failing a health check.

        Health checks: --check runs a shell command, with the PID of COMMAND in LOCKSTEP_PID. With --heartbeat, COMMAND
        must write to the file descriptor in LOCKSTEP_HEARTBEAT_FD at least every LOCKSTEP_HEARTBEAT_MS milliseconds.

          supervise -- ./server --port 80
          supervise --check 'curl -fs localhost:80 >/dev/null' --interval 5s -- ./server --port 80
          supervise --quorum --recovery quit -- ./only-in-the-majority
        """,
    options: [
        CommandOption("check", "c", value: "COMMAND", "Health check to run at every interval"),
        CommandOption("heartbeat", "b", "Expect a write to descriptor 3 in every interval"),
        CommandOption(
            "interval", "i", value: "TIME", "Check interval and timeout, such as 500ms or 2min (default: 10s)"),
        CommandOption("startup", value: "TIME", "Ignore failed checks for this long after a start (default: 0s)"),
        CommandOption(
            "recovery", "r", value: "POLICY", choices: SupervisionSettings.Recovery.allCases.map(\.rawValue),
            "Action on failure: restart (default) or quit"),
        CommandOption("quorum", "q", "Run the command only while this node has quorum"),
        CommandOption("always", "Restart even after exit status 0"),
        CommandOption("restarts", value: "COUNT", "Maximum restarts per window, or \"unlimited\" (default: 5)"),
        CommandOption("window", value: "TIME", "Time window for --restarts (default: 60s)"),
        CommandOption("pause", value: "TIME", "Delay before a restart (default: 100ms)"),
        CommandOption("signal", "s", value: "SIGNAL", "Signal that stops an unhealthy command (default: TERM)"),
        CommandOption("grace", value: "TIME", "Delay between that signal and SIGKILL (default: 10s)"),
    ], words: [.file]
) { session, arguments in
    let order = SupervisionRequest(
        command: arguments.words, settings: try supervisionSettings(arguments), root: session.root)
    throw ProgramExit(status: session.facilities.supervise(order))
}

func superviseLocally(_ order: SupervisionRequest, _ environment: [String: String]) -> Int32 {
    ProcessSupervisor.run(
        order.command, order.settings, environment: environment,
        place: order.root.map { .directory(NodeDirectory(root: $0).run) } ?? .machine,
        complain: { text in
            // Bypass the console, which would exit the program if the output were closed.
            let line = Array("lockstep supervise: \(text)\n".utf8)
            _ = Glibc.write(STDERR_FILENO, line, line.count)
        })
}

func supervisionSettings(_ arguments: Arguments) throws(CommandFailure) -> SupervisionSettings {
    guard !arguments.words.isEmpty else {
        throw .usage("supervise: no command specified", advice: "For example: lockstep supervise -- sleep 60")
    }
    var settings = SupervisionSettings(warningSignal: SIGTERM)
    switch (arguments.value("check"), arguments.has("heartbeat")) {
    case (.some, true): throw .usage("supervise: --check and --heartbeat are mutually exclusive")
    case (.some(let check), false): settings.healthCheck = .command(check)
    case (nil, true): settings.healthCheck = .heartbeat
    case (nil, false):
        for option in ["interval", "startup"] where arguments.has(option) {
            throw .usage("supervise: --\(option) requires --check or --heartbeat")
        }
    }
    settings.recovery = arguments.value("recovery").flatMap { .init(rawValue: $0) } ?? .restart
    settings.followsQuorum = arguments.has("quorum")
    settings.treatsSuccessAsFailure = arguments.has("always")
    settings.interval = try time("interval", arguments, atLeast: .milliseconds(10)) ?? settings.interval
    settings.startup = try time("startup", arguments) ?? settings.startup
    settings.pause = try time("pause", arguments) ?? settings.pause
    settings.grace = try time("grace", arguments) ?? settings.grace
    settings.restartLimit = try restartLimit(arguments, settings.restartLimit)
    if let name = arguments.value("signal") { settings.warningSignal = try signalNumber(name) }
    return settings
}

private func time(
    _ option: String, _ arguments: Arguments, atLeast least: Duration = .zero
) throws(CommandFailure) -> Duration? {
    guard let text = arguments.value(option) else { return nil }
    guard let time = Duration(timeText: text), time >= least else {
        let limit = least > .zero ? ", at least \(least.timeText)" : ""
        throw .usage(
            "supervise: invalid value \"\(text)\" for --\(option), expected a time such as 10s, 500ms or 2min\(limit)")
    }
    return time
}

private func restartLimit(
    _ arguments: Arguments, _ preset: RestartLimit?
) throws(CommandFailure) -> RestartLimit? {
    let window = try time("window", arguments, atLeast: .milliseconds(1)) ?? preset?.window ?? .seconds(60)
    switch arguments.value("restarts") {
    case nil: return preset.map { RestartLimit(count: $0.count, window: window) }
    case "unlimited": return nil
    case .some(let text):
        guard let count = Int(text), (0...1_000_000).contains(count) else {
            throw .usage("supervise: invalid value \"\(text)\" for --restarts, expected a number or unlimited")
        }
        return RestartLimit(count: count, window: window)
    }
}

/// Parses a signal such as `TERM`, `SIGTERM` or `15`.
private func signalNumber(_ text: String) throws(CommandFailure) -> Int32 {
    let names = [
        "HUP": SIGHUP, "INT": SIGINT, "QUIT": SIGQUIT, "ABRT": SIGABRT, "KILL": SIGKILL, "USR1": SIGUSR1,
        "USR2": SIGUSR2,
        "ALRM": SIGALRM, "TERM": SIGTERM,
    ]
    let upper = text.uppercased()
    let name = upper.hasPrefix("SIG") ? String(upper.dropFirst(3)) : upper
    if let number = names[name] { return number }
    if let number = Int32(text), (1...64).contains(number) { return number }
    throw .usage(
        "supervise: invalid value \"\(text)\" for --signal, expected \(list(names.keys.sorted(), last: "or")), or a number"
    )
}
