import ClusterTypes
import TransitionGraph

extension PlanReader {
    mutating func output(_ graph: TransitionGraph) -> SchedulerOutput {
        let summary = buildSummary()  // Also sets the node of actions that lack one, which the DOT graph shows.
        let drawableGraph = state.input.options.drawsGraph ? picture(of: graph) : DrawableGraph()
        var output = SchedulerOutput(
            placement: placedResources(), graph: graph, summary: summary, scores: notes.scoreLines,
            recheckAt: notes.recheckAt.map { WallTime(seconds: $0) }, notices: notes.notices,
            status: state.input.options.reportsStatus ? clusterStatus(of: state, notes) : nil,
            recordedNames: Set(state.resources.elements.flatMap { [$0.id, $0.historyID].compactMap { $0 } }),
            drawableGraph: drawableGraph, ledger: buildLedger())
        output.stalledCount = notes.stalledCount
        // An unclean node also puts this input in the warning series.
        let hasUncleanNode = state.nodes.indices.contains { placement[$0].flags.contains(.unclean) }
        if hasUncleanNode || !notes.notices.isEmpty { output.series = .warning }
        if notes.notices.contains(where: { $0.severity == .error }) { output.series = .error }
        output.seriesLimit = state.options.seriesLimits[output.series]
        output.unfenceable = plan.unfenceable.map { state.nodes[$0].name }
        return output
    }

    private func placedResources() -> [PlacedResource] {
        var result: [PlacedResource] = []
        func add(_ index: ResourceIndex) {
            let resource = state.resources[index]
            let standing = placement[index]
            guard children(of: index).isEmpty else {
                for child in children(of: index) { add(child) }
                return
            }
            result.append(
                PlacedResource(
                    resource: resource.id, node: standing.assignedNode.map { state.nodes[$0].name },
                    role: standing.nextRole))
        }
        for resource in placement.topLevel { add(resource) }
        return result
    }
}
