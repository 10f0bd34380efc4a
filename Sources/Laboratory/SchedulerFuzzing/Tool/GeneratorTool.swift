internal import ArgumentParser
internal import XMLTree

/// `lockstep-cib-generator`: generates CIBs, compares the scheduler's results with Pacemaker's, and checks invariants.
package enum GeneratorTool {
    /// Runs a command and returns the exit status, which is 0 if there were no differences or failures. For invalid
    /// arguments, it prints the usage and exits the process with status 64.
    package static func run(arguments: [String]) -> Int32 {
        let options = GeneratorArguments.parseOrExit(arguments)
        switch options.command {
        case .generate:
            guard let seed = options.files.first.flatMap({ UInt64($0) }) else { complain("expected a seed") }
            var generator = CIBGenerator(seed: seed)
            print(generator.document().formatted())
            return 0
        case .compare:
            var compare = CompareCommand()
            compare.seeds = options.seeds
            compare.program = options.reference
            compare.files = options.files
            compare.steps = options.steps
            compare.keep = options.keep
            compare.deepest = options.depth?.level ?? .graph
            if let file = options.known {
                guard let cases = KnownCases(file: file) else { complain("cannot read the known cases in \(file)") }
                compare.known = cases
            }
            return compare.run()
        case .fuzz:
            return FuzzCommand(
                seeds: options.seeds, keep: options.keep, files: options.files, jobs: UInt64(options.jobs),
                limit: options.limit
            ).run()
        case .fuzzShare:
            let seeds = stride(from: options.seeds.lowerBound, through: options.seeds.upperBound, by: options.jobs)
            return FuzzWorker(seeds: seeds, files: options.files, limit: options.limit).run()
        case .upgraded:
            return UpgradedCommand(seeds: options.seeds, files: options.files, keep: options.keep).run()
        case .follow:
            guard let file = options.files.first else { complain("expected a file") }
            return FollowCommand(file: file, runs: options.steps, keep: options.keep).run()
        case .reduce:
            guard let file = options.files.first else { complain("expected a file") }
            var reduce = ReduceCommand(file: file)
            reduce.program = options.reference
            reduce.deepest = options.depth?.level ?? .graph
            reduce.output = options.output
            reduce.reducesInvariantViolation = options.invariants
            return reduce.run()
        }
    }

    private static func complain(_ problem: String) -> Never {
        GeneratorArguments.exit(withError: ValidationError(problem))
    }
}
