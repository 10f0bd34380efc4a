internal import CorosyncConf
internal import Linux

/// Pacemaker's `PCMK_` environment variables. They are set in /etc/default/pacemaker or /etc/sysconfig/pacemaker, which
/// the service manager also reads for this daemon.
///
/// - Source: the comments in those files.
struct PacemakerEnvironment: Equatable {
    /// `PCMK_node_start_state`: whether the node joins in standby or online. `nil` keeps its previous state.
    private(set) var startsInStandby: Bool?
    /// `PCMK_authkey_location`: the key file for remote nodes.
    private(set) var remoteKey: String?
    /// `PCMK_remote_port`: the default port of remote nodes.
    private(set) var remotePort: UInt16?
    /// `PCMK_tls_priorities`: the GnuTLS priority string for connections to remote nodes.
    private(set) var securityPriorities: String?
    /// `PCMK_dh_min_bits`: the minimum Diffie-Hellman prime length for those connections.
    private(set) var minimumPrimeBits: UInt32?
    /// `PCMK_panic_action`: whether an emergency reset reboots, crashes or powers off the node.
    private(set) var panicAction: LockstepSettings.PanicAction?
    /// Defaults for settings that corosync.conf omits: `PCMK_debug`, `PCMK_logfile`, `PCMK_logfacility` and
    /// `PCMK_logpriority`.
    private(set) var logging = LoggingSettings()
    /// `PCMK_logfile_mode`: the mode of the log file.
    private(set) var logFileMode: UInt32?
    /// Warnings about variables that are set but have no effect.
    private(set) var remarks: [String] = []

    /// The variables that this process was started with.
    static let present = PacemakerEnvironment(
        (try? File.read("/proc/self/environ", limit: 4 << 20)) ?? [], corrections: EnvironmentFile.corrections)

    /// Parses the `PCMK_` variables from NUL-terminated `NAME=value` entries, as in /proc/PID/environ.
    init(_ environment: [UInt8], corrections: [String: String] = [:]) {
        var entries = environment.split(separator: 0).map { String(decoding: $0, as: UTF8.self) }
        for (name, value) in corrections.sorted(by: { $0.key < $1.key }) {
            entries.removeAll { $0.hasPrefix(name + "=") }
            entries.append("\(name)=\(value)")
        }
        for entry in entries where entry.hasPrefix("PCMK_") {
            let parts = entry.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
            if parts.count == 2, !parts[1].isEmpty { take(parts[0], parts[1]) }
        }
    }

    private mutating func take(_ name: String, _ value: String) {
        switch name {
        case "PCMK_node_start_state":
            startsInStandby = ["standby": true, "online": false][value]
            if startsInStandby == nil, value != "default" { reject(name, value, "standby, online or default") }
        case "PCMK_authkey_location": remoteKey = value
        case "PCMK_remote_port":
            remotePort = UInt16(value).flatMap { $0 > 0 ? $0 : nil }
            if remotePort == nil { reject(name, value, "a port") }
        case "PCMK_tls_priorities": securityPriorities = value
        case "PCMK_dh_min_bits":
            minimumPrimeBits = UInt32(value)
            if minimumPrimeBits == nil { reject(name, value, "a number of bits") }
        // As in Pacemaker, any other value means a normal reboot.
        case "PCMK_panic_action": panicAction = LockstepSettings.PanicAction(rawValue: value) ?? .reboot
        case "PCMK_debug": logging.debug = ["no", "off", "false", "0"].contains(value.lowercased()) ? .off : .on
        case "PCMK_logfile":
            logging.toLogFile = value != "none"
            logging.logFile = value.hasPrefix("/") ? value : nil
            if value != "none", !value.hasPrefix("/") { reject(name, value, "an absolute path or none") }
        case "PCMK_logfile_mode":
            logFileMode = UInt32(value, radix: 8).flatMap { $0 <= 0o777 ? $0 : nil }
            if logFileMode == nil { reject(name, value, "a mode such as 0660") }
        case "PCMK_logfacility":
            logging.toSyslog = value != "none"
            let facility = LoggingSettings.SyslogFacility(rawValue: value)
            logging.syslogFacility = facility ?? logging.syslogFacility
            if facility == nil, value != "none" { reject(name, value, "a syslog facility or none") }
        case "PCMK_logpriority":
            let priority = LoggingSettings.Priority(rawValue: value == "error" ? "err" : value)
            logging.syslogPriority = priority ?? logging.syslogPriority
            if priority == nil { reject(name, value, "a syslog priority") }
        default: remarks.append("\(name) has no effect: \(Self.reason(name))")
        }
    }

    private mutating func reject(_ name: String, _ value: String, _ expectation: String) {
        remarks.append("\(name)=\(value) has no effect: expected \(expectation)")
    }

    private static func reason(_ name: String) -> String {
        switch name {
        case "PCMK_fail_fast":
            "the service manager restarts lockstepd; to reboot instead, set FailureAction= in its systemd unit"
        case "PCMK_remote_address", "PCMK_dh_max_bits": "it applies only to pacemaker-remoted"
        case "PCMK_ipc_type", "PCMK_ipc_buffer": "Lockstep has a single IPC type that needs no buffer size"
        case "PCMK_schema_directory": "the schemas are built into Lockstep"
        case "PCMK_valgrind_enabled", "PCMK_callgrind_enabled": "lockstepd starts no subdaemons"
        case _ where name.hasPrefix("PCMK_trace_") || name == "PCMK_blackbox": "set PCMK_debug=yes to log everything"
        default: "unknown variable"
        }
    }

    /// Returns a warning for each variable that corosync.conf overrides.
    func overrideWarnings(by configured: LoggingSettings) -> [String] {
        let usual = LoggingSettings()
        func remark<Value: Equatable>(_ name: String, _ key: String, _ path: KeyPath<LoggingSettings, Value>) -> String?
        {
            let isOverruled =
                logging[keyPath: path] != usual[keyPath: path] && logging[keyPath: path] != configured[keyPath: path]
            return isOverruled ? "\(name) has no effect: \(key) in corosync.conf overrides it" : nil
        }
        return [
            remark("PCMK_debug", "debug", \.debug), remark("PCMK_logfile", "logfile", \.logFile),
            remark("PCMK_logfacility", "syslog_facility", \.syslogFacility),
            remark("PCMK_logpriority", "syslog_priority", \.syslogPriority),
        ].compactMap(\.self)
    }
}
