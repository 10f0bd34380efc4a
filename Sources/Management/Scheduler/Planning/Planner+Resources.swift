import Agents
import Basics
import CIBReading
import TransitionGraph

extension Planner {
    mutating func planActions() {
        for index in plan.changedAgents { placement[index].flags.insert(.startPending) }
        for index in state.resources.indices where placement[index].flags.contains(.unplaced) { stopUnplaced(index) }
        checkDelayedParameters()
        if state.options.startupProbes { planProbes() }
        if state.options.stopRemovedResources {
            for resource in placement.topLevel { clearFailCountsIfRemoved(resource) }
        }
        for resource in placement.topLevel { planActions(resource) }
        for doubt in state.doubts where doubt.obstacle == nil {
            let stop = action(doubt.resource, ActionKey(.cleanupStop), .cleanupStop, on: doubt.node, optional: false)
            plan.actions[stop].setMeta(TransitionGraph.Action.cleanupMark, "true")
            orderBeforeUnfencing(doubt.resource, doubt.node, stop)
        }
        orderRemoteConnections()
        planFencingAndShutdowns()
    }

    mutating func planActions(_ index: ResourceIndex) {
        switch state.resources[index].variant {
        case .primitive: planPrimitive(index)
        case .group: planGroup(index)
        case .clone: planClone(index)
        case .bundle: planBundle(index)
        }
    }

    /// Adjusts the existing actions of a resource for which no node was found. Its stop has to be executed, and its
    /// start and recurring monitors cannot run.
    mutating func stopUnplaced(_ index: ResourceIndex) {
        for child in children(of: index) { stopUnplaced(child) }
        for action in plan.actions(of: index) where state.resources[index].isPrimitive {
            switch plan.actions[action].task {
            case .stop: plan.actions[action].flags.remove(.optional)
            case .start: plan.actions[action].flags.remove(.runnable)
            default:
                if plan.actions[action].isRecurring, plan.actions[action].expected != .notRunning {
                    plan.actions[action].flags.remove(.runnable)
                }
            }
        }
    }

    private mutating func clearFailCountsIfRemoved(_ index: ResourceIndex) {
        guard state.resources[index].flags.contains(.removed) else { return }
        for node in state.nodeOrder where placement[node].flags.contains(.online) {
            guard failCount(of: index, on: node).count != .zero else { continue }
            let clear = clearFailCount(of: index, on: node, because: .removed)
            addOrdering(end(clear), end(index, .stop), .ordered)
        }
    }

    private mutating func planGroup(_ index: ResourceIndex) {
        for member in children(of: index) { planActions(member) }
        var tasks: [Task] = [.start, .running, .stop, .stopped]
        if TextValue.isTrue(state.resources[index].meta["promotable"]) {
            tasks += [.demote, .demoted, .promote, .promoted]
        }
        for task in tasks { _ = pseudoAction(index, task, optional: true, runnable: true) }
    }

    // MARK: - Primitives

    private mutating func planPrimitive(_ index: ResourceIndex) {
        if placement[index].nextRole == .unknown {
            placement[index].nextRole = placement[index].assignedNode == nil ? .stopped : .started
        }
        let activity = activity(of: index)
        let current = activity.node
        for source in state.resources[index].danglingMigrationSources {
            let stop = stopAction(index, on: source, optional: false)
            plan.actions[stop].flags.insert(.migrationAbort)
        }
        let assigned = placement[index].assignedNode
        var needsStop = false
        var needsPromote = false
        var isMoving = false
        var migrates = false
        if let current, let assigned, current != assigned, placement[index].nextRole >= .started {
            isMoving = true
            migrates = canMigrate(index, from: current)
            needsStop = true
        }
        let resource = state.resources[index]
        let working = placement[index]
        var isMultiplyActive = false
        if let source = working.migrationSource, let target = working.migrationTarget, migrates, activity.all == 2,
            current == source, assigned == target
        {
            // The migration continues.
        } else if working.migrationSource != nil || working.migrationTarget != nil {
            needsStop = true
            placement[index].migrationSource = nil
            placement[index].migrationTarget = nil
            migrates = false
        } else {
            isMultiplyActive = (resource.flags.contains(.needsFencing) ? activity.all : activity.clean) > 1
        }
        if isMultiplyActive {
            switch resource.multipleActive {
            case .stopStart: needsStop = true
            case .stopUnexpected:
                needsStop = true
                placement[index].flags.insert(.stopUnexpected)
            case .stopOnly, .block: break
            }
        } else {
            placement[index].flags.remove(.stopUnexpected)
        }
        if working.flags.contains(.startPending) {
            let start = startAction(index, on: assigned, optional: true)
            plan.actions[start].flags.insert(.alwaysInGraph)
        }
        if isMoving {
        } else if working.flags.contains(.failed) {
            if working.flags.contains(.stopIfFailed) {
                needsStop = true
            } else if working.nextRole == .promoted {
                needsPromote = true
            }
        } else if working.isBlockedByFault {
            needsStop = true
        } else if working.currentRole > .started, current != nil, let assigned {
            let start = startAction(index, on: assigned, optional: true)
            if !plan.actions[start].flags.contains(.optional) { needsStop = true }
        }
        planRestart(index, current, needsStop: needsStop, needsPromote: needsPromote)
        planRoleChange(index)
        planRecurring(index)
        if migrates, let current { planMigration(index, from: current) }
    }

