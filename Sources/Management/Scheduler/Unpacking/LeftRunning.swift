import Agents
import Basics
import CIBReading

extension SchedulerContext {
    /// Returns whether a node's daemon has stopped in maintenance mode. Its resources are then taken to be running, so
    /// they do not start elsewhere, and what depends on them keeps running.
    ///
    /// Pacemaker stops their dependents, and with fencing disabled it starts a second copy.
    func hasLeftResourcesRunning(_ node: NodeIndex) -> Bool {
        !state.input.options.matchesPacemaker && !state.nodes[node].isRemoteKind
            && placement[node].flags.intersection([.maintenance, .online, .unclean]) == .maintenance
    }
}

extension ClusterReader {
    /// Records the instances that were left promoted, so that no other instance is promoted in their place.
    mutating func recordLeftPromoted() {
        for recorded in state.status.nodes {
            guard let node = node(of: recorded), hasLeftResourcesRunning(node) else { continue }
            for history in recorded.resources where history.operations.mayBePromoted {
                // Anonymous clone instances are recorded without instance numbers.
                guard let id = history.id, let instance = findResource(id) ?? findResource(id + ":0") else { continue }
                state.leftPromoted[state.resources[instance].root, default: []].insert(node)
            }
        }
    }
}

extension Planner {
    /// Returns whether an action is the start or promotion of a resource where it was left running.
    func isLeftRunning(_ action: ActionIndex) -> Bool {
        guard plan.actions[action].task.isUp, let node = plan.actions[action].node, hasLeftResourcesRunning(node),
            let resource = plan.actions[action].resource
        else { return false }
        return state.resources[resource].activeNodes.contains(node)
    }
}
