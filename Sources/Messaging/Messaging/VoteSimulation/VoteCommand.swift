package import Basics

/// One command for the quorum simulator.
///
/// - Source: corosync-vqsim(8) and its `help`. `leave`, `wait`, `votes`, `expected` and `cancel-wait` are Lockstep
///   extensions.
package enum VoteCommand: Sendable, Equatable {
    /// A command argument that names a network partition and some nodes, such as `1:2,3` for nodes 2 and 3 in partition
    /// 1. The partition number and colon are optional; the default is partition 0.
    package struct Place: Sendable, Equatable {
        package var partition: Int
        package var nodes: [NodeID]

        package init(_ partition: Int, _ nodes: [NodeID]) {
            self.partition = partition
            self.nodes = nodes
        }
    }

    case up([Place])
    case down([NodeID])
    case leave([NodeID])
    case move([Place])
    /// Merges network partitions. The nodes of all listed partitions move into the first one in the list.
    case join([Int])
    case autofence(Bool)
    /// Whether to print the quorum states after each command (true) or as they change (false).
    case sync(Bool)
    /// Makes the quorum device grant (true) or deny (false) its votes to these nodes.
    case device(Bool, [NodeID])
    case wait(Duration)
    case change(QuorumChange, on: NodeID)
    case show
    /// A corosync-vqsim command that is accepted but has no effect: `timeout N` or `assert on|off`. These matter only
    /// to a simulator that waits for real processes.
    case nothing
    case help
    case exit

    /// Parses a line. Returns `nil` for an empty line or a comment.
    package init?(_ line: String) throws(VoteCommandFailure) {
        if line.hasPrefix("#") { return nil }
        let words = line.split(separator: " ").map(String.init)
        guard let name = words.first?.lowercased() else { return nil }
        let arguments = Array(words.dropFirst())
        switch name {
        case "up": self = .up(try arguments.map(Self.place))
        case "down": self = .down(try Self.nodes(arguments))
        case "leave": self = .leave(try Self.nodes(arguments))
        case "move", "split": self = .move(try Self.enough(arguments).map(Self.place))
        case "join":
            let partitions = try arguments.map(Self.partition)
            guard partitions.count > 1 else { throw VoteCommandFailure("join needs at least two partition numbers") }
            self = .join(partitions)
        case "autofence": self = .autofence(try Self.onOff(arguments, "autofence value must be 'on' or 'off'"))
        case "sync": self = .sync(try Self.onOff(arguments, "sync value must be 'on' or 'off'"))
        case "assert":
            _ = try Self.onOff(arguments, "assert value must be 'on' or 'off'")
            self = .nothing
        case "qdevice":
            let isOn = try Self.onOff(arguments, "qdevice should be 'on' or 'off'")
            var nodes: [NodeID] = []
            for word in arguments.dropFirst() { nodes += try Self.place(word).nodes }
            self = .device(isOn, nodes)
        case "timeout":
            _ = try Self.milliseconds(arguments)
            self = .nothing
        case "wait": self = .wait(.milliseconds(try Self.milliseconds(arguments)))
        case "expected":
            let (node, votes) = try Self.nodeAndVotes(arguments)
            self = .change(.expectedVotes(votes), on: node)
        case "votes":
            let (node, votes) = try Self.nodeAndVotes(arguments)
            self = .change(.votes(node, votes), on: node)
        case "cancel-wait":
            guard let node = try Self.nodes(arguments).first else { throw .isIncomplete }
            self = .change(.cancelWaitForAll, on: node)
        case "show": self = .show
        case "exit", "quit", "q": self = .exit
        default: self = .help
        }
    }
}

// Argument parsing.
extension VoteCommand {
    private static func enough(_ words: [String]) throws(VoteCommandFailure) -> [String] {
        if words.isEmpty { throw .isIncomplete }
        return words
    }

    private static func place(_ word: String) throws(VoteCommandFailure) -> Place {
        let parts = word.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
        guard parts.count == 2 else { return Place(0, try nodes([word])) }
        return Place(try partition(parts[0]), try nodes([parts[1]]))
    }

    private static func nodes(_ words: [String]) throws(VoteCommandFailure) -> [NodeID] {
        var nodes: [NodeID] = []
        for word in words.flatMap({ $0.split(separator: ",") }) {
            guard let number = UInt32(word), number > 0 else {
                throw VoteCommandFailure("'\(word)' is not a valid node ID (1 to \(UInt32.max))")
            }
            nodes.append(NodeID(number))
        }
        return nodes
    }

    private static func partition(_ word: String) throws(VoteCommandFailure) -> Int {
        guard let number = Int(word), (0..<VoteSimulation.partitionCount).contains(number) else {
            throw VoteCommandFailure("'\(word)' is not a valid partition (0 to \(VoteSimulation.partitionCount - 1))")
        }
        return number
    }

    private static func onOff(_ words: [String], _ complaint: String) throws(VoteCommandFailure) -> Bool {
        switch words.first?.lowercased() {
        case "on": return true
        case "off": return false
        default: throw VoteCommandFailure(complaint)
        }
    }

    private static func milliseconds(_ words: [String]) throws(VoteCommandFailure) -> UInt32 {
        guard let word = words.first else { throw .isIncomplete }
        guard let number = UInt32(word) else {
            throw VoteCommandFailure("'\(word)' is not a valid number of milliseconds")
        }
        return number
    }

    private static func nodeAndVotes(_ words: [String]) throws(VoteCommandFailure) -> (NodeID, UInt32) {
        guard words.count > 1 else { throw .isIncomplete }
        guard let node = try nodes([words[0]]).first, let votes = UInt32(words[1]) else {
            throw VoteCommandFailure("'\(words[1])' is not a valid number of votes")
        }
        return (node, votes)
    }
}

/// The reason why a command is invalid.
package struct VoteCommandFailure: Error, Sendable, Equatable {
    /// The error message; `nil` if arguments are missing, in which case the help is shown instead.
    package let text: String?

    init(_ text: String) { self.text = text }
    private init() { text = nil }

    static let isIncomplete = VoteCommandFailure()
}
