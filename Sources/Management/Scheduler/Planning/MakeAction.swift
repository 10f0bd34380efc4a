import Basics
import TransitionGraph
import XMLTree

extension Planner {
    /// Returns the resource's action with the given key on `node`, creating it if necessary. Unless `optional` is true,
    /// the action is marked as one that has to be executed.
    ///
    /// Each call re-evaluates whether the action is runnable.
    mutating func action(
        _ resource: ResourceIndex, _ key: ActionKey, _ task: Task, on node: NodeIndex?, optional: Bool
    ) -> ActionIndex {
        let index: ActionIndex
        if let existing = plan.findOne(resource, key, on: node) {
            index = existing
        } else {
            var action = Action(
                task: task, key: key, resource: resource, node: node,
                flags: optional ? [.runnable, .optional] : .runnable)
            if task == .clearHistory { action.flags.insert(.onController) }
            action.metaIndex = knownMeta(resource, key, task) ?? operationMeta(resource, key, task, on: node)
            action.needs = requirement(of: resource, task)
            index = plan.append(action)
        }
        updateOptional(index, optional)
        updateRunnable(index)
        // An optional start belongs to a running resource, which would be stopped if that start were unrunnable.
        if task == .start, let node, !plan.actions[index].flags.contains(.optional),
            state.options.delayedStarts.contains(state.resources[resource], on: state.nodes[node])
        {
            plan.actions[index].flags.remove(.runnable)
            plan.actions[index].reason = .restartBackoff
        }
        return index
    }

    /// Returns the `metaIndex` of an existing action for the same operation, so that a new action can share its cached
    /// meta-attributes. Returns `nil` if there is no such action. The result is always `nil` for a fence device, whose
    /// operation meta-attributes may differ by node.
    private func knownMeta(_ resource: ResourceIndex, _ key: ActionKey, _ task: Task) -> Int32? {
        guard task != .cancel, !state.resources[resource].flags.contains(.fenceDevice),
            let other = plan.newest(resource, key: key), plan.actions[other].task == task
        else { return nil }
        return plan.actions[other].metaIndex
    }

    /// Returns the action with the given unique name, such as `do_shutdown-node1`, creating it if necessary. It belongs
    /// to no resource.
    mutating func clusterAction(named name: String, _ task: Task?, on node: NodeIndex?, optional: Bool) -> ActionIndex {
        let key = shared.task(named: name)
        if let existing = plan.singletons[key] {
            if let node, plan.actions[existing].node == nil { plan.actions[existing].node = node }
            if !optional { plan.actions[existing].flags.remove(.optional) }
            return existing
        }
        return plan.append(
            Action(
                task: task ?? key, key: ActionKey(key), resource: nil, node: node,
                flags: optional ? [.runnable, .optional] : .runnable))
    }

    /// Returns the named pseudo-action that belongs to no resource, creating it if necessary.
    mutating func pseudoAction(named name: String) -> ActionIndex {
        if let existing = plan.singletons[shared.task(named: name)] { return existing }
        let index = clusterAction(named: name, nil, on: nil, optional: true)
        plan.actions[index].flags.formUnion([.pseudo, .runnable])
        return index
    }

    /// Returns a pseudo-action of a group, clone or bundle, creating it if necessary.
    mutating func pseudoAction(_ resource: ResourceIndex, _ task: Task, optional: Bool, runnable: Bool) -> ActionIndex {
        let index = action(resource, ActionKey(task), task, on: nil, optional: optional)
        plan.actions[index].flags.insert(.pseudo)
        if runnable { plan.actions[index].flags.insert(.runnable) }
        return index
    }

    mutating func stopAction(_ resource: ResourceIndex, on node: NodeIndex, optional: Bool) -> ActionIndex {
        action(resource, ActionKey(.stop), .stop, on: node, optional: optional)
    }

    mutating func startAction(_ resource: ResourceIndex, on node: NodeIndex?, optional: Bool) -> ActionIndex {
        action(resource, ActionKey(.start), .start, on: node, optional: optional)
    }

    private mutating func updateOptional(_ index: ActionIndex, _ optional: Bool) {
        if let resource = plan.actions[index].resource, plan.actions[index].node != nil,
            !plan.actions[index].flags.contains(.pseudo), !placement[resource].isManaged,
            !plan.actions[index].isRecurring
        {
            plan.actions[index].flags.insert(.optional)
        } else if !optional {
            plan.actions[index].flags.remove(.optional)
        }
    }

    private func requirement(of resource: ResourceIndex, _ task: Task) -> ActionRequirement {
        guard task == .start || task == .promote else { return .nothing }
        let flags = state.resources[resource].flags
        return flags.contains(.needsFencing) ? .fencing : flags.contains(.needsQuorum) ? .quorum : .nothing
    }

