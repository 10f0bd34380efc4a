package import ClusterClient
internal import ClusterTypes
package import CommandLineSupport

/// The options that every command understands, after the program's name or after the command.
package let globalOptions: [CommandOption] = [
    CommandOption("root", value: "DIR", "Node root directory, as for lockstepd --root (default: LOCKSTEP_ROOT, or /)"),
    CommandOption(
        "file", value: "FILE", "Use a CIB file (default: CIB_shadow, CIB_file, or the live cluster)"),
    CommandOption("wait", "w", "Wait until the cluster has settled"),
    CommandOption("timeout", value: "SECONDS", "Time limit for --wait (default: 60)"),
    CommandOption("confirm-within", value: "TIME", "Roll the change back unless it is confirmed in time"),
    CommandOption("force", "F", "Proceed despite warnings"),
    CommandOption(
        "colour", value: "WHEN", choices: ["auto", "always", "never"],
        "Use colour: always, never or auto (on a terminal)"),
    CommandOption("help", "h", "Show help for the command"),
]

/// What the global options say.
package struct GlobalOptions: Sendable, Equatable {
    package var root: String?
    /// The CIB to work on; `nil` for the one that the environment names.
    package var place: CIBSource?
    package var waits = false
    /// Seconds that `--wait` waits.
    package var waitLimit = 60
    package var forces = false
    /// Seconds in which a change must be confirmed, or it is taken back; `nil` for one that stays.
    package var confirmTimeout: Int?
    /// The user in whose name the cluster or file is asked, with that user's rights; `nil` for one's own.
    package var user: String?

    package init() {}

    /// Takes over what was given with one command.
    package mutating func take(_ arguments: Arguments) throws(CommandFailure) {
        if let value = arguments.value("root") { root = value }
        if let value = arguments.value("file"), !value.isEmpty { place = .file(value) }
        // With a value it is that of the attributes' tools: an agent that waited for the cluster to settle would wait for itself.
        if arguments.value("wait") == "" { waits = true }
        if arguments.has("force") { forces = true }
        if let seconds = try Self.seconds("timeout", arguments) { waitLimit = seconds }
        if let seconds = try Self.seconds("confirm-within", arguments) { confirmTimeout = seconds }
    }

    private static func seconds(_ option: String, _ arguments: Arguments) throws(CommandFailure) -> Int? {
        guard let text = arguments.value(option) else { return nil }
        guard let time = Duration(timeText: text), (.seconds(1) ... .seconds(86_400)).contains(time) else {
            throw .usage("invalid value \"\(text)\" for --\(option), expected a time from 1s to 24h")
        }
        return Int(time.components.seconds)
    }
}
