internal import AISServices
internal import Basics
internal import ToolSupport

/// The command line of `lockstep lock` when it runs a command.
struct LockOptions: Equatable {
    let name: AISName
    let mode: LockMode
    /// How long to wait for the lock; `nil` means forever.
    let waitLimit: Duration?
    /// The exit status if the lock was not acquired within `waitLimit`.
    let conflictStatus: Int32
    /// The time between SIGTERM and SIGKILL.
    let gracePeriod: Duration
    /// The value of `--once-per`, in seconds.
    let period: Int64?
    /// Whether the command's background processes keep the lock, as they do with flock(1) unless `--close` is given.
    let isInherited: Bool
    let isVerbose: Bool
    let command: [String]

    /// - Parameter shell: The value of `SHELL`, which runs the argument of `--command`.
    init(_ arguments: Arguments, shell: String?) throws(CommandFailure) {
        try Self.refuseUnsupported(arguments)
        name = try arguments.name(of: "lock")
        let lastMode = arguments.values.last { $0.option == "shared" || $0.option == "exclusive" }
        mode = lastMode?.option == "shared" ? .shared : .exclusive
        let limit = try Self.duration(arguments.has("wait") ? "wait" : "timeout", arguments)
        waitLimit = arguments.has("nonblock") || arguments.has("nb") ? .zero : limit
        guard let status = UInt8(arguments.value("conflict-exit-code") ?? "1") else {
            throw .usage("lock: --conflict-exit-code must be a number from 0 to 255")
        }
        conflictStatus = Int32(status)
        gracePeriod = try Self.duration("grace", arguments) ?? .seconds(3)
        period = try Self.duration("once-per", arguments)?.components.seconds
        if period == 0 { throw .usage("lock: --once-per must be at least one second") }
        if period != nil, mode == .shared { throw .usage("lock: --once-per requires an exclusive lock") }
        isInherited = !arguments.has("close")
        isVerbose = arguments.has("verbose")
        command = try Self.command(arguments, shell: shell)
    }

    private static func refuseUnsupported(_ arguments: Arguments) throws(CommandFailure) {
        if arguments.has("unlock") {
            throw .usage(
                "lock: --unlock is not supported, because a lock belongs to a running command",
                advice: "To release a lock, stop its holder. To find the holder, run: lockstep lock --show NAME")
        }
        if arguments.has("no-fork") {
            throw .usage("lock: --no-fork is not supported, because the command must be stopped if the lock is lost")
        }
        if arguments.has("output-as") { throw .usage("lock: --output-as requires --show or --watch") }
    }

    private static func command(_ arguments: Arguments, shell: String?) throws(CommandFailure) -> [String] {
        let words = Array(arguments.words.dropFirst())
        guard let line = arguments.value("command") else {
            if !words.isEmpty { return words }
            throw .usage(
                "lock: a command is required; unlike flock, this command cannot lock a file descriptor",
                advice: "Run: lockstep lock NAME -- COMMAND")
        }
        guard words.isEmpty else { throw .usage("lock: --command takes exactly one argument; put it in quotes") }
        return [shell.flatMap { $0.isEmpty ? nil : $0 } ?? "/bin/sh", "-c", line]
    }

    /// Parses a number with an optional unit. `Duration(timeText:)` would drop the fraction in flock's `-w 0.5`.
    private static func duration(_ option: String, _ arguments: Arguments) throws(CommandFailure) -> Duration? {
        guard let text = arguments.value(option) else { return nil }
        let digits = text.prefix { $0.isNumber || $0 == "." }
        let units: [Substring: Double] = ["": 1, "ms": 0.001, "s": 1, "m": 60, "min": 60, "h": 3600, "d": 86400]
        guard let number = Double(digits), let unit = units[text.dropFirst(digits.count)], number * unit < 1e9 else {
            throw .usage(
                "lock: invalid value \"\(text)\" for --\(option), expected a time such as 0.5, 30s, 5m, 2h or 1d")
        }
        return .seconds(number * unit)
    }
}
