internal import ClusterTypes
internal import EventLoop
internal import SystemdBus

/// Reports when the systemd unit of a resource becomes inactive or fails. It never waits for systemd.
///
/// - Source: org.freedesktop.systemd1(5).
final class UnitWatcher {
    private let bus: SystemdBus
    private let warn: (String) -> Void
    private let report: (_ resource: String, _ reason: String) -> Void
    /// Each resource's unit, and the unit's D-Bus object path once systemd has told it. The path cannot be derived from
    /// the name, which may be an alias.
    private var units: [String: (name: String, path: String?)] = [:]
    private var observer: SystemdBus.Ticket?

    init(loop: EventLoop, warn: @escaping (String) -> Void, report: @escaping (String, String) -> Void) {
        bus = SystemdBus(loop: loop)
        self.warn = warn
        self.report = report
    }

    func watch(_ unit: String, for resource: String) {
        if observer == nil {
            if let obstacle = SystemdBus.obstacle { warn("cannot watch systemd units: \(obstacle)") }
            observer = bus.observe { [unowned self] in if case .signal(let signal) = $0 { handle(signal) } }
        }
        units[resource] = (unit, nil)
        bus.call(.manager("GetUnit", .string(unit)), until: .now() + .seconds(60)) { [unowned self] in
            if units[resource]?.name == unit { units[resource]?.path = try? $0.get().first?.text }
        }
    }

    func unwatch(_ resource: String) { units[resource] = nil }

    private func handle(_ signal: BusSignal) {
        for (resource, unit) in units where unit.path == signal.path && signal.arguments.count > 1 {
            let state = signal.arguments[1].dictionary["ActiveState"]?.text
            if let state, state == "failed" || state == "inactive" { report(resource, "\(unit.name) is \(state)") }
        }
    }
}
