internal import ToolSupport

/// The parsed options of `corosync-cfgtool`.
struct CfgToolOptions {
    enum Action: Equatable {
        case help
        case links
        case nodes
        case reload
        case reopenLogs
        case shutDown
        case addresses(UInt32)
        case kill(UInt32)
    }

    var action = Action.help
    var isBrief = false
    var isForced = false

    init(_ arguments: [String], _ context: ToolContext) throws {
        var options = OptionReader(
            arguments, program: context.program, letters: "i:snbrRLk:a:hH",
            long: [
                .init(name: "if", letter: "i", takesValue: true), .init(name: "status", letter: "s"),
                .init(name: "nodes", letter: "n"), .init(name: "brief", letter: "b"),
                .init(name: "reload", letter: "R"), .init(name: "reopen", letter: "L"),
                .init(name: "kill", letter: "k", takesValue: true),
                .init(name: "address", letter: "a", takesValue: true), .init(name: "shutdown", letter: "H"),
                .init(name: "force", letter: "!"),
            ])
        while let item = options.next() {
            switch item {
            case .option("s", _): action = .links
            case .option("n", _): action = .nodes
            case .option("b", _): isBrief = true
            case .option("R", _): action = .reload
            case .option("L", _): action = .reopenLogs
            case .option("H", _): action = .shutDown
            case .option("!", _): isForced = true
            case .option("k", let value): action = .kill(try Self.node(value, context))
            case .option("a", let value): action = .addresses(try Self.node(value, context))
            case .option: break  // Corosync's tool accepts and ignores -i, -r and -h.
            case .mistake(let text):
                context.console.plainError(text)
                throw ToolExit.failure
            }
        }
        context.warn(ofIgnored: options.words)
    }

    private static func node(_ text: String, _ context: ToolContext) throws -> UInt32 {
        guard let number = NumberText.number(text, in: 1...Int64(UInt32.max)), let node = UInt32(exactly: number) else {
            context.console.plainError("The nodeid was not valid, try a positive number")
            throw ToolExit.failure
        }
        return node
    }

    static let help = """
        corosync-cfgtool [[-i <interface ip>] [-b] -s] [-R] [-L] [-k nodeid]
                         [-a nodeid] [-h] [-H]

        Shows the status of the cluster's links and controls running daemons.
        options:
        \t-s\tShow the status of each link from this node to every other node.
        \t-b\tWith -s, show one digit per node (1 = enabled, 3 = enabled and
        \t\tconnected, n = this node).
        \t-n\tShow the reachable nodes and the links to each.
        \t-i\tAccepted for compatibility; no effect.
        \t-R\tReload corosync.conf on all nodes.
        \t-L\tReopen the log files on this node.
        \t-k\tKill the daemon on the node with this node ID.
        \t-a\tShow the addresses of the node with this node ID.
        \t-H\tShut down cleanly on this node, unless a client vetoes it.
        \t\tWith --force, shut down even if a client objects.
        \t-h\tShow this help.

        """
}
