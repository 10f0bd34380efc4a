internal import Basics

// What `crm fencing setup witness` and the daemons that carry it out have in common.
extension WitnessSettings {
    /// The name under which the kernel lists `softdog`.
    package static let softdogIdentity = "Software Watchdog"

    /// The lines of the section in corosync.conf. Default values are omitted.
    package var lines: [String] {
        var lines: [String]
        switch location {
        case .server(let host, let port):
            lines = ["address: \(host)"] + (port == Self.defaultPort ? [] : ["port: \(port)"])
        case .directory(let path): lines = ["directory: \(path)"]
        }
        lines.append("id: \(id)")
        if watchdogDevice != Self.defaultWatchdogDevice { lines.append("watchdog_device: \(watchdogDevice)") }
        if let watchdogTimeout { lines.append("watchdog_timeout: \(watchdogTimeout.milliseconds / 1000)") }
        return lines
    }
}
