package import ClusterConfiguration
internal import ClusterTypes
package import EventLoop
internal import Glibc
internal import LocalAPI
package import ResourceManager
internal import Synchronization

/// Where every part of the daemon reports: standard error, the node's log file, and syslog where the node is the machine's.
///
/// Files are written by one thread, standard error and syslog by another: a slow disk or terminal delays neither the token nor the
/// other output.
package struct Log: Sendable {
    /// Where lines go, and which.
    package struct Settings: Sendable, Equatable {
        package var node: String
        /// `nil`: none.
        package var file: String?
        /// Where the cluster's timeline is kept; `nil`: nowhere.
        package var timeline: String?
        /// Who may read and write it; `nil`: as it is, and for a new one the owner and the group that reads.
        package var fileMode: UInt32?
        package var fileLevel = LogLevel.information
        package var usesStandardError = true
        package var standardErrorLevel = LogLevel.information
        package var usesSyslog = false
        package var syslogLevel = LogLevel.information
        package var syslogFacility = LoggingSettings.SyslogFacility.daemon
        /// How lines of the file and of standard error begin.
        package var timestamp = LoggingSettings.Timestamp.highResolution

        package init(node: String) { self.node = node }

        /// The least urgent level that goes anywhere.
        var threshold: LogLevel {
            max(
                file == nil ? .error : fileLevel, usesStandardError ? standardErrorLevel : .error,
                usesSyslog ? syslogLevel : .error)
        }
    }

    private let files: LogOutput
    private let streams: LogOutput
    private let threshold: Threshold

    /// What every thread asks before it makes a line.
    private final class Threshold: Sendable {
        let level: Atomic<Int>
        init(_ level: LogLevel) { self.level = Atomic(level.rawValue) }
    }

    /// Starts the log's threads. A file that cannot be opened is reported on standard error and tried again at ``reopen()``.
    package init(_ settings: Settings) throws(SystemCallFailure) {
        let streams = try LogOutput(settings.withoutFiles, name: "log") { _ in }
        self.streams = streams
        files = try LogOutput(settings.withoutStreams, name: "log disk") { streams.write($0) }
        threshold = Threshold(settings.threshold)
    }

    /// Follows new settings from the next line on.
    package func change(_ settings: Settings) {
        threshold.level.store(settings.threshold.rawValue, ordering: .relaxed)
        streams.change(settings.withoutFiles)
        files.change(settings.withoutStreams)
    }

    /// Never blocks.
    package func write(_ level: LogLevel, _ text: @autoclosure () -> String) {
        if level.rawValue > threshold.level.load(ordering: .relaxed) { return }
        let line = LogLine(time: .now(), level: level, text: text())
        streams.write(line)
        files.write(line)
    }

    /// Adds to the timeline on disk. Never blocks.
    package func keep(_ events: [ClusterEvent]) { files.keep(events) }

    package func error(_ text: @autoclosure () -> String) { write(.error, text()) }
    package func warning(_ text: @autoclosure () -> String) { write(.warning, text()) }
    package func notice(_ text: @autoclosure () -> String) { write(.notice, text()) }
    package func information(_ text: @autoclosure () -> String) { write(.information, text()) }
    package func debugging(_ text: @autoclosure () -> String) { write(.debugging, text()) }

    /// Opens the file anew, after somebody rotated it.
    package func reopen() { files.reopen() }

    /// Waits until what was reported is written, but not for an output that is stuck.
    package func close() {
        files.drain()
        streams.drain()
    }
}

extension Log.Settings {
    fileprivate var withoutFiles: Self {
        var settings = self
        (settings.file, settings.timeline) = (nil, nil)
        return settings
    }

    fileprivate var withoutStreams: Self {
        var settings = self
        (settings.usesStandardError, settings.usesSyslog) = (false, false)
        return settings
    }
}

/// A `LogWriter` on a thread of its own. While it is stuck, entries beyond a limit are dropped and counted.
private final class LogOutput: Sendable {
    /// Some megabytes of memory, and more than the busiest transition reports at once.
    private static let backlogLimit = 50_000

