internal import CSystemd
internal import ClusterTypes
internal import EventLoop
internal import Glibc
internal import SystemAccess

/// Reports when the systemd unit of a resource becomes inactive or fails. It never waits for systemd.
///
/// - Source: org.freedesktop.systemd1(5); sd-bus(3).
final class UnitWatcher {
    private static let reconnectDelay: Duration = .seconds(5)
    private static let systemd = (
        peer: "org.freedesktop.systemd1", path: "/org/freedesktop/systemd1",
        interface: "org.freedesktop.systemd1.Manager"
    )
    private static let broker = (
        peer: "org.freedesktop.DBus", path: "/org/freedesktop/DBus", interface: "org.freedesktop.DBus"
    )

    private let loop: EventLoop
    private let warn: (String) -> Void
    private let report: (_ resource: String, _ reason: String) -> Void
    /// Each resource's unit, and the unit's D-Bus object path once systemd has told it. The path cannot be derived from
    /// the name, which may be an alias.
    private var units: [String: (name: String, path: String?)] = [:]
    /// The resources whose object path has been requested, by the serial number of the request.
    private var lookups: [UInt64: String] = [:]
    private var connection: (bus: OpaquePointer, descriptor: Int32)?
    private var reconnect: TimerID?
    private var hasWarned = false

    init(loop: EventLoop, warn: @escaping (String) -> Void, report: @escaping (String, String) -> Void) {
        self.loop = loop
        self.warn = warn
        self.report = report
    }

    func watch(_ unit: String, for resource: String) {
        units[resource] = (unit, nil)
        guard connection != nil else { return reconnect == nil ? connect() : () }
        lookUp(resource)
        processMessages()
    }

    func unwatch(_ resource: String) {
        if units.removeValue(forKey: resource) != nil, units.isEmpty { disconnect() }
    }

    // MARK: - The connection

    private func connect() {
        if let reason = lockstep_load_systemd() { return warnOnce(String(cString: reason)) }
        var bus: OpaquePointer?
        let hasBroker = sd_bus_open_system(&bus) >= 0
        var result: Int32 = 0
        if !hasBroker {
            // Without a D-Bus daemon, root can still reach systemd directly, as systemctl does.
            result = sd_bus_new(&bus)
            if result >= 0 { result = sd_bus_set_address(bus, "unix:path=/run/systemd/private") }
            if result >= 0 { result = sd_bus_start(bus) }
        }
        guard result >= 0, let bus else {
            sd_bus_close_unref(bus)
            warnOnce(String(cString: strerror(-result)))
            return retryLater()
        }
        connection = (bus, sd_bus_get_fd(bus))
        let rule =
            "type='signal',sender='\(Self.systemd.peer)',member='PropertiesChanged',arg0='org.freedesktop.systemd1.Unit'"
        if hasBroker { call(Self.broker, "AddMatch", rule) }
        call(Self.systemd, "Subscribe")
        for resource in units.keys { lookUp(resource) }
        processMessages()
    }

    private func disconnect() {
        reconnect.take().map(loop.cancel)
        lookups = [:]
        guard let (bus, descriptor) = connection.take() else { return }
        loop.unwatch(descriptor)
        sd_bus_close_unref(bus)
    }

    private func retryLater() {
        disconnect()
        reconnect = loop.schedule(after: Self.reconnectDelay) { [unowned self] in
            reconnect = nil
            connect()
        }
    }

    private func warnOnce(_ reason: String) {
        if !hasWarned {
            warn(
                "cannot subscribe to systemd (\(reason)). systemd resources are checked only at their monitor intervals"
            )
        }
        hasWarned = true
    }

    // MARK: - Messages

    private func lookUp(_ resource: String) {
        if let serial = call(Self.systemd, "GetUnit", units[resource]?.name) { lookups[serial] = resource }
    }

    /// Queues a method call, and returns its serial number or `nil` on failure.
    @discardableResult private func call(
        _ object: (peer: String, path: String, interface: String), _ method: String, _ argument: String? = nil
    ) -> UInt64? {
        var (message, serial): (OpaquePointer?, UInt64) = (nil, 0)
        defer { sd_bus_message_unref(message) }
        guard let bus = connection?.bus,
            sd_bus_message_new_method_call(bus, &message, object.peer, object.path, object.interface, method) >= 0,
            argument.map({ sd_bus_message_append_basic(message, Self.type("s"), $0) >= 0 }) ?? true,
            sd_bus_send(bus, message, &serial) >= 0
        else { return nil }
        return serial
    }

    private func processMessages() {
        guard let (bus, descriptor) = connection else { return }
        var result: Int32
        repeat {
            var message: OpaquePointer?
            result = sd_bus_process(bus, &message)
            if let message { handle(message) }
            sd_bus_message_unref(message)
        } while result > 0
        let events = sd_bus_get_events(bus)
        // systemd closes direct connections whenever it re-executes itself.
        guard result == 0, events >= 0 else { return retryLater() }
        let readiness: Readiness = events & POLLOUT != 0 ? [.readable, .writable] : .readable
        do { try loop.watch(descriptor, for: readiness) { [unowned self] _ in processMessages() } } catch {
            retryLater()
        }
    }

    private func handle(_ message: OpaquePointer) {
        var serial: UInt64 = 0
        if sd_bus_message_get_reply_cookie(message, &serial) >= 0 {
            if let resource = lookups.removeValue(forKey: serial) {
                units[resource]?.path = Self.read("o", from: message)
            }
            return
        }
        guard sd_bus_message_is_signal(message, "org.freedesktop.DBus.Properties", "PropertiesChanged") > 0,
            let path = sd_bus_message_get_path(message).map({ String(cString: $0) }),
            let state = Self.activeState(in: message), state == "failed" || state == "inactive"
        else { return }
        for (resource, unit) in units where unit.path == path { report(resource, "\(unit.name) is \(state)") }
    }

    /// Returns the new `ActiveState` from a PropertiesChanged signal, if it has one.
    private static func activeState(in message: OpaquePointer) -> String? {
        guard read("s", from: message) == "org.freedesktop.systemd1.Unit",
            sd_bus_message_enter_container(message, type("a"), "{sv}") > 0
        else { return nil }
        while sd_bus_message_enter_container(message, type("e"), "sv") > 0 {
            if read("s", from: message) == "ActiveState" {
                return sd_bus_message_enter_container(message, type("v"), "s") > 0 ? read("s", from: message) : nil
            }
            guard sd_bus_message_skip(message, "v") >= 0, sd_bus_message_exit_container(message) >= 0 else { break }
        }
        return nil
    }

    /// Reads a string or an object path.
    private static func read(_ code: Unicode.Scalar, from message: OpaquePointer) -> String? {
        var text: UnsafePointer<CChar>?
        return sd_bus_message_read_basic(message, type(code), &text) > 0 ? text.map { String(cString: $0) } : nil
    }

    private static func type(_ code: Unicode.Scalar) -> CChar { CChar(UInt8(ascii: code)) }
}
