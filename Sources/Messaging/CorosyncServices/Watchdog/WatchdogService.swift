internal import Basics
internal import CorosyncConf

/// Pings the hardware watchdog as long as all watched processes and system monitors are healthy. Corosync calls these
/// "resources", and describes them in the cmap under `resources.process` and `resources.system`. They are not cluster
/// resources.
///
/// Each has the keys `state`, `recovery`, `last_updated` (nanoseconds of CLOCK_MONOTONIC) and `poll_period`. It fails
/// if its state is `failed` or `disabled`, or if it has not been updated for one and a half poll periods. If it fails
/// and its `recovery` is `watchdog` or `quit`, the pings stop for good and the watchdog resets the node. A `stopped`
/// resource is not checked.
///
/// With `resources.watchdog_fencing`, pings also require a ``WatchdogLease``, because the other nodes rely on the
/// reset.
///
/// Pings are triggered from the messaging thread, so they stop if that thread hangs. Without a device, nothing is
/// watched.
///
/// - Source: wd.c of corosync 3.1.7.
/// - Deviation: unlike in Corosync,
///   - changes to `poll_period` take effect;
///   - the recovery values `reboot` and `shutdown`, which cmap_keys(7) does not list, are treated as `watchdog`;
///   - a process that is waiting for quorum is never overdue;
///   - no resource is overdue if this daemon itself woke up late;
///   - the ping interval follows the device's actual timeout, not a requested timeout that was rejected.
struct WatchdogService: Sendable {
    private enum State { case stopped, running, failed }

    private struct Watched {
        var state = State.stopped
        var period: Duration
        /// The time of the next check.
        var checkAt: Instant
    }

    private enum Device: Equatable {
        case absent
        /// An earlier daemon left the watchdog armed. Opening the device would restart its countdown, so this daemon
        /// opens it only once the node has quorum.
        case leftArmed(path: String)
        case opening
        case armed(timeout: Duration)
        /// A watched process or system monitor has failed, so the watchdog is no longer pinged and will reset the node.
        case abandoned
    }

    /// The minimum time between starting to watch a process or system monitor and checking it for the first time.
    private static let firstCheck: Duration = .seconds(6)
    private static let defaultPeriod: Duration = .seconds(6)

    private var device = Device.absent
    /// The last valid value of `resources.watchdog_timeout`.
    private var timeout = SelfMonitoringSettings.watchdogTimeout
    /// Restricts pings to times when this node has quorum; `nil` if `resources.watchdog_fencing` is off.
    private(set) var lease: WatchdogLease?
    /// Whether watchdog pings are suspended because the node has lost quorum, or has not confirmed it recently enough
    /// (see `lease`). They resume if quorum is confirmed before the watchdog resets the node.
    private var isWithheld = false
    /// The watched processes and system monitors, by the prefix of their cmap keys.
    private var watched: [String: Watched] = [:]

    init(lease: WatchdogLease?) { self.lease = lease }

    /// Opens the watchdog device, and starts watching the processes and system monitors that have `resources.…` keys in
    /// the configuration map.
    mutating func start(_ map: ConfigurationMap, at now: Instant, into effects: inout [SelfMonitoringEffect]) {
        guard let path = SelfMonitoringSettings.device(map[SelfMonitoringSettings.deviceKey]?.text) else { return }
        timeout = map.watchdogTimeout ?? timeout
        if lease?.isRequired == true {
            device = .leftArmed(path: path)
            isWithheld = true
            effects.append(
                .report(
                    .error,
                    "the previous lockstepd left the watchdog armed: it will reset this node unless the node gains quorum first"
                ))
        } else {
            open(path, into: &effects)
        }
        for entry in map.entries(withPrefix: "resources.") {
            guard let key = SelfMonitoringKey(entry.key), key.property == "state" else { continue }
            watch(key.prefix, map, at: now, into: &effects)
        }
    }

    // MARK: The device

    private mutating func open(_ path: String, into effects: inout [SelfMonitoringEffect]) {
        device = .opening
        effects.append(.ask(.watchdog(.open(path: path, timeout: timeout))))
    }

