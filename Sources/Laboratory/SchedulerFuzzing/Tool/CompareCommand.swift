internal import Glibc
internal import XMLTree

/// The `compare` subcommand. It compares our scheduler with another `crm_simulate` on generated CIBs or mutated files.
struct CompareCommand {
    var seeds: ClosedRange<UInt64> = 1...100
    var program = "crm_simulate"
    /// Files to mutate instead of generating CIBs.
    var files: [String] = []
    /// The number of consecutive transitions to compare for each seed.
    var steps = 3
    /// The directory in which to save CIBs that show a difference.
    var keep: String?
    var deepest = Difference.Level.graph
    var known = KnownCases()

    func run() -> Int32 {
        var known = known
        var counts: [Difference.Level: Int] = [:]
        var (compared, refused) = (0, 0)
        let scratch = "/tmp/lockstep-compare-\(getpid())"
        mkdir(scratch, 0o700)
        let reference = ReferenceScheduler(program: program, directory: scratch)
        for seed in seeds {
            guard var cib = SeededCIBs(files: files).document(seed) else { continue }
            for step in 0..<steps {
                guard let (theirs, after) = reference.decide(cib) else {
                    refused += 1
                    break
                }
                compared += 1
                let ours = ourDecisions(cib, in: scratch)
                if let difference = Difference(reference: theirs, ours: ours, upTo: deepest) {
                    if known.covers("\(seed)-\(step)") { break }
                    counts[difference.level, default: 0] += 1
                    report(seed, step, cib, difference)
                    break
                }
                guard var next = after else { break }
                var mutator = CIBMutator(seed: seed &* 31 &+ UInt64(step), usesAllMutations: true)
                if step % 2 == 0 { next = mutator.mutate(next) }
                next["execution-date"] = cib["execution-date"]
                cib = next
            }
        }
        for file in ["input.xml", "after.xml", "graph.xml", "output.txt"] { unlink("\(scratch)/\(file)") }
        rmdir(scratch)
        let levels = Difference.Level.allCases.map { "\($0.rawValue) \(counts[$0] ?? 0)" }.joined(separator: ", ")
        print(
            "\(compared) CIBs compared, \(refused) rejected by \(program); differences: \(levels)\(known.summary)")
        return counts.isEmpty ? 0 : 1
    }

    private func report(_ seed: UInt64, _ step: Int, _ cib: XMLElement, _ difference: Difference) {
        let name = files.isEmpty ? "" : " " + files[Int(seed % UInt64(files.count))]
        print("seed \(seed) step \(step)\(name): \(difference.level.rawValue)")
        for line in difference.lines.prefix(8) { print("  \(line.prefix(300))") }
        fflush(nil)
        guard let keep else { return }
        store(cib.formatted().utf8, in: "\(keep)/\(seed)-\(step)-\(difference.level.rawValue).xml")
    }
}
