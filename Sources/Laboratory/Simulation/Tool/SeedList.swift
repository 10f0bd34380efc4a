/// The contents of a seed file, which lists simulations to run. Each line has the form `SCOPE SEED DESCRIPTION`.
/// `SCOPE` is a value for `--scope`, and `DESCRIPTION` is the bug that the seed once found. `#` starts a comment.
struct SeedList {
    struct Failure: Error, CustomStringConvertible {
        let description: String
    }

    /// A word that a seed file can use in place of a scope. It selects the `cluster` scope with only the basic faults,
    /// as with `--mild`.
    private static let mild = "mild"
    /// Another such word, which stands for `--hard --witness`.
    private static let witness = "witness"
    /// Another such word, which stands for `--operator`.
    private static let randomOperator = "operator"
    /// Another such word, which stands for `--broken-network`.
    private static let brokenNetwork = "broken-network"

    /// The runs, in file order.
    private(set) var runs: [SimulationOptions] = []

    init(parsing text: String) throws(Failure) {
        for (index, line) in text.split(separator: "\n", omittingEmptySubsequences: false).enumerated() {
            let content = line.prefix { $0 != "#" }
            let words = content.split(separator: " ")
            if words.isEmpty { continue }
            let (isMild, hasWitness) = (words[0] == Self.mild, words[0] == Self.witness)
            let (hasOperator, isBroken) = (words[0] == Self.randomOperator, words[0] == Self.brokenNetwork)
            guard words.count >= 2, let seed = UInt64(words[1]),
                let scope = isMild || hasWitness || hasOperator || isBroken
                    ? .cluster : SimulationOptions.Scope(rawValue: String(words[0]))
            else {
                throw Failure(description: "line \(index + 1) must be a scope and a seed, not '\(line)'")
            }
            var run = SimulationOptions(seed: seed)
            run.scope = scope
            run.isMild = isMild || isBroken
            run.hasBrokenNetwork = isBroken
            run.hasWitness = hasWitness
            run.hasOperator = hasOperator
            runs.append(run)
        }
    }
}
