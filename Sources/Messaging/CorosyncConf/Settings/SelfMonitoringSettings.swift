/// The `resources` section of corosync.conf(5). It configures the hardware watchdog, and the memory and load monitors
/// that can make the watchdog reset the node. It has nothing to do with cluster resources.
///
/// - Source: wd.c and mon.c of corosync 3.1.7 for keys, defaults and ranges; cmap_keys(7).
package struct SelfMonitoringSettings: Sendable, Equatable {
    /// The path of the watchdog device (`watchdog_device`); `nil` if the setting is missing, empty or `off`.
    package var watchdogDevice: String?
    /// `watchdog_fencing`: whether the watchdog resets this node if the node loses quorum or its daemon fails. The
    /// other nodes can then rely on that reset to fence it. Default no.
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

    /// The default interval between readings of memory use or load (`poll_period`).
    package static let pollPeriod: Duration = .seconds(3)

    /// Returns the full cmap key of one of this monitor's properties, such as `max` or `state`. An example is
    /// `resources.system.load_15min.max`.
    package func key(_ name: String) -> String { "resources.system.\(rawValue).\(name)" }

    /// The value that the cmap key `resources.system.NAME.current` has before the first reading.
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

    /// Parses the limit of a memory or load monitor from its `max` cmap key. The value may be a number, or a string
    /// that starts with a number. Returns `nil` for anything else.
    package static func limit(_ value: MapValue?) -> Double? {
        guard let value else { return nil }
        if let number = value.integer { return Double(number) }
        if let number = value.floating { return number.isFinite ? number : nil }
        guard let text = value.text else { return nil }
        let digits = text.drop { $0 == " " }.prefix { $0.isASCII && ($0.isNumber || "+-.".contains($0)) }
        return Double(digits)
    }
}
