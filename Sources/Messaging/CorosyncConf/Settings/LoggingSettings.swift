/// The `logging` section of corosync.conf(5).
package struct LoggingSettings: Sendable, Equatable {
    package enum Priority: String, Sendable, CaseIterable {
        case emergency = "emerg"
        case alert
        case critical = "crit"
        case error = "err"
        case warning, notice, info, debug
    }

    /// The facilities of syslog(3) that a daemon may use.
    package enum SyslogFacility: String, Sendable, CaseIterable {
        case auth, authpriv, cron, daemon, ftp, kern, lpr, mail, news, syslog, user, uucp
        case local0, local1, local2, local3, local4, local5, local6, local7
    }

    package enum Debug: String, Sendable, CaseIterable { case off, on, trace }

    package enum Timestamp: String, Sendable, CaseIterable {
        case off, on
        case highResolution = "hires"
    }

    package var toStandardError = true
    package var toSyslog = true
    /// Whether to log to a file (`to_logfile`). The default is yes, because every node has a default log file;
    /// Corosync's default is no.
    package var toLogFile = true
    /// The path of the log file; `nil` selects the node's standard log file.
    package var logFile: String?
    package var syslogFacility = SyslogFacility.daemon
    package var syslogPriority = Priority.info
    package var logFilePriority = Priority.info
    package var debug = Debug.off
    /// The timestamp style of log lines. The default is `hires`, as in Corosync.
    package var timestamp = Timestamp.highResolution
    /// Whether to log debug messages. Enabling `debug` for any one subsystem enables it for all, because log lines are
    /// not tagged by subsystem.
    package var isVerbose: Bool { debug != .off || parts.contains { $0.debug != .off } }

    /// The debug settings of individual subsystems (`TOTEM`, `CPG`, `QUORUM`, …), in file order.
    package var parts: [Part] = []

    package struct Part: Sendable, Equatable {
        package var name: String
        package var debug: Debug
    }

    package init() {}
}
