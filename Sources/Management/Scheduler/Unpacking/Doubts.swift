import Agents
import Basics
import CIBReading

// Lets what a node's inventory knows (`ResourceHold`) outrank the answers of its agents.
//
// Source: docs/explanation/guarantees.md, "What a node holds".

extension ClusterReader {
    /// Applies a failure for which Pacemaker would fence a healthy node or restart a healthy resource. Returns `false`
    /// for any other entry.
    mutating func applyFailureByHold(_ entry: HistoryEntry, _ reading: inout HistoryUnpackState) -> Bool {
        guard let hold = entry.hold, entry.execution != .done, entry.execution != .pending else { return false }
        let (index, lacksAgent) = (reading.resource, entry.execution == .notInstalled)
        let isBlocked = lacksAgent && hold.isHeld && !hold.isInDoubt
        // Nothing is done about an unmanaged resource, so its failure may as well be shown.
        guard isBlocked || hold.isInDoubt && (entry.operation == "stop" || entry.isProbe && placement[index].isManaged)
        else { return false }
        let response = failureResponse(of: entry, reading)
        if response == .ignore || response == .restartContainer || response == .block && entry.isProbe && !isBlocked {
            return false
        }
        reading.isDisplaced = isBlocked && runsElsewhere(index, than: reading.node)
        (reading.lastFailure, reading.lacksAgent) = (entry.recorded, isBlocked && !reading.isDisplaced)
        recordFailure(entry, reading)
        if reading.lacksAgent {
            if entry.operation != "monitor" { reading.hasFailed = true }
            if hold == .promoted { placement[index].currentRole = .promoted } else { setActive(index) }
            return true
        }
        placement[index].currentRole = .stopped
        if entry.operation == "stop" {
            // Fencing is no cure for software that is missing or rejects its parameters.
            let isRefusal = entry.recorded.evaluation.isRefusal
            if hold.isHeld, !isRefusal, response == .fence { reading.response = .fence }
        } else if entry.execution == .hardError {
            ban(state.placementUnit(of: index), after: reading, .hardError)
        } else if entry.execution == .fatalError {
            state.misconfigured.append(index)
            shared.failureBans.append(FailureBan(resource: index, node: reading.node, coversAllNodes: true))
        }
        return true
    }

    /// Returns whether another member has a healthy copy of a resource that may run only once.
    private func runsElsewhere(_ index: ResourceIndex, than node: NodeIndex) -> Bool {
        state.placementUnit(of: index) == index
            && histories(of: index).contains { other, history in
                other != node && placement[other].flags.contains(.online) && history.unrecoveredFailure == nil
                    && history.lastAction?.hold == .started
            }
    }

    private func histories(of index: ResourceIndex) -> [(node: NodeIndex, history: OperationHistory)] {
        let id = state.resources[index].configurationID
        return state.nodeOrder.compactMap { node in
            recordedHistory(id, on: state.nodes[node].name).map { (node, $0.operations) }
        }
    }

    /// Notes the doubt with which a resource's history on a node ends, if any.
    mutating func noteDoubt(after history: OperationHistory, _ reading: HistoryUnpackState) {
        let (index, node) = (reading.resource, reading.node)
        guard placement[index].currentRole <= .stopped, !state.input.options.matchesPacemaker,
            let last = history.lastAction, let hold = last.hold, hold.isInDoubt || reading.isDisplaced
        else { return }
        // An expired entry has left the state unknown, so that it is probed again.
        if last.name == "stop" { placement[index].currentRole = .stopped }
        if hold.isHeld { fenceIfLost(index, on: node) }
        let hasFailed = last.name == "stop" && !last.isPending
        state.doubts.append(Doubt(resource: index, node: node, isHeld: hold.isHeld, failedStop: hasFailed ? last : nil))
    }

