package import Basics
internal import CorosyncConf
internal import Messaging

/// An action requested by the system monitors or the watchdog service. Effects are performed in order.
enum SelfMonitoringEffect: Sendable, Equatable {
    /// Sets a cmap key.
    case put(String, MapValue)
    case service(ServiceEffect)

    static func arm(_ timer: ServiceTimer, after delay: Duration) -> SelfMonitoringEffect {
        .service(.arm(timer, after: delay))
    }
    static func cancel(_ timer: ServiceTimer) -> SelfMonitoringEffect { .service(.cancel(timer)) }
    static func ask(_ request: DaemonRequest) -> SelfMonitoringEffect { .service(.daemon(request)) }
    static func report(_ level: LogLevel, _ text: String) -> SelfMonitoringEffect {
        .service(.report(MessagingReport(level, text)))
    }
}

/// A request to the watchdog device.
package enum WatchdogRequest: Sendable, Equatable {
    /// Arms the watchdog, which then resets the node unless it is pinged within `timeout`. A `WatchdogOutcome` follows.
    case open(path: String, timeout: Duration)
    /// Changes the timeout. A `WatchdogOutcome` follows.
    case setTimeout(Duration)
    case ping
    /// Pings the watchdog, unless the request has waited until this time.
    case pingBefore(Instant)
    /// Disarms the watchdog. A `WatchdogOutcome` follows.
    case disarm
}

/// The result of a watchdog request.
package enum WatchdogOutcome: Sendable, Equatable {
    /// The device is armed with this timeout, which may differ from the requested one.
    case armed(timeout: Duration)
    /// The device does not exist or has stopped responding.
    case failed(String)
    case disarmed
}

/// A cmap key of the watchdog service or a system monitor, split into its parts. Such a key has the form
/// `resources.TYPE.NAME.PROPERTY`, where TYPE is `process` or `system`.
struct SelfMonitoringKey: Equatable {
    /// The key without its property but with the trailing dot, such as `resources.process.123.`
    var prefix: String
    var property: String

    init?(_ key: String) {
        let parts = key.split(separator: ".", omittingEmptySubsequences: false)
        guard parts.count == 4, parts[0] == "resources", parts[1] == "process" || parts[1] == "system",
            !parts[2].isEmpty
        else { return nil }
        prefix = parts[0...2].joined(separator: ".") + "."
        property = String(parts[3])
    }
}
