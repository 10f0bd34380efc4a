internal import AISClient
internal import AISServices
internal import Basics
package import CommandSession
internal import Linux
internal import ToolSupport

/// `lock NAME COMMAND`: flock(1) for the whole cluster.
package let lockCommand = Command(
    "lock", "Run a command under a cluster-wide lock",
    usage: ["[OPTIONS] NAME -- COMMAND [ARGUMENT …]", "[OPTIONS] NAME -c COMMAND", "{--show|--watch} NAME"],
    details: """
        Works like flock(1), across all nodes. Requests are served in the order in which they arrive.
        The lock is held until the command and its background processes have exited.
        LOCKSTEP_LOCK_NAME is set to the lock's name, and LOCKSTEP_LOCK_TOKEN to a fencing token:
        a number that is larger for each new exclusive holder.

        If this node loses quorum or shuts down, the command and its descendants get SIGTERM, and SIGKILL after the grace period.
        If lockstepd dies, they get SIGKILL at once.

        The exit status is that of the command. Otherwise it is 1 if the lock was not available with -n or -w,
        69 if the command could not be run, 75 if the lock was lost, and 102 if lockstepd is not running.

          lock migration -- ./migrate-database
          lock --once-per 1m backup -- /usr/local/bin/backup
          lock --watch leader
        """,
    options: [
        CommandOption("shared", "s", "Take a shared lock"),
        CommandOption("exclusive", "x", "Take an exclusive lock (the default)"),
        CommandOption("exclusive", "e", "Same as -x"),
        CommandOption("nonblock", "n", "Fail instead of waiting"),
        CommandOption("nb", "Same as -n"),
        CommandOption("wait", "w", value: "SECONDS", "Fail after waiting this long"),
        CommandOption("timeout", value: "SECONDS", "Same as -w"),
        CommandOption("conflict-exit-code", "E", value: "N", "Exit status if -n or -w fails (default: 1)"),
        CommandOption("command", "c", value: "COMMAND", "Run a command line with the shell"),
        CommandOption(
            "close", "o", "Stop background processes when the command exits, and do not pass the lock to them"),
        CommandOption("grace", value: "SECONDS", "Time between SIGTERM and SIGKILL (default: 3)"),
        CommandOption("once-per", value: "PERIOD", "Run at most once per period (such as 1m) in the cluster"),
        CommandOption("verbose", "Report how long it took to get the lock, or why the command was not run"),
        CommandOption("show", "Show the holders and waiters; the exit status is 1 if the lock is free"),
        CommandOption("watch", "Print a line whenever the holders change"),
        formatOption,
        CommandOption("unlock", "u", "Not supported: stop the command instead"),
        CommandOption("no-fork", "F", "Not supported: the command must be supervised"),
    ]
) { session, arguments in
    guard arguments.has("show") || arguments.has("watch") else {
        return try runLocked(LockOptions(arguments, shell: session.environment["SHELL"]), session)
    }
    try arguments.expectWords(atMost: 1)
    let show = arguments.has("watch") ? watchHolders : showHolders
    try show(try arguments.name(of: "lock"), arguments.wantsJSON, session)
}.runningProgram(at: 1)

/// `__lock-guardian`: the child process that `lock` starts. See ``LockGuardian``.
package let lockGuardianCommand = Command("__lock-guardian", "Supervise the command of \"lock\"") { _, arguments in
    guard let settings = LockGuardian.Settings(words: arguments.words) else {
        throw CommandFailure.usage("this command is only for use by \"lockstep lock\"")
    }
    throw ProgramExit(status: try LockGuardian(settings).run())
}

private func runLocked(_ options: LockOptions, _ session: Session) throws {
    // Running the command takes over this process's signals and children for good.
    if session.isShell {
        throw CommandFailure.usage("lock: a command cannot be run from a \(session.programName) script")
    }
    let (console, start) = (session.console, Instant.now())
    // A daemon that hangs still accepts connections, so -n and -w must also limit the wait for its first answer.
    let timeout = options.waitLimit.map { max($0, .seconds(5)) }
    var acquisition = LockAcquisition(options, console: console, now: session.facilities.now()) {
        () throws(AISClientFailure) in
        try AISClient(path: AISConnector(session).socket, handlesRevocation: true, timeout: timeout)
    }
    let outcome: LockAcquisition.Outcome
    do { outcome = try acquisition.run() } catch { throw AISConnector(session).commandFailure(error) }
    func explain(_ text: String) { if options.isVerbose { console.note(text) } }
    switch outcome {
    case .conflict:
        explain("lock \(options.name) is not available")
        throw ProgramExit(status: options.conflictStatus)
    case .alreadyRun: explain("the command has already been started in this period")
    case .granted(let client, let token):
        explain("acquired lock \(options.name) with token \(token) after \((Instant.now() - start).milliseconds) ms")
        throw ProgramExit(status: try GuardedCommand.run(options, client: client, token: token))
    }
}
