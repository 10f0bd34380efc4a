import Basics
import TransitionGraph

extension PlanReader {
    mutating func output(_ graph: TransitionGraph) -> SchedulerOutput {
        let summary = buildSummary()  // Also sets the node of actions that lack one, which the DOT graph shows.
        let drawableGraph = state.input.options.drawsGraph ? picture(of: graph) : DrawableGraph()
        var output = SchedulerOutput(
            placement: placedResources(), graph: graph, summary: summary, scores: shared.scoreLines,
            recheckAt: shared.recheckAt.map { WallTime(seconds: $0) },
            status: state.input.options.reportsStatus ? clusterStatus(of: state, shared) : nil,
            recordedNames: Set(state.resources.elements.flatMap { [$0.id, $0.historyID].compactMap { $0 } }),
            notices: shared.notices + blockedShutdownNotices(), drawableGraph: drawableGraph, ledger: buildLedger())
        output.stalledCount = shared.stalledCount
        output.stranded = strandedResources()
        output.successors = successors()
        output.failureExpiringAfterRecovery = shared.overdueFailures.sorted().first { id in
            graph.actions.contains { $0.endsRole && $0.primitive == id }
        }
        // An unclean node also puts this input in the warning series.
        let hasUncleanNode = state.nodes.indices.contains { placement[$0].flags.contains(.unclean) }
        if hasUncleanNode || !shared.notices.isEmpty { output.series = .warning }
        if shared.notices.contains(where: { $0.severity == .error }) { output.series = .error }
        output.seriesLimit = state.options.seriesLimits[output.series]
        output.unfenceable = plan.unfenceable.map { state.nodes[$0].name }
        return output
    }

    /// Returns a warning for each node whose shutdown has to wait for stops that cannot run.
    private func blockedShutdownNotices() -> [SchedulerNotice] {
        func blocked(_ task: Task) -> [ActionIndex] {
            plan.actions.indices.filter {
                plan.actions[$0].task == task && plan.actions[$0].flags.isDisjoint(with: [.runnable, .optional])
            }
        }
        return blocked(.shutdown).compactMap { shutdown in
            guard let node = plan.actions[shutdown].node else { return nil }
            let resources = blocked(.stop).filter { plan.actions[$0].node == node }.compactMap {
                plan.actions[$0].resource
            }
            let names =
                resources.isEmpty ? "its resources" : resources.map { state.resources[$0].id }.joined(separator: ", ")
            return SchedulerNotice(
                .warning,
                "\(state.nodes[node].name) cannot shut down because stopping \(names) is blocked. For the cause, run: crm status"
            )
        }
    }

    private func placedResources() -> [PlacedResource] {
        var result: [PlacedResource] = []
        func add(_ index: ResourceIndex) {
            let resource = state.resources[index]
            let working = placement[index]
            guard children(of: index).isEmpty else {
                for child in children(of: index) { add(child) }
                return
            }
            result.append(
                PlacedResource(
                    resource: resource.id, node: working.assignedNode.map { state.nodes[$0].name },
                    role: working.nextRole))
        }
        for resource in placement.topLevel { add(resource) }
        return result
    }
}
