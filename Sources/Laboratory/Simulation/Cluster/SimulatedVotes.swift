internal import Basics
internal import CorosyncConf
internal import Messaging

/// The votes and quorum options of a simulated cluster, chosen from the seed.
///
/// Combinations that could make two partitions quorate by misconfiguration are avoided. For example, a tie breaker is
/// used only if the total number of votes is even.
struct SimulatedVotes {
    /// The votes of each node, by node index.
    let votes: [UInt32]
    let isTwoNode: Bool
    let tieBreaker: QuorumSettings.TieBreaker
    let tracksExpectedVotes: Bool
    let device: QuorumDevice.Rules?

    /// Chooses the votes and quorum options at random.
    ///
    /// - Parameters:
    ///   - isPlain: gives each node one vote, with no special option other than `two_node` or a quorum device.
    ///   - device: the quorum device's settings, or `nil` if there is none.
    init(nodes: [NodeID], isPlain: Bool, device: QuorumDevice.Rules?, _ generator: inout SeededGenerator) {
        self.device = device
        guard !isPlain, generator.chance(0.6) else {
            votes = nodes.map { _ in 1 }
            isTwoNode = nodes.count == 2 && device == nil
            tieBreaker = .none
            tracksExpectedVotes = false
            return
        }
        var drawn = nodes.map { _ in UInt32(generator.chance(0.7) ? 1 : generator.below(4)) }
        if drawn.allSatisfy({ $0 == 0 }) { drawn[0] = 1 }
        votes = drawn
        isTwoNode = false
        tracksExpectedVotes = generator.chance(0.3)
        let listed = Array(generator.shuffled(nodes).prefix(1 + generator.below(nodes.count)))
        let rules: [QuorumSettings.TieBreaker] = [.none, .lowestNode, .highestNode, .listed(listed)]
        let rule = rules[generator.below(rules.count)]
        tieBreaker = drawn.reduce(0, +) % 2 == 0 ? rule : .none
    }

    var breaksTies: Bool { tieBreaker != .none }

    var total: UInt32 { votes.reduce(0, +) }

    func rules(node: Int, waitsForAll: Bool, storedExpectedVotes: UInt32) -> VoteQuorumSettings {
        var rules = VoteQuorumSettings(expectedVotes: total + (device?.votes ?? 0))
        rules.device = device
        rules.votes = votes[node]
        rules.isTwoNode = isTwoNode
        rules.waitsForAll = waitsForAll
        rules.tieBreaker = tieBreaker
        rules.tracksExpectedVotes = tracksExpectedVotes
        rules.trackedExpectedVotes = storedExpectedVotes
        return rules
    }
}