    mutating func received(_ outcome: WatchdogOutcome, at now: Instant, into effects: inout [SelfMonitoringEffect]) {
        switch outcome {
        case .armed(let timeout):
            guard device != .abandoned else { return }
            device = .armed(timeout: timeout)
            pingTimerFired(at: now, into: &effects)
        case .failed(let reason):
            effects.append(.report(.error, "the watchdog is unavailable on this node: \(reason)"))
            effects.append(.cancel(.watchdogPing))
            for prefix in watched.keys.sorted() { effects.append(.cancel(.watchedResource(prefix))) }
            watched = [:]
            device = .absent
        case .disarmed:
            effects.append(.cancel(.watchdogPing))
            device = .absent
        }
    }

    mutating func pingTimerFired(at now: Instant, into effects: inout [SelfMonitoringEffect]) {
        guard case .armed(let timeout) = device, !isWithheld else { return }
        guard lease?.allowsPing(at: now) ?? true else { return followLease(at: now, into: &effects) }
        effects.append(.ask(.watchdog(.ping)))
        // Ping more often with a lease, so that most of the timeout remains if the lease is renewed late.
        effects.append(.arm(.watchdogPing, after: timeout / (lease == nil ? 2 : 4)))
    }

    // MARK: The lease

    /// Records whether this node's partition is quorate.
    mutating func quorumChanged(_ isQuorate: Bool, at now: Instant, into effects: inout [SelfMonitoringEffect]) {
        lease?.quorumChanged(isQuorate)
        followLease(at: now, into: &effects)
    }

    /// Records that this node was in a quorate ring at `moment`, which extends the time for which it may ping the
    /// watchdog.
    mutating func quorumConfirmed(at moment: Instant, now: Instant, into effects: inout [SelfMonitoringEffect]) {
        lease?.renew(confirmedAt: moment)
        if isWithheld { followLease(at: now, into: &effects) }
    }

    /// Changes how long the watchdog may be pinged after quorum was last confirmed. The new value applies from the next
    /// confirmation on.
    mutating func changeGrace(_ grace: Duration) { lease?.grace = grace }

    private mutating func followLease(at now: Instant, into effects: inout [SelfMonitoringEffect]) {
        guard let lease, device != .absent, device != .abandoned, isWithheld == lease.allowsPing(at: now) else {
            return
        }
        isWithheld.toggle()
        if isWithheld {
            let reason =
                lease.isQuorate ? "no quorate membership has formed for \(lease.grace.timeText)" : "quorum lost"
            effects.append(.cancel(.watchdogPing))
            effects.append(
                .report(
                    .error,
                    "\(reason): no longer pinging the watchdog, which will reset this node unless quorum returns"))
        } else {
            effects.append(.report(.notice, "quorum regained: pinging the watchdog again"))
            if case .leftArmed(let path) = device { return open(path, into: &effects) }
            pingTimerFired(at: now, into: &effects)
        }
    }

    // MARK: Resources

    mutating func changed(
        _ change: MapChange, _ map: ConfigurationMap, at now: Instant, into effects: inout [SelfMonitoringEffect]
    ) {
        if device == .absent { return }
        if change.key == SelfMonitoringSettings.timeoutKey { return timeoutChanged(change, map, into: &effects) }
        guard let key = SelfMonitoringKey(change.key), key.property != "last_updated", key.property != "current" else {
            return
        }
        if change.new == nil {
            guard key.property == "state", watched.removeValue(forKey: key.prefix) != nil else { return }
            effects.append(.cancel(.watchedResource(key.prefix)))
        } else if let present = watched[key.prefix] {
            if key.property == "poll_period", map.pollPeriod(change.key) == present.period { return }
            reconsider(key.prefix, map, at: now, into: &effects)
        } else if key.property == "state" {
            watch(key.prefix, map, at: now, into: &effects)
        }
    }

    private mutating func timeoutChanged(
        _ change: MapChange, _ map: ConfigurationMap, into effects: inout [SelfMonitoringEffect]
    ) {
        if lease != nil {
            guard map.watchdogTimeout != timeout else { return }
            effects.append(.report(.warning, "changing \(change.key) requires a restart when watchdog_fencing is set"))
            effects.append(.put(change.key, .uint32(UInt32(clamping: timeout.milliseconds / 1000))))
        } else if let timeout = map.watchdogTimeout {
            self.timeout = timeout
            if case .armed(let present) = device, present != timeout {
                effects.append(.ask(.watchdog(.setTimeout(timeout))))
            }
        } else {
            let limits = SelfMonitoringSettings.watchdogTimeouts
            effects.append(
                .report(
                    .warning,
                    "\(change.key) cannot be \(change.new?.rendered ?? "deleted"): it must be a number of seconds (type u32) "
                        + "from \(limits.lowerBound.milliseconds / 1000) to \(limits.upperBound.milliseconds / 1000)"))
            effects.append(.put(change.key, .uint32(UInt32(clamping: timeout.milliseconds / 1000))))
        }
    }

