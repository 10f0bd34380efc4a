internal import ToolSupport

extension SimulateOption {
    /// The help text of `crm_simulate`.
    static let description = ToolDescription(
        name: "crm_simulate", summary: "crm_simulate - Predict what the cluster would do, without touching it",
        groups: Group.allCases.filter { $0 != .application }.map { group in
            ToolDescription.Group(
                name: group.rawValue, title: group.title + ":", help: group.help,
                options: all.filter { $0.group == group }.map(\.shown))
        }, ownOptions: application.map(\.shown), epilogue: closing)

    private static let closing = """
        Write OPSPEC as RESOURCE_OPERATION_INTERVAL@NODE=STATUS. INTERVAL is in
        milliseconds, and is 0 unless the operation recurs. STATUS is the exit status
        of the agent, such as 1 (error) or 7 (not running).

        Examples:
          What happens if node1 crashes?
            crm_simulate -LS -f node1
          What if the 10-second monitor of web fails on node1, and so does the stop?
            crm_simulate -LS -i web_monitor_10000@node1=1 -F web_stop_0@node1=1 -O next.xml
          What does the cluster do after that?
            crm_simulate -S -x next.xml
        """
}

extension SimulateOption {
    fileprivate var shown: ToolDescription.Option {
        ToolDescription.Option(letter, name, help, value: valueName)
    }
}

extension SimulateOption.Group {
    /// The description of `--help-NAME` in the main help.
    fileprivate var help: String {
        switch self {
        case .output: "List the options for the output"
        case .operations: "List the options for what to compute and show"
        case .synthetic: "List the events that can be simulated"
        case .artifact: "List the options that save files"
        case .source: "List the options that select the CIB"
        case .application: ""
        }
    }
}