    private let queue: WorkQueue
    /// Used on the queue's thread only.
    private let writer: Mutex<LogWriter>
    private let dropped = Atomic(0)

    /// - Parameter complain: told when the log file cannot be opened.
    init(
        _ settings: Log.Settings, name: String, complain: @escaping @Sendable (LogLine) -> Void
    ) throws(SystemCallFailure) {
        queue = try WorkQueue(name: name, limit: Self.backlogLimit)
        writer = Mutex(LogWriter(settings, complain: complain))
    }

    func write(_ line: LogLine) { submit { $0.write(line) } }
    func keep(_ events: [ClusterEvent]) { submit { $0.keep(events) } }
    func change(_ settings: Log.Settings) { submit(isEssential: true) { $0.change(settings) } }
    func reopen() { submit(isEssential: true) { $0.open() } }
    func drain() { queue.drain(within: .seconds(5)) }

    private func submit(isEssential: Bool = false, _ job: @escaping @Sendable (LogWriter) -> Void) {
        let isAccepted = queue.submit(isEssential: isEssential) { [self] in
            let count = queue.backlog == 1 ? dropped.exchange(0, ordering: .relaxed) : 0
            writer.withLock { writer in
                job(writer)
                guard count > 0 else { return }
                let text =
                    "\(count) log entries were dropped: more than \(Self.backlogLimit) were waiting to be written"
                writer.write(LogLine(time: .now(), level: .warning, text: text))
            }
        }
        if !isAccepted { dropped.add(1, ordering: .relaxed) }
    }
}

/// Confined to the thread of its `LogOutput`.
private final class LogWriter {
    private var settings: Log.Settings
    private let complain: @Sendable (LogLine) -> Void
    private let processID = getpid()
    private var file: Int32 = -1
    private lazy var timeline = settings.timeline.map(TimelineFile.init(path:))

    init(_ settings: Log.Settings, complain: @escaping @Sendable (LogLine) -> Void) {
        self.settings = settings
        self.complain = complain
        openSyslog()
        open()
    }

    func change(_ settings: Log.Settings) {
        let isElsewhere = settings.file != self.settings.file
        self.settings = settings
        openSyslog()
        guard isElsewhere else { return }
        if file >= 0 { close(file) }
        file = -1
        open()
    }

    /// Opens it anew with the facility that holds now.
    private func openSyslog() {
        if settings.usesSyslog { openlog("lockstepd", LOG_PID, settings.syslogFacility.number) }
    }

    deinit { if file >= 0 { close(file) } }

    func open() {
        guard let path = settings.file else { return }
        if file >= 0 { close(file) }
        file = Glibc.open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, settings.fileMode ?? 0o640)
        // A mode that somebody chose holds for an existing file too, and whatever the process's mask is.
        if file >= 0, let mode = settings.fileMode { fchmod(file, mode) }
        if file < 0 {
            let reason = String(cString: strerror(errno))
            complain(LogLine(time: .now(), level: .warning, text: "cannot write the log file \(path): \(reason)"))
        }
    }

    func write(_ line: LogLine) {
        let text = line.rendered(node: settings.node, processID: processID, timestamp: settings.timestamp)
        if settings.usesStandardError, line.level <= settings.standardErrorLevel { put(text, to: STDERR_FILENO) }
        if file >= 0, line.level <= settings.fileLevel { put(text, to: file) }
        if settings.usesSyslog, line.level <= settings.syslogLevel {
            line.text.withCString { text in
                withVaList([text]) { vsyslog(Int32(line.level.rawValue), "%s", $0) }
            }
        }
    }

    func keep(_ events: [ClusterEvent]) { timeline?.append(events.flatMap(\.line)) }

    /// A line that a full disk or a closed terminal refuses is lost: there is nobody left to tell.
    private func put(_ text: String, to descriptor: Int32) {
        var text = text
        text.withUTF8 { _ = Glibc.write(descriptor, $0.baseAddress, $0.count) }
    }
}
