internal import Basics
internal import CorosyncConf

/// Connects the memory and load monitors (Corosync's `mon`) and the watchdog service (Corosync's `wd`) to the
/// configuration map. Both read their settings from the map and publish their results in it.
struct SelfMonitoringServices: Sendable {
    private var monitors = SystemMonitors()
    private var watchdog: WatchdogService
    private var hasStarted = false
    /// A buffer for the effects of the monitors and the watchdog service, reused between events to avoid allocations.
    private var effects: [SelfMonitoringEffect] = []

    init(lease: WatchdogLease?) { watchdog = WatchdogService(lease: lease) }

    /// Whether watchdog pings depend on quorum (`watchdog_fencing`). If so, `quorumConfirmed` must be called regularly.
    var hasLease: Bool { watchdog.lease != nil }

    mutating func start(_ map: inout CmapService, at now: Instant, into asked: inout [ServiceEffect]) {
        hasStarted = true
        monitors.start(map.map, into: &effects)
        perform(&map, into: &asked)
        // Discard the earlier changes, because the watchdog starts from the map's current state.
        _ = map.takeSelfMonitoringChanges()
        watchdog.start(map.map, at: now, into: &effects)
        perform(&map, into: &asked)
    }

    /// Passes pending cmap changes to the monitors and the watchdog service.
    mutating func follow(_ map: inout CmapService, at now: Instant, into asked: inout [ServiceEffect]) {
        while case let changes = map.takeSelfMonitoringChanges(), !changes.isEmpty {
            guard hasStarted else { continue }
            for change in changes {
                monitors.changed(change, map.map, into: &effects)
                watchdog.changed(change, map.map, at: now, into: &effects)
            }
            perform(&map, into: &asked)
        }
    }

    /// Handles a timer. Returns false if it belongs to another service.
    mutating func timerFired(
        _ timer: ServiceTimer, _ map: inout CmapService, at now: Instant,
        into asked: inout [ServiceEffect]
    ) -> Bool {
        switch timer {
        case .systemMonitor(let resource): monitors.timerFired(resource, into: &effects)
        case .watchedResource(let prefix): watchdog.checkTimerFired(prefix, map.map, at: now, into: &effects)
        case .watchdogPing: watchdog.pingTimerFired(at: now, into: &effects)
        case .statisticsAge, .statisticsTracking, .shutdownVote, .witness: return false
        }
        perform(&map, into: &asked)
        return true
    }

    mutating func read(
        _ resource: SystemResource, _ reading: Double?, _ map: inout CmapService, at now: Instant,
        into asked: inout [ServiceEffect]
    ) {
        monitors.read(resource, reading, at: now, into: &effects)
        perform(&map, into: &asked)
    }

    mutating func received(
        _ outcome: WatchdogOutcome, _ map: inout CmapService, at now: Instant,
        into asked: inout [ServiceEffect]
    ) {
        watchdog.received(outcome, at: now, into: &effects)
        perform(&map, into: &asked)
    }

    mutating func quorumChanged(
        _ isQuorate: Bool, _ map: inout CmapService, at now: Instant, into asked: inout [ServiceEffect]
    ) {
        watchdog.quorumChanged(isQuorate, at: now, into: &effects)
        perform(&map, into: &asked)
    }

    mutating func quorumConfirmed(
        at moment: Instant, _ map: inout CmapService, now: Instant, into asked: inout [ServiceEffect]
    ) {
        watchdog.quorumConfirmed(at: moment, now: now, into: &effects)
        perform(&map, into: &asked)
    }

    mutating func changeWatchdogGrace(_ grace: Duration) { watchdog.changeGrace(grace) }

    private mutating func perform(_ map: inout CmapService, into asked: inout [ServiceEffect]) {
        for effect in effects {
            switch effect {
            case .put(let key, let value): map.put(key, value, into: &asked)
            case .service(let effect): asked.append(effect)
            }
        }
        effects.removeAll(keepingCapacity: true)
    }
}
