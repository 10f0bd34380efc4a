internal import Basics

// Validated access to the cmap keys of the `resources` section.
extension ConfigurationMap {
    /// The watchdog timeout from the key `resources.watchdog_timeout` (seconds, type u32); `nil` if the key is missing
    /// or invalid.
    package var watchdogTimeout: Duration? {
        guard let value = self[SelfMonitoringSettings.timeoutKey], value.kind == .uint32, let seconds = value.integer
        else {
            return nil
        }
        let timeout = Duration.seconds(seconds)
        return SelfMonitoringSettings.watchdogTimeouts.contains(timeout) ? timeout : nil
    }

    /// Returns the polling interval stored under `key` (milliseconds, as a number or a numeric string), or `nil` if it
    /// is missing or out of range.
    package func pollPeriod(_ key: String) -> Duration? {
        guard let value = self[key], let number = value.integer ?? value.text.flatMap({ Int64($0) }),
            let milliseconds = Int32(exactly: number)
        else { return nil }
        let period = Duration.milliseconds(milliseconds)
        return SelfMonitoringSettings.pollPeriods.contains(period) ? period : nil
    }

    /// Sets the watchdog timeout and each monitor's `poll_period` to their defaults if they are missing or invalid.
    mutating func putSelfMonitoringDefaults() {
        if watchdogTimeout == nil {
            let seconds = SelfMonitoringSettings.watchdogTimeout.milliseconds / 1000
            put(SelfMonitoringSettings.timeoutKey, .uint32(UInt32(clamping: seconds)))
        }
        for resource in SystemResource.allCases where pollPeriod(resource.key("poll_period")) == nil {
            let milliseconds = SystemResource.pollPeriod.milliseconds
            put(resource.key("poll_period"), .uint64(UInt64(clamping: milliseconds)))
        }
    }
}
