import Agents
import Basics
import CIBReading

extension ClusterReader {
    /// Returns whether a failure is older than `failure-timeout`, and schedules the clearing of expired fail counts.
    mutating func hasExpired(_ entry: inout HistoryEntry, _ reading: HistoryUnpackState) -> Bool {
        // Pacemaker never lets a missing agent expire. Without the entry of such a probe, a running resource would seem stopped.
        if entry.execution == .notInstalled,
            entry.isProbe || !entry.recorded.isWrittenByLockstep || state.input.options.matchesPacemaker
        {
            return false
        }
        let index = reading.resource
        let isLastFailure = entry.recorded.isLastFailure
        let expiration = seconds(placement[index].failureExpiration)
        var expired = false
        var unexpired = Score.zero
        if expiration > 0, let lastRun = entry.recorded.changed {
            let isDue = state.epoch >= lastRun + expiration && !ignoresTimeout(entry, index)
            expired = isDue && !reading.needsRecovery
            if isDue, isLastFailure, reading.needsRecovery {
                shared.overdueFailures.insert(baseName(state.resources[index].id))
            }
            let count = failCount(of: index, on: reading.node, for: entry.recorded)
            unexpired = count.count
            let until = count.lastFailure + expiration + 1
            if unexpired != .zero, state.epoch < until { shared.recheck(at: until) }
            // A probe adds to no fail count, but it can ban its resource, or replace the failure that a count expires with.
            if isLastFailure, entry.isProbe, !state.input.options.matchesPacemaker,
                entry.recorded.isFailure
                    || failCount(of: index, on: reading.node, effective: false, for: entry.recorded).count != .zero
            {
                shared.recheck(at: lastRun + expiration + 1)
            }
        }
        var clears = false
        var reason = RequiredActionReason.expired
        if expired {
            if failCount(of: index, on: reading.node, effective: false, for: entry.recorded).count != .zero {
                if unexpired == .zero { clears = true } else { expired = false }
            } else if isLastFailure, state.resources[index].remoteReconnect > 0 {
                clears = true
            }
        }
        if !expired, isLastFailure, parametersChanged(since: entry, reading) {
            clears = true
            reason = .parametersChanged
        }
        if clears {
            let hasRemote = state.options.isFencingEnabled && state.resources[index].remoteReconnect > 0
            state.requiredActions.append(
                .clearFailCount(
                    index, on: reading.node, because: reason,
                    afterFencing: hasRemote ? state.node(named: state.resources[index].id) : nil))
        }
        if expired, entry.isProbe {
            switch entry.result {
            case .ok, .notRunning, .runningPromoted, .degraded,
                .degradedPromoted:
                return false
            default: break
            }
        }
        return expired
    }

    /// Returns whether a failure must not expire yet, even if `failure-timeout` has passed. This applies to the failed
    /// monitor of a remote connection with a `reconnect_interval`, until the remote node has been fenced.
    private func ignoresTimeout(_ entry: HistoryEntry, _ index: ResourceIndex) -> Bool {
        guard state.resources[index].remoteReconnect > 0, state.options.isFencingEnabled, entry.interval != 0,
            entry.operation == "monitor", let remote = state.node(named: state.resources[index].id)
        else { return false }
        return !placement[remote].flags.contains(.remoteFenced)
    }

    private mutating func parametersChanged(since entry: HistoryEntry, _ reading: HistoryUnpackState) -> Bool {
        guard entry.operation == "start" || entry.operation == "monitor", entry.execution != .notInstalled else {
            return false
        }
        if usesHostNameAsAddress(reading.resource) {
            state.delayedChecks.append(
                DelayedCheck(
                    entry: entry.recorded, resource: reading.resource, node: reading.node, isLastFailure: true))
            return false
        }
        switch compareDigests(reading.resource, entry.recorded, on: reading.node).comparison {
        case .unknown, .matches: return false
        case .mismatch, .restart: return true
        }
    }

    /// Handles a history entry that is older than `failure-timeout`. Returns `true` if the caller should skip the
    /// entry, or `false` if it must be applied as usual.
    mutating func handleExpiredEntry(_ entry: HistoryEntry, _ reading: HistoryUnpackState, _ recorded: ResultCode)
        -> Bool
    {
        let index = reading.resource
        if !state.isBundled(index), entry.isMaskedProbeFailure,
            recorded != entry.expected
        {
            if placement[index].currentRole <= .stopped { placement[index].currentRole = .unknown }
            return true
        }
        if entry.result == entry.expected { return false }
        if entry.interval == 0 { return true }
        let flags = placement[reading.node].flags
        if flags.contains(.online), !flags.contains(.unclean) {
            // The recurring operation is still active. Treat its definition as changed, so that it is rescheduled.
            state.expiredRecurring.insert(
                ExpiredOperation(resource: index, node: reading.node, entry: entry.id))
            return true
        }
        return false
    }
}
