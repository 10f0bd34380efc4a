internal import ToolReports

extension SimulateOption {
    /// The help text of `crm_simulate`.
    static let description = ToolDescription(
        name: "crm_simulate", summary: "crm_simulate - simulate a Pacemaker cluster's response to events",
        groups: Group.allCases.filter { $0 != .application }.map { group in
            ToolDescription.Group(
                name: group.rawValue, title: group.title + ":", help: group.help,
                options: all.filter { $0.group == group }.map(\.shown))
        }, ownOptions: application.map(\.shown), epilogue: closing)

    private static let closing = """
        Operation Specification:

        The OPSPEC in any command line option is of the form
        ${resource}_${task}_${interval_in_ms}@${node}=${rc}
        (memcached_monitor_20000@bart.example.com=7, for example).
        ${rc} is an OCF return code.  For more information on these
        return codes, refer to https://clusterlabs.org/pacemaker/doc/2.1/Pacemaker_Administration/html/agents.html#ocf-return-codes

        Examples:

        Pretend a recurring monitor action found memcached stopped on node
        fred.example.com and, during recovery, that the memcached stop
        action failed:

        \tcrm_simulate -LS --op-inject memcached:0_monitor_20000@bart.example.com=7 --op-fail memcached:0_stop_0@fred.example.com=1 --save-output /tmp/memcached-test.xml

        Now see what the reaction to the stop failed would be:

        \tcrm_simulate -S --xml-file /tmp/memcached-test.xml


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
        case .output: "Show output help"
        case .operations: "Show operations options"
        case .synthetic: "Show synthetic cluster event options"
        case .artifact: "Show artifact options"
        case .source: "Show data source options"
        case .application: ""
        }
    }
}
