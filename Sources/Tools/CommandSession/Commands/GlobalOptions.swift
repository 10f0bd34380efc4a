package import APIClient
internal import Basics
package import ToolSupport

/// The options that every command accepts, before or after the command name.
package let globalOptions: [CommandOption] = [
    CommandOption("root", value: "DIR", "Node root directory, as for lockstepd --root (default: LOCKSTEP_ROOT, or /)"),
    CommandOption(
        "file", value: "FILE", "Use a CIB file (default: CIB_shadow, CIB_file, or the live cluster)"),
    CommandOption("wait", "w", "Wait until the cluster has settled"),
    CommandOption("timeout", value: "SECONDS", "Time limit for --wait (default: 60)"),
    CommandOption("confirm-within", value: "TIME", "Roll the change back unless it is confirmed in time"),
    CommandOption("force", "F", "Proceed despite warnings"),
    CommandOption("color", value: "WHEN", choices: colorChoices, "Use color: always, never or auto (on a terminal)"),
    CommandOption("help", "h", "Show help for the command"),
]

private let colorChoices = ["auto", "always", "never"]

/// The parsed values of the global options.
package struct GlobalOptions: Sendable, Equatable {
    package var root: String?
    /// The CIB to use, or `nil` to select it from the environment.
    package var place: CIBSource?
    package var waits = false
    /// The resources that the command names, if a wait concerns only them and those that its change affects.
    package var awaited: ResourceParts?
    /// The time limit for `--wait`, in seconds.
    package var waitLimit = 60
    package var forces = false
    /// The seconds within which a change must be confirmed to avoid a rollback, or `nil` for a normal change.
    package var confirmTimeout: Int?
    /// The user whose ACL permissions apply to requests, or `nil` for the calling user.
    package var user: String?

    package init() {}

    /// Applies the global options given with one command.
    package mutating func apply(_ arguments: Arguments) throws(CommandFailure) {
        if let value = arguments.value("root") { root = value }
        if let value = arguments.value("file"), !value.isEmpty { place = .file(value) }
        // `--wait` with a value belongs to the attribute tools. An agent that waited for the cluster to settle would
        // deadlock.
        if arguments.value("wait") == "" { waits = true }
        if arguments.has("force") { forces = true }
        if let seconds = try Self.seconds("timeout", arguments) { waitLimit = seconds }
        if let seconds = try Self.seconds("confirm-within", arguments) { confirmTimeout = seconds }
    }

    /// Throws if `--confirm-within` was given. Commands call it before a change outside the CIB, which cannot be rolled
    /// back.
    ///
    /// - Parameter what: The change as named in the error message, such as `changes to secrets`.
    package func refuseConfirmWithin(of what: String) throws(CommandFailure) {
        guard confirmTimeout != nil else { return }
        throw .usage("--confirm-within cannot roll back \(what); nothing was changed")
    }

    private static func seconds(_ option: String, _ arguments: Arguments) throws(CommandFailure) -> Int? {
        guard let text = arguments.value(option) else { return nil }
        guard let time = Duration(timeText: text), (.seconds(1) ... .seconds(86_400)).contains(time) else {
            throw .usage("invalid value \"\(text)\" for --\(option), expected a time from 1s to 24h")
        }
        return Int(time.components.seconds)
    }
}
