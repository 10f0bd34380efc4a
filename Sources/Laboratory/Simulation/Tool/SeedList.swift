/// A parsed seed file. Each line has a scope, a seed, and a description of the bug that the seed found. `#` starts a
/// comment.
struct SeedList {
    struct Failure: Error, CustomStringConvertible {
        let description: String
    }

    /// A pseudo-scope that selects a mild run of the `cluster` scope.
    private static let mild = "mild"

    /// The runs, in file order.
    private(set) var runs: [SimulationOptions] = []

    init(parsing text: String) throws(Failure) {
        for (index, line) in text.split(separator: "\n", omittingEmptySubsequences: false).enumerated() {
            let content = line.prefix { $0 != "#" }
            let words = content.split(separator: " ")
            if words.isEmpty { continue }
            let isMild = words[0] == Self.mild
            guard words.count >= 2, let seed = UInt64(words[1]),
                let scope = isMild ? .cluster : SimulationOptions.Scope(rawValue: String(words[0]))
            else {
                throw Failure(description: "line \(index + 1) must be a scope and a seed, not '\(line)'")
            }
            var run = SimulationOptions(seed: seed)
            run.scope = scope
            run.isMild = isMild
            runs.append(run)
        }
    }
}
