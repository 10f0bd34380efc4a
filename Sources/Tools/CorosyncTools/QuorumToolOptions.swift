internal import ToolSupport

/// The parsed options of `corosync-quorumtool`.
struct QuorumToolOptions {
    enum Action: Equatable {
        case status
        case nodes
        case monitor
        case setVotes(UInt32)
        case setExpectedVotes(UInt32)
        case unregisterDevice
    }

    enum Sorting: Equatable { case asDelivered, byName, byIdentifier }

    var action = Action.status
    var node: UInt32?
    var sorting = Sorting.asDelivered
    var showsAllAddresses = false
    var showsAddressesOnly = false
    var isHexadecimal = false
    var usesMachineReadableFormat = false

    init(_ arguments: [String], _ context: ToolContext) throws {
        var options = OptionReader(arguments, program: context.program, letters: "VHaslpmfe:v:hin:o:")
        while let item = options.next() {
            switch item {
            case .option(let letter, let value): try take(letter, value, context)
            case .mistake(let text):
                context.console.plainError(text)
                context.console.write(Self.help(context.program))
                throw ToolExit.failure
            }
        }
        context.warn(ofIgnored: options.words)
    }

    private mutating func take(_ letter: Character, _ value: String, _ context: ToolContext) throws {
        let votes = Int64(Int32.max)
        switch letter {
        case "s": action = .status
        case "l": action = .nodes
        case "m": action = .monitor
        case "f": action = .unregisterDevice
        case "a": showsAllAddresses = true
        case "i": showsAddressesOnly = true
        case "H": isHexadecimal = true
        case "p": usesMachineReadableFormat = true
        case "e":
            action = .setExpectedVotes(
                try Self.number(
                    value, 1...votes, "New expected votes value was not valid, try a positive number", context))
        case "v":
            action = .setVotes(
                try Self.number(
                    value, 0...votes, "New votes value was not valid, try a positive number or zero", context))
        case "n":
            node = try Self.number(
                value, 1...Int64(UInt32.max), "The nodeid was not valid, try a positive number", context)
        case "o":
            let orders: [String: Sorting] = ["a": .asDelivered, "n": .byName, "i": .byIdentifier]
            guard let order = orders[value] else {
                context.console.plainError(
                    "Invalid ordering option. valid orders are a(address), i(node ID) or n(name)")
                throw ToolExit.failure
            }
            sorting = order
        case "V":
            context.console.print("corosync-quorumtool version: 3.1.7")
            throw ToolExit.success
        default:
            context.console.write(Self.help(context.program))
            throw ToolExit.success
        }
    }

    private static func number(
        _ text: String, _ range: ClosedRange<Int64>, _ mistake: String, _ context: ToolContext
    ) throws -> UInt32 {
        guard let number = NumberText.number(text, in: range), let fitting = UInt32(exactly: number) else {
            context.console.plainError(mistake)
            throw ToolExit.failure
        }
        return fitting
    }

    private static func help(_ program: String) -> String {
        """
        usage: 
        \(program) <options>

          -s             show quorum status, votes and members (the default)
          -l             list only the members
          -m             monitor quorum status and show it after every change
          -a             include every link of each node, not only the first
          -i             show addresses instead of names
          -H             show node IDs in hexadecimal
          -o <a|n|i>     sort members by address (as delivered), name or node ID
          -p             with -s or -l, use a fixed set of columns for parsing
          -e <expected>  set the cluster's expected votes (*)
          -v <votes>     set a node's votes (*)
          -n <nodeid>    the node that -v applies to (default: this node)
          -f             drop the quorum device and its votes (*)
          -h             show this help
          -V             show the version

          (*) requires the votequorum provider


        """
    }
}
