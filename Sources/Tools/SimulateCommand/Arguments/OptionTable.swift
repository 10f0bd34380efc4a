internal import ToolSupport

/// One `crm_simulate` option: its names, help text and effect.
struct SimulateOption: ToolOption, Sendable {
    enum Group: String, Sendable, CaseIterable {
        case output, operations, synthetic, artifact, source, application

        var title: String {
            switch self {
            case .output: "Output"
            case .operations: "What to compute"
            case .synthetic: "Events to simulate"
            case .artifact: "Files to save"
            case .source: "Input"
            case .application: "Options"
            }
        }
    }

    enum Effect: Sendable {
        case flag(@Sendable (inout SimulateOptions) -> Void)
        /// Takes a value. The string is the value's name in the help.
        case value(String, @Sendable (inout SimulateOptions, String) -> Void)
        case number(String, @Sendable (inout SimulateOptions, Int) -> Void)
    }

    var group: Group
    var letter: Character?
    var name: String
    /// The help text; empty for a hidden option.
    var help: String
    var effect: Effect

    init(_ group: Group, _ letter: Character?, _ name: String, _ help: String..., effect: Effect) {
        self.group = group
        self.letter = letter
        self.name = name
        self.help = help.joined(separator: "\n")
        self.effect = effect
    }

    /// The value's name in the help; `nil` if the option takes no value.
    var valueName: String? {
        switch effect {
        case .flag: nil
        case .value(let name, _), .number(let name, _): name
        }
    }

    var takesValue: Bool { valueName != nil }
    var valueIsOptional: Bool { false }
}

extension SimulateOption {
    /// All options, in the order of the help.
    ///
    /// - Source: crm_simulate(8).
    static let all: [SimulateOption] = output + operations + synthetic + artifact + source + application

    private static let output: [SimulateOption] = [
        SimulateOption(
            .output, nil, "output-as", "Write text (the default) or xml",
            effect: .value("FORMAT") { $0.outputFormat = $1 }),
        SimulateOption(
            .output, nil, "output-to", "Write to the file DEST; - is standard output",
            effect: .value("DEST") { $0.outputFile = $1 }),
        SimulateOption(
            .output, nil, "text-fancy", "With -s or -U, keep section titles and list bullets",
            effect: .flag { $0.isFancy = true }),
    ]

    private static let operations: [SimulateOption] = [
        SimulateOption(
            .operations, "R", "run",
            "Run the scheduler and list the planned actions",
            effect: .flag { $0.processes = true }),
        SimulateOption(
            .operations, "S", "simulate",
            "Play the plan through, and show the state that it leads to",
            effect: .flag { ($0.processes, $0.simulates) = (true, true) }),
        SimulateOption(
            .operations, "X", "in-place", "As -S, and overwrite the input file with the final CIB",
            effect: .flag { ($0.processes, $0.simulates, $0.storesInPlace) = (true, true, true) }),
        SimulateOption(
            .operations, "A", "show-attrs", "Add node attributes to the status",
            effect: .flag { $0.showsAttributes = true }),
        SimulateOption(
            .operations, "c", "show-failcounts", "Add fail counts and failed actions to the status",
            effect: .flag { $0.showsFailCounts = true }),
        SimulateOption(
            .operations, "s", "show-scores", "List each resource's score on each node",
            effect: .flag { ($0.processes, $0.showsScores) = (true, true) }),
        SimulateOption(
            .operations, "U", "show-utilization", "List each node's capacity and what uses it",
            effect: .flag { ($0.processes, $0.showsUtilization) = (true, true) }),
        SimulateOption(
            .operations, "P", "profile", "Measure the scheduler's CPU time for each *.xml file in DIR",
            effect: .value("DIR") { $0.profileDirectory = $1 }),
        SimulateOption(
            .operations, "N", "repeat", "Make -P schedule each file N times",
            effect: .number("N") { $0.repetitions = $1 }),
        SimulateOption(
            .operations, nil, "lockstep-plan", "For a file, show Lockstep's plan where Pacemaker's would differ",
            effect: .flag { $0.showsLockstepPlan = true }),
        // Pending operations are always shown, but scripts still pass this option.
        SimulateOption(.operations, "j", "pending", effect: .flag { _ in }),
    ]

