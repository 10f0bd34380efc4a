internal import Agents
internal import CIBReading
internal import TransitionGraph
internal import XMLTree

// Orders the stops that the constraints do not: those of deleted resources, and those that end a `Doubt`. These orderings
// relate only actions that are planned anyway, so they restart nothing.

extension TransitionGraph {
    private typealias Ordering = (first: ActionID, then: ActionID)

    /// Stops and demotes deleted resources in the order that the configuration had for them.
    mutating func orderDeletions(_ state: ClusterState, _ plan: ActionPlan) {
        guard !state.deleted.isEmpty else { return }
        let deleted = actions.filter { action in
            action.kind == .resource && action.endsRole
                && plan.actions[ActionIndex(action.id)].resource.map { state.resources[$0].isDeleted } == true
        }
        addInputsUnlessCircular(orderings(of: deleted, by: state.deleted.order))
    }

    /// Makes whatever could start a resource wait for the stops that end its doubts. If such a stop cannot run, those
    /// actions are removed.
    mutating func orderCleanupStops(_ state: ClusterState, _ plan: ActionPlan) {
        if state.doubts.isEmpty { return }
        let operations = Dictionary(grouping: actions.filter { $0.kind == .resource }, by: \.primitive)
        var (required, preferred, forbidden) = ([Ordering](), [Ordering](), Set<ActionID>())
        for doubt in state.doubts {
            let (resource, node) = (state.resources[doubt.resource], state.nodes[doubt.node].name)
            let isAnonymous = state.placementUnit(of: doubt.resource) != doubt.resource
            let related = operations[baseName(resource.id), default: []].filter {
                isAnonymous || plan.actions[ActionIndex($0.id)].resource == doubt.resource
            }
            let later = related.filter { action in
                ["start", "migrate_to", "migrate_from"].contains(action.operation)
                    && (!isAnonymous || action.node == node)
                    || action.operation == "promote"
                    || ["monitor", "delete"].contains(action.operation) && !action.isProbe && action.node == node
            }
            guard let stop = related.first(where: { $0.isCleanupStop && $0.node == node }) else {
                forbidden.formUnion(later.filter { $0.operation != "monitor" }.map(\.id))
                continue
            }
            required += later.map { (stop.id, $0.id) }
            // The source of a failed migration may continue to send the resource until it is stopped.
            let earlier = related.filter { action in
                action.isProbe
                    || !isAnonymous && action.operation == "stop" && action.node != node
                        && (!action.isCleanupStop || doubt.isImplied)
            }
            preferred += earlier.map { ($0.id, stop.id) }
        }
        addInputs(Dictionary(grouping: required, by: \.then).mapValues { $0.map(\.first) })
        remove(forbidden)
        let order = state.configuredStopOrder
        let present = Set(actions.map(\.id))
        preferred = preferred.filter { present.contains($0.first) && present.contains($0.then) }
        addInputsUnlessCircular(preferred + orderings(of: actions.filter(\.isCleanupStop), by: order))
    }

    /// Removes the stops and demotions of whatever a copy that cannot be stopped needs on its node.
    mutating func keepDependenciesOfUnstoppableCopies(_ state: ClusterState) {
        if state.unstoppable.isEmpty { return }
        let orders = [state.configuredStopOrder, state.deleted.order]
        for (index, node) in state.unstoppable {
            let id = baseName(state.resources[index].id)
            let needed = Set(orders.flatMap { $0.steps(after: .init(id, "stop"), upTo: []) })
            let harmful = actions.filter { action in
                action.kind == .resource && action.endsRole && action.node == state.nodes[node].name
                    && action.primitive != id && needed.contains(.init(action.primitive ?? "", action.operation))
            }
            remove(Set(harmful.map(\.id)))
        }
    }

    /// Removes actions, and all that wait for them.
    private mutating func remove(_ forbidden: Set<ActionID>) {
        let blocked = synapses.indices.filter { !forbidden.isDisjoint(with: synapses[$0].actions) }
        removeSynapses(stalledSynapses(unreachable: Set(blocked)))
    }

    /// Returns how some stops and demotions are ordered with each other, and with all other ones in the graph.
    private func orderings(of subjects: [Action], by order: StopOrder) -> [Ordering] {
        func step(_ action: Action) -> StopOrder.Step { .init(action.primitive ?? "", action.operation) }
        let planned = Dictionary(grouping: actions.filter { $0.kind == .resource && $0.endsRole }, by: step)
        let own = Dictionary(grouping: subjects, by: step)
        // The constraints order the others among themselves, so the search ends at a step that has only subjects.
        let ends = Set(own.keys.filter { own[$0]?.count == planned[$0]?.count })
        return subjects.flatMap { subject -> [Ordering] in
            func others(_ steps: [StopOrder.Step]) -> [ActionID] {
                steps.flatMap { planned[$0] ?? [] }.filter { $0.primitive != subject.primitive }.map(\.id)
            }
            return others(order.steps(before: step(subject), upTo: ends)).map { ($0, subject.id) }
                + others(order.steps(after: step(subject), upTo: ends)).map { (subject.id, $0) }
        }
    }
}

extension ClusterState {
    fileprivate var configuredStopOrder: StopOrder {
        StopOrder(configuration: input.cib.child("configuration") ?? XMLElement("configuration"))
    }
}
