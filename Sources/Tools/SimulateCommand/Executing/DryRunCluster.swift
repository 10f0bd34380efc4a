internal import Basics
internal import CIBReading
package import Scheduler
internal import ToolSupport
internal import TransitionGraph

/// A dry run of a cluster: repeatedly runs the scheduler and simulates the transition until there is nothing left to
/// do.
///
/// Every agent returns its expected result. No real cluster is affected.
package struct DryRunCluster: Sendable {
    /// The simulated CIB so far, and the scheduler's other inputs.
    package private(set) var input: SchedulerInput
    /// The nodes that were fenced, in order.
    package private(set) var fenced: [String] = []
    /// The nodes that needed fencing but could not be fenced.
    package private(set) var notFenced: Set<String> = []
    private let unfenceable: Set<String>

    /// The maximum number of scheduler runs, in case the cluster never becomes stable.
    private static let limit = 12

    /// Creates a dry run that starts from `input`.
    ///
    /// - Parameter unfenceable: the nodes that no device can fence, regardless of what the scheduler assumes.
    package init(_ input: SchedulerInput, unfenceable: Set<String> = []) {
        self.input = input
        self.unfenceable = unfenceable
    }

    /// Records the probes of new primitives, as if they had found them on some nodes.
    ///
    /// - Parameter running: For each primitive, the nodes on which it is running.
    package mutating func recordProbes(finding running: [String: [String]]) {
        let plan = schedule(input)
        var run = SimulatedTransition(
            plan.graph, cib: SimulatedCIB(input.cib), recordedNames: plan.recordedNames, failures: [],
            time: input.now.seconds)
        // OCF_SUCCESS and OCF_NOT_RUNNING.
        try? run.probe { resource, node in running[resource].map { $0.contains(node) ? 0 : 7 } }
        input.cib = run.cib.document
    }

    package mutating func runUntilStable() {
        // Every restart backoff ends.
        if !DelayedStarts(in: input.cib).isEmpty { DelayedStarts([]).write(to: &input.cib) }
        for _ in 0..<Self.limit {
            let plan = schedule(input)
            notFenced.formUnion(plan.unfenceable)
            for action in plan.graph.actions where action.operation == "stonith" {
                if let node = action.node, unfenceable.contains(node) { notFenced.insert(node) }
            }
            var run = SimulatedTransition(
                plan.graph, cib: SimulatedCIB(input.cib), recordedNames: plan.recordedNames, failures: [],
                time: input.now.seconds)
            run.unfenceable = unfenceable
            var silence = ToolOutput(.none, isQuiet: true)
            // Ignore the error: a node that is not in the CIB plays no part.
            _ = try? run.execute(&silence)
            input.cib = run.cib.document
            fenced += run.fenced
            if run.executedActionCount == 0 { return }
        }
    }
}
