package import TransitionGraph
package import XMLTree

/// Invariants that every transition graph must satisfy, however unusual the CIB. They do not depend on scheduler
/// internals.
package enum InvariantChecks {
    /// Checks the structure of a transition graph and returns a message for each problem of these kinds:
    ///
    /// - An action waits for an action that does not exist.
    /// - Actions wait for each other in a cycle.
    /// - An action runs on one of the `offline` nodes.
    /// - A resource is started on more than one node.
    package static func violations(_ graph: TransitionGraph, offline: Set<String>) -> [String] {
        missingInputs(graph) + cycles(graph) + actionsOffline(graph, offline) + startedTwice(graph)
    }

    /// Returns the nodes that the CIB unambiguously shows as offline. A node is omitted if another `node_state` has the
    /// same ID or name and does not show it as offline.
    package static func offlineNodes(_ cib: XMLElement) -> Set<String> {
        let names = UnambiguousFacts.nodeNames(cib.child("configuration") ?? XMLElement("configuration"))
        var result: Set<String> = []
        var doubtful: Set<String> = []
        for state in cib.child("status")?.children("node_state") ?? [] {
            let configured = state.id.flatMap { names[$0] }
            let isDown = state["crmd"] == "offline" && state["in_ccm"] == "false" && state["remote_node"] == nil
            if isDown, let configured, state["uname"] == configured {
                result.insert(configured)
            } else {
                doubtful.formUnion([configured, state["uname"]].compactMap { $0 })
            }
        }
        return result.subtracting(doubtful)
    }

    /// Returns the violations of resource safety rules; see ``SafetyChecks``.
    package static func violations(_ graph: TransitionGraph, of cib: XMLElement) -> [String] {
        SafetyChecks(graph, UnambiguousFacts(cib)).violations
    }

    private static func missingInputs(_ graph: TransitionGraph) -> [String] {
        let known = Set(graph.actions.map(\.id))
        return graph.synapses.flatMap { synapse in
            synapse.inputs.filter { !known.contains($0) }.map {
                "synapse \(synapse.id) waits for action \($0), which does not exist"
            }
        }
    }

    private static func cycles(_ graph: TransitionGraph) -> [String] {
        var waiting = graph.synapses
        var done: Set<TransitionGraph.ActionID> = []
        while true {
            let blocked = waiting.filter { !$0.inputs.allSatisfy(done.contains) }
            if blocked.count == waiting.count { break }
            for synapse in waiting where synapse.inputs.allSatisfy(done.contains) { done.formUnion(synapse.actions) }
            waiting = blocked
        }
        return waiting.isEmpty ? [] : ["\(waiting.count) synapses wait for each other"]
    }

    private static func actionsOffline(_ graph: TransitionGraph, _ offline: Set<String>) -> [String] {
        graph.actions.compactMap { action in
            guard action.kind == .resource, let node = action.node, offline.contains(action.routerNode ?? node) else {
                return nil
            }
            return "\(action.operationKey) on \(node), which is offline"
        }
    }

    private static func startedTwice(_ graph: TransitionGraph) -> [String] {
        var nodes: [String: Set<String>] = [:]
        for action in graph.actions where action.kind == .resource && action.operation == "start" {
            guard let resource = action.resource, let node = action.node else { continue }
            nodes[action.internalOperationKey ?? resource.longID ?? resource.id, default: []].insert(node)
        }
        return nodes.filter { $0.value.count > 1 }.keys.sorted().map { "\($0) is started on more than one node" }
    }
}
