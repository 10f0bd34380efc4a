internal import Basics
internal import Scheduler
internal import TransitionGraph
package import XMLTree

/// Runs the scheduler on a CIB, checks the graph's invariants, and simulates transitions until the cluster is idle.
package enum FuzzedSchedule {
    /// The cluster must converge within this number of scheduler runs.
    private static let runLimit = 6

    /// Runs the scheduler on a CIB and returns a message for each violated invariant. It also counts as a violation if
    /// the simulated cluster never becomes idle and there is no known reason for that.
    package static func violations(of cib: XMLElement, seed: UInt64 = 0) -> [String] {
        evaluate(cib, seed: seed).violations
    }

    /// Runs the scheduler on a CIB and checks the result.
    ///
    /// - Returns: `violations` has a message for each violated invariant. `exception` is the name of the known reason
    ///   why the cluster never becomes idle, or `nil` if none applies.
    static func evaluate(_ cib: XMLElement, seed: UInt64 = 0) -> (violations: [String], exception: String?) {
        let output = schedule(cib, options(seed))
        let offline = InvariantChecks.offlineNodes(cib)
        var result = InvariantChecks.violations(output.graph, offline: offline)
        result += InvariantChecks.violations(output.graph, of: cib)
        guard let pendingWork = pendingWork(in: cib) else { return (result, nil) }
        if pendingWork.reason == nil { result.append(pendingWork.text) }
        return (result, pendingWork.reason?.rawValue)
    }

    /// Returns scheduler options that enable a different set of optional outputs (scores, explanations and so on) for
    /// each seed, so that the code that produces them is fuzzed too.
    private static func options(_ seed: UInt64) -> SchedulerOptions {
        func has(_ bit: UInt64) -> Bool { seed >> bit & 1 == 1 }
        return SchedulerOptions(
            explains: has(1) && has(2), collectsScores: has(2), collectsUtilization: has(3), reportsStatus: has(1),
            reportsDetails: has(2), drawsGraph: has(3), isSanitized: has(1))
    }

    private static func schedule(_ cib: XMLElement, _ options: SchedulerOptions) -> SchedulerOutput {
        Scheduler.schedule(
            SchedulerInput(cib: cib, now: WallTime(seconds: CIBGenerator.now), options: options))
    }

    /// Runs the scheduler, simulates the resulting transition, and repeats with the updated CIB, up to `runs` times.
    /// The closure is called with the input and output of each scheduler run, and returns `false` to stop early.
    static func follow(_ cib: XMLElement, runs: Int, _ goOn: (XMLElement, SchedulerOutput) -> Bool) {
        // This is later than any event recorded in the CIBs, but not later than the scheduler's current time.
        let begin = WallTime(seconds: CIBGenerator.now - 9)
        var cluster = IdealCluster(StatusRepair.start(from: cib), at: begin)
        for _ in 1...runs {
            let output = schedule(cluster.cib, SchedulerOptions())
            guard goOn(cluster.cib, output) else { return }
            cluster.carryOut(output.graph)
        }
    }

    /// Returns the actions that are still scheduled after several successful transitions, or `nil` if the cluster
    /// converges.
    private static func pendingWork(in cib: XMLElement) -> PendingWork? {
        var runs: [NonConvergence.Run] = []
        var latest = cib
        follow(cib, runs: runLimit + 1) { document, output in
            latest = document
            runs.append(
                NonConvergence.Run(
                    graph: output.graph, summary: output.summary.lines, hasStalled: output.stalledCount > 0))
            return !output.graph.isIdle
        }
        guard let last = runs.last, !last.graph.isIdle else { return nil }
        let actions = last.graph.actions.filter { $0.kind != .pseudo }.prefix(4)
            .map { "\($0.operationKey) on \($0.node ?? "")" }
        return PendingWork(
            reason: NonConvergence(latest, runs: runs.suffix(4)) { managedResources(latest) },
            text: "does not settle: run \(runLimit + 1) plans \(actions.joined(separator: ", "))")
    }
}

extension FuzzedSchedule {
    private static func managedResources(_ cib: XMLElement) -> Set<String> {
        let resources = schedule(cib, SchedulerOptions(explains: true)).ledger?.resources ?? []
        return Set(resources.filter { $0.state.contains(.managed) }.flatMap { [$0.id, $0.configurationID] })
    }
}

private struct PendingWork {
    var reason: NonConvergence?
    var text: String
}

extension TransitionGraph {
    /// Whether the graph has nothing to execute, meaning that it has only pseudo-actions. An idle cluster's graph need
    /// not be empty. For example, it has `load_stopped_…` whenever utilization is used, and `maintenance_nodes` until
    /// the simulated executors have been notified.
    var isIdle: Bool { actions.allSatisfy { $0.kind == .pseudo } }
}
