import Agents
import Basics
import CIBReading

/// The state accumulated while unpacking one resource's history on one node.
struct HistoryUnpackState {
    let resource: ResourceIndex
    let node: NodeIndex
    var response = FailureResponse.ignore
    var lastFailure: RecordedOperation?
    /// Whether the history ends with a failure. Nothing in it expires then, or the resource would seem to be healthy.
    var needsRecovery = false
    /// Whether the resource is blocked until its agent can be launched again.
    var lacksAgent = false
    /// Whether anything else than the monitors of such an agent has failed, so that the resource may be unhealthy.
    var hasFailed = false
    /// Whether the agent cannot be launched, but the resource has been found running on another node.
    var isDisplaced = false
}

extension ClusterReader {
    private static let stateChanging: Set<String> = [
        "monitor", "start", "stop", "promote", "demote", "migrate_to", "migrate_from", "asyncmon",
    ]

    /// Applies one history entry to the resource's state. Call it with the oldest entry first.
    mutating func readOperation(_ record: RecordedOperation, _ reading: inout HistoryUnpackState) {
        guard let operation = record.name, Self.stateChanging.contains(operation),
            var entry = HistoryEntry(record, matchesPacemaker: state.input.options.matchesPacemaker)
        else { return }
        let isBundled = state.isBundled(reading.resource)
        let recorded = entry.result
        let expired = hasExpired(&entry, reading)
        remap(&entry, &reading, expired: expired)
        if expired, handleExpiredEntry(entry, reading, recorded) { return }
        if !isBundled, entry.isMaskedProbeFailure {
            maskProbeFailure(entry, &reading)
            return
        }
        if applyFailureByHold(entry, &reading) { return }
        let ancestor = state.placementUnit(of: reading.resource)
        switch entry.execution {
        case .pending:
            notePending(entry, reading)
            return
        case .done:
            applyResult(entry, entry.result, &reading)
            return
        case .notInstalled:
            var response = failureResponse(of: entry, reading)
            // An agent that was not launched has left nothing that `on-fail=fence` would have to end.
            if response == .fence, entry.hold?.isHeld == false { response = .restart }
            if response == .ignore { reading.response = .ban }
            ban(ancestor, after: reading, .hardError)
            applyFailure(entry, response, &reading)
            return
        case .notConnected:
            if state.nodes[reading.node].isRemoteKind, let connection = state.nodes[reading.node].connection,
                placement[connection].isManaged
            {
                placement[connection].flags.formUnion([.failed, .stopIfFailed])
            }
        case .cancelled, .timedOut, .notSupported, .error, .hardError, .fatalError, .invalid, .noFenceDevice,
            .noSecrets:
            break
        }
        let response = failureResponse(of: entry, reading)
        if response == .ignore || (response == .restartContainer && entry.operation == "stop") {
            applyResult(entry, entry.expected, &reading)
            state.resources[reading.resource].flags.insert(.ignoreFailure)
            recordFailure(entry, reading)
            if response == .restartContainer, reading.response <= .restart { reading.response = response }
            return
        }
        applyFailure(entry, response, &reading)
        if entry.execution == .hardError {
            ban(ancestor, after: reading, .hardError)
        } else if entry.execution == .fatalError {
            ban(ancestor, after: reading, .fatalError)
        }
    }

    mutating func failureResponse(of entry: HistoryEntry, _ reading: HistoryUnpackState) -> FailureResponse {
        let task = shared.task(named: entry.operation)
        return configuredResponse(reading.resource, task, entry.interval, on: reading.node)
    }

    // MARK: - Results

