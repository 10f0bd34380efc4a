import Basics

extension Planner {
    /// Schedules the fencing of unclean nodes and the requested node shutdowns. The DC goes last.
    mutating func planFencingAndShutdowns() {
        let anyManaged = placement.topLevel.contains { isManaged($0) }
        var lastAction: ActionIndex?
        var fencings: [ActionIndex] = []
        var shutdowns: [ActionIndex] = []
        for node in state.nodeOrder {
            let flags = placement[node].flags
            let isController = node == state.designatedController
            if state.isGuest(node) {
                if flags.contains(.remoteReset), anyManaged, canFence(node) { fenceGuest(node) }
                continue
            }
            var isFenced = false
            if anyManaged, flags.contains(.unclean), canFence(node) {
                isFenced = true
                let fencing = fencingAction(on: node, optional: false, because: "node is unclean")
                orderAround(fencing)
                if isController {
                    lastAction = fencing
                } else {
                    if !state.options.concurrentFencing, let previous = fencings.first {
                        plan.order(previous, fencing, .ordered)
                    }
                    fencings.insert(fencing, at: 0)
                }
            } else if !state.nodes[node].isRemoteKind, flags.contains(.online), flags.contains(.shutdown) {
                let shutdown = shutdownAction(node)
                if isController { lastAction = shutdown } else { shutdowns.insert(shutdown, at: 0) }
            }
            if !isFenced, flags.contains(.unclean) {
                plan.unfenceable.append(node)
                shared.warn("Node \(state.nodes[node].name) is unclean but cannot be fenced")
            }
        }
        guard let lastAction else { return }
        if plan.actions[lastAction].task == .shutdown {
            for shutdown in shutdowns { plan.order(shutdown, lastAction, .ordered) }
        }
        if state.options.concurrentFencing {
            for fencing in fencings { plan.order(fencing, lastAction, .ordered) }
        } else if let previous = fencings.first {
            plan.order(previous, lastAction, .ordered)
        }
    }

    private func isManaged(_ index: ResourceIndex) -> Bool {
        placement[index].isManaged || children(of: index).contains { isManaged($0) }
    }

    private mutating func shutdownAction(_ node: NodeIndex) -> ActionIndex {
        let shutdown = clusterAction(
            named: "do_shutdown-\(state.nodes[node].name)", .shutdown, on: node, optional: false)
        for index in plan.actions.indices.reversed() {
            let action = plan.actions[index]
            guard action.node == node, action.task == .stop || action.task == .cleanupStop,
                let resource = action.resource
            else { continue }
            let flags = state.resources[resource].flags
            let working = placement[resource]
            if flags.contains(.maintenance) || placement[node].flags.contains(.maintenance) { continue }
            if working.flags.isDisjoint(with: [.managed, .blocked]) { continue }
            plan.actions[index].flags.remove(.optional)
            addOrdering(end(index), end(shutdown), [.ordered, .unrunnableFirstBlocks])
        }
        plan.actions[shutdown].setMeta("op_no_wait", "true")
        return shutdown
    }

    private mutating func fenceGuest(_ node: NodeIndex) {
        guard let connection = state.nodes[node].connection, let launcher = state.resources[connection].launcher else {
            return
        }
        let stop = plan.newest(launcher, .stop)
        let operation = plan.newest(launcher, .start) == nil ? "off" : "reboot"
        let fencing = fencingAction(on: node, operation, optional: false, because: "guest is unclean")
        plan.actions[fencing].flags.formUnion([.pseudo, .runnable])
        if let stop {
            if plan.actions[stop].flags.contains(.pseudo), let host = plan.actions[stop].node {
                let hostFencing = fencingAction(on: host, optional: false, because: nil)
                plan.order(hostFencing, fencing, [.unrunnableFirstBlocks, .firstImpliesThen])
            } else {
                plan.order(stop, fencing, [.unrunnableFirstBlocks, .firstImpliesThen])
            }
        } else if let connectionStop = plan.newest(connection, .stop) {
            plan.order(connectionStop, fencing, .ordered)
        }
        orderAround(fencing)
    }

    // MARK: - Ordering resources around fencing

    private mutating func orderAround(_ fencing: ActionIndex) {
        for resource in placement.topLevel { orderAround(fencing, resource) }
    }

    private mutating func orderAround(_ fencing: ActionIndex, _ index: ResourceIndex) {
        guard children(of: index).isEmpty else {
            for child in children(of: index) { orderAround(fencing, child) }
            return
        }
        guard placement[index].isManaged, let target = plan.actions[fencing].node else { return }
        orderStarts(index, after: fencing, of: target)
        orderStops(index, after: fencing, of: target)
    }

    /// Orders a resource's start and promotion after the fencing of `target`. A resource with `requires=fencing` always
    /// waits. With `requires=quorum`, only the start waits, and only if the resource's state on `target` is unknown.
    private mutating func orderStarts(_ index: ResourceIndex, after fencing: ActionIndex, of target: NodeIndex) {
        for action in plan.actions(of: index) {
            switch plan.actions[action].needs {
            case .nothing: break
            case .fencing: plan.order(fencing, action, .ordered)
            case .quorum:
                if plan.actions[action].task == .start, placement[index, target].isCandidate,
                    !isKnown(index, on: target)
                {
                    plan.order(fencing, action, [.ordered, .unrunnableFirstBlocks])
                }
            }
        }
    }

    private func isKnown(_ index: ResourceIndex, on node: NodeIndex) -> Bool {
        let resource = state.resources[index]
        if resource.probedNodes.contains(node) { return true }
        guard resource.isPrimitive, let parent = resource.parent, state.resources[parent].isAnonymousClone else {
            return false
        }
        return state.resources[parent].probedNodes.contains(node)
    }

    /// Turns the stops and demotes on a fenced node into pseudo-actions, because fencing implies them.
    private mutating func orderStops(_ index: ResourceIndex, after fencing: ActionIndex, of target: NodeIndex) {
        let flags = state.resources[index].flags
        let working = placement[index]
        let isImplied = flags.contains(.needsFencing) || state.isGuest(target)
        let isBundled = state.isBundled(index)
        let stops = plan.find(index, ActionKey(.stop), on: target)
        var parentStop: ActionIndex?
        if !stops.isEmpty, isImplied { parentStop = plan.newest(state.resources[index].root, .stop) }
        for stop in stops {
            plan.actions[stop].flags.formUnion([.pseudo, .runnable])
            if isImplied {
                if !isBundled { plan.order(fencing, stop, .guestAllowed) }
                if let parentStop { plan.order(fencing, parentStop, .guestAllowed) }
            }
            if flags.contains(.notify) { notifyAfterFencing(stop, index, fencing) }
        }
        for demote in plan.find(index, ActionKey(.demote), on: target) {
            guard let node = plan.actions[demote].node else { continue }
            let nodeFlags = placement[node].flags
            guard !nodeFlags.contains(.online) || nodeFlags.contains(.unclean) || working.flags.contains(.failed)
            else {
                continue
            }
            plan.actions[demote].flags.formUnion([.pseudo, .runnable])
            if !isBundled, isImplied { plan.order(fencing, demote, [.guestAllowed, .ordered]) }
        }
    }
}
