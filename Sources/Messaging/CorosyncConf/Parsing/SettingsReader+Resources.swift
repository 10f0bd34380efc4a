internal import Basics

// The `resources` section: the watchdog and the system resource monitors.
extension SettingsReader {
    mutating func readResources(_ section: ConfigurationSection) -> SelfMonitoringSettings {
        var reader = SectionReader(section, file: file)
        var settings = SelfMonitoringSettings()
        settings.watchdogDevice = SelfMonitoringSettings.device(reader.text("watchdog_device"))
        if let device = settings.watchdogDevice, !device.hasPrefix("/") {
            reader.report(
                .error, at: reader.line(of: "watchdog_device"),
                "watchdog_device must be an absolute path or off, not '\(device)'")
        }
        settings.fencesByWatchdog = reader.flag("watchdog_fencing") ?? false
        if settings.fencesByWatchdog, settings.watchdogDevice == nil {
            reader.report(.error, at: reader.line(of: "watchdog_fencing"), "watchdog_fencing requires watchdog_device")
        }
        let limits = SelfMonitoringSettings.watchdogTimeouts
        let seconds = reader.integer("watchdog_timeout", in: 0...Int(UInt32.max))
        if let seconds, limits.contains(.seconds(seconds)) {
            settings.timeout = .seconds(seconds)
        } else if let seconds {
            reader.report(
                .warning, at: reader.line(of: "watchdog_timeout"),
                "watchdog_timeout \(seconds) is ignored: it must be from \(limits.lowerBound.milliseconds / 1000) "
                    + "to \(limits.upperBound.milliseconds / 1000) seconds; "
                    + "using the default of \(SelfMonitoringSettings.watchdogTimeout.milliseconds / 1000)")
        }
        problems += reader.finish(subsections: ["system"])
        for system in section.sections(named: "system") { readSystemResources(system, settings) }
        return settings
    }

    private mutating func readSystemResources(_ section: ConfigurationSection, _ settings: SelfMonitoringSettings) {
        var reader = SectionReader(section, file: file)
        problems += reader.finish(subsections: SystemResource.allCases.map(\.rawValue))
        for resource in SystemResource.allCases {
            for monitor in section.sections(named: resource.rawValue) { readMonitor(monitor, settings) }
        }
    }

    private mutating func readMonitor(_ section: ConfigurationSection, _ settings: SelfMonitoringSettings) {
        var reader = SectionReader(section, file: file)
        if let limit = reader.text("max"), SystemResource.limit(.string(limit)) == nil {
            reader.report(.error, at: reader.line(of: "max"), "max must be a number, not '\(limit)'")
        }
        let periods = SelfMonitoringSettings.pollPeriods
        if let period = reader.milliseconds("poll_period", in: 0...Int(Int32.max)), !periods.contains(period) {
            reader.report(
                .warning, at: reader.line(of: "poll_period"),
                "poll_period \(period.milliseconds) is ignored: it must be from \(periods.lowerBound.milliseconds) to "
                    + "\(periods.upperBound.milliseconds) ms; using the default of \(SystemResource.pollPeriod.milliseconds)"
            )
        }
        switch reader.text("recovery") {
        case nil, "none": break
        case "watchdog":
            if settings.watchdogDevice == nil {
                reader.report(
                    .warning, at: reader.line(of: "recovery"), "'recovery: watchdog' requires watchdog_device")
            }
        case let other?:
            reader.report(
                .warning, at: reader.line(of: "recovery"),
                "recovery '\(other)' has no effect: the supported values are none and watchdog")
        }
        problems += reader.finish()
    }
}
