/// A cache of whether each action of a clone or bundle is optional and runnable. Computing these flags visits every
/// instance, and they are needed for every ordering between the clone and one of its instances.
struct CollectiveFlags: Sendable {
    private struct Key: Hashable {
        let action: ActionIndex
        let node: NodeIndex?
    }

    private var known: [Key: (flags: Action.Flags, changeCount: Int)] = [:]

    /// Returns the cached flags of an action, or `nil` if there are none or they are stale. `changeCount` is the
    /// current `ActionTable.changeCount`, so any change to any action makes the flags stale.
    func flags(of action: ActionIndex, on node: NodeIndex?, at changeCount: Int) -> Action.Flags? {
        guard let entry = known[Key(action: action, node: node)], entry.changeCount == changeCount else { return nil }
        return entry.flags
    }

    mutating func store(_ flags: Action.Flags, of action: ActionIndex, on node: NodeIndex?, at changeCount: Int) {
        known[Key(action: action, node: node)] = (flags, changeCount)
    }
}

extension Planner {
    /// The minimum number of instances or members at which the flags of an action are cached.
    private static let cachingThreshold = 8

    /// Returns the flags of a clone or bundle action, derived from its instances' actions.
    mutating func collectiveFlags(_ action: ActionIndex, _ instances: [ResourceIndex], _ node: NodeIndex?)
        -> Action.Flags
    {
        cachedFlags(of: action, on: node, parts: instances.count) { $0.readCollectiveFlags(action, instances, node) }
    }

    /// Returns what `read` derives from the actions of a resource's instances or members.
    mutating func cachedFlags(
        of action: ActionIndex, on node: NodeIndex?, parts: Int, read: (inout Planner) -> Action.Flags
    ) -> Action.Flags {
        guard parts >= Self.cachingThreshold else { return read(&self) }
        if let known = collectiveFlags.flags(of: action, on: node, at: plan.actions.changeCount) { return known }
        let flags = read(&self)
        collectiveFlags.store(flags, of: action, on: node, at: plan.actions.changeCount)
        return flags
    }

    private mutating func readCollectiveFlags(
        _ action: ActionIndex, _ instances: [ResourceIndex], _ node: NodeIndex?
    ) -> Action.Flags {
        var flags: Action.Flags = [.optional, .runnable, .pseudo]
        var anyRunnable = false
        let task = instanceTask(of: action)
        for instance in instances {
            let instanceNode = state.resources[instance].isPrimitive ? node : nil
            guard let instanceAction = plan.newest(instance, task, on: instanceNode) else { continue }
            let instanceFlags = actionFlags(instanceAction, node)
            if flags.contains(.optional), !instanceFlags.contains(.optional) {
                flags.remove(.optional)
                plan.actions[action].flags.remove(.optional)
            }
            if instanceFlags.contains(.runnable) { anyRunnable = true }
            // The result is now final. Group and bundle instances must still be visited, because reading their flags
            // updates their own actions.
            if anyRunnable, !flags.contains(.optional), state.resources[instance].isPrimitive { break }
        }
        if !anyRunnable {
            flags.remove(.runnable)
            if node == nil { plan.actions[action].flags.remove(.runnable) }
        }
        return flags
    }

    /// Returns the task of the instances' actions that correspond to an action of their clone or bundle. For example, a
    /// clone's `running` pseudo-action corresponds to the `start` of its primitive instances.
    func instanceTask(of action: ActionIndex) -> Task {
        var task = plan.actions[action].task
        if task == .notify || task == .notified { task = plan.actions[action].key.task }
        guard let collective = plan.actions[action].resource, let first = children(of: collective).first
        else {
            return task
        }
        return state.resources[first].isPrimitive ? task.origin : task
    }
}
