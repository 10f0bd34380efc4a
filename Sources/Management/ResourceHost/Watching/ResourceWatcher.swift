package import Agents
internal import Basics
package import Linux

/// Watches running resources for signs of failure, so that their monitors can run at once instead of at the next
/// interval. It decides nothing itself: only the agent's answer counts.
///
/// It runs on one event loop. Each source of events is opened only when a resource needs it.
///
/// - Source: docs/explanation/failure-detection.md, "Resources".
package final class ResourceWatcher {
    /// Limits how often events trigger one resource's monitor.
    private struct Throttle {
        /// For events that look like a crash. One that exceeds the limit is delayed.
        var crashes = TokenBucket(capacity: 6, refill: .seconds(5))
        /// Likewise for events in which someone else is at work, so that they cannot hold up a crash.
        /// The delay is short, because a regular monitor that fails before such an event is reported at once.
        var activities = TokenBucket(capacity: 16, refill: .seconds(1))
        /// For the exit of a child process, which is usually routine. One that exceeds the limit is dropped.
        var minor = TokenBucket(capacity: 2, refill: .seconds(60))
        var delayed: (timer: TimerID, isCrash: Bool)?
    }

    private let loop: EventLoop
    private let ledger: ProcessLedger
    private let trigger: (ResourceEvent) -> Void
    private let warn: (String) -> Void
    private var throttles: [String: Throttle] = [:]
    private lazy var processes = ProcessWatcher(loop: loop, ledger: ledger, warn: warn) { [unowned self] in
        report($0, isMajor: $1)
    }
    private lazy var units = UnitWatcher(
        loop: loop, report: { [unowned self] in report($0) }, reportConditions: { [unowned self] in reportUnits($0) })
    private lazy var tables = [KernelTable.network, .mounts].map { table in
        KernelTableWatcher(table, loop: loop, warn: warn) { [unowned self] in report($0) }
    }

    /// Receives the conditions of the units from `configureUnit`, by name.
    package var reportUnits: ([String: UnitCondition]) -> Void = { _ in }

    /// Creates a watcher with no resources.
    ///
    /// - Parameters:
    ///   - ledger: Knows the processes of resources, and learns what the watcher finds.
    ///   - warn: Logs that something cannot be watched.
    ///   - trigger: Called when a resource's monitor should run.
    package init(
        loop: EventLoop, ledger: ProcessLedger, warn: @escaping (String) -> Void,
        trigger: @escaping (ResourceEvent) -> Void
    ) {
        self.loop = loop
        self.ledger = ledger
        self.warn = warn
        self.trigger = trigger
    }

    /// Starts watching a resource, replacing any earlier watch of it.
    package func watch(_ watch: ResourceWatch) {
        unwatch(watch.resource)
        throttles[watch.resource] = Throttle()
        if let unit = watch.unit { return units.watch(unit, for: watch.resource) }
        processes.watch(watch)
        for table in tables { table.watch(watch) }
    }

    /// Looks for the successors of processes that have exited, now that the resource is known to be running.
    package func monitorSucceeded(_ resource: String) { processes.monitorSucceeded(resource) }

    package func unwatch(_ resource: String) {
        guard let throttle = throttles.removeValue(forKey: resource) else { return }
        if let delayed = throttle.delayed { loop.cancel(delayed.timer) }
        processes.unwatch(resource)
        units.unwatch(resource)
        for table in tables { table.unwatch(resource) }
    }

    /// Sets the drop-in of a systemd unit, and reports the unit's condition from then on. `nil` ends both.
    package func configureUnit(_ unit: String, _ control: UnitControl?) { units.configure(unit, control) }

    private func report(_ event: ResourceEvent, isMajor: Bool = true) {
        let (resource, isCrash) = (event.resource, isMajor && event.activity == nil)
        guard var throttle = throttles[resource] else { return }
        if let delayed = throttle.delayed {
            guard isCrash, !delayed.isCrash else { return }
            loop.cancel(delayed.timer)
            throttle.delayed = nil
        }
        let (now, bucket) = (Instant.now(), isCrash ? \Throttle.crashes : isMajor ? \.activities : \.minor)
        if throttle[keyPath: bucket].availableAt <= now {
            throttle[keyPath: bucket].take(at: now)
            trigger(event)
        } else if isMajor {
            let timer = loop.schedule(at: throttle[keyPath: bucket].availableAt) { [unowned self] in
                throttles[resource]?.delayed = nil
                report(event)
            }
            throttle.delayed = (timer, isCrash)
        }
        throttles[resource] = throttle
    }
}

/// Spaces out repeated work so that it takes at most a fifth of the time, however often it is requested.
struct DutyCycle {
    private(set) var nextStart = Instant.origin

    mutating func ran(from start: Instant, to end: Instant) {
        nextStart = end + max(.milliseconds(10), (end - start) * 4)
    }
}
