internal import APIMessages
import Agents
import Basics
import Executor

/// Delays the restarts of a resource that keeps failing soon after it has started.
///
/// Failures are detected within milliseconds, so such a resource would otherwise be restarted in a tight loop. Only
/// the start on the same node is delayed; the resource is stopped at once.
///
/// The scheduler is told which starts must wait, and plans without them, so nothing else waits for a delayed start.
/// Every member tracks this from the operation results, so a new DC continues the backoff.
struct RestartBackoff: Sendable {
    private struct Key: Hashable {
        let resource: String
        let node: String
    }

    private struct Entry {
        /// When the resource started; `nil` once it has failed or stopped.
        var startedAt: Instant?
        /// The number of consecutive runs that failed before `stableUptime`.
        var quickFailures = 0
        var nextStartAt = Instant.origin
    }

    /// A resource that has run for this long is restarted without delay.
    static let stableUptime: Duration = .seconds(10)
    /// The number of quick failures in a row that are recovered without delay.
    private static let freeRestarts = 2
    /// The range of the longest delay, which is otherwise the monitor interval.
    private static let delayLimits: ClosedRange<Duration> = .seconds(8)...(.seconds(60))

    private var entries: [Key: Entry] = [:]
    /// The time at which the last delay ends.
    private var delaysEndAt = Instant.origin

    /// Records an operation result on the node with this name. Returns whether it is the failure of a run that this
    /// backoff has timed, so that the restart needs no other protection against loops.
    mutating func record(_ report: ActionReport, on node: String, at now: Instant) -> Bool {
        guard !report.isCancellation, report.status != .cancelled else { return false }
        let key = Key(resource: report.key.resource, node: node)
        switch (report.key.operation, report.judgement.isFailure) {
        case ("start", false): entries[key, default: Entry()].startedAt = now
        case ("stop", false): if entries[key]?.startedAt != nil { entries[key] = nil }
        case ("monitor", true) where report.key.interval > .zero && !report.ignoresFailure:
            guard var entry = entries[key], let started = entry.startedAt.take() else { return false }
            entry.quickFailures = now - started < Self.stableUptime ? entry.quickFailures + 1 : 0
            if case let excess = entry.quickFailures - Self.freeRestarts, excess > 0 {
                // Polling alone would restart the resource once per monitor interval, so a longer wait gains nothing.
                let limit = min(max(report.key.interval, Self.delayLimits.lowerBound), Self.delayLimits.upperBound)
                entry.nextStartAt = started + min(.seconds(1 << min(excess - 1, 6)), limit)
                delaysEndAt = max(delaysEndAt, entry.nextStartAt)
            }
            entries[key] = entry
            return true
        default: break
        }
        return false
    }

    /// Ends a resource's backoff on a node, because an administrator has cleaned it up. Returns whether its start was
    /// still being delayed.
    mutating func forget(_ resource: String, on node: String, at now: Instant) -> Bool {
        entries.removeValue(forKey: Key(resource: resource, node: node)).map { now < $0.nextStartAt } ?? false
    }

    /// Returns the restarts that must still wait, sorted by resource and node.
    func delayedRestarts(at now: Instant) -> [NodeStatus.DelayedRestart] {
        guard now < delaysEndAt else { return [] }
        return entries.filter { now < $0.value.nextStartAt }.map { key, entry in
            .init(resource: key.resource, node: key.node, failures: entry.quickFailures, wait: entry.nextStartAt - now)
        }.sorted { ($0.resource, $0.node) < ($1.resource, $1.node) }
    }
}
