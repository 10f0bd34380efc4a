/// Finds the actions that must complete before a given action of a transition graph can start.
package struct GraphAncestry {
    fileprivate var inputs: [TransitionGraph.ActionID: [TransitionGraph.ActionID]] = [:]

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

    /// Adds orderings one by one, and leaves out each that would make an action wait for itself.
    package mutating func addInputsUnlessCircular(_ orderings: [(first: ActionID, then: ActionID)]) {
        if orderings.isEmpty { return }
        var all = self
        all.addInputs(Dictionary(grouping: orderings, by: \.then).mapValues { Set($0.map(\.first)).sorted() })
        if all.stalledSynapses().isEmpty { return self = all }
        var (ancestry, added) = (GraphAncestry(self), [ActionID: [ActionID]]())
        for (first, then) in orderings where !ancestry.everything(before: [first]).contains(then) {
            ancestry.inputs[then, default: []].append(first)
            added[then, default: []].append(first)
        }
        addInputs(added.mapValues { Set($0).sorted() })
    }
}

extension TransitionGraph.Action {
    /// The meta-attribute of a stop on a node where the resource is not known to run.
    package static let cleanupMark = "cleanup"

    package var isCleanupStop: Bool { self["CRM_meta_" + Self.cleanupMark] != nil }

    /// Whether the action is a probe: a one-time monitor that finds out whether a resource is running.
    package var isProbe: Bool {
        kind == .resource && operation == "monitor" && (self["CRM_meta_interval"] ?? "0") == "0"
    }
}
