package import Basics
package import TransitionGraph
package import XMLTree

/// The result of a scheduler run.
package struct SchedulerOutput: Sendable {
    /// The assigned node and role of every resource instance, in configuration order.
    package var placement: [PlacedResource]
    /// The actions that move each resource to its assigned node and role.
    package var graph: TransitionGraph
    /// A human-readable summary of the changes.
    package var summary: TransitionSummary
    /// Each resource's score on each node and the nodes' remaining capacities, in the order they were computed. Empty
    /// unless `collectsScores` or `collectsUtilization` is set.
    package var scores: [ReportEntry]
    /// The earliest time at which a rule, failure timeout or shutdown lock may change the result, or `nil` if there is
    /// none.
    package var recheckAt: WallTime?
    /// The cluster status before any decisions, or `nil` unless `SchedulerOptions.reportsStatus` is set.
    package var status: ClusterStatus?
    /// Every `lrm_resource` ID that belongs to a known resource. For an anonymous clone instance, this can be both
    /// `web:1` and `web`.
    package var recordedNames: Set<String>
    /// Configuration problems that did not prevent the rest from being scheduled.
    package var notices: [SchedulerNotice]
    /// The file series (`pe-input`, `pe-warn` or `pe-error`) in which to save the scheduler input. `seriesLimit` is how
    /// many files to keep in that series. A negative limit means all files, and `nil` means that no limit is
    /// configured.
    package var series = SchedulerInputSeries.ordinary
    package var seriesLimit: Int?
    /// The names of unclean nodes that cannot be fenced.
    package var unfenceable: [String] = []
    /// The number of actions omitted from the graph because they could never run.
    package var stalledCount = 0
    /// The resources that have no node left because of their failures. This does not affect `graph`.
    package var stranded: [StrandedResource] = []
    /// By resource, the node that should take over a virtual IP address if that has a lease.
    package var successors: [String: String] = [:]
    /// A resource whose failure expires as soon as `graph` has recovered it, which only another run can notice.
    var failureExpiringAfterRecovery: String?

    /// All actions that were considered, including those that will not be executed, for drawing. It is empty unless
    /// `SchedulerOptions.drawsGraph` is set.
    package var drawableGraph: DrawableGraph
    /// The reasons for every decision, or `nil` unless `SchedulerOptions.explains` is set.
    package var ledger: Ledger?

    /// The instances that are to stay promoted, but that the graph leaves demoted, as when a mandatory order ties their
    /// demotion to the stop of a resource that restarts. The next scheduler run promotes them. `summary` omits the
    /// demotion, as Pacemaker's does.
    package var leftDemoted: [PlacedResource] {
        var instances: Set<[String?]> = []
        for action in graph.actions where action.operation == "demote" {
            instances.insert([action.resource?.longID ?? action.resource?.id, action.node])
        }
        if instances.isEmpty { return [] }
        for action in graph.actions where action.operation == "promote" {
            instances.remove([action.resource?.longID ?? action.resource?.id, action.node])
        }
        return placement.filter { $0.role == .promoted && instances.contains([$0.resource, $0.node]) }
    }
}

/// A resource instance and its assigned node.
package struct PlacedResource: Sendable, Equatable {
    /// The resource ID, such as `web`. Instances of clones include their number (`web:0`).
    package var resource: String
    /// The name of the assigned node, or `nil` if the resource cannot or must not run.
    package var node: String?
    package var role: Role
}

/// The current or target role of a resource.
///
/// - Source: Pacemaker Explained, "Roles". The legacy names Slave and Master are read as unpromoted and promoted.
package enum Role: UInt8, Sendable, Comparable, CaseIterable, CustomStringConvertible {
    case unknown = 0
    case stopped = 1
    case started = 2
    case unpromoted = 3
    case promoted = 4

    package static func < (left: Role, right: Role) -> Bool { left.rawValue < right.rawValue }

    /// The name used in the CIB and by Pacemaker's tools.
    package var description: String {
        switch self {
        case .unknown: "Unknown"
        case .stopped: "Stopped"
        case .started: "Started"
        case .unpromoted: "Unpromoted"
        case .promoted: "Promoted"
        }
    }
}

/// The lines that `crm_simulate` prints under "Transition Summary:".
package struct TransitionSummary: Sendable, Equatable {
    /// The summary lines without the leading `  * `. Empty if the transition changes nothing.
    package var lines: [String] = []
    /// The summary as XML, with one `node_action` or `rsc_action` element per line.
    package var elements: [XMLElement] = []

    /// The lines as `crm_simulate` prints them, each with its bullet and a final newline.
    package var text: String { lines.map { "  * \($0)\n" }.joined() }
}

/// A configuration error or warning found by the scheduler.
package struct SchedulerNotice: Sendable, Equatable {
    package enum Severity: Sendable { case error, warning }
    package var severity: Severity
    package var message: String

    package init(_ severity: Severity, _ message: String) {
        self.severity = severity
        self.message = message
    }
}

extension ComputedSchedule {
    /// Prepares an output for the controller. While resources are stranded, this runs the scheduler again; see `RetryTrial`.
    package init(_ output: SchedulerOutput, for input: SchedulerInput) {
        self.init(
            graph: output.graph, recheckAt: output.recheckAt, summary: output.summary.lines,
            warnings: output.notices.map { ($0.severity == .error ? "error: " : "") + $0.message })
        stranded = RetryTrial(input: input, output: output).harmlessRetries()
        successors = output.successors
        reasonForAnotherRun =
            output.leftDemoted.first.map { "\($0.resource) must be promoted again" }
            ?? output.failureExpiringAfterRecovery.map { "the failure of \($0) has expired" }
    }
}
