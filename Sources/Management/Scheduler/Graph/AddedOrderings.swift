internal import Agents
internal import CIBReading
package import TransitionGraph
internal import XMLTree

/// The scheduler's last phase: makes actions wait for the probes and stops whose results could make them unnecessary
/// or unsafe.
///
/// Pacemaker has none of these orderings, so `SchedulerOptions.matchesPacemaker` skips this phase.
func addSafetyOrderings(to graph: TransitionGraph, _ state: ClusterState, _ plan: ActionPlan) -> TransitionGraph {
    if state.input.options.matchesPacemaker { return graph }
    var graph = graph
    graph.orderCleanupStops(state, plan)
    graph.orderDeletions(state, plan)
    graph.keepDependenciesOfUnstoppableCopies(state)
    graph.orderActionsAfterVerification(state, plan)
    graph.orderStartsAfterDeletions(state, plan)
    graph.orderRestartsAfterProbes()
    graph.orderPromotionsAfterProbes()
    graph.markResourcesLeftDown(state, plan)
    return graph
}

extension TransitionGraph {
    private struct Place: Hashable {
        var resource: String
        var node: String?
    }

    /// Marks the probes of `UnverifiedHistory`, and makes all other operations on related resources wait for them.
    ///
    /// A resource may seem to be active on two nodes, for example, although one copy was stopped while its node's
    /// daemon was down. Nothing must be restarted for that. The probes of a node's clones also precede all stops there,
    /// because they may restore the promotion scores and attributes on which other resources depend.
    fileprivate mutating func orderActionsAfterVerification(_ state: ClusterState, _ plan: ActionPlan) {
        var verifications: [(action: Action, resource: Resource, isActive: Bool)] = []
        for (index, action) in actions.enumerated() where action.isProbe {
            let planned = plan.actions[ActionIndex(action.id)]
            guard let resource = planned.resource.map({ state.resources[$0] }), let node = planned.node,
                resource.unverifiedNodes.contains(node)
            else { continue }
            let subject: UnverifiedHistory.Subject = resource.isDeleted ? .deleted : .configured
            actions[index].attributes.append(.init(UnverifiedHistory.probeAttribute, subject.rawValue))
            verifications.append((action, resource, resource.activeNodes.contains(node)))
        }
        if verifications.isEmpty { return }
        let related = ResourceDependencies(
            configuration: state.input.cib.child("configuration") ?? XMLElement("configuration"))
        func component(of action: Action) -> Int { related.component(of: action.primitive ?? "") }
        let probes = Dictionary(grouping: verifications.map(\.action), by: component).mapValues { $0.map(\.id) }
        let clones = verifications.filter { $0.isActive && state.resources[$0.resource.root].isClone }.map(\.action)
        let cloneProbes = Dictionary(grouping: clones, by: \.node).mapValues { $0.map(\.id) }
        let ancestry = GraphAncestry(self)
        // Nothing that a probe needs itself may wait, such as the start of a remote node's connection.
        let needed = ancestry.everything(before: verifications.map(\.action.id))
        let operations = actions.filter { $0.kind == .resource && !$0.isProbe && !needed.contains($0.id) }
        let own = Dictionary(grouping: verifications.map(\.action), by: \.primitive).mapValues { $0.map(\.id) }
        var awaited: [ActionID: Set<ActionID>] = [:]
        for action in operations {
            let isHarmless = action.operation == "monitor" || action.operation == "cancel"
            awaited[action.id] = (isHarmless ? own[action.primitive] : probes[component(of: action)]).map(Set.init)
        }
        let stops = operations.filter(\.endsRole)
        for (node, probes) in cloneProbes {
            let earlier = ancestry.everything(before: stops.filter { $0.node == node }.map(\.id))
            for stop in stops where earlier.contains(stop.id) { awaited[stop.id, default: []].formUnion(probes) }
        }
        addInputs(awaited.mapValues { $0.sorted() })
        // A node stops a second copy of a unit by itself, so it must know first whether there still is another.
        let units = verifications.filter {
            $0.isActive && ["systemd", "service"].contains($0.action.resource?.standard)
        }
        let first = Dictionary(grouping: units.map(\.action), by: \.primitive).mapValues { $0.map(\.id) }
        let later = actions.filter { $0.isProbe && first[$0.primitive]?.contains($0.id) == false }
        addInputsUnlessCircular(later.flatMap { probe in first[probe.primitive, default: []].map { ($0, probe.id) } })
    }

