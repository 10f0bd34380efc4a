internal import Basics
internal import CorosyncConf
internal import Messaging

/// The watchdog of a node that has a witness. It is pinged only up to a deadline that the caller keeps extending.
struct LeasedWatchdog: Sendable {
    private enum Device: Equatable {
        /// Opening the device restarts its countdown, so it counts as a ping.
        case closed
        case opening
        case armed
        case failed(String, retryAt: Instant)
        case disarming
        case disarmed
    }

    private static let retryInterval: Duration = .seconds(10)

    private let path: String
    private let timeouts: WitnessTimeouts
    private var device = Device.closed
    /// Whether the device is known to reset this node in time, so that the peer may rely on it.
    private(set) var isReliable: Bool
    /// The last time at which a ping was allowed without a lease. An earlier daemon may have done so until this one
    /// started.
    private(set) var lastPingWithoutLease: Instant
    private var nextPingAt = Instant.origin
    private var isWithheld = false

    init(_ configuration: WitnessConfiguration, wasLeftArmed: Bool, at now: Instant) {
        path = configuration.settings.watchdogDevice
        timeouts = configuration.timeouts
        isReliable = wasLeftArmed
        lastPingWithoutLease = now
    }

    /// The time between pings. It is short, because it is deducted from the pause that a node survives.
    var interval: Duration { min(max(timeouts.watchdog / 30, .milliseconds(50)), .milliseconds(250)) }

    var isDisarmed: Bool { device == .disarmed }

    var problem: String? {
        if case .failed(let reason, _) = device { "its watchdog does not work: \(reason)" } else { nil }
    }

    /// Pings the watchdog if that is due and allowed.
    ///
    /// - Parameter leaseStart: When the current lease began, or `nil` if this node has never had one.
    mutating func advance(
        leaseStart: Instant?, needsNoLease: Bool, at now: Instant, into effects: inout [ServiceEffect]
    ) {
        guard now >= nextPingAt else { return }
        let deadline = (needsNoLease ? now : leaseStart).map { $0 + timeouts.lease } ?? now
        if isWithheld != (now >= deadline), isReliable {
            isWithheld.toggle()
            let text =
                isWithheld
                ? "neither the other node nor the witness has confirmed this node, so the watchdog is no longer pinged"
                : "pinging the watchdog again"
            effects.append(.report(.init(isWithheld ? .warning : .notice, text)))
        }
        guard now < deadline else { return }
        switch device {
        case .closed: open(&effects)
        case .failed(_, let retryAt): if now >= retryAt { open(&effects) }
        case .armed: effects.append(.daemon(.watchdog(.pingBefore(deadline))))
        case .opening, .disarming, .disarmed: return
        }
        if needsNoLease { lastPingWithoutLease = now }
        nextPingAt = now + interval * 9 / 10
    }

    private mutating func open(_ effects: inout [ServiceEffect]) {
        device = .opening
        effects.append(.daemon(.watchdog(.open(path: path, timeout: timeouts.watchdog))))
    }

    mutating func disarm(into effects: inout [ServiceEffect]) {
        guard device != .disarming, device != .disarmed else { return }
        device = .disarming
        effects.append(.daemon(.watchdog(.disarm)))
    }

    mutating func received(_ outcome: WatchdogOutcome, at now: Instant, into effects: inout [ServiceEffect]) {
        switch (device, outcome) {
        case (.opening, .armed(let timeout)) where timeout == timeouts.watchdog: (device, isReliable) = (.armed, true)
        case (.opening, .armed(let timeout)):
            effects.append(.daemon(.watchdog(.disarm)))
            let reason =
                "\(path) uses a timeout of \(timeout.timeText) instead of \(timeouts.watchdog.timeText). Set "
                + "watchdog_timeout in the witness section of corosync.conf to a value that both nodes support"
            (device, isReliable) = (.failed(reason, retryAt: now + Self.retryInterval * 60), false)
        case (.opening, .failed(let reason)):
            (device, isReliable) = (.failed(reason, retryAt: now + Self.retryInterval), false)
        case (.disarming, .disarmed): device = .disarmed
        default: break
        }
    }
}
