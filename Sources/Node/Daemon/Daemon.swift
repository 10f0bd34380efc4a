internal import Basics
internal import CLinux
internal import CorosyncConf
internal import Glibc
internal import Linux
internal import StateStorage
internal import Transport
internal import XMLTree

/// The entry point of `lockstepd`.
package enum Daemon {
    /// Runs the daemon until it exits.
    ///
    /// - Parameter arguments: the command line without the program name.
    /// - Returns: the exit status.
    package static func main(_ arguments: [String]) -> Int32 {
        do {
            let options = try DaemonOptions(arguments)
            // Before any other thread exists, which could be reading the environment.
            for (name, value) in EnvironmentFile.corrections { setenv(name, value, 1) }
            switch options.mode {
            case .help(let text): print(text)
            case .version: print("lockstepd \(lockstepVersion)")
            case .schedulerWorker:
                // The worker is the same executable, so `kill $(pidof lockstepd)` signals it too. It must survive,
                // because a clean shutdown needs the scheduler.
                try? EventLoop.blockSignals(Node.signals)
                lockstep_report_crashes("The scheduler of lockstepd \(lockstepVersion)", options.worker.crashReport)
                lockstep_log_crashes_to(options.worker.log)
                return WorkerProgram.run(inputDirectory: options.worker.inputDirectory)
            case .checkWorker: return URLCheckProgram.run()
            case .check: try check(options)
            case .run: return try run(options)
            }
            return 0
        } catch {
            complain(error.description)
            return error.status.rawValue
        }
    }

    private static func check(_ options: DaemonOptions) throws(DaemonFailure) {
        let settings = try NodeSettings(options)
        for warning in settings.warnings { complain(warning) }
        do { try settings.transport?.requireAnAddress() } catch {
            throw DaemonFailure(.unavailable, "\(settings.cluster.file): \(error)")
        }
        for (link, address) in settings.transport?.missingAddresses ?? [] {
            complain(LinkAddressMonitor.warning(link: link, address))
        }
        try settings.directory.requireReadableFormats()
        // The commands of every release run this check before they restart a daemon.
        if settings.cluster.lockstep.runsResourceManager, case let files = settings.directory,
            RunningRelease.isTooOld(lock: files.lock, runDirectory: files.run, journal: files.runningActions)
        {
            // They show only the last line.
            let steps = RunningRelease.steps.joined(separator: "; ")
            throw DaemonFailure(.unavailable, "\(RunningRelease.problem). To upgrade, run: \(steps)")
        }
        let count = settings.cluster.nodes.count
        let protection = settings.transport?.protection.map {
            "\($0.choice.cipher.rawValue)/\($0.choice.hash.rawValue)"
        }
        let messaging = settings.transport == nil ? "messaging by corosync" : "encryption \(protection ?? "off")"
        print(
            "\(settings.cluster.file): valid; \(count) nodes, local node is \(settings.local.name) (id \(settings.local.id)), "
                + messaging)
    }

    private static func run(_ options: DaemonOptions) throws(DaemonFailure) -> Int32 {
        // Writing to a client or worker that has exited must fail with EPIPE instead of killing the daemon.
        signal(SIGPIPE, SIG_IGN)
        lockstep_report_crashes("lockstepd \(lockstepVersion)", NodeDirectory(root: options.root).daemonCrashReport)
        do { try EventLoop.blockSignals(Node.signals) } catch { throw DaemonFailure(.system, error.description) }
        loadLibXML2()
        let settings = try NodeSettings(options)
        try settings.directory.requireReadableFormats()
        try settings.directory.createDirectories()
        let lock = try NodeLock(path: settings.directory.lock)
        defer { withExtendedLifetime(lock) {} }
        let log = try startLog(settings)
        defer { log.close() }
        lockstep_log_crashes_to(logSettings(settings).file)
        InvariantViolations.continueRunning {
            log.error("\($0). This is a bug in Lockstep. To report it, run: crm report")
        }
        do {
            try settings.directory.discardDestroyedCluster(log: log)
            settings.directory.stateFormats(log: log)
            try Node(settings, options: options, log: log).run()
            log.notice("lockstepd \(lockstepVersion) has stopped")
            return 0
        } catch {
            log.error(error.description)
            return error.status.rawValue
        }
    }

    /// Uses libxml2 once, which loads it. Later, a missing library would end a running node, and a slow disk would
    /// stall it.
    private static func loadLibXML2() {
        _ = try? RelaxNGSchema(
            parsing: #"<element name="a" xmlns="http://relaxng.org/ns/structure/1.0"><empty/></element>"#)
    }

    /// Returns the log settings for a node.
    ///
    /// - Parameter isInJournal: whether standard error is connected to the systemd journal.
    static func logSettings(
        _ settings: NodeSettings, isInJournal: Bool = JournalStream.isStandardError
    ) -> Log.Settings {
        let logging = settings.cluster.logging
        var log = Log.Settings(node: settings.local.name)
        log.file = logging.toLogFile ? logging.logFile ?? settings.directory.logFile : nil
        log.fileMode = PacemakerEnvironment.present.logFileMode
        log.timeline = settings.directory.timeline
        log.timestamp = logging.timestamp
        log.syslogFacility = logging.syslogFacility
        log.fileLevel = logging.isVerbose ? .debug : LogLevel(logging.logFilePriority)
        log.usesStandardError = logging.toStandardError
        log.standardErrorLevel = log.fileLevel
        // A node started with `--root` shares the host's syslog with other nodes, so it does not use it.
        log.usesSyslog = logging.toSyslog && settings.directory.root == nil
        log.syslogLevel = LogLevel(logging.syslogPriority)
        // The journal receives both syslog and standard error, so each line would appear twice.
        if isInJournal, log.usesSyslog, log.syslogLevel >= log.standardErrorLevel { log.usesStandardError = false }
        return log
    }

    private static func startLog(_ settings: NodeSettings) throws(DaemonFailure) -> Log {
        do { return try Log(logSettings(settings)) } catch { throw DaemonFailure(.system, error.description) }
    }

    private static func complain(_ text: String) {
        var line = "lockstepd: \(text)\n"
        line.withUTF8 { _ = write(STDERR_FILENO, $0.baseAddress, $0.count) }
    }
}