    /// Makes the probes and starts of resources that run nowhere wait until deleted resources have stopped.
    ///
    /// A renamed resource looks like a deleted one and a new one, and nothing tells which of them are the same service.
    /// The new one would start while the old one is still stopping, or its probe would adopt what is being stopped.
    fileprivate mutating func orderStartsAfterDeletions(_ state: ClusterState, _ plan: ActionPlan) {
        let resources = state.resources.elements
        guard resources.contains(where: \.isDeleted) else { return }
        let planned = actions.compactMap { action in
            plan.actions[ActionIndex(action.id)].resource.map { (action: action, resource: state.resources[$0]) }
        }.filter { $0.resource.isPrimitive && !$0.resource.flags.contains(.fenceDevice) }
        let stops = planned.filter { $0.action.operation == "stop" && $0.resource.isDeleted }.map(\.action.id)
        if stops.isEmpty { return }
        let running = Set(resources.filter { !$0.activeNodes.isEmpty }.map(\.configurationID))
        // A stop may need a start itself, such as that of a remote node's connection.
        let needed = GraphAncestry(self).everything(before: stops)
        var awaited: [ActionID: [ActionID]] = [:]
        for (action, resource) in planned where action.isProbe || action.operation == "start" {
            if !running.contains(resource.configurationID), !needed.contains(action.id) { awaited[action.id] = stops }
        }
        addInputs(awaited)
    }

    /// Delays a restart until the probes that could make it unnecessary have completed. The restart's start already
    /// waits for some probes; this makes its stop and demote wait for them too. Only probes of resources that are not
    /// known to be running anywhere are considered.
    ///
    /// For example, after `crm_resource --refresh` of a database, its state is unknown. The scheduler assumes that it
    /// is stopped, and plans to start the database and restart its dependents. A moment later, a probe finds the
    /// database running. With this ordering, the dependents keep running until the probe has completed.
    ///
    /// - Deviation: Pacemaker 2.1.5 and 3.0.2 stop clone instances on other nodes without waiting for the probe, unless
    ///   load throttling delays the stop.
    package mutating func orderRestartsAfterProbes() {
        if !actions.contains(where: \.isProbe) { return }
        let running = Set(
            actions.lazy.filter { $0.operation == "stop" && !$0.isCleanupStop }.compactMap { $0.resource?.id })
        let probes = Set(
            actions.lazy.filter { $0.isProbe && !running.contains($0.resource?.id ?? "") }.map(\.id))
        if probes.isEmpty || running.isEmpty { return }
        var starts: [Place: ActionID] = [:]
        for action in actions where action.operation == "start" {
            if let resource = action.resource { starts[Place(resource: resource.id, node: action.node)] = action.id }
        }
        let ancestry = GraphAncestry(self)
        var awaited: [ActionID: [ActionID]] = [:]
        for action in actions where action.endsRole && !action.isCleanupStop {
            guard let resource = action.resource, let start = starts[Place(resource: resource.id, node: action.node)]
            else { continue }
            awaited[action.id] = ancestry.everything(before: [start])
                .filter { probes.contains($0) && ancestry.isFree($0) }.sorted()
        }
        addInputs(awaited)
    }

    /// Makes a promotion wait for all probes of the same resource.
    ///
    /// A node whose daemon restarts in maintenance mode still has its promoted instance, but no operation history that
    /// shows it. The scheduler assumes that no instance is promoted and chooses another one, and a moment later the
    /// probe finds the first. Starts need no such ordering, because the planning phase makes them wait for probes.
    ///
    /// - Deviation: Pacemaker 2.1.5 promotes in the meantime, so two instances are promoted until the probe completes.
    package mutating func orderPromotionsAfterProbes() {
        let promotions = actions.filter { $0.kind == .resource && $0.operation == "promote" }
        if promotions.isEmpty { return }
        let resources = Set(promotions.map(\.primitive))
        let ancestry = GraphAncestry(self)
        // Waiting for a probe that itself follows a promotion would create a cycle.
        let probes = actions.filter { action in
            action.isProbe && resources.contains(action.primitive)
                && ancestry.everything(before: [action.id]).isDisjoint(with: promotions.lazy.map(\.id))
        }
        let probesOfResource = Dictionary(grouping: probes, by: \.primitive)
        var awaited: [ActionID: [ActionID]] = [:]
        for promotion in promotions { awaited[promotion.id] = probesOfResource[promotion.primitive]?.map(\.id) }
        addInputs(awaited)
    }
}

extension TransitionGraph.Action {
    /// The ID of the action's resource, without a clone instance number.
    var primitive: String? { resource.map { baseName($0.id) } }

    /// Whether the action is a stop or a demotion.
    var endsRole: Bool { operation == "stop" || operation == "demote" }
}