    private static let synthetic: [SimulateOption] = [
        SimulateOption(
            .synthetic, "u", "node-up", "NODE joins the cluster",
            effect: .value("NODE") { $0.injections.nodesUp.append($1) }),
        SimulateOption(
            .synthetic, "d", "node-down", "NODE has left the cluster cleanly",
            effect: .value("NODE") { $0.injections.nodesDown.append($1) }),
        SimulateOption(
            .synthetic, "f", "node-fail", "NODE is lost without warning",
            effect: .value("NODE") { $0.injections.nodesFailed.append($1) }),
        SimulateOption(
            .synthetic, "i", "op-inject", "An operation has ended with this result before planning",
            effect: .value("OPSPEC") { $0.injections.operations.append($1) }),
        SimulateOption(
            .synthetic, "F", "op-fail", "A planned operation ends with this result, which blocks the",
            "actions that depend on it (implies -S)",
            effect: .value("OPSPEC") {
                ($0.processes, $0.simulates) = (true, true)
                $0.failingOperations.append($1)
            }),
        SimulateOption(
            .synthetic, "t", "set-datetime", "The clock shows this ISO 8601 time",
            effect: .value("DATETIME") { $0.date = $1 }),
        SimulateOption(
            .synthetic, "q", "quorum", "The partition is quorate (true) or not (false)",
            effect: .value("QUORUM") { $0.injections.quorum = $1 }),
        SimulateOption(
            .synthetic, "w", "watchdog", "The option have-watchdog has this value (true or false)",
            effect: .value("DEVICE") { $0.injections.watchdog = $1 }),
        SimulateOption(
            .synthetic, "g", "ticket-grant", "This site receives TICKET",
            effect: .value("TICKET") { $0.injections.ticketsGranted.append($1) }),
        SimulateOption(
            .synthetic, "r", "ticket-revoke", "This site loses TICKET",
            effect: .value("TICKET") { $0.injections.ticketsRevoked.append($1) }),
        SimulateOption(
            .synthetic, "b", "ticket-standby", "TICKET goes into standby",
            effect: .value("TICKET") { $0.injections.ticketsStandby.append($1) }),
        SimulateOption(
            .synthetic, "e", "ticket-activate", "TICKET comes out of standby",
            effect: .value("TICKET") { $0.injections.ticketsActivated.append($1) }),
    ]

    private static let artifact: [SimulateOption] = [
        SimulateOption(
            .artifact, "I", "save-input", "The CIB that the scheduler reads, including the events",
            effect: .value("FILE") { $0.saveInput = $1 }),
        SimulateOption(
            .artifact, "O", "save-output", "The CIB at the end of the simulation",
            effect: .value("FILE") { $0.saveOutput = $1 }),
        SimulateOption(
            .artifact, "G", "save-graph", "The plan, as an XML transition graph",
            effect: .value("FILE") { ($0.processes, $0.graphFile) = (true, $1) }),
        SimulateOption(
            .artifact, "D", "save-dotfile", "The plan, as a Graphviz diagram",
            effect: .value("FILE") { ($0.processes, $0.dotFile) = (true, $1) }),
        SimulateOption(
            .artifact, "a", "all-actions", "Make -D also draw the actions that will not run",
            effect: .flag { $0.showsAllActions = true }),
    ]

    private static let source: [SimulateOption] = [
        SimulateOption(
            .source, "L", "live-check", "Start from the running cluster's CIB",
            effect: .flag { $0.source = .live }),
        SimulateOption(
            .source, "x", "xml-file", "Start from a CIB file or a saved scheduler input",
            effect: .value("FILE") { $0.source = .file($1) }),
        SimulateOption(
            .source, "p", "xml-pipe", "Start from the CIB on standard input", effect: .flag { $0.source = .file("-") }),
    ]

    static let application: [SimulateOption] = [
        SimulateOption(
            .application, "$", "version", "Show the version", effect: .flag { $0.showsVersion = true }),
        SimulateOption(
            .application, "V", "verbose", "Ignored (accepted for compatibility)",
            effect: .flag { $0.verbosity += 1 }),
        SimulateOption(
            .application, "Q", "quiet", "Omit the status, the summary and the progress",
            effect: .flag { $0.isQuiet = true }),
    ]
}
