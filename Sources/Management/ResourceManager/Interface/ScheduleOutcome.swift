package import ClusterTypes
package import Scheduler
package import TransitionGraph

/// The result of a scheduler run.
package enum ScheduleOutcome: Sendable, Equatable {
    case computed(ComputedSchedule)
    /// The scheduler rejected the CIB, crashed or timed out, as the text describes.
    case failed(String)
}

/// The parts of the scheduler's output that the controller needs.
package struct ComputedSchedule: Sendable, Equatable {
    package var graph: TransitionGraph
    /// When the scheduler must run again because a failure expires or a time-based rule changes; `nil` if neither will
    /// happen.
    package var recheckAt: WallTime?
    /// Log lines that describe the planned changes to each resource.
    package var summary: [String]
    /// Warnings about the configuration.
    package var warnings: [String]
    /// The resources that have no node left because of their failures.
    package var stranded: [StrandedResource] = []

    package init(graph: TransitionGraph, recheckAt: WallTime? = nil, summary: [String] = [], warnings: [String] = []) {
        self.graph = graph
        self.recheckAt = recheckAt
        self.summary = summary
        self.warnings = warnings
    }

    package init(_ output: SchedulerOutput) {
        self.init(
            graph: output.graph, recheckAt: output.recheckAt, summary: output.summary.lines,
            warnings: output.notices.map { ($0.severity == .error ? "error: " : "") + $0.message })
        stranded = output.stranded
    }
}