    /// Corrects the execution status of a history entry according to its exit code. An expected exit code counts as
    /// success, and certain others count as hard errors (the node is banned) or fatal errors (all nodes are banned).
    private mutating func remap(_ entry: inout HistoryEntry, _ reading: inout HistoryUnpackState, expired: Bool) {
        let index = reading.resource
        let effective = entry.result.withoutDegradation
        if effective != entry.result {
            entry.result = effective
            let flags = placement[reading.node].flags
            if !expired, !flags.contains(.shutdown) || flags.contains(.online) { recordFailure(entry, reading) }
        }
        if !state.isBundled(index), entry.isMaskedProbeFailure,
            entry.execution != .done || entry.result != .notRunning
        {
            entry.execution = .done
            entry.result = .notRunning
        }
        switch entry.execution {
        case .done, .error: break
        case .noFenceDevice, .noSecrets:
            entry.execution = .hardError
            return
        case .pending, .cancelled, .timedOut, .notSupported, .hardError, .fatalError, .notInstalled, .notConnected,
            .invalid:
            return
        }
        let isProbe = entry.isProbe
        entry.execution = entry.result == entry.expected ? .done : .error
        switch entry.result {
        case .ok:
            // A probe that verifies a history may find an instance that has been demoted by hand.
            let isDemoted = entry.expected == .runningPromoted && entry.hold != nil
            if isProbe, entry.expected == .notRunning || isDemoted { entry.execution = .done }
        case .notRunning:
            if isProbe || entry.expected == entry.result || !placement[index].isManaged {
                entry.execution = .done
                placement[index].currentRole = .stopped
                reading.response = .ignore
                placement[index].nextRole = .unknown
            }
        case .runningPromoted:
            if isProbe, entry.result != entry.expected { entry.execution = .done }
            if !expired || entry.result == entry.expected { placement[index].currentRole = .promoted }
        case .failedPromoted:
            if !expired { placement[index].currentRole = .promoted }
            entry.execution = .error
        case .notConfigured: entry.execution = .fatalError
        case .unimplemented:
            if entry.interval == 0 {
                if !expired { blockIfUnrecoverable(entry, reading) }
                entry.execution = .hardError
            } else {
                entry.execution = .notSupported
            }
        case .notInstalled, .invalidParameter, .insufficientPrivileges:
            if !expired { blockIfUnrecoverable(entry, reading) }
            entry.execution = .hardError
        default:
            if entry.execution == .done { entry.execution = .error }
        }
    }

    /// Blocks a resource whose stop failed on a node that cannot be fenced.
    private mutating func blockIfUnrecoverable(_ entry: HistoryEntry, _ reading: HistoryUnpackState) {
        guard entry.operation == "stop", entry.hold?.isInDoubt != true, !canFence(reading.node) else { return }
        placement[reading.resource].flags.remove(.managed)
        placement[reading.resource].flags.insert(.blocked)
    }

    /// Updates the resource's state for an operation that succeeded, or is treated as having succeeded, with the given
    /// result.
    mutating func applyResult(_ entry: HistoryEntry, _ status: ResultCode?, _ reading: inout HistoryUnpackState) {
        let index = reading.resource
        var clears = false
        func set(_ role: Role) { placement[index].currentRole = role }
        if status == .notInstalled
            || (!state.isBundled(index) && entry.isMaskedProbeFailure)
        {
            set(.stopped)
        } else if status == .notRunning {
            clears = true
        } else {
            switch entry.operation {
            case "monitor":
                if let failure = reading.lastFailure, entry.key == failure.key ?? failure.id {
                    clears = true
                }
                if reading.lacksAgent { clears = true }
                if placement[index].currentRole < .started { setActive(index) }
            case "start", "migrate_from":
                set(.started)
                clears = true
            case "stop":
                set(.stopped)
                clears = true
            case "promote":
                set(.promoted)
                clears = true
            case "demote":
                if reading.response == .demote { clears = true }
                set(.unpromoted)
            case "migrate_to": readMigrateToSuccess(entry, reading)
            default: if placement[index].currentRole < .started { setActive(index) }
            }
        }
        guard clears else { return }
        (reading.lacksAgent, reading.hasFailed) = (false, false)
        switch reading.response {
        case .stop, .ban, .standby, .fence: break
        case .block, .ignore, .demote, .restart, .restartContainer:
            reading.response = .ignore
            placement[index].nextRole = .unknown
        case .resetRemote:
            if state.resources[index].remoteReconnect == 0 {
                reading.response = .ignore
                placement[index].nextRole = .unknown
            }
        }
    }

    mutating func setActive(_ index: ResourceIndex) {
        let isPromotable = state.resources[state.resources[index].root].flags.contains(.promotable)
        placement[index].currentRole = isPromotable ? .unpromoted : .started
    }

    // MARK: - Failures

