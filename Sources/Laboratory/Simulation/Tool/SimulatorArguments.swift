internal import ArgumentParser

/// The command line of `lockstep-simulator`.
struct SimulatorArguments: ParsableCommand {
    enum Faults: EnumerableFlag {
        case mild, hard

        static func help(for value: Faults) -> ArgumentHelp? {
            switch value {
            case .mild: "Cluster scope: inject basic random faults only."
            case .hard: "Cluster scope: also inject badly timed failures and administrator actions."
            }
        }
    }

    static let configuration = CommandConfiguration(
        commandName: "lockstep-simulator", abstract: "Simulates clusters and checks their safety and recovery.",
        usage: "lockstep-simulator [options]",
        discussion: """
            The seed determines the network, crashes, partitions and load, so the same seed always produces the same \
            run.

            Scopes:
              cluster    complete nodes
              messaging  the messaging layer only, under heavier load
              wide-area  the messaging layer, for an hour on a poor network
              decoders   corrupted packets and client requests
              transport  corrupted Kronosnet packets
              tools      corrupted responses to the tools

            The exit status is 0 if all checks passed, 1 if any failed, and 2 for invalid arguments.
            """)

    @Option(
        name: [.customLong("seeds"), .customLong("seed")],
        help: ArgumentHelp("Run one seed, or the seeds from a to b.", valueName: "a..b"), transform: Self.range(from:))
    var seeds: ClosedRange<UInt64> = 1...100

    @Option(help: ArgumentHelp(#"Run the seeds in this file instead, one "SCOPE SEED" per line."#, valueName: "file"))
    var seedFile: String?

    @Option(name: .customLong("jobs"), help: ArgumentHelp("Use 1 to 256 threads.", valueName: "n"))
    var jobCount = 1

    @Option(help: "Choose what to simulate.")
    var scope = SimulationOptions.Scope.cluster

    @Option(
        name: .customLong("nodes"),
        help: ArgumentHelp("Simulate 2 to 128 nodes. The default is 2 to 5, at random.", valueName: "n"))
    var nodeCount: Int?

    @Option(
        name: .customLong("resources"),
        help: ArgumentHelp(
            "Cluster scope: run a random number of resources in this range. The default is 1..4, and the limit 2000.",
            valueName: "a..b"), transform: Self.resourceCounts(from:))
    var resourceCounts: ClosedRange<Int>?

    @Flag(name: .customLong("quorum-device"), help: "Simulate 2 or 4 nodes with a quorum device.")
    var hasQuorumDevice = false

    @Flag(
        name: .customLong("watchdog"),
        help: "Cluster scope: use watchdog fencing instead of a fence device. A quorum device then also stalls.")
    var hasWatchdogs = false

    @Flag(name: .customLong("witness"), help: "Cluster scope: simulate a pair with a witness.")
    var hasWitness = false

    @Flag(
        name: .customLong("operator"),
        help: "Cluster scope: a random operator gives commands. By default, the seed chooses the kind of fencing.")
    var hasOperator = false

    @Flag(name: .customLong("ais"), help: "Cluster scope: applications use AIS locks, checkpoints and queues.")
    var usesAIS = false

    @Flag(name: .customLong("kronosnet"), help: "Run the real Kronosnet protocol, with relaying and the link matrix.")
    var runsTransport = false

    @Flag(
        name: .customLong("broken-network"),
        help: "Cluster scope: break links at random among 3 to 9 healthy nodes. With more nodes, cut off only one.")
    var hasBrokenNetwork = false

    @Option(
        name: .customLong("loss"),
        help: ArgumentHelp("Wide-area scope: lose 0 to 90 percent of the packets.", valueName: "percent"))
    var lossPercent = 5

    @Flag(
        name: .customLong("merges"),
        help: """
            Instead of running seeds, model check two and three nodes for lost acknowledged changes, under every \
            order of partitions, changes, crashes, shutdowns, fencing, merges and hung disks.
            """)
    var exploresMerges = false

    @Flag(name: .customLong("trace"), help: "Print every event.")
    var isTracing = false

    @Option(name: .customLong("stop-at"), help: ArgumentHelp("End a run when this check fails.", valueName: "check"))
    var stopAtCheck: Violation.Promise?

    @Flag(exclusivity: .chooseLast)
    var faults = Faults.mild

    @Flag(name: .customLong("no-hostile-users"), help: "With --hard: omit the attacks by unprivileged users.")
    var omitsHostileUsers = false

    @Option(help: ArgumentHelp("Introduce a defect to verify that the checkers detect it.", valueName: "defect"))
    var selfTest: CheckerSelfTest?

    @Flag(
        name: .customLong("self-tests"),
        help: "Instead of running seeds, verify that all of these defects and each missing merge rule are detected.")
    var runsSelfTests = false

    func validate() throws {
        let limits = [
            ("--jobs", jobCount, 1...256), ("--nodes", nodeCount ?? 2, 2...128), ("--loss", lossPercent, 0...90),
        ]
        for (option, value, range) in limits where !range.contains(value) {
            throw ValidationError("\(option) must be from \(range.lowerBound) to \(range.upperBound), not \(value)")
        }
        if runsTransport, hasOperator { throw ValidationError("--kronosnet cannot be combined with --operator") }
        let hasOtherFaults = hasOperator || hasWitness || hasWatchdogs || hasQuorumDevice || faults == .hard
        if hasBrokenNetwork, hasOtherFaults || scope != .cluster || nodeCount == 2 {
            throw ValidationError("--broken-network needs the cluster scope, at least 3 nodes and no other faults")
        }
    }

    /// Parses `A..B`, or a single number. The number of values in the range must fit into 64 bits.
    private static func range(from text: String) throws -> ClosedRange<UInt64> {
        if let number = UInt64(text) { return number...number }
        let parts = text.split(separator: ".").map { UInt64($0) }
        guard parts.count == 2, let first = parts[0], let last = parts[1], first <= last, last < UInt64.max else {
            throw ValidationError("expected a number, or a range such as 1..100")
        }
        return first...last
    }

    private static func resourceCounts(from text: String) throws -> ClosedRange<Int> {
        let counts = try range(from: text)
        guard counts.lowerBound > 0, counts.upperBound <= 2000 else { throw ValidationError("the limits are 1..2000") }
        return Int(counts.lowerBound)...Int(counts.upperBound)
    }
}

extension SimulationOptions.Scope: ExpressibleByArgument {}
extension Violation.Promise: ExpressibleByArgument {}
extension CheckerSelfTest: ExpressibleByArgument {}
