/// The parsed options of `crm_simulate`.
package struct SimulateOptions: Sendable, Equatable {
    package enum Source: Sendable, Equatable {
        /// A file's path; `-` is standard input.
        case file(String)
        /// The running cluster.
        case live
    }

    package var source = Source.file("-")
    /// Whether to run the scheduler and show the resulting actions.
    package var processes = false
    /// Whether to simulate the transition as well.
    package var simulates = false
    /// Whether to write the resulting CIB back to the input file.
    package var storesInPlace = false
    package var isQuiet = false
    package var verbosity = 0
    /// Whether to schedule a CIB file the way lockstepd would, instead of exactly reproducing Pacemaker's scheduler.
    package var showsLockstepPlan = false
    package var showsScores = false
    package var showsUtilization = false
    package var showsAttributes = false
    package var showsFailCounts = false
    package var showsAllActions = false
    package var graphFile: String?
    package var dotFile: String?
    package var saveInput: String?
    package var saveOutput: String?
    package var profileDirectory: String?
    package var repetitions = 1
    package var date: String?
    package var injections = Injections()
    /// The operations that should fail during the simulation, as `RESOURCE_TASK_INTERVAL@NODE=STATUS`.
    package var failingOperations: [String] = []
    package var outputFormat: String?
    package var outputFile: String?
    package var isFancy = false
    package var showsVersion = false
    /// The requested help topic: empty for `--help`, or TOPIC for `--help-TOPIC`.
    package var helpTopic: String?
    /// The positional arguments, which have no meaning.
    package var ignored: [String] = []

    package init() {}
}

/// The synthetic events to apply before the scheduler runs.
package struct Injections: Sendable, Equatable {
    package var nodesUp: [String] = []
    package var nodesDown: [String] = []
    package var nodesFailed: [String] = []
    /// The operation results to inject, as `RESOURCE_TASK_INTERVAL@NODE=STATUS`.
    package var operations: [String] = []
    package var quorum: String?
    package var watchdog: String?
    package var ticketsGranted: [String] = []
    package var ticketsRevoked: [String] = []
    package var ticketsStandby: [String] = []
    package var ticketsActivated: [String] = []

    /// Whether there are no events to inject. As in Pacemaker, the `quorum` setting is ignored for this test.
    package var isEmpty: Bool {
        var rest = self
        rest.quorum = nil
        return rest == Injections()
    }
}
