import Basics
import CIBReading
import XMLTree

// Handles agents and parameters that have changed since the operations in the history ran.

extension Planner {
    mutating func planForChanges() {
        let byName = resourcesByRecordedName()
        for node in state.nodeOrder {
            guard placement[node].flags.contains(.maintenance) || placement.isAvailable(node) else { continue }
            let name = state.nodes[node].name
            guard let recorded = state.status.nodes(named: name).first(where: { $0.name == name && $0.hasHistory })
            else { continue }
            for history in recorded.resources where history.hasEntries {
                guard let id = history.id else { continue }
                for resource in owners(of: id, among: byName[id] ?? [], on: node) {
                    compareHistory(history, resource, on: node)
                }
            }
        }
    }

    /// Returns the primitives that the history with the given ID on `node` belongs to. There can be
    /// several, because the instances of an anonymous clone share one ID.
    ///
    /// - Parameter known: The resources that use `id` in the configuration or the status section.
    private func owners(of id: String, among known: [ResourceIndex], on node: NodeIndex) -> [ResourceIndex] {
        let primitives = known.filter { state.resources[$0].isPrimitive }
        if state.input.options.matchesPacemaker { return primitives }
        let bundled = replica(among: known, on: node)
        return primitives.filter { resource in
            if let bundled, resource != bundled { return false }
            // If an instance has its own history on this node, this entry is stale.
            guard let own = state.resources[resource].historyID, own != id else { return true }
            return recordedHistory(own, on: state.nodes[node].name) == nil
        }
    }

    /// If `node` is a bundle node, returns the instance of the bundled resource that runs on it; otherwise `nil`.
    private func replica(among resources: [ResourceIndex], on node: NodeIndex) -> ResourceIndex? {
        guard state.nodes[node].isRemoteKind else { return nil }
        for index in resources {
            let clone = state.resources[index].root
            guard state.isBundled(clone), let bundle = state.resources[clone].parent else { continue }
            if let replica = state.bundleReplica(of: bundle, on: node) { return replica }
        }
        return nil
    }

    /// Returns a map from each ID that can appear in the history to the resources that use it, in reverse
    /// configuration order.
    private func resourcesByRecordedName() -> [String: [ResourceIndex]] {
        var result: [String: [ResourceIndex]] = [:]
        func collect(_ index: ResourceIndex) {
            let resource = state.resources[index]
            result[resource.id, default: []].insert(index, at: 0)
            if let history = resource.historyID, history != resource.id {
                result[history, default: []].insert(index, at: 0)
            }
            for child in children(of: index) { collect(child) }
        }
        for resource in placement.topLevel { collect(resource) }
        return result
    }

    private mutating func compareHistory(_ history: RecordedResource, _ index: ResourceIndex, on node: NodeIndex) {
        if state.resources[index].flags.contains(.removed) {
            if !state.resources[state.resources[index].root].isAnonymousClone {
                planCleanup(index, on: node, because: .removed)
            }
            return
        }
        let isActive = state.resources[index].activeNodes.contains(node)
        if agentChanged(index, history, on: node, isActive: isActive) {
            planCleanup(index, on: node, because: .agentChanged)
        }
        guard isActive else { return }
        for entry in history.operations.sinceStart { compareOperation(entry, index, on: node) }
    }

    private mutating func compareOperation(_ entry: RecordedOperation, _ index: ResourceIndex, on node: NodeIndex) {
        guard let operation = entry.name else { return }
        let interval = entry.interval
        let inMaintenance =
            state.resources[index].flags.contains(.maintenance) || placement[node].flags.contains(.maintenance)
        if interval > 0, inMaintenance {
            planCancel(index, entry, shared.task(named: operation), interval, on: node, because: .maintenance)
        } else if interval > 0 || showsParameters(entry) {
            if usesHostNameAsAddress(index) {
                plan.delayedChecks.append(
                    DelayedCheck(entry: entry, resource: index, node: node, isLastFailure: false))
            } else if definitionChanged(index, entry, on: node), failCount(of: index, on: node).count != .zero {
                clearFailCount(of: index, on: node, because: .parametersChanged)
            }
        }
    }

    /// Returns whether the entry of an action has the digest of the parameters that the resource runs with.
    private func showsParameters(_ entry: RecordedOperation) -> Bool {
        let operation = entry.name?.lowercased()
        // Pacemaker records a demotion with the configured parameters, and so forgets a restart that is due.
        if operation == "demote" {
            return entry.isWrittenByLockstep && !state.input.options.matchesPacemaker
        }
        return ["monitor", "start", "promote", "migrate_from"].contains(operation)
    }

