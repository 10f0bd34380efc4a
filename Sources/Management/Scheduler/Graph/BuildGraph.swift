import Basics
import TransitionGraph
import XMLTree

extension PlanReader {
    mutating func buildGraph() -> TransitionGraph {
        var graph = TransitionGraph()
        graph.settings = graphSettings()
        graph.actions.reserveCapacity(plan.selected.count)
        graph.synapses.reserveCapacity(plan.selected.count)
        for action in plan.selected {
            graph.synapses.append(synapse(action, number: graph.synapses.count))
            graph.actions.append(graphAction(action))
        }
        handleStalledActions(&graph)
        return graph
    }

    private func synapse(_ action: ActionIndex, number: Int) -> TransitionGraph.Synapse {
        let priority = plan.actions[action].resource.map { placement[$0].priority } ?? .zero
        var inputs: [TransitionGraph.ActionID] = []
        var next = plan.firstEdge(before: action)
        while let edge = next {
            next = plan.nextBefore(edge)
            if plan.edges[edge].isGraphed { inputs.append(graphID(plan.edges[edge].first)) }
        }
        return TransitionGraph.Synapse(
            id: number, priority: Int(max(priority, plan.actions[action].priority).value), actions: [graphID(action)],
            inputs: inputs)
    }

    private func graphSettings() -> [XMLElement.Attribute] {
        var settings: [XMLElement.Attribute] = [
            .init("cluster-delay", state.options.clusterDelay), .init("fencing-timeout", state.options.fencingTimeout),
            .init("failed-stop-offset", "INFINITY"),
            .init("failed-start-offset", state.options.startFailureIsFatal ? "INFINITY" : "1"),
            .init("batch-limit", state.options.batchLimit),
            .init("transition_id", String(state.input.options.transitionID)),
        ]
        if let limit = state.options.migrationLimit { settings.append(.init("migration-limit", limit)) }
        if let recheck = shared.recheckAt { settings.append(.init("recheck-by", String(recheck))) }
        return settings
    }

    func graphID(_ action: ActionIndex) -> TransitionGraph.ActionID { TransitionGraph.ActionID(action.int + 1) }
}

extension ActionIndex {
    /// The inverse of `PlanReader.graphID`.
    init(_ id: TransitionGraph.ActionID) { self.init(id.rawValue - 1) }
}