    private mutating func updateRunnable(_ index: ActionIndex) {
        guard let resource = plan.actions[index].resource, !plan.actions[index].flags.contains(.pseudo) else { return }
        guard let node = plan.actions[index].node else {
            plan.actions[index].flags.remove(.runnable)
            return
        }
        let nodeFlags = placement[node].flags
        let onController = plan.actions[index].flags.contains(.onController)
        if isLeftRunning(index) {
            // This action is never carried out, but its dependents would stop if it could not be.
            applyQuorum(index, resource)
        } else if !onController, isNodeUnreachable(node) {
            plan.actions[index].flags.remove(.runnable)
            if plan.actions[index].task == .stop, cannotStop(resource, on: node) {
                planFencing(of: node, because: "stop is unrunnable")
            }
        } else if !onController, nodeFlags.contains(.pending) {
            plan.actions[index].flags.remove(.runnable)
        } else if plan.actions[index].needs == .nothing {
            plan.actions[index].reason = nil
            if state.hasRemoteNodes, state.isGuest(node), !canFence(node) {
                plan.actions[index].flags.remove(.runnable)
            } else {
                plan.actions[index].flags.insert(.runnable)
            }
        } else {
            applyQuorum(index, resource)
        }
    }

    private mutating func applyQuorum(_ index: ActionIndex, _ resource: ResourceIndex) {
        var policy = state.options.isQuorate ? QuorumPolicy.ignore : state.options.quorumPolicy
        if policy == .demote {
            switch placement[resource].currentRole {
            case .promoted, .unpromoted:
                if placement[resource].nextRole > .unpromoted { placement[resource].nextRole = .unpromoted }
                policy = .ignore
            case .unknown, .stopped, .started: policy = .stop
            }
        }
        switch policy {
        case .stop:
            plan.actions[index].flags.remove(.runnable)
            plan.actions[index].reason = .noQuorum
        case .freeze:
            let working = placement[resource]
            if !isActive(resource, all: true) || working.nextRole > working.currentRole
                || mayRunInOtherPartition(resource)
            {
                plan.actions[index].flags.remove(.runnable)
                plan.actions[index].reason = .quorumFreeze
            }
        case .ignore, .demote, .fence: plan.actions[index].flags.insert(.runnable)
        }
    }

    /// Returns whether a resource needs recovery, but may be running in another partition. A resource on a remote node
    /// may only seem to have failed, because that partition has taken over the connection and is moving it.
    private func mayRunInOtherPartition(_ resource: ResourceIndex) -> Bool {
        if state.input.options.matchesPacemaker { return false }
        let nodes = state.resources[resource].activeNodes
        return nodes.count > 1 && nodes.contains { !placement[$0].flags.contains(.online) }
            || placement[resource].flags.contains(.failed) && nodes.contains(where: state.isPlainRemote)
    }

    /// Sets an action's reason. An existing reason is kept unless `overwriting` is true.
    mutating func setReason(_ action: ActionIndex, _ reason: ActionReason?, overwriting: Bool = false) {
        if plan.actions[action].reason == nil || overwriting { plan.actions[action].reason = reason }
    }
}

// MARK: - Fencing

extension Planner {
    /// Marks a node unclean and schedules its fencing.
    mutating func planFencing(of node: NodeIndex, because reason: String) {
        if markUnclean(node) { _ = fencingAction(on: node, optional: true, because: reason) }
    }

    /// Returns a node's fencing action, creating it if necessary. If `optional` is false and the node can be fenced,
    /// the action is marked as one that has to be executed.
    ///
    /// - Parameter operation: `on` to unfence, or `nil` for the configured fencing action.
    mutating func fencingAction(
        on node: NodeIndex, _ operation: String? = nil, optional: Bool, because reason: String?,
        prioritized: Bool = false
    ) -> ActionIndex {
        let operation = operation ?? state.options.fencingAction
        let name = RequiredAction.fencingName(of: state.nodes[node].name, operation)
        var isOptional = optional
        let index: ActionIndex
        if let existing = plan.singletons[shared.task(named: name)] {
            index = existing
        } else {
            index = clusterAction(named: name, .fence, on: node, optional: true)
            plan.actions[index].setMeta("on_node", state.nodes[node].name)
            plan.actions[index].setMeta("on_node_uuid", state.nodes[node].id)
            plan.actions[index].setMeta("stonith_action", operation)
            if state.options.needsUnfencing, addUnfencingDigests(index, node) { isOptional = false }
        }
        if state.options.priorityFencingDelay > 0,
            prioritized || plan.actions[index].metaValue("priority-fencing-delay") != nil
        {
            plan.actions[index].setMeta("priority-fencing-delay", String(priorityDelay(of: node)))
        }
        if !isOptional, canFence(node) { plan.actions[index].flags.remove(.optional) }
        setReason(index, reason.map(ActionReason.fencing))
        return index
    }

    /// Returns how many seconds to delay the fencing of a node: `priority-fencing-delay` if the node has the highest
    /// priority in a possible split brain, or else 0.
    private func priorityDelay(of node: NodeIndex) -> Int64 {
        guard state.nodes[node].kind == .cluster, !placement[node].flags.contains(.online) else { return 0 }
        let members = state.nodeOrder.filter { state.nodes[$0].kind == .cluster }
        let online = members.filter { placement[$0].flags.contains(.online) }
        let priorities = members.map { state.nodes[$0].priority }
        guard online.count <= members.count / 2, let top = priorities.max(), let lowest = priorities.min(),
            top != lowest,
            state.nodes[node].priority >= top
        else { return 0 }
        return seconds(state.options.priorityFencingDelay)
    }
}
