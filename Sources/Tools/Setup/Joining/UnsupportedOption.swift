internal import CommandSession
internal import ToolSupport

/// An unsupported crmsh option. It is rejected with advice on what to do instead, never silently ignored.
struct UnsupportedOption: Sendable {
    var option: CommandOption
    var advice: String

    init(_ long: String, _ short: Character?, value: String? = nil, _ advice: String) {
        option = CommandOption(long, short, value: value, "Not supported. " + advice)
        self.advice = advice
    }
}

extension Arguments {
    /// Throws `.unavailable`, with advice, if any of the unsupported options in `foreign` was given.
    func refuse(_ foreign: [UnsupportedOption], of command: String) throws(CommandFailure) {
        guard let given = foreign.first(where: { has($0.option.long) }) else { return }
        throw CommandFailure(
            .unavailable, "cluster \(command): --\(given.option.long) is not supported", advice: given.advice)
    }

}

/// The node name and address options shared by `init` and `join`.
let addressOptions = [
    CommandOption("as", value: "NAME", "Node name (default: the host name)"),
    CommandOption("address", value: "ADDRESS", "Cluster address of this node (repeat for each link)"),
    CommandOption("interface", "i", value: "IF", "Use the address of this interface (repeat for each link)"),
]

/// Returns this host's node name: the value of `--as`, or the host name without its domain.
func nodeName(_ arguments: Arguments, _ session: Session) -> String {
    arguments.value("as") ?? String(session.facilities.hostName.prefix { $0 != "." })
}

/// crmsh's options for choosing between an SSH agent and keys of its own.
let sshAgentOptions = ["use-ssh-agent", "no-use-ssh-agent"].map {
    CommandOption($0, "Ignored: your SSH configuration applies")
}

/// The `--quiet` and `--yes` options that crmsh's cluster commands share.
let quietAndYesOptions = [
    CommandOption("quiet", "q", "Print only essential output"),
    CommandOption("yes", "y", "Do not ask for confirmation"),
]

extension AddressSelection {
    init(_ arguments: Arguments) {
        addresses = arguments.all("address")
        interfaces = arguments.all("interface")
        wantsIPv6 = arguments.has("ipv6") || addresses.first?.contains(":") == true
    }
}
