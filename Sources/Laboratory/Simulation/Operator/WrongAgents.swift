internal import Agents
internal import Basics

/// The ways in which the agents of a cluster with a random operator mislead it while faults are injected.
///
/// Half of the runs have none, and the others a random selection, so that one kind cannot mask the others.
struct WrongAgents {
    enum Kind: CaseIterable {
        /// A probe says "not running" although the service runs.
        case blindProbes
        /// For a while, a node's agent is missing or not executable.
        case vanishing
        /// For a while, a node's agent answers every action with the same error.
        case rejecting
        /// The stop of `slowResource` needs more than the default timeout, but less than its own.
        case slowStops
        /// The stop of `fileSystem` succeeds, but leaves its mount.
        case leftMounts
    }

    /// It may have either of its two names.
    static let slowResource = "r1"
    /// The resource whose copies are mounts, unless the resources are guests. Its parameter is the directory.
    static let fileSystem = "r2"
    static let slowStopTimeout = Duration.seconds(30)

    private struct Place: Hashable {
        let node: Int
        let resource: String
    }

    private let kinds: [Kind]
    private var generator: SeededGenerator
    private var breakages: [Place: (answer: AgentOutcome.Ending, until: Instant)] = [:]

    init(seed: UInt64, kinds: [Kind]?) {
        var generator = SeededGenerator(seed: seed ^ 0x7772_6F6E)
        self.kinds = kinds ?? (generator.chance(0.5) ? Kind.allCases.filter { _ in generator.chance(0.5) } : [])
        self.generator = generator
    }

    func has(_ kind: Kind) -> Bool { kinds.contains(kind) }

    /// May break the agent of a resource on a node. Returns its answer from now on, if it did.
    mutating func mayBreak(_ resource: String, on node: Int, at now: Instant) -> AgentOutcome.Ending? {
        let missing: [AgentOutcome.Ending] = [.notStarted(.missing(resource)), .notStarted(.notExecutable(resource))]
        let answers = (has(.vanishing) ? missing : []) + (has(.rejecting) ? [.exited(6), .exited(1)] : [])
        guard !answers.isEmpty, generator.chance(0.04) else { return nil }
        let answer = generator.pick(answers)
        breakages[Place(node: node, resource: resource)] = (answer, now + generator.time(upTo: 15))
        return answer
    }

    /// Returns how every action of a broken agent ends, or `nil` if the agent works.
    func answer(of resource: String, on node: Int, at now: Instant) -> AgentOutcome.Ending? {
        breakages[Place(node: node, resource: resource)].flatMap { now < $0.until ? $0.answer : nil }
    }

    mutating func stopLeavesMount() -> Bool { has(.leftMounts) && generator.chance(0.3) }

    mutating func probeIsBlind() -> Bool { has(.blindProbes) && generator.chance(0.4) }

    /// Returns how long a stop takes if it is one of the slow ones.
    mutating func slowStop(of resource: String) -> Duration? {
        guard has(.slowStops), resource.hasPrefix(Self.slowResource), generator.chance(0.3) else { return nil }
        return .seconds(21)
    }
}
