package import Basics
package import XMLTree

/// The complete input of a scheduler run. The same input always gives the same output.
package struct SchedulerInput: Sendable {
    /// The `cib` element, including `configuration` and `status`.
    package var cib: XMLElement
    /// The time at which rules and failure timeouts are evaluated.
    package var now: WallTime
    /// The local time zone in seconds east of UTC, used for rules and for times without a zone. The default is 0.
    package var utcOffset: Int64 = 0
    package var options: SchedulerOptions

    package init(cib: XMLElement, now: WallTime, options: SchedulerOptions = SchedulerOptions()) {
        self.cib = cib
        self.now = now
        self.options = options
    }

    package init(cib: XMLElement, at clock: CivilClock, options: SchedulerOptions = SchedulerOptions()) {
        self.init(cib: cib, now: clock.now, options: options)
        utcOffset = clock.offset
    }
}

/// Scheduler options that do not come from the CIB.
package struct SchedulerOptions: Sendable, Equatable {
    /// The graph's `transition_id`.
    package var transitionID: Int
    /// Whether to record the reasons for every decision in `SchedulerOutput.ledger`.
    package var explains: Bool
    /// Whether to list each resource's node scores in `SchedulerOutput.scores`. This is off by default, because
    /// formatting the list costs more than placement itself.
    package var collectsScores: Bool

    /// Whether to add node capacities and resource utilization to `SchedulerOutput.scores`.
    package var collectsUtilization: Bool

    /// Whether to report the current cluster status in `SchedulerOutput.status`.
    package var reportsStatus: Bool

    /// Whether the reported `ClusterStatus` also includes node attributes, operation history, tickets, bans, tags and
    /// agents.
    package var reportsDetails: Bool

    /// Whether to fill in `SchedulerOutput.drawableGraph`, which is used for Graphviz DOT output.
    package var drawsGraph: Bool

    /// Whether the CIB's secrets were masked, as is common for simulations. If so, changed parameters are detected with
    /// `op-secure-digest`, which excludes private parameters.
    package var isSanitized: Bool

    /// Whether to reproduce Pacemaker's behavior even where it prevents progress, for comparison tests (see
    /// docs/reference/differences.md). If true, actions that can never run stay in the graph, stale history can hide
    /// current history, and actions on remote nodes can be routed through cluster nodes that are down.
    package var matchesPacemaker = false

    package init(
        transitionID: Int = 1, explains: Bool = false, collectsScores: Bool = false,
        collectsUtilization: Bool = false, reportsStatus: Bool = false, reportsDetails: Bool = false,
        drawsGraph: Bool = false, isSanitized: Bool = false
    ) {
        self.isSanitized = isSanitized
        self.drawsGraph = drawsGraph
        self.transitionID = transitionID
        self.explains = explains
        self.collectsScores = collectsScores
        self.collectsUtilization = collectsUtilization
        self.reportsStatus = reportsStatus
        self.reportsDetails = reportsDetails
    }
}
