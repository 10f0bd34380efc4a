import TransitionGraph

/// The planned actions and their orderings, in a form suitable for drawing. Unlike the transition graph, it includes
/// actions that will not be executed.
package struct DrawableGraph: Sendable {
    package struct Action: Sendable {
        package var name: String
        package var isInGraph: Bool
        package var isPseudo: Bool
        package var isOptional: Bool
        package var isManaged: Bool
    }

    package struct Edge: Sendable {
        package var first: Int
        package var then: Int
        /// Whether the edge is in the transition graph, as opposed to having been found unnecessary.
        package var isGraphed: Bool
        package var isDrawn: Bool
    }

    package var actions: [Action] = []
    package var edges: [Edge] = []
}

extension PlanReader {
    func picture(of graph: TransitionGraph) -> DrawableGraph {
        var result = DrawableGraph()
        var positions: [ActionIndex: Int] = [:]
        for index in plan.actions.indices.reversed() {
            let action = plan.actions[index]
            positions[index] = result.actions.count
            result.actions.append(
                DrawableGraph.Action(
                    name: drawableName(index), isInGraph: action.flags.contains(.inGraph),
                    isPseudo: action.flags.contains(.pseudo), isOptional: action.flags.contains(.optional),
                    isManaged: action.resource.map { placement[$0].isManaged } ?? true))
        }
        func isShown(_ action: DrawableGraph.Action) -> Bool {
            action.isInGraph || (action.isManaged && !action.isOptional)
        }
        let inputs = Dictionary(graph.synapses.map { ($0.actions[0], $0.inputs) }) { first, _ in first }
        for index in plan.actions.indices.reversed() {
            // The orderings that `addSafetyOrderings` added are in the graph, but not in the plan.
            var added = Set(inputs[graphID(index)] ?? [])
            var next = plan.firstEdge(before: index)
            while let edge = next {
                next = plan.nextBefore(edge)
                let link = plan.edges[edge]
                guard let first = positions[link.first], let then = positions[index] else { continue }
                if link.isGraphed { added.remove(graphID(link.first)) }
                if !link.isGraphed, link.relation.isEmpty { continue }
                let isDrawn =
                    link.isGraphed
                    || (isShown(result.actions[first]) && isShown(result.actions[then])
                        && link.relation != .ifSameNodeOrTarget)
                result.edges.append(
                    DrawableGraph.Edge(first: first, then: then, isGraphed: link.isGraphed, isDrawn: isDrawn))
            }
            for input in added.sorted() {
                guard let first = positions[ActionIndex(input)], let then = positions[index] else {
                    continue
                }
                result.edges.append(DrawableGraph.Edge(first: first, then: then, isGraphed: true, isDrawn: true))
            }
        }
        return result
    }

    private func drawableName(_ index: ActionIndex) -> String {
        let action = plan.actions[index]
        let host = action.node.map { state.nodes[$0].name } ?? (action.flags.contains(.pseudo) ? nil : "<none>")
        let suffix = host.map { " " + $0 } ?? ""
        let prefix = action.task == .cancel ? "Cancel " : ""
        if let resource = action.resource {
            if let history = state.resources[resource].historyID {
                if action.task == .notify || action.task == .notified,
                    let kind = action.metaValue("notify_key_type"),
                    let operation = action.metaValue("notify_key_operation")
                {
                    return "\(history)_\(kind)_notify_\(operation)_0" + suffix
                }
                var key = action.key
                if action.task == .cancel, let cancelled = action.cancelledTask { key.task = cancelled }
                return prefix + keyText(history, key) + suffix
            }
            return prefix + keyText(index) + suffix
        }
        if action.task == .fence { return "stonith '\(action.metaValue("stonith_action") ?? "")'\(suffix)" }
        return host == nil ? keyText(index) : shared.name(of: action.task) + suffix
    }
}
