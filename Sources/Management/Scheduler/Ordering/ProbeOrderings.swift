import Basics
import CIBReading

// Orders probes before all actions that depend on knowing where a resource is active.

extension Planner {
    mutating func orderProbes() {
        for resource in placement.topLevel { addStartAndRestartOrderings(resource) }
        addStopOrderings()
    }

    private mutating func addStartAndRestartOrderings(_ index: ResourceIndex) {
        guard state.resources[index].isPrimitive else {
            for child in children(of: index) { addStartAndRestartOrderings(child) }
            return
        }
        // The restarts caused by a resource are the same for all its probes.
        var restarted: [(after: ActionIndex, restartStops: [ActionIndex])] = []
        for probe in plan.find(index, ActionKey(.monitor)) where plan.actions[probe].task == .monitor {
            let precedesStops = !followsStopsForUnfencing(probe)
            var nextEdge = plan.firstEdge(after: probe)
            while let edge = nextEdge {
                nextEdge = plan.nextAfter(edge)
                let after = plan.edges[edge].then
                addStartOrdering(probe, edge, after)
                guard precedesStops else { continue }
                if !restarted.contains(where: { $0.after == after }) {
                    restarted.append((after, restartStops(because: index, after: after)))
                }
                for known in restarted where known.after == after {
                    for then in known.restartStops { plan.order(probe, then, .ordered) }
                }
            }
        }
    }

    /// If the probe of a clone instance cannot run, prevents the clone's inactive instances from starting. `edge` is an
    /// ordering from `probe` to `after`, and nothing happens unless `after` is the clone's start.
    private mutating func addStartOrdering(_ probe: ActionIndex, _ edge: EdgeIndex, _ after: ActionIndex) {
        guard let probed = plan.actions[probe].resource, let resource = plan.actions[after].resource,
            state.resources[resource].variantRank > 1, !plan.actions[probe].flags.contains(.runnable),
            !plan.edges[edge].original.contains(.unrunnableFirstBlocks), state.resources[probed].root == resource,
            plan.actions[after].task == .start
        else { return }
        var nextEdge = plan.firstEdge(after: after)
        while let next = nextEdge {
            nextEdge = plan.nextAfter(next)
            let then = plan.edges[next].then
            guard let other = plan.actions[then].resource, state.resources[other].activeNodes.isEmpty,
                state.resources[other].root == resource, plan.actions[then].task == .start
            else { continue }
            plan.order(probe, then, [.ordered, .unrunnableFirstBlocks])
        }
    }

    /// Returns the stops and demotes that must wait for a probe of the resource `probed`. `after` is an action ordered
    /// after that probe, such as the resource's start. Running `after` would restart other resources, and the result is
    /// the stops and demotes of those restarts.
    private mutating func restartStops(because probed: ResourceIndex, after: ActionIndex) -> [ActionIndex] {
        var restartStops: [ActionIndex] = []
        var visited: [ActionIndex] = []
        collectRestartStops(because: probed, after, &visited, &restartStops)
        for action in visited { plan.actions[action].flags.remove(.visited) }
        return restartStops
    }

