internal import Basics
internal import CorosyncConf

/// Polls this node's memory use and load, and publishes in the configuration map whether they are within their limits.
///
/// A monitor without `max` is `stopped` and does not poll. With `max`, it is `running` until a reading exceeds the
/// limit, and then `failed` until `max` or `poll_period` is set again. ``WatchdogService`` decides how to react to a
/// failure.
///
/// - Source: mon.c of corosync 3.1.7; keys `resources.system.*`.
/// - Deviation: `max` and `poll_period` may be numbers of any type. Corosync accepts only strings, and therefore
///   ignores a `poll_period` in corosync.conf. Deleting `max` stops the monitor, and a load of 0 is a valid reading.
struct SystemMonitors: Sendable {
    private enum State: String { case stopped, running, failed }

    private struct Monitor {
        var state = State.stopped
        var limit = Double.infinity
        var period = SystemResource.pollPeriod
        var hasComplained = false
    }

    private var monitors: [SystemResource: Monitor] = [:]

    /// Starts each memory or load monitor for which the configuration map sets a limit (`max`).
    mutating func start(_ map: ConfigurationMap, into effects: inout [SelfMonitoringEffect]) {
        for resource in SystemResource.allCases { configure(resource, map, into: &effects) }
    }

    mutating func changed(_ change: MapChange, _ map: ConfigurationMap, into effects: inout [SelfMonitoringEffect]) {
        guard let key = SelfMonitoringKey(change.key), key.property == "max" || key.property == "poll_period",
            let resource = SystemResource.allCases.first(where: { $0.key(key.property) == change.key })
        else { return }
        configure(resource, map, into: &effects)
    }

    private mutating func configure(
        _ resource: SystemResource, _ map: ConfigurationMap, into effects: inout [SelfMonitoringEffect]
    ) {
        var monitor = monitors[resource] ?? Monitor()
        if let period = map.pollPeriod(resource.key("poll_period")) {
            monitor.period = period
        } else if let value = map[resource.key("poll_period")] {
            effects.append(
                .report(
                    .warning,
                    "ignoring invalid \(resource.key("poll_period")) '\(value.rendered)'; using \(monitor.period.milliseconds) ms"
                ))
        }
        if let limit = SystemResource.limit(map[resource.key("max")]) {
            monitor.limit = limit
            enter(.running, resource, &monitor, into: &effects)
            effects.append(.ask(.readSystem(resource)))
        } else if monitor.state != .stopped {
            effects.append(.cancel(.systemMonitor(resource)))
            enter(.stopped, resource, &monitor, into: &effects)
        }
        monitors[resource] = monitor
    }

    mutating func timerFired(_ resource: SystemResource, into effects: inout [SelfMonitoringEffect]) {
        effects.append(.ask(.readSystem(resource)))
    }

    /// Handles a reading of memory use or load: publishes it in the cmap and schedules the next reading. If it exceeds
    /// the monitor's `max`, the monitor is marked as failed. `reading` is `nil` if the value could not be read.
    mutating func read(
        _ resource: SystemResource, _ reading: Double?, at now: Instant, into effects: inout [SelfMonitoringEffect]
    ) {
        guard var monitor = monitors[resource], monitor.state != .stopped else { return }
        if let reading {
            effects.append(.put(resource.key("current"), resource.value(reading)))
            effects.append(.put(resource.key("last_updated"), .uint64(UInt64(clamping: now.nanoseconds))))
            if reading > monitor.limit, monitor.state != .failed {
                effects.append(
                    .report(
                        .warning,
                        "system resource \(resource.rawValue) failed: \(reading) exceeds max (\(monitor.limit))"))
                enter(.failed, resource, &monitor, into: &effects)
            }
        } else if !monitor.hasComplained {
            monitor.hasComplained = true
            effects.append(.report(.error, "cannot read the current value of system resource \(resource.rawValue)"))
        }
        monitors[resource] = monitor
        effects.append(.arm(.systemMonitor(resource), after: monitor.period))
    }

    private func enter(
        _ state: State, _ resource: SystemResource, _ monitor: inout Monitor, into effects: inout [SelfMonitoringEffect]
    ) {
        guard monitor.state != state else { return }
        monitor.state = state
        effects.append(.put(resource.key("state"), .string(state.rawValue)))
    }
}
