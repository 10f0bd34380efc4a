internal import ClusterTypes

/// The arguments of `lockstep-simulator`.
package struct SimulatorArguments: Sendable, Equatable {
    package struct Failure: Error, Sendable, Equatable, CustomStringConvertible {
        package let description: String
    }

    package var seeds: ClosedRange<UInt64> = 1...100
    /// A seed file to run instead of `seeds`.
    package var seedFile: String?
    /// The number of threads, at least 1.
    package var jobCount = 1
    package var isTracing = false
    package var nodeCount: Int?
    package var resourceCounts: ClosedRange<Int>?
    package var scope = SimulationOptions.Scope.cluster
    /// The packet loss in the `wide-area` scope, from 0 to 90 percent.
    package var lossPercent = 5
    package var hasQuorumDevice = false
    package var hasWatchdogs = false
    package var hasWitness = false
    package var usesAIS = false
    package var selfTest: CheckerSelfTest?
    /// Whether to run the model checker (`MergeExploration`) for two and three nodes instead of seeds.
    package var exploresMerges = false
    /// Whether to verify that the checkers detect every deliberate defect, instead of running seeds.
    package var runsSelfTests = false
    package var stopAtCheck: Violation.Promise?
    package var allowsHostileUsers = true
    package var isMild = true
    package var wantsHelp = false

    package static let help = """
        Usage: lockstep-simulator [options]

        Runs deterministic cluster simulations and checks their safety and recovery.
        The seed determines the network, crashes, partitions and load, so the same seed
        always produces the same run.

          --seed N            run one seed
          --seeds A..B        run the seeds from A to B (default 1..100)
          --seed-file FILE    run the seeds listed in FILE, one "SCOPE SEED" per line
          --jobs N            use N threads (default 1)
          --scope SCOPE       choose what to simulate:
                                cluster    complete nodes (default)
                                messaging  the messaging layer only, under heavier load
                                wide-area  the messaging layer, for an hour on a poor
                                           network
                                decoders   corrupted packets and client requests
                                transport  corrupted Kronosnet packets
                                tools      corrupted responses to the tools
          --nodes N           simulate 2 to 128 nodes (default: 2 to 5, at random)
          --resources A..B    cluster scope: run a random number of resources in this
                              range (default 1..4, at most 2000)
          --quorum-device     simulate 2 or 4 nodes with a quorum device
          --watchdog          cluster scope: use watchdog fencing instead of a fence
                              device; a quorum device, if any, then also stalls
          --witness           cluster scope: simulate a pair with a witness
          --ais               cluster scope: applications use AIS locks, checkpoints
                              and queues
          --loss PERCENT      wide-area scope: set the packet loss (default 5)
          --merges            instead of running seeds, model check two and three nodes
                              for lost acknowledged changes, under every order of
                              partitions, changes, crashes, shutdowns, fencing, merges
                              and hung disks
          --trace             print every event
          --stop-at CHECK     end a run when CHECK fails, for example "one fencing"
          --mild              cluster scope: inject basic random faults only (default)
          --hard              cluster scope: also inject badly timed failures and
                              administrator actions
          --no-hostile-users  with --hard: omit the attacks by unprivileged users
          --self-test DEFECT  introduce a defect to verify that the checkers detect it;
                              DEFECT is one of: \(
            CheckerSelfTest.allCases.map(\.rawValue).joined(separator: ", "))
          --self-tests        instead of running seeds, verify that all of these defects
                              and each missing merge rule are detected
          --help              print this help

        The exit status is 0 if all checks passed, 1 if any failed, and 2 for invalid
        arguments.
        """

    package init(_ arguments: [String]) throws(Failure) {
        var rest = arguments[...]
        while let option = rest.popFirst() {
            switch option {
            case "--help", "-h": wantsHelp = true
            case "--trace": isTracing = true
            case "--merges": exploresMerges = true
            case "--self-tests": runsSelfTests = true
            case "--seed":
                let seed = try Self.number(option, &rest, in: 0...UInt64.max)
                seeds = seed...seed
            case "--seeds": seeds = try Self.range(option, &rest)
            case "--seed-file": seedFile = try Self.value(option, &rest)
            case "--jobs": jobCount = Int(try Self.number(option, &rest, in: 1...256))
            case "--nodes": nodeCount = Int(try Self.number(option, &rest, in: 2...128))
            case "--resources":
                let counts = try Self.range(option, &rest)
                guard counts.lowerBound > 0, counts.upperBound <= 2000 else {
                    throw Failure(description: "\(option) must be within 1..2000, not '\(counts)'")
                }
                resourceCounts = Int(counts.lowerBound)...Int(counts.upperBound)
            case "--quorum-device": hasQuorumDevice = true
            case "--watchdog": hasWatchdogs = true
            case "--witness": hasWitness = true
            case "--ais": usesAIS = true
            case "--loss": lossPercent = Int(try Self.number(option, &rest, in: 0...90))
            case "--scope": scope = try Self.choice(option, &rest)
            case "--self-test": selfTest = try Self.choice(option, &rest)
            case "--stop-at": stopAtCheck = try Self.choice(option, &rest)
            case "--no-hostile-users": allowsHostileUsers = false
            case "--mild": isMild = true
            case "--hard": isMild = false
            default: throw Failure(description: "unknown option '\(option)'; see --help")
            }
        }
    }

    private static func value(_ option: String, _ rest: inout ArraySlice<String>) throws(Failure) -> String {
        guard let value = rest.popFirst() else { throw Failure(description: "\(option) needs a value; see --help") }
        return value
    }

    private static func number(
        _ option: String, _ rest: inout ArraySlice<String>, in range: ClosedRange<UInt64>
    ) throws(Failure) -> UInt64 {
        let text = try value(option, &rest)
        guard let number = UInt64(text), range.contains(number) else {
            throw Failure(
                description: "\(option) must be a number from \(range.lowerBound) to \(range.upperBound), not '\(text)'"
            )
        }
        return number
    }

    private static func range(
        _ option: String, _ rest: inout ArraySlice<String>
    ) throws(Failure) -> ClosedRange<UInt64> {
        let text = try value(option, &rest)
        let parts = text.split(separator: ".", omittingEmptySubsequences: true).map { UInt64($0) }
        guard parts.count == 2, let first = parts[0], let last = parts[1], first <= last, last < UInt64.max else {
            throw Failure(description: "\(option) must be a range such as 1..100, not '\(text)'")
        }
        return first...last
    }

    private static func choice<Value: RawRepresentable & CaseIterable>(
        _ option: String, _ rest: inout ArraySlice<String>
    ) throws(Failure) -> Value where Value.RawValue == String {
        let text = try value(option, &rest)
        guard let choice = Value(rawValue: text) else {
            let known = Value.allCases.map { $0.rawValue }.joined(separator: ", ")
            throw Failure(description: "\(option) must be one of \(known), not '\(text)'")
        }
        return choice
    }
}