    private mutating func collectRestartStops(
        because probed: ResourceIndex, _ after: ActionIndex, _ visited: inout [ActionIndex],
        _ restartStops: inout [ActionIndex]
    ) {
        guard !plan.actions[after].flags.contains(.visited) else { return }
        plan.actions[after].flags.insert(.visited)
        visited.append(after)
        let resource = plan.actions[after].resource
        if let resource, state.resources[resource].isPrimitive, resource != probed {
            let undoing: Task? =
                plan.actions[after].task == .start ? .stop : plan.actions[after].task == .promote ? .demote : nil
            if let undoing {
                restartStops += plan.find(resource, ActionKey(undoing)).filter {
                    !plan.actions[$0].flags.contains(.pseudo)
                }
            }
        }
        var isInterleaved = false
        var compatible: ResourceIndex?
        if let resource, state.resources[resource].variantRank > 1 {
            isInterleaved = TextValue.isTrue(state.resources[resource].meta["interleave"])
            if isInterleaved {
                compatible = compatibleInstance(of: resource, for: probed, role: .unknown, current: false)
            }
        }
        var nextEdge = plan.firstEdge(after: after)
        while let edge = nextEdge {
            nextEdge = plan.nextAfter(edge)
            let next = plan.edges[edge].then
            if !plan.edges[edge].original.contains(.firstImpliesThen) {
                guard let resource, state.resources[resource].variantRank >= 1,
                    state.resources[probed].parent != resource, let chained = plan.actions[next].resource,
                    state.resources[chained].variantRank <= 1, state.resources[chained].parent == resource
                else { continue }
                if state.resources[resource].variantRank > 1, isInterleaved, compatible == nil || compatible != chained
                {
                    continue
                }
            }
            collectRestartStops(because: probed, next, &visited, &restartStops)
        }
    }

    /// Makes every action that is ordered after a resource's stop also wait for that resource's probes, because a probe
    /// may find it active.
    private mutating func addStopOrderings() {
        for ordering in orderings {
            guard !ordering.relation.isEmpty, let first = ordering.first.resource, first != ordering.then.resource
            else {
                continue
            }
            let firstTask = ordering.first.action.map { plan.actions[$0].task } ?? ordering.first.key.task
            guard firstTask == .stop, ordering.first.key.notification == .none else { continue }
            let thenTask = ordering.then.action.map { plan.actions[$0].task } ?? ordering.then.key.task
            if let then = ordering.then.resource, state.resources[first].launcher == then, thenTask == .stop {
                continue
            }
            var relation: Relation = .ordered
            relation.formUnion(ordering.relation.intersection([.ifFirstUnmigratable, .ifSameNode]))
            if ordering.relation == .ifRequiredOnSameNode || ordering.relation == .ifSameNodeOrTarget {
                relation = ordering.relation
            }
            let probes = plan.find(first, ActionKey(.monitor))
            if probes.isEmpty { continue }
            let thens: [ActionIndex]
            if let then = action(of: ordering.then) {
                thens = [then]
            } else if let resource = ordering.then.resource {
                thens = plan.find(resource, ordering.then.key)
            } else {
                continue
            }
            for probe in probes {
                let precedesStops = !followsStopsForUnfencing(probe)
                for then in thens where isNeeded(probe, before: then) {
                    if precedesStops || ![.stop, .demote].contains(plan.actions[then].task) {
                        plan.order(probe, then, relation)
                    }
                }
            }
        }
    }

    /// Returns whether a probe waits for the unfencing of its node, which in turn waits for the resources there to stop.
    ///
    /// - Deviation: Pacemaker makes stops wait for such a probe too, which can form a loop in which nothing runs.
    private mutating func followsStopsForUnfencing(_ probe: ActionIndex) -> Bool {
        guard state.options.needsUnfencing, !state.input.options.matchesPacemaker, let node = plan.actions[probe].node,
            let probed = plan.actions[probe].resource,
            !state.resources[probed].flags.isDisjoint(with: [.needsUnfencing, .fenceDevice])
        else { return false }
        let task = shared.task(named: RequiredAction.fencingName(of: state.nodes[node].name, "on"))
        guard let unfencing = plan.singletons[task], !plan.actions[unfencing].flags.contains(.optional) else {
            return false
        }
        return state.nodes[node].runningResources.contains { state.resources[$0].flags.contains(.needsUnfencing) }
    }

    private func isNeeded(_ probe: ActionIndex, before then: ActionIndex) -> Bool {
        let (first, second) = (plan.actions[probe], plan.actions[then])
        if second.task == .fence, first.node == second.node, second.metaValue("stonith_action")?.lowercased() == "on" {
            return false
        }
        if second.task == .shutdown, first.node != nil, second.node != nil, first.node != second.node { return false }
        return true
    }
}