    private mutating func applyFailure(
        _ entry: HistoryEntry, _ response: FailureResponse, _ reading: inout HistoryUnpackState
    ) {
        let index = reading.resource
        (reading.lastFailure, reading.lacksAgent, reading.hasFailed) = (entry.recorded, false, true)
        let failRole = roleAfterFailure(index, entry.operation, response)
        if state.options.isSymmetric || entry.result != .notInstalled { recordFailure(entry, reading) }
        if reading.response < response { reading.response = response }
        switch entry.operation {
        case "stop": addScore(index, on: reading.node, .minusInfinity, because: .failure(.stop))
        case "migrate_to": readMigrateToFailure(entry, reading)
        case "migrate_from": readMigrateFromFailure(entry, reading)
        case "promote": placement[index].currentRole = .promoted
        case "demote":
            if response == .block {
                placement[index].currentRole = .promoted
                placement[index].nextRole = .stopped
            } else {
                placement[index].currentRole = entry.result == .notRunning ? .stopped : .unpromoted
            }
        default: break
        }
        if entry.isProbe, entry.result == .notInstalled {
            placement[index].currentRole = .stopped
        } else if placement[index].currentRole < .started {
            setActive(index)
        }
        if failRole != .started, placement[index].nextRole < failRole {
            placement[index].nextRole = failRole
        }
        if failRole == .stopped {
            banEverywhere(index)
            shared.failureBans.append(FailureBan(resource: index, node: reading.node, coversAllNodes: true))
        }
    }

    /// Bans a resource or its clone from the node on which it failed, or from all nodes after a fatal error.
    mutating func ban(_ banned: ResourceIndex, after reading: HistoryUnpackState, _ kind: ScoreCause.Failure) {
        let isFatal = kind == .fatalError
        addScore(banned, on: isFatal ? nil : reading.node, .minusInfinity, because: .failure(kind))
        shared.failureBans.append(FailureBan(resource: reading.resource, node: reading.node, coversAllNodes: isFatal))
    }

    private func roleAfterFailure(_ index: ResourceIndex, _ operation: String, _ response: FailureResponse) -> Role {
        if response == .stop || (response == .resetRemote && state.resources[index].remoteReconnect != 0) {
            return .stopped
        }
        return operation == "promote" ? .unpromoted : .started
    }

    /// Bans the resource from every node, discarding its existing scores.
    mutating func banEverywhere(_ index: ResourceIndex) {
        var target = index
        let ancestor = state.resources[index].root
        if state.resources[index].parent != nil, state.resources[ancestor].isAnonymousClone { target = ancestor }
        for node in state.nodeOrder {
            placement[target, node] = NodeScore(
                score: .minusInfinity, probeMode: state.nodes[node].probeMode, isCandidate: true)
            shared.ledger?.record(target, node, .minusInfinity, .failure(.stopped))
        }
    }

    mutating func recordFailure(_ entry: HistoryEntry, _ reading: HistoryUnpackState) {
        guard placement[reading.node].flags.contains(.online) else { return }
        let name = state.nodes[reading.node].name
        let isKnown = state.failedOperations.contains {
            $0.key == entry.key && NodeName(name).matches($0.nodeName)
        }
        if isKnown { return }
        state.failedOperations.append(
            FailedOperation(key: entry.key, nodeName: name, resource: reading.resource, entry: entry.recorded))
    }

    private mutating func maskProbeFailure(_ entry: HistoryEntry, _ reading: inout HistoryUnpackState) {
        applyResult(entry, entry.expected, &reading)
        recordFailure(entry, reading)
        ban(state.placementUnit(of: reading.resource), after: reading, .maskedProbe)
    }

    // MARK: - Pending

    private mutating func notePending(_ entry: HistoryEntry, _ reading: HistoryUnpackState) {
        let index = reading.resource
        if let failure = reading.lastFailure, isNewer(failure, than: entry) { return }
        switch entry.operation {
        case "start":
            placement[index].flags.insert(.startPending)
            setActive(index)
        // The stop must stay in the graph, because starts wait for it (see `orderStartsAfterDeletions`).
        case "stop" where state.resources[index].isDeleted && !state.input.options.matchesPacemaker: setActive(index)
        case "promote": placement[index].currentRole = .promoted
        case _ where entry.hidesActivity:
            if entry.hold == .promoted { placement[index].currentRole = .promoted } else { setActive(index) }
        case "migrate_to" where placement[reading.node].flags.contains(.unclean) && entry.migration == nil:
            if let target = state.node(named: entry.recorded.migrationTarget) {
                requireStop(of: index, on: target)
            }
        default: break
        }
        if state.resources[index].pendingAction == nil, !entry.isProbe {
            state.resources[index].pendingAction = entry.operation
            state.resources[index].pendingNode = reading.node
        }
    }

    private func isNewer(_ failure: RecordedOperation, than entry: HistoryEntry) -> Bool {
        guard failure.name == entry.operation, failure.intervalText != nil, failure.interval == entry.interval,
            let failedAt = failure.changed, let pendingAt = entry.recorded.changed
        else { return false }
        return failedAt >= pendingAt
    }
}
