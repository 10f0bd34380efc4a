internal import ClusterSession
internal import CommandLineSupport
internal import ToolReports

/// An option of the crm shell that is not carried out here: it is refused with what to do instead, never ignored.
struct UnsupportedOption: Sendable {
    var option: CommandOption
    var advice: String

    init(_ long: String, _ short: Character?, value: String? = nil, _ advice: String) {
        option = CommandOption(long, short, value: value, "Not supported. " + advice)
        self.advice = advice
    }
}

extension Arguments {
    /// - Throws: `.unavailable` for the first of these options that was given.
    func refuse(_ foreign: [UnsupportedOption], of command: String) throws(CommandFailure) {
        guard let given = foreign.first(where: { has($0.option.long) }) else { return }
        throw CommandFailure(
            .unavailable, "cluster \(command): --\(given.option.long) is not supported", advice: given.advice)
    }

}

/// Where this machine's node is, in `init` and `join` alike.
let addressOptions = [
    CommandOption("as", value: "NAME", "Node name (default: the host name)"),
    CommandOption("address", value: "ADDRESS", "Cluster address of this node (repeat for each link)"),
    CommandOption("interface", "i", value: "IF", "Use the address of this interface (repeat for each link)"),
]

extension Session {
    /// What the cluster calls this machine: what `--as` says, else its host name without the domain.
    func nodeName(_ arguments: Arguments) -> String {
        arguments.value("as") ?? String(facilities.hostName.prefix { $0 != "." })
    }
}

/// What the crm shell's commands have in common.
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
