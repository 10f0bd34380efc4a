/// Finds the actions that must complete before a given action of a transition graph can start.
package struct GraphAncestry {
    private var inputs: [TransitionGraph.ActionID: [TransitionGraph.ActionID]] = [:]

    package init(_ graph: TransitionGraph) {
        for synapse in graph.synapses {
            for action in synapse.actions { inputs[action] = synapse.inputs }
        }
    }

    /// Returns whether the action can start without waiting for another one.
    package func isFree(_ action: TransitionGraph.ActionID) -> Bool { inputs[action]?.isEmpty ?? true }

    /// Returns the given actions and all actions that they wait for, directly or indirectly.
    package func everything(before actions: [TransitionGraph.ActionID]) -> Set<TransitionGraph.ActionID> {
        var found = Set(actions)
        var waiting = actions
        while let action = waiting.popLast() {
            for input in inputs[action] ?? [] where found.insert(input).inserted { waiting.append(input) }
        }
        return found
    }
}

extension TransitionGraph {
    /// Adds orderings to the graph. `inputs` maps an action to the additional actions that it must wait for.
    package mutating func addInputs(_ inputs: [ActionID: [ActionID]]) {
        if inputs.isEmpty { return }
        for index in synapses.indices {
            let further = synapses[index].actions.flatMap { inputs[$0] ?? [] }
            synapses[index].inputs += further.filter { !synapses[index].inputs.contains($0) }
        }
    }
}

extension TransitionGraph.Action {
    /// Whether the action is a probe: a one-time monitor that finds out whether a resource is running.
    package var isProbe: Bool {
        kind == .resource && operation == "monitor" && (self["CRM_meta_interval"] ?? "0") == "0"
    }
}
