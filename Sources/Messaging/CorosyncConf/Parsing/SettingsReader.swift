internal import Basics

/// Converts the sections of a corosync.conf(5) into settings, collecting all errors and warnings.
struct SettingsReader {
    let file: String
    var problems: [ConfigurationProblem]
    let lookUp: HostLookup
    /// The defaults for logging settings that the file omits.
    let logging: LoggingSettings

    init(
        file: String, problems: [ConfigurationProblem], logging: LoggingSettings = LoggingSettings(),
        lookUp: @escaping HostLookup = { _ in [] }
    ) {
        self.logging = logging
        self.file = file
        self.problems = problems
        self.lookUp = lookUp
    }

    static let topLevel = [
        "totem", "nodelist", "quorum", "logging", "lockstep", "uidgid", "system", "resources", "nozzle", "qb",
        "witness",
    ]

    mutating func read(_ document: ConfigurationSection) -> ClusterSettings {
        var settings = ClusterSettings(file: file)
        settings.logging = logging
        var top = SectionReader(document, file: file)
        problems += top.finish(subsections: Self.topLevel)
        if let lockstep = single("lockstep", in: document) { settings.lockstep = readLockstep(lockstep) }
        let isCorosyncs = settings.lockstep.messaging == .corosync
        let ownProblems = problems
        let totem = single("totem", in: document, isRequired: true)
        if let totem { settings.totem = readTotem(totem) }
        if isCorosyncs { problems = ownProblems }
        if let nodelist = single("nodelist", in: document, isRequired: true) {
            settings.nodes = readNodes(nodelist, settings.totem)
        }
        if let totem, !isCorosyncs {
            switchToKnetIfRequired(&settings, line: SectionReader(totem, file: file).line(of: "transport"))
        }
        let problemsWithoutQuorum = problems
        if let quorum = single("quorum", in: document) { settings.quorum = readQuorum(quorum) }
        // Leave validation to the corosync daemon, which may support transports or quorum devices that Lockstep does
        // not.
        if isCorosyncs { problems = problemsWithoutQuorum }
        if let logging = single("logging", in: document) { settings.logging = readLogging(logging) }
        for section in document.sections(named: "uidgid") { readUIDGID(section, into: &settings.lockstep) }
        if !isCorosyncs { readIgnored(document) }
        if let system = single("system", in: document) {
            let problemsWithoutSystem = problems
            settings.system = readSystem(system)
            if isCorosyncs { problems = problemsWithoutSystem }
        }
        if !isCorosyncs, let resources = single("resources", in: document) {
            settings.resources = readResources(resources)
        }
        checkNodes(settings)
        if let totem, !isCorosyncs { checkTimeouts(settings, in: totem) }
        if !isCorosyncs { checkQuorum(&settings, line: document.sections(named: "quorum").last?.line ?? 0) }
        if let witness = single("witness", in: document) { settings.witness = readWitness(witness, settings) }
        return settings
    }

    mutating func report(_ severity: ConfigurationProblem.Severity, _ line: Int, _ message: String) {
        problems.append(.init(severity, file: file, line: line, message))
    }

    /// Returns the section with this name. As in Corosync, repeated sections are merged and later entries win.
    mutating func single(
        _ name: String, in document: ConfigurationSection, isRequired: Bool = false
    ) -> ConfigurationSection? {
        let all = document.sections(named: name)
        guard var merged = all.first else {
            if isRequired { report(.error, 0, "the required section '\(name) { … }' is missing") }
            return nil
        }
        for further in all.dropFirst() {
            merged.entries += further.entries
            merged.sections += further.sections
        }
        return merged
    }

    private mutating func readLockstep(_ section: ConfigurationSection) -> LockstepSettings {
        var reader = SectionReader(section, file: file)
        var settings = LockstepSettings()
        settings.localNodeName = reader.text("node")
        settings.ocfRoot = absolutePath(reader.text("ocf_root"), "ocf_root", &reader) ?? settings.ocfRoot
        if let directories = reader.text("fence_agents") {
            settings.fenceAgentDirectories = directories.split(separator: ":").compactMap {
                absolutePath(String($0), "fence_agents", &reader)
            }
        }
        settings.group = reader.text("group") ?? settings.group
        settings.messaging = reader.choice("messaging", of: LockstepSettings.Messaging.self) ?? .builtIn
        settings.runsResourceManager =
            reader.choice("resource_manager", of: ResourceManagerChoice.self) != ResourceManagerChoice.none
        settings.memberTimeout = reader.milliseconds("member_timeout", in: 1000...3_600_000) ?? settings.memberTimeout
        settings.panicAction = reader.choice("panic_action", of: LockstepSettings.PanicAction.self)
        problems += reader.finish()
        return settings
    }

    private enum ResourceManagerChoice: String, CaseIterable { case lockstep, none }

    private func absolutePath(_ path: String?, _ key: String, _ reader: inout SectionReader) -> String? {
        guard let path else { return nil }
        if path.hasPrefix("/") { return path }
        reader.report(.error, at: reader.line(of: key), "\(key) must be an absolute path, not '\(path)'")
        return nil
    }

    /// Adds the `uidgid` sections of a `uidgid.d` file to the settings. Such a file may contain nothing else.
    mutating func readUIDGID(_ document: ConfigurationSection, into settings: inout ClusterSettings) {
        var top = SectionReader(document, file: file)
        problems += top.finish(subsections: ["uidgid"])
        for section in document.sections(named: "uidgid") { readUIDGID(section, into: &settings.lockstep) }
    }

    private mutating func readUIDGID(_ section: ConfigurationSection, into settings: inout LockstepSettings) {
        var reader = SectionReader(section, file: file)
        if let user = reader.text("uid") { settings.allowedUsers.append(user) }
        if let group = reader.text("gid") { settings.allowedGroups.append(group) }
        problems += reader.finish()
    }

    private mutating func readSystem(_ section: ConfigurationSection) -> SystemSettings {
        var reader = SectionReader(section, file: file)
        var settings = SystemSettings()
        settings.usesRealTime = reader.flag("sched_rr") ?? settings.usesRealTime
        if let text = reader.text("priority") {
            if let priority = SystemSettings.Priority(text) {
                settings.priority = priority
            } else {
                reader.report(
                    .error, at: reader.line(of: "priority"),
                    "priority must be max, min or a nice value from -20 to 19, not '\(text)'")
            }
        }
        if let kind = reader.choice("qb_ipc_type", of: IPCKind.self), kind == .socket {
            reader.report(
                .warning, at: reader.line(of: "qb_ipc_type"),
                "qb_ipc_type has no effect: client IPC always uses shared memory")
        }
        reader.ignore(["move_to_root_cgroup"], because: "real-time priority is used only if the system allows it")
        reader.ignore(
            ["allow_knet_handle_fallback"], because: "Lockstep always falls back to an unprivileged knet handle")
        reader.ignore(
            ["state_dir", "run_dir"], because: "Lockstep uses /var/lib/lockstep and /run/lockstep; see lockstepd --root"
        )
        problems += reader.finish()
        return settings
    }

    private enum IPCKind: String, CaseIterable { case native, shm, socket }

    /// Warns about the sections of corosync.conf(5) that Lockstep ignores.
    private mutating func readIgnored(_ document: ConfigurationSection) {
        let reasons = [
            ("nozzle", "Lockstep does not create virtual network interfaces"),
            ("qb", "the IPC type is not configurable"),
        ]
        for (name, reason) in reasons {
            for section in document.sections(named: name) {
                report(.warning, section.line, "section '\(name)' has no effect: \(reason)")
            }
        }
    }
}
