package import Agents
internal import ClusterTypes
package import EventLoop
internal import SystemAccess

/// Watches running resources for signs of failure, so that their monitors can run at once instead of at the next
/// interval. It decides nothing itself: only the agent's answer counts.
///
/// It runs on one event loop. Each source of events is opened only when a resource needs it.
///
/// - Source: docs/explanation/failure-detection.md, "Resources".
package final class ResourceWatcher {
    /// Limits how often events trigger one resource's monitor.
    private struct Throttle {
        /// For events that usually mean failure. One that exceeds the limit is delayed.
        var major = TokenBucket(capacity: 6, refill: .seconds(5))
        /// For the exit of a child process, which is usually routine. One that exceeds the limit is dropped.
        var minor = TokenBucket(capacity: 2, refill: .seconds(60))
        var delayed: TimerID?
    }

    private let loop: EventLoop
    private let trigger: (ResourceEvent) -> Void
    private let warn: (String) -> Void
    private var throttles: [String: Throttle] = [:]
    private lazy var processes = ProcessWatcher(loop: loop, warn: warn) { [unowned self] in
        report($0, $1, isMajor: $2)
    }
    private lazy var units = UnitWatcher(
        loop: loop, report: { [unowned self] in report($0.resource, $0.reason, activity: $0.activity) },
        reportConditions: { [unowned self] in reportUnits($0) })
    private lazy var tables = [KernelTable.network, .mounts].map { table in
        KernelTableWatcher(table, loop: loop, warn: warn, report: trigger)
    }

    /// Receives the conditions of the units from `configureUnit`, by name.
    package var reportUnits: ([String: UnitCondition]) -> Void = { _ in }

    /// Creates a watcher with no resources.
    ///
    /// - Parameters:
    ///   - warn: Logs that something cannot be watched.
    ///   - trigger: Called when a resource's monitor should run.
    package init(
        loop: EventLoop, warn: @escaping (String) -> Void,
        trigger: @escaping (ResourceEvent) -> Void
    ) {
        self.loop = loop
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

    package func unwatch(_ resource: String) {
        guard let throttle = throttles.removeValue(forKey: resource) else { return }
        throttle.delayed.map(loop.cancel)
        processes.unwatch(resource)
        units.unwatch(resource)
        for table in tables { table.unwatch(resource) }
    }

    /// Sets the drop-in of a systemd unit, and reports the unit's condition from then on. `nil` ends both.
    package func configureUnit(_ unit: String, _ control: UnitControl?) { units.configure(unit, control) }

    private func report(_ resource: String, _ reason: String, isMajor: Bool = true, activity: OutsideActivity? = nil) {
        guard var throttle = throttles[resource], throttle.delayed == nil else { return }
        let (now, bucket) = (Instant.now(), isMajor ? \Throttle.major : \.minor)
        if throttle[keyPath: bucket].availableAt <= now {
            throttle[keyPath: bucket].take(at: now)
            trigger(ResourceEvent(resource, reason: reason, activity: activity))
        } else if isMajor {
            throttle.delayed = loop.schedule(at: throttle.major.availableAt) { [unowned self] in
                throttles[resource]?.delayed = nil
                report(resource, reason, activity: activity)
            }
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
