import Agents
import Basics
import CIBReading
import XMLTree

extension ClusterReader {
    /// Unpacks the history of each resource on a node.
    mutating func readHistory(of node: NodeIndex, _ recorded: RecordedNode) {
        let list = recorded.resources
        var foundRemovedLaunched = false
        for entry in list {
            if let resource = readResourceHistory(entry, on: node),
                state.resources[resource].flags.contains(.removedLaunched)
            {
                foundRemovedLaunched = true
            }
        }
        if foundRemovedLaunched { relinkRemovedLaunched(list) }
    }

    private mutating func relinkRemovedLaunched(_ list: RecordedResources) {
        for entry in list {
            guard let launcherID = entry.launcher, let id = entry.id, let launcher = findResource(launcherID),
                let resource = findResource(id), state.resources[resource].launcher == nil,
                state.resources[resource].flags.contains(.removedLaunched)
            else { continue }
            state.resources[resource].launcher = launcher
            state.resources[launcher].launched.append(resource)
        }
    }

    private mutating func readResourceHistory(_ entry: RecordedResource, on node: NodeIndex) -> ResourceIndex? {
        guard let id = entry.id else { return nil }
        let history = entry.operations
        if history.isEmpty, !state.options.shutdownLock { return nil }
        let index: ResourceIndex
        if let known = resourceOfHistory(id, on: node) {
            index = known
        } else if history.isEmpty {
            return nil
        } else if let removed = addRemovedResource(id, entry, on: node) {
            index = removed
        } else {
            return nil
        }
        if state.options.shutdownLock { readShutdownLock(entry, index, on: node) }
        let savedRole = placement[index].currentRole
        placement[index].currentRole = .unknown
        var reading = HistoryUnpackState(resource: index, node: node)
        // History that Pacemaker has written is read as Pacemaker reads it.
        reading.needsRecovery =
            placement[index].failureExpiration > 0
            && history.unrecoveredFailure?.isWrittenByLockstep == true
            && !state.input.options.matchesPacemaker
        for operation in history { readOperation(operation, &reading) }
        noteDoubt(after: history, reading)
        if placement[index].currentRole == .unpromoted, history.lastAction?.hold == .promoted {
            state.resources[index].flags.insert(.undemoted)
        }
        keepRecurring(history, index, on: node)
        let wasFailed = placement[index].flags.contains(.failed)
        finalizeState(index, on: node, max(reading.response, reading.lacksAgent ? .block : .ignore))
        if reading.lacksAgent, !reading.hasFailed, !wasFailed {
            placement[index].flags.remove(.failed)
            placement[index].flags.insert(.unmonitored)
        }
        // Only a node that runs a deleted resource has its parameters. Without them, a probe could find another service.
        let canBeProbed = !state.resources[index].isDeleted || state.resources[index].activeNodes.contains(node)
        if entry.isUnverified, canBeProbed, state.resources[index].pendingNode != node {
            state.resources[index].unverifiedNodes.insert(node)
        }
        if let role = state.targetRole(of: index),
            placement[index].nextRole == .unknown || role < placement[index].nextRole
        {
            placement[index].nextRole = role
        }
        if savedRole > placement[index].currentRole { placement[index].currentRole = savedRole }
        return index
    }

    private mutating func readShutdownLock(_ entry: RecordedResource, _ index: ResourceIndex, on node: NodeIndex) {
        guard let since = entry.shutdownLock, since != 0 else { return }
        let limit = state.options.shutdownLockLimit
        if limit > 0, state.epoch > since + seconds(limit) {
            // The lock has expired, so the resource may move, but the history of a pending start must not be cleared.
            let isStarting = entry.entries.contains { $0.name == "start" && $0.isPending }
            if state.input.options.matchesPacemaker || !isStarting {
                state.requiredActions.append(.clearHistory(index, on: node))
            }
        } else {
            placement[index].lockNode = node
            placement[index].lockTime = since
        }
    }

    /// Records the active recurring operations, so that they are not scheduled again.
    private mutating func keepRecurring(_ history: OperationHistory, _ index: ResourceIndex, on node: NodeIndex) {
        guard placement[node].flags.contains(.online) else { return }
        // Most histories contain only a probe result.
        guard history.contains(where: \.isRecurring) else { return }
        let range = history.activeRange
        for (position, entry) in history.enumerated() {
            if range.start < range.stop, position <= range.stop { continue }
            if position < range.start { continue }
            let interval = entry.interval
            guard interval > 0, !entry.isPending, let name = entry.name else { continue }
            let task = shared.task(named: name)
            state.requiredActions.append(.keepRecurring(index, task, interval: interval, on: node))
        }
    }

    // MARK: - Matching histories to resources

    private mutating func resourceOfHistory(_ id: String, on node: NodeIndex) -> ResourceIndex? {
        var found = findResource(id)
        let removed =
            state.input.options.matchesPacemaker
            ? nil : found.flatMap { state.resources[$0].flags.contains(.removed) ? $0 : nil }
        var ancestor: ResourceIndex?
        if let known = found, removed == nil {
            if !state.resources[known].isPrimitive { return nil }
            ancestor = state.resources[known].root
        } else if let zero = state.resourceByID[baseName(id) + ":0"],
            !state.resources[zero].flags.contains(.unique)
        {
            found = zero
            ancestor = state.resources[zero].root
        }
        if let clone = ancestor, state.resources[clone].isAnonymousClone {
            if state.isBundled(clone), let bundle = state.resources[clone].parent {
                // On a host node, this history belongs to a resource that ran there before it was moved into the
                // bundle.
                found = state.bundleReplica(of: bundle, on: node) ?? removed
            } else {
                found = anonymousInstance(of: clone, named: baseName(id), on: node)
            }
        }
        if let found, state.resources[found].id != id, state.resources[found].historyID != id {
            state.resources[found].historyID = id
            resourcesByHistoryID[id, default: []].append(found)
        }
        return found
    }

    private mutating func addRemovedResource(_ id: String, _ entry: RecordedResource, on node: NodeIndex)
        -> ResourceIndex?
    {
        var element = XMLElement(
            name: "primitive", attributes: entry.element.attributes, children: [], text: "", line: entry.element.line)
        element["id"] = id
        element.children = state.deleted.operations(of: baseName(id)).map { [$0] } ?? []
        guard let index = addResource(element, parent: nil, mayShareID: true) else { return nil }
        if state.resources[index].flags.contains(.remoteConnection) {
            let remote = state.node(named: id) ?? addNode(id: id, name: id, kind: .remote, score: .zero)
            linkRemoteNode(index)
            placement[remote].flags.insert(.shutdown)
        }
        if entry.launcher != nil { state.resources[index].flags.insert(.removedLaunched) }
        state.resources[index].flags.insert(.removed)
        placement.topLevel.append(index)
        if state.options.stopRemovedResources {
            addScore(index, on: nil, .minusInfinity, because: .removed)
        } else {
            placement[index].flags.remove(.managed)
        }
        return index
    }
}
