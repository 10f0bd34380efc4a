/// The `resources` section of corosync.conf(5): the hardware watchdog, and the self-monitoring that can trigger it.
///
/// - Source: wd.c and mon.c of corosync 3.1.7 for keys, defaults and ranges; cmap_keys(7).
package struct SelfMonitoringSettings: Sendable, Equatable {
    /// The path of the watchdog device (`watchdog_device`); `nil` if the setting is missing, empty or `off`.
    package var watchdogDevice: String?
    /// `watchdog_fencing`: whether the watchdog also resets this node when it loses quorum or its daemon fails, so that
    /// other nodes can rely on the reset. Default no.
    package var fencesByWatchdog = false
    /// `watchdog_timeout`: the node is reset if the watchdog is not pinged for this long. corosync.conf and the cmap
    /// give it in seconds.
    package var timeout = watchdogTimeout

    /// The default of `watchdog_timeout`.
    package static let watchdogTimeout: Duration = .seconds(6)
    package static let watchdogTimeouts: ClosedRange<Duration> = .seconds(2) ... .seconds(120)
    /// The allowed range of `poll_period`, the interval at which memory use, load or a process is checked.
    package static let pollPeriods: ClosedRange<Duration> = .milliseconds(500) ... .seconds(120)

    package static let deviceKey = "resources.watchdog_device"
    package static let timeoutKey = "resources.watchdog_timeout"

    package init() {}

    /// Returns the device path for a `watchdog_device` value, or `nil` if the watchdog is disabled.
    package static func device(_ text: String?) -> String? {
        guard let text, !text.isEmpty, text != "off" else { return nil }
        return text
    }
}

/// A measurement of the host's health that the node can monitor. Corosync calls this a system resource; it is not a
/// cluster resource.
package enum SystemResource: String, Sendable, CaseIterable, Hashable {
    /// The percentage of memory and swap in use. The page cache counts as free.
    case memoryUsed = "memory_used"
    /// The load average of the last 15 minutes.
    case load15Minutes = "load_15min"

    /// The default `poll_period`.
    package static let pollPeriod: Duration = .seconds(3)

    /// Returns the full cmap key of a property such as `max` or `state`, for example `resources.system.load_15min.max`.
    package func key(_ name: String) -> String { "resources.system.\(rawValue).\(name)" }

    /// The value of this measurement's `current` cmap key before the first reading.
    package var initialValue: MapValue {
        switch self {
        case .memoryUsed: .int32(0)
        case .load15Minutes: .double(0)
        }
    }

    /// Converts a reading to its cmap value.
    package func value(_ reading: Double) -> MapValue {
        switch self {
        case .memoryUsed: .uint32(UInt32(max(0, min(100, reading))))
        case .load15Minutes: .double(reading)
        }
    }

    /// Parses a `max` value: a number, or a string that starts with one. Returns `nil` for anything else.
    package static func limit(_ value: MapValue?) -> Double? {
        guard let value else { return nil }
        if let number = value.integer { return Double(number) }
        if let number = value.floating { return number.isFinite ? number : nil }
        guard let text = value.text else { return nil }
        let digits = text.drop { $0 == " " }.prefix { $0.isASCII && ($0.isNumber || "+-.".contains($0)) }
        return Double(digits)
    }
}
