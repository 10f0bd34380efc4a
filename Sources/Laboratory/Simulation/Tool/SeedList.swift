/// The contents of a seed file, which lists simulations to run. Each line has the form `SCOPE SEED DESCRIPTION`.
/// `SCOPE` is a value for `--scope`, and `DESCRIPTION` is the bug that the seed once found. `#` starts a comment.
struct SeedList {
    struct Failure: Error, CustomStringConvertible {
        let description: String
    }

    /// The words that a seed file can use in place of a scope. Each selects the `cluster` scope with `--hard`, and then
    /// changes the options as the flag of the same name does.
    private static let variants: [String: @Sendable (inout SimulationOptions) -> Void] = [
        "mild": { $0.isMild = true },
        "witness": { $0.hasWitness = true },
        "operator": { $0.hasOperator = true },
        "broken-network": { ($0.isMild, $0.hasBrokenNetwork) = (true, true) },
        "ais": { $0.usesAIS = true },
        "quorum-device": { $0.hasQuorumDevice = true },
        "watchdog": { $0.hasWatchdogs = true },
        "watchdog+quorum-device": { ($0.isMild, $0.hasWatchdogs, $0.hasQuorumDevice) = (true, true, true) },
        "kronosnet": { $0.runsTransport = true },
    ]

    /// The runs, in file order.
    private(set) var runs: [SimulationOptions] = []

    init(parsing text: String) throws(Failure) {
        for (index, line) in text.split(separator: "\n", omittingEmptySubsequences: false).enumerated() {
            let content = line.prefix { $0 != "#" }
            let words = content.split(separator: " ")
            if words.isEmpty { continue }
            let variant = Self.variants[String(words[0])]
            guard words.count >= 2, let seed = UInt64(words[1]),
                let scope = variant == nil ? SimulationOptions.Scope(rawValue: String(words[0])) : .cluster
            else {
                throw Failure(description: "line \(index + 1) must be a scope and a seed, not '\(line)'")
            }
            var run = SimulationOptions(seed: seed)
            run.scope = scope
            run.isMild = false
            variant?(&run)
            runs.append(run)
        }
    }
}