    /// Decides what can be done about each doubt. Call this when all histories have been read.
    mutating func settleDoubts() {
        let doubts = state.doubts.filter(matters)
        state.doubts = []
        // A stop on the target of a migration proves nothing until the source has given the resource up.
        for var doubt in doubts.filter({ !$0.isImplied }) + doubts.filter(\.isImplied) {
            let others = state.doubts.filter { $0.resource == doubt.resource }
            if others.contains(where: { $0.node == doubt.node }) { continue }
            doubt.obstacle = obstacle(to: doubt) ?? (doubt.isImplied ? others.lazy.compactMap(\.obstacle).first : nil)
            state.doubts.append(doubt)
            probeAgainIfCorrected(doubt)
        }
        findUnstoppableCopies()
    }

    /// Lists the copies that cannot be stopped, and the resources that may be one of them under a new name: those that
    /// have the agent of a deleted one, and have never been started.
    private mutating func findUnstoppableCopies() {
        guard !state.input.options.matchesPacemaker else { return }
        state.unstoppable = state.doubts.filter { $0.isHeld && $0.failedStop != nil }.map { ($0.resource, $0.node) }
        for index in placement.topLevel where state.resources[index].isDeleted {
            guard placement[index].flags.contains(.blocked) else { continue }
            state.unstoppable += state.resources[index].activeNodes.map { (index, $0) }
        }
        for (deleted, node) in state.unstoppable where state.resources[deleted].isDeleted {
            for index in state.resources.indices where state.resources[index].agent == state.resources[deleted].agent {
                let isNew = histories(of: index).allSatisfy { _, history in
                    history.allSatisfy { $0.isProbe && $0.hold?.isHeld != true }
                }
                if isNew { state.possibleRenames.append((index, node)) }
            }
        }
    }

    private func matters(_ doubt: Doubt) -> Bool {
        let (flags, index) = (placement[doubt.node].flags, doubt.resource)
        if placement[index].migrationTarget == doubt.node || state.resources[index].activeNodes.contains(doubt.node) {
            return false
        }
        if flags.contains(.online), !flags.contains(.unclean) { return true }
        // A node that leaves in good order is not fenced, so nothing has ended what its agent could not stop.
        if doubt.failedStop != nil, !flags.contains(.unclean), state.options.isFencingEnabled,
            !state.isGuest(doubt.node), !state.resources[index].flags.contains(.removed)
        {
            return true
        }
        return doubt.isHeld && (flags.contains(.unclean) || flags.contains(.maintenance) && !doubt.isImplied)
    }

    private func obstacle(to doubt: Doubt) -> HeldBackResource.Obstacle? {
        let nodes = [doubt.node] + state.resources[doubt.resource].activeNodes
        let isClone = state.placementUnit(of: doubt.resource) != doubt.resource
        if nodes.prefix(isClone ? 1 : .max).contains(where: { placement[$0].flags.contains(.unclean) }) {
            return .fencing
        }
        if let stop = doubt.failedStop { return .stopFailed(stop.exitReason ?? "") }
        if placement[doubt.resource].flags.contains(.blocked) { return .blocked }
        let isAllowed = placement[doubt.resource].isManaged && !placement[doubt.node].flags.contains(.maintenance)
        return isAllowed ? nil : .maintenance
    }

    /// Forgets the suspicion about a resource whose agent has refused parameters that it no longer has.
    private mutating func probeAgainIfCorrected(_ doubt: Doubt) {
        guard !doubt.isHeld, let stop = doubt.failedStop, stop.evaluation.isRefusal,
            placement[doubt.node].flags.contains(.online)
        else { return }
        let isChanged =
            state.resources[doubt.resource].flags.contains(.removed)
            || [.mismatch, .restart].contains(compareDigests(doubt.resource, stop, on: doubt.node).comparison)
        guard isChanged else { return }
        state.requiredActions.append(
            .clearFailCount(doubt.resource, on: doubt.node, because: .parametersChanged, afterFencing: nil))
        state.requiredActions.append(.clearHistory(doubt.resource, on: doubt.node))
    }
}
