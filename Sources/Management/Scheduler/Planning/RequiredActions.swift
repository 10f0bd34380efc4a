import Basics

extension Planner {
    mutating func plan(_ requiredAction: RequiredAction) {
        switch requiredAction {
        case .stop(let resource, let node): _ = stopAction(resource, on: node, optional: false)
        case .stopIsOptional(let resource, let node):
            for stop in plan.find(resource, ActionKey(.stop), on: node) { plan.actions[stop].flags.insert(.optional) }
        case .demote(let resource, let node):
            _ = action(resource, ActionKey(.demote), .demote, on: node, optional: false)
        case .keepRecurring(let resource, let task, let interval, let node):
            _ = action(resource, ActionKey(task, interval: interval), task, on: node, optional: true)
        case .fence(let node, let reason, let isPrioritized):
            _ = fencingAction(on: node, optional: true, because: reason, prioritized: isPrioritized)
        case .clearFailCount(let resource, let node, let reason, let remote):
            let clear = clearFailCount(of: resource, on: node, because: reason)
            if let remote {
                let fencing = fencingAction(on: remote, optional: true, because: nil)
                plan.order(fencing, clear, .firstImpliesThen)
            }
        case .clearHistory(let resource, let node):
            let clear = action(resource, ActionKey(.clearHistory), .clearHistory, on: node, optional: false)
            setReason(clear, .housekeeping(.lockEnded))
        case .minimumRunnableGate(let name, let minimum):
            plan.actions[pseudoAction(named: shared.name(of: name))].requiredRunnable = Int32(clamping: minimum)
        case .unfence(let node): _ = fencingAction(on: node, "on", optional: true, because: nil)
        case .loadStopped(let node):
            let point = pseudoAction(named: RequiredAction.loadStoppedName(of: state.nodes[node].name))
            plan.actions[point].node = node
            plan.actions[point].flags.remove(.optional)
        }
    }

    /// Schedules the clearing of a fail count.
    @discardableResult
    mutating func clearFailCount(of index: ResourceIndex, on node: NodeIndex, because reason: RequiredActionReason)
        -> ActionIndex
    {
        let clear = action(index, ActionKey(.clearFailCount), .clearFailCount, on: node, optional: false)
        setReason(clear, .housekeeping(reason))
        plan.actions[clear].setMeta("op_no_wait", "true")
        return clear
    }
}