    private mutating func agentChanged(
        _ index: ResourceIndex, _ history: RecordedResource, on node: NodeIndex, isActive: Bool
    )
        -> Bool
    {
        var changed = false
        for name in ["type", "class", "provider"] where state.resources[index].element[name] != history.element[name] {
            changed = true
            triggerUnfencing(index, on: node, because: "Device definition changed")
        }
        if changed, isActive {
            _ = stopAction(index, on: node, optional: false)
            plan.changedAgents.insert(index)
        }
        return changed
    }

    /// Schedules the deletion of a resource's history between its stop and start.
    private mutating func planCleanup(_ index: ResourceIndex, on node: NodeIndex, because reason: RequiredActionReason)
    {
        let flags = placement[node].flags
        if placement[index].flags.contains(.failed) || flags.contains(.unclean) || !flags.contains(.online) {
            return
        }
        let delete = action(index, ActionKey(.delete), .delete, on: node, optional: false)
        setReason(delete, .housekeeping(reason))
        order(index, .stop, index, .delete, .ordered)
        order(index, .delete, index, .start, .ordered)
    }

    /// Returns whether an operation's configuration has changed since it ran, and if so schedules a restart, reload or
    /// rescheduling.
    mutating func definitionChanged(_ index: ResourceIndex, _ entry: RecordedOperation, on node: NodeIndex) -> Bool {
        guard let operation = entry.name else { return false }
        let interval = entry.interval
        let task = shared.task(named: operation)
        if interval > 0, definition(index, operation, interval, includingDisabled: false) == nil {
            if state.options.cancelRemovedActions {
                planCancel(index, entry, task, interval, on: node, because: .notConfigured)
            }
            return true
        }
        let effective: Task =
            interval == 0 && [.monitor, .migrateFrom, .promote, .demote].contains(task) ? .start : task
        let digests = compareDigests(index, entry, on: node)
        if onlySecretsChanged(digests, entry) { return false }
        switch digests.comparison {
        case .matches: return false
        case .restart:
            forceRestart(index, effective, interval, on: node)
        case .unknown, .mismatch:
            if interval > 0 {
                triggerUnfencing(index, on: node, because: "Device parameters changed (reschedule)")
                let recurring = action(
                    index, ActionKey(effective, interval: interval), effective, on: node, optional: true)
                plan.actions[recurring].flags.insert(.reschedule)
                setReason(recurring, .housekeeping(.operationChanged))
            } else if entry.restartDigest != nil {
                triggerUnfencing(index, on: node, because: "Device parameters changed (reload)")
                planReload(index, on: node)
            } else {
                forceRestart(index, effective, interval, on: node)
            }
        }
        return true
    }

    /// Whether the only parameters that differ are secrets that were masked in the CIB.
    func onlySecretsChanged(_ digests: OperationDigests, _ entry: RecordedOperation) -> Bool {
        state.input.options.isSanitized && digests.comparison != .matches
            && digests.secure == entry.secureDigest
    }

    private mutating func forceRestart(_ index: ResourceIndex, _ task: Task, _ interval: UInt32, on node: NodeIndex) {
        let required = action(index, ActionKey(task, interval: interval), task, on: nil, optional: false)
        setReason(required, .definitionChanged, overwriting: true)
        shared.ledger?.noteChange(required)
        triggerUnfencing(index, on: node, because: "Device parameters changed")
    }

    private mutating func planReload(_ index: ResourceIndex, on node: NodeIndex) {
        let flags = placement[index].flags
        guard flags.contains(.managed), !flags.contains(.failed) else { return }
        if flags.contains(.startPending) || plan.changedAgents.contains(index) {
            _ = stopAction(index, on: node, optional: false)
            return
        }
        plan.reloads.insert(index)
        let reload = action(index, ActionKey(.reloadAgent), .reloadAgent, on: node, optional: false)
        setReason(reload, .definitionChanged)
        addOrdering(end(reload), end(index, .stop), [.ordered, .thenCancelsFirst])
        addOrdering(end(reload), end(index, .demote), [.ordered, .thenCancelsFirst])
    }

    /// Checks the remote connections of bundles for changed parameters. These checks were postponed because a
    /// connection's address can depend on where its container is placed.
    mutating func checkDelayedParameters() {
        for check in plan.delayedChecks.reversed() {
            let changed: Bool
            if check.isLastFailure {
                switch compareDigests(check.resource, check.entry, on: check.node).comparison {
                case .unknown, .matches: changed = false
                case .mismatch, .restart: changed = true
                }
            } else {
                changed =
                    definitionChanged(check.resource, check.entry, on: check.node)
                    && failCount(of: check.resource, on: check.node).count != .zero
            }
            if changed { clearFailCount(of: check.resource, on: check.node, because: .parametersChanged) }
        }
        plan.delayedChecks = []
    }
}
