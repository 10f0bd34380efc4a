internal import Agents

/// The entries of one resource on one node, oldest first, and what follows from them without the configuration.
///
/// Every question about the order or the meaning of a history belongs here. The scheduler replays the same entries in
/// the same order, and adds what the configuration says about failures.
package struct OperationHistory: RandomAccessCollection, Sendable {
    private var entries: [RecordedOperation]

    /// Entries that cannot be told apart end up in reverse order, as in Pacemaker.
    package init(_ entries: [RecordedOperation] = []) {
        // Most histories have only the result of a probe.
        self.entries = entries.count < 2 ? entries : entries.reversed().mergeSorted(by: RecordedOperation.compare)
    }

    package var startIndex: Int { 0 }
    package var endIndex: Int { entries.count }
    package subscript(position: Int) -> RecordedOperation { entries[position] }
    package func makeIterator() -> [RecordedOperation].Iterator { entries.makeIterator() }

    /// Returns the history as if some entries had not been recorded.
    package func ignoring(where isIgnored: (RecordedOperation) -> Bool) -> OperationHistory {
        var rest = self
        rest.entries.removeAll(where: isIgnored)
        return rest
    }

    // MARK: - State

    /// The newest entry of an action or a probe.
    package var lastAction: RecordedOperation? { entries.last { !$0.isRecurring && $0.name != "notify" } }

    /// Whether the newest entry that reveals the resource's state leaves it anything but stopped.
    package var mayBeActive: Bool {
        for entry in entries.reversed() {
            let result = entry.code.withoutDegradation
            switch entry.name {
            case "stop": return entry.hold?.isHeld ?? (result != .ok)
            // A resource that a recurring monitor has found stopped must still be cleaned up by its stop action.
            case "monitor" where !entry.isRecurring:
                if let hold = entry.hold { return hold.isHeld }
                if !entry.isPending { return !entry.evaluation.foundNothing }
            case "start", "promote", "demote", "migrate_to", "migrate_from": return entry.hold?.isHeld ?? true
            case "monitor": if result == .ok || result == .runningPromoted { return true }
            default: continue
            }
        }
        return false
    }

    /// Whether the last action or probe has succeeded, and has left the resource running here.
    package var isStarted: Bool {
        guard let last = lastAction, last.name != "stop", last.name != "migrate_to" else { return false }
        return [.ok, .runningPromoted].contains(last.code.withoutDegradation)
    }

    /// Whether a clone instance may still be promoted, based on the newest entry that reveals its role. A failed promote
    /// or demote counts as promoted.
    package var mayBePromoted: Bool {
        for entry in entries.reversed() {
            // An agent that could not be launched has changed nothing.
            if entry.hold == .promoted, entry.status == .notInstalled { return true }
            let result = entry.code.withoutDegradation
            switch entry.name {
            case "promote": return true
            case "demote": return result != .ok
            case "start", "stop": return false
            case "monitor" where entry.status == .done: return result == .runningPromoted || result == .failedPromoted
            default: continue
            }
        }
        return false
    }

    // MARK: - Failures

    /// The entry of the latest failure, if the resource still needs recovery.
    ///
    /// The recovery has begun once another action or probe follows, or the monitor that failed succeeds again. A probe
    /// that could not run the agent has left nothing to recover.
    package var unrecoveredFailure: RecordedOperation? {
        var failure: RecordedOperation?
        for entry in entries where entry.name != "notify" {
            let result = entry.evaluation
            if result.isFailure, !result.foundNothing {
                failure = entry
            } else if !entry.isRecurring || result.status == .done && entry.key == failure?.key {
                failure = nil
            }
        }
        return failure
    }

    /// Whether the result of a probe may replace the history.
    ///
    /// It must not hide a running action, half a migration, or a failure that the cluster has yet to respond to. A failed
    /// probe says only that the state is in doubt, and so does a monitor that could not be launched.
    package var mayBeVerified: Bool {
        unrecoveredFailure.map { $0.isProbe || $0.isRecurring && $0.status == .notInstalled } != false
            && !entries.contains { $0.isPending && !$0.isRecurring } && lastAction?.name != "migrate_to"
    }

    /// Whether the entries that are no failures still describe the resource: an action or a probe has not failed, and
    /// nothing has failed with "not running" since. Such a failure can stay in the history with `on-fail=block`.
    package var isValidWithoutFailures: Bool {
        func lastCall(_ isMeant: (RecordedOperation) -> Bool) -> Int64? {
            entries.filter(isMeant).compactMap(\.call).max()
        }
        guard let success = lastCall({ !$0.isRecurring && !$0.isFailure }) else { return false }
        return lastCall { $0.code == .notRunning && $0.isFailure }.map { $0 < success } ?? true
    }

    // MARK: - The present run

    /// The positions of the last start and the last successful stop, or -1 if there is no such entry. If no start is
    /// recorded, a promote, demote or successful monitor counts as one.
    package var activeRange: (start: Int, stop: Int) {
        var start = -1
        var stop = -1
        var impliedByMonitor = -1
        var impliedByRole = -1
        for (position, entry) in entries.enumerated() {
            switch entry.name?.lowercased() {
            case "stop" where entry.status == .done: stop = position
            case "start", "migrate_from": start = position
            case "monitor" where impliedByMonitor <= stop:
                if [.ok, .runningPromoted].contains(entry.recordedCode) { impliedByMonitor = position }
            case "promote", "demote": impliedByRole = position
            default: break
            }
        }
        if start == -1 { start = impliedByRole != -1 ? impliedByRole : impliedByMonitor }
        return (start, stop)
    }

    /// The entries from the last start on. There are none if the resource was stopped afterwards.
    package var sinceStart: [RecordedOperation] {
        let range = activeRange
        if range.start < range.stop { return [] }
        return range.start > 0 ? Array(entries[range.start...]) : entries
    }
}