    /// Starts watching the process or system monitor whose cmap keys have this prefix.
    private mutating func watch(
        _ prefix: String, _ map: ConfigurationMap, at now: Instant, into effects: inout [SelfMonitoringEffect]
    ) {
        let key = prefix + "poll_period"
        let period = map.pollPeriod(key) ?? Self.defaultPeriod
        watched[prefix] = Watched(period: period, checkAt: now)
        if map[key] == nil { effects.append(.put(key, .uint64(UInt64(period.milliseconds)))) }
        guard isToBeWatched(prefix, map) else { return }
        watched[prefix]?.state = .running
        check(prefix, after: max(period * 2, Self.firstCheck), at: now, into: &effects)
    }

    private func isToBeWatched(_ prefix: String, _ map: ConfigurationMap) -> Bool {
        guard map[prefix + "recovery"]?.text != nil, let state = map[prefix + "state"]?.text else { return false }
        return state != "stopped"
    }

    private mutating func check(
        _ prefix: String, after delay: Duration, at now: Instant, into effects: inout [SelfMonitoringEffect]
    ) {
        watched[prefix]?.checkAt = now + delay
        effects.append(.arm(.watchedResource(prefix), after: delay))
    }

    /// Reevaluates a watched process or system monitor after its cmap keys have changed.
    private mutating func reconsider(
        _ prefix: String, _ map: ConfigurationMap, at now: Instant, into effects: inout [SelfMonitoringEffect]
    ) {
        guard var resource = watched[prefix] else { return }
        // Allow the longer of the old and new periods for the next update.
        let previous = resource.period
        resource.period = map.pollPeriod(prefix + "poll_period") ?? previous
        let isWatched = isToBeWatched(prefix, map)
        resource.state = isWatched ? .running : .stopped
        watched[prefix] = resource
        if isWatched {
            check(prefix, after: max(previous, resource.period), at: now, into: &effects)
        } else {
            effects.append(.cancel(.watchedResource(prefix)))
        }
    }

    mutating func checkTimerFired(
        _ prefix: String, _ map: ConfigurationMap, at now: Instant, into effects: inout [SelfMonitoringEffect]
    ) {
        guard let resource = watched[prefix], resource.state == .running else { return }
        // If this daemon woke up late, it has not yet read the updates that arrived in the meantime.
        let isLate = now - resource.checkAt > resource.period / 2
        guard !isLate, let fault = fault(of: prefix, resource, map, at: now) else {
            check(prefix, after: resource.period, at: now, into: &effects)
            return
        }
        watched[prefix]?.state = .failed
        let recovery = map[prefix + "recovery"]?.text ?? "none"
        let name = prefix.dropLast()
        effects.append(.report(.error, "\(name) has failed: \(fault) (recovery: \(recovery))"))
        switch recovery {
        case "watchdog", "quit", "reboot", "shutdown":
            device = .abandoned
            effects.append(.cancel(.watchdogPing))
            effects.append(
                .report(.error, "no longer pinging the watchdog, which will reset this node: \(name) has failed"))
        default: break
        }
    }

    /// Returns the reason why a watched process or system monitor has failed, or `nil` if it is healthy.
    private func fault(of prefix: String, _ resource: Watched, _ map: ConfigurationMap, at now: Instant) -> String? {
        guard let updated = map[prefix + "last_updated"]?.integer else { return "last_updated is missing" }
        guard let state = map[prefix + "state"]?.text else { return "its state is missing" }
        if state == "disabled" || state == "failed" { return "its state is \(state)" }
        // A timestamp of 0 means that the resource has not started yet.
        if updated == 0 || state == "waiting for quorum" { return nil }
        let limit = Instant(nanoseconds: updated) + resource.period * 3 / 2
        return limit < now ? "it was last updated \((now - Instant(nanoseconds: updated)).milliseconds) ms ago" : nil
    }
}
