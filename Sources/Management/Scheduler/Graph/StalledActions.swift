import TransitionGraph

// An action can wait forever if orderings form a loop, if it depends on an unrunnable action, or if it is routed
// through a dead host (in maintenance mode a guest node is assumed to be up even if its host is down). The transition
// would then never finish, so such actions are removed with a warning.

extension PlanReader {
    /// Removes the actions that can never run from the graph, and adds a warning. With
    /// `SchedulerOptions.matchesPacemaker`, those actions stay in the graph instead, and the missing actions that they
    /// wait for are listed in `TransitionGraph.absentActions`.
    mutating func handleStalledActions(_ graph: inout TransitionGraph) {
        let unreachable = state.input.options.matchesPacemaker ? [] : graph.synapses(routedThrough: offlineRouterNodes)
        let stalled = graph.stalledSynapses(unreachable: unreachable)
        if stalled.isEmpty { return }
        shared.stalledCount = stalled.count
        if state.input.options.matchesPacemaker {
            var absent: Set<TransitionGraph.ActionID> = []
            let known = Set(graph.actions.map(\.id))
            for synapse in graph.synapses { absent.formUnion(synapse.inputs.filter { !known.contains($0) }) }
            graph.absentActions = absent.sorted().map { graphAction(ActionIndex($0.rawValue - 1)) }
            return
        }
        for obstacle in graph.obstacles(of: stalled, unreachable: unreachable).prefix(Self.reportedObstacles) {
            shared.warn(sentence(for: obstacle))
        }
        graph.removeSynapses(stalled)
    }

    /// The names of the offline cluster nodes. Actions for a guest or remote node cannot be routed through them. The
    /// set is empty if the cluster has no guest or remote nodes.
    private var offlineRouterNodes: Set<String> {
        guard state.hasRemoteNodes else { return [] }
        return Set(
            state.nodeOrder.filter { !placement[$0].flags.contains(.online) && !state.nodes[$0].isRemoteKind }
                .map { state.nodes[$0].name })
    }

    /// The maximum number of warnings about actions that can never run. More would not help with diagnosis.
    private static let reportedObstacles = 5

    private func sentence(for obstacle: TransitionGraph.Obstacle) -> String {
        switch obstacle {
        case .cycle(let ids) where ids.count == 1:
            "Skipping \(described(ids[0])) because it would have to wait for itself. Check the ordering constraints"
        case .cycle(let ids):
            "The ordering constraints form a loop: \(ids.map(described).joined(separator: ", which waits for ")), "
                + "which waits for the first. Skipping these actions and all that depend on them"
        case .absent(let input, let action):
            "Skipping \(described(action)) because it waits for \(described(input)), which cannot run"
        case .unreachable(let action):
            "Skipping \(described(action)) because the cluster node that it would be routed through is down"
        }
    }

    /// Describes an action, as in `web_start_0 on node1`.
    private func described(_ id: TransitionGraph.ActionID) -> String {
        let index = ActionIndex(id.rawValue - 1)
        return keyText(index) + (plan.actions[index].node.map { " on \(state.nodes[$0].name)" } ?? "")
    }
}
