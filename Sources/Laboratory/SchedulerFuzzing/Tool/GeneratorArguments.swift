internal import ArgumentParser

/// The command line of `lockstep-cib-generator`. The commands share their options, and ignore those that do not apply.
struct GeneratorArguments: ParsableCommand {
    enum Command: String, ExpressibleByArgument {
        case generate, compare, fuzz, upgraded, follow, reduce
        /// Internal: `fuzz` runs this once per job.
        case fuzzShare = "fuzz-share"
    }

    /// How deeply results are compared, if not down to the transition graph.
    enum Depth: EnumerableFlag {
        case summary, attributes, text

        var level: Difference.Level {
            switch self {
            case .summary: .summary
            case .attributes: .attributes
            case .text: .text
            }
        }

        static func help(for value: Depth) -> ArgumentHelp? {
            switch value {
            case .summary: "Compare only the transition summaries."
            case .attributes: "Also compare the attributes of actions."
            case .text: "Also compare the attributes of actions and the printed text."
            }
        }
    }

    static let configuration = CommandConfiguration(
        commandName: "lockstep-cib-generator", abstract: "Tests the scheduler with random CIBs.",
        usage: """
            lockstep-cib-generator generate <seed>
            lockstep-cib-generator compare|fuzz|upgraded [options] [<file> ...]
            lockstep-cib-generator follow|reduce [options] <file>
            """,
        discussion: """
            Commands:
              generate  Print the CIB of a seed.
              compare   Compare the scheduler's results with Pacemaker's.
              fuzz      Mutate CIBs, and check the scheduler's invariants.
              upgraded  Check that upgrading a CIB does not change the decisions.
              follow    Show the successive scheduler runs for one CIB.
              reduce    Minimize a CIB that shows a difference or violates an invariant.
            """)

    @Argument(help: "One of the commands above.")
    var command: Command

    @Argument(help: ArgumentHelp("A CIB to use, or the seed for generate.", valueName: "file"))
    var files: [String] = []

    @Option(
        help: ArgumentHelp("The seeds of the random CIBs.", valueName: "a..b"), transform: Self.seeds(from:))
    var seeds: ClosedRange<UInt64> = 1...100

    @Option(help: ArgumentHelp("The scheduler to compare with.", valueName: "program"))
    var reference = "crm_simulate"

    @Option(help: ArgumentHelp("The number of successive scheduler runs per CIB.", valueName: "n"))
    var steps = 3

    @Option(help: ArgumentHelp("The number of fuzzing processes, at most 1024.", valueName: "n"))
    var jobs = 1

    @Option(help: ArgumentHelp("The CPU time limit per fuzzed CIB.", valueName: "seconds"))
    var limit: UInt32 = 20

    @Option(help: ArgumentHelp("Excuse the differences that this file lists.", valueName: "file"))
    var known: String?

    @Option(help: ArgumentHelp("Save the CIBs of interest in this directory.", valueName: "directory"))
    var keep: String?

    @Option(parsing: .unconditional, help: ArgumentHelp("Write the reduced CIB to this file.", valueName: "file"))
    var output = "-"

    @Flag(help: "Reduce a violation of an invariant instead of a difference.")
    var invariants = false

    @Flag(exclusivity: .chooseLast)
    var depth: Depth?

    func validate() throws {
        guard steps > 0, limit > 0 else { throw ValidationError("--steps and --limit must be at least 1") }
        guard (1...1024).contains(jobs) else { throw ValidationError("--jobs must be a number from 1 to 1024") }
    }

    private static func seeds(from text: String) throws -> ClosedRange<UInt64> {
        let ends = text.split(separator: ".").compactMap { UInt64($0) }
        guard let first = ends.first, let last = ends.last, ends.count <= 2, first <= last else {
            throw ValidationError("expected a seed, or a range such as 1..100")
        }
        return first...last
    }
}
