extension SettingsReader {
    mutating func readLogging(_ section: ConfigurationSection) -> LoggingSettings {
        var reader = SectionReader(section, file: file)
        var settings = logging
        settings.toStandardError = reader.flag("to_stderr") ?? settings.toStandardError
        settings.toSyslog = reader.flag("to_syslog") ?? settings.toSyslog
        settings.toLogFile = reader.flag("to_logfile") ?? settings.toLogFile
        settings.logFile = reader.text("logfile") ?? settings.logFile
        settings.syslogFacility =
            reader.choice("syslog_facility", of: LoggingSettings.SyslogFacility.self) ?? settings.syslogFacility
        settings.syslogPriority = reader.priority("syslog_priority") ?? settings.syslogPriority
        settings.logFilePriority = reader.priority("logfile_priority") ?? .info
        settings.debug = reader.choice("debug", of: LoggingSettings.Debug.self) ?? settings.debug
        settings.timestamp = reader.choice("timestamp", of: LoggingSettings.Timestamp.self) ?? .highResolution
        for key in ["fileline", "function_name"] where reader.flag(key) == true {
            reader.report(
                .warning, at: reader.line(of: key), "\(key) has no effect: log lines do not include source locations")
        }
        if reader.flag("blackbox") == true {
            reader.report(
                .warning, at: reader.line(of: "blackbox"), "blackbox has no effect: Lockstep has no flight recorder")
        }
        for kind in ["logger_subsys", "logging_daemon"] {
            for nested in section.sections(named: kind) {
                if let part = readPart(nested) { settings.parts.append(part) }
            }
        }
        problems += reader.finish(subsections: ["logger_subsys", "logging_daemon"])
        return settings
    }

    /// Reads the debug setting of a `logger_subsys` or `logging_daemon` section.
    private mutating func readPart(_ section: ConfigurationSection) -> LoggingSettings.Part? {
        var part = SectionReader(section, file: file)
        defer { problems += part.finish() }
        let debug = part.choice("debug", of: LoggingSettings.Debug.self) ?? .off
        part.ignore(
            [
                "to_stderr", "to_syslog", "to_logfile", "logfile", "logfile_priority", "syslog_facility",
                "syslog_priority",
            ], because: "all subsystems log to the same destinations")
        let name = part.text("subsys")
        if section.name == "logging_daemon" {
            guard let daemon = part.text("name") else {
                part.report(.error, at: section.line, "section 'logging_daemon' is missing 'name: DAEMON'")
                return nil
            }
            guard daemon == "corosync" else {
                part.report(
                    .warning, at: section.line,
                    "section 'logging_daemon' has no effect: Lockstep has no daemon named \(daemon)")
                return nil
            }
            return .init(name: name ?? daemon, debug: debug)
        }
        if let name { return .init(name: name, debug: debug) }
        part.report(.error, at: section.line, "section 'logger_subsys' is missing 'subsys: NAME'")
        return nil
    }
}

extension SectionReader {
    /// Reads a log priority. As in Corosync, letter case is ignored, and `error` means `err`.
    fileprivate mutating func priority(_ key: String) -> LoggingSettings.Priority? {
        let names = LoggingSettings.Priority.allCases.map(\.rawValue).joined(separator: ", ")
        return value(key, expected: "one of " + names) {
            $0.lowercased() == "error" ? .error : LoggingSettings.Priority(rawValue: $0.lowercased())
        }
    }
}
