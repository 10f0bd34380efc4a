internal import Basics

/// The properties of a cluster with a random operator that are chosen from the seed and never change.
struct OperatedSite {
    /// The values of `pcmk_delay_base`. One node is always fenced at once, so that a pair has a winner.
    static let fencingDelays = ["0", "n1:2s", "n2:2s", "n1:5s;n3:5s"]

    /// The initial one of `fencingDelays`.
    let fencingDelay: String
    /// Whether the fence device only cuts a node off from shared storage, like `fence_scsi`.
    let fencesStorageOnly: Bool
    /// Whether the cluster also has the promotable clone `MachineState.replicated`.
    let hasPromotableClone: Bool
    /// The fraction of starts, stops, promotions and demotions that take seconds.
    let slowShare: Double
    /// The fraction of them during which something happens to their node.
    let interruptedShare: Double
    /// How many times rarer the basic random faults are than without an operator, so that commands can complete.
    let calm: Int
    /// Whether the hosts are virtual machines that someone may clone.
    let hasClonedHosts: Bool
    /// The default `failure-timeout`, if there is one.
    let failureTimeout: String?
    /// How many seconds a slow action takes at most. The agents' timeout is 20 s.
    let longestAction: Int
    /// Whether the resources are guests that migrate live.
    let hasGuests: Bool
    /// Whether `migration-limit` is 1.
    let limitsMigrations: Bool
    /// How many seconds the clocks of the hosts are ahead, repeated for further hosts.
    private let clockErrors: [Int64]

    init(_ options: SimulationOptions) {
        var generator = SeededGenerator(seed: options.seed ^ 0x7369_7465)
        fencesStorageOnly = generator.chance(0.25) && !options.reliesOnWatchdogs
        hasPromotableClone = generator.chance(0.3)
        slowShare = [0.03, 0.3, 0.8][generator.below(3)]
        interruptedShare = [0, 0.05, 0.2][generator.below(3)]
        calm = generator.pick([12, 30, 60])
        fencingDelay = generator.pick(Self.fencingDelays)
        // Storage cannot tell a clone from its original, because both have the same key.
        hasClonedHosts = generator.chance(0.15) && !fencesStorageOnly
        failureTimeout = generator.pick([nil, "1s", "5s"])
        longestAction = generator.pick([6, 6, 6, 15])
        clockErrors = generator.chance(0.3) ? (0..<3).map { _ in generator.pick([0, -8, -360, 7200]) } : [0]
        hasGuests = options.limitsMigrations || generator.chance(0.35)
        limitsMigrations = options.limitsMigrations || (hasGuests && generator.chance(0.5))
    }

    func clockError(of node: Int) -> Int64 { clockErrors[node % clockErrors.count] }
}

extension SimulationOptions {
    /// Whether the fence device takes up to ten seconds to act, as a slow BMC does. That is so for a quarter of the seeds.
    var hasSlowFenceDevice: Bool {
        var generator = SeededGenerator(seed: seed ^ 0x736C_6F77)
        return generator.chance(0.25)
    }

    /// The options with the kind of fencing and the number of nodes chosen from the seed, unless they were given.
    var withFencingForOperator: SimulationOptions {
        var (options, generator) = (self, SeededGenerator(seed: seed ^ 0x6B69_6E64))
        (options.isMild, options.allowsHostileUsers) = (false, false)
        if !reliesOnWatchdogs, !hasQuorumDevice {
            let kind = generator.below(10)
            options.hasWitness = kind < 3 && nodeCount ?? 2 == 2
            options.hasWatchdogs = (3...5).contains(kind)
            options.hasQuorumDevice = (5...6).contains(kind)
        }
        options.nodeCount = nodeCount ?? [2, 2, 2, 3, 3, 4][generator.below(6)]
        return options
    }
}

extension SeededGenerator {
    /// Returns one of the choices, which must not be empty.
    mutating func pick<Choice>(_ choices: [Choice]) -> Choice { choices[below(choices.count)] }

    /// Returns a time of at most the given number of seconds.
    mutating func time(upTo seconds: Int) -> Duration { duration(in: .milliseconds(10)...(.seconds(seconds))) }
}