    private mutating func planRestart(
        _ index: ResourceIndex, _ current: NodeIndex?, needsStop: Bool, needsPromote: Bool
    ) {
        placement[index].flags.insert(.restarting)
        var role = placement[index].currentRole
        while role != .stopped {
            let next = RoleTransitions.step(from: role, towards: .stopped)
            guard let change = RoleTransitions.change(from: role, to: next) else { break }
            perform(change, index, on: current, optional: !needsStop)
            role = next
        }
        let original = placement[index].currentRole
        while original <= placement[index].nextRole, role != original, !placement[index].isBlockedByFault {
            let next = RoleTransitions.step(from: role, towards: original)
            let isRequired = needsStop || (next == .promoted && needsPromote)
            guard let change = RoleTransitions.change(from: role, to: next) else { break }
            perform(change, index, on: placement[index].assignedNode, optional: !isRequired)
            role = next
        }
        placement[index].flags.remove(.restarting)
    }

    private mutating func planRoleChange(_ index: ResourceIndex) {
        var role = placement[index].currentRole
        while role != placement[index].nextRole {
            let next = RoleTransitions.step(from: role, towards: placement[index].nextRole)
            guard let change = RoleTransitions.change(from: role, to: next) else { break }
            perform(change, index, on: placement[index].assignedNode, optional: false)
            role = next
        }
    }

    private mutating func perform(_ change: RoleChange, _ index: ResourceIndex, on node: NodeIndex?, optional: Bool) {
        switch change {
        case .stop: planStop(index, optional: optional)
        case .start: planStart(index, on: node, optional: optional)
        case .promote: planPromote(index, on: node, optional: optional)
        case .demote: planDemote(index, optional: optional)
        }
    }

    /// Returns whether `node` is the one where a resource with `multiple-active=stop_unexpected` keeps running.
    private func isExpected(_ index: ResourceIndex, _ node: NodeIndex?) -> Bool {
        let working = placement[index]
        return working.flags.contains(.stopUnexpected) && working.flags.contains(.restarting)
            && working.nextRole > .stopped && working.assignedNode != nil && working.assignedNode == node
    }

    private mutating func planStop(_ index: ResourceIndex, optional: Bool) {
        var optional = optional
        for current in state.resources[index].activeNodes {
            if isExpected(index, current) { continue }
            if let target = placement[index].migrationTarget {
                if current == target, current == placement[index].assignedNode { continue }
                optional = false
            }
            let stop = stopAction(index, on: current, optional: optional)
            let working = placement[index]
            if placement[index].assignedNode == nil {
                setReason(stop, .noNodeAvailable, overwriting: true)
            } else if working.flags.contains(.restarting), working.flags.contains(.stopUnexpected) {
                setReason(stop, .multiplyActive, overwriting: true)
            }
            if !working.flags.contains(.managed) { plan.actions[stop].flags.remove(.runnable) }
            orderBeforeUnfencing(index, current, stop)
        }
    }

    private mutating func planStart(_ index: ResourceIndex, on node: NodeIndex?, optional: Bool) {
        let start = startAction(index, on: node, optional: true)
        if let node { orderAfterUnfencing(index, node, start, .firstImpliesThen) }
        if plan.actions[start].flags.contains(.runnable), !optional { plan.actions[start].flags.remove(.optional) }
        if isExpected(index, node) { plan.actions[start].flags.insert(.pseudo) }
    }

    private mutating func planPromote(_ index: ResourceIndex, on node: NodeIndex?, optional: Bool) {
        let isRunnable = plan.findExact(index, ActionKey(.start), on: node)
            .allSatisfy { plan.actions[$0].flags.contains(.runnable) }
        if isRunnable {
            let promote = action(index, ActionKey(.promote), .promote, on: node, optional: optional)
            if isExpected(index, node) { plan.actions[promote].flags.insert(.pseudo) }
        } else {
            for promote in plan.findExact(index, ActionKey(.promote), on: node) {
                plan.actions[promote].flags.remove(.runnable)
            }
        }
    }

    private mutating func planDemote(_ index: ResourceIndex, optional: Bool) {
        for current in state.resources[index].activeNodes where !isExpected(index, current) {
            _ = action(index, ActionKey(.demote), .demote, on: current, optional: optional)
        }
    }
}
