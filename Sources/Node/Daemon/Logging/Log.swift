package import Basics
package import CorosyncConf
internal import Glibc
package import Linux
internal import LocalServers
package import ResourceManager
internal import Synchronization

/// The daemon's log, written to standard error, the node's log file and syslog. A node started with `--root` does not
/// use syslog.
///
/// One thread writes the files and another writes standard error and syslog, so a slow disk or terminal delays neither
/// the token nor the other output.
package struct Log: Sendable {
    /// The log destinations and their levels.
    package struct Settings: Sendable, Equatable {
        package var node: String
        /// The path of the log file, or `nil` for none.
        package var file: String?
        /// The path of the cluster's event timeline, or `nil` for none.
        package var timeline: String?
        /// The mode of the log file. If `nil`, an existing file keeps its mode and a new one gets 0640.
        package var fileMode: UInt32?
        package var fileLevel = LogLevel.info
        package var usesStandardError = true
        package var standardErrorLevel = LogLevel.info
        package var usesSyslog = false
        package var syslogLevel = LogLevel.info
        package var syslogFacility = LoggingSettings.SyslogFacility.daemon
        /// The timestamp format for the log file and standard error.
        package var timestamp = LoggingSettings.Timestamp.highResolution

        package init(node: String) { self.node = node }

        /// The least severe level that any destination accepts.
        var threshold: LogLevel {
            max(
                file == nil ? .error : fileLevel, usesStandardError ? standardErrorLevel : .error,
                usesSyslog ? syslogLevel : .error)
        }
    }

    private let files: LogOutput
    private let streams: LogOutput
    private let threshold: Threshold

    /// The least severe level that is logged. All threads share it, so that they can skip formatting messages that
    /// would be discarded.
    private final class Threshold: Sendable {
        let level: Atomic<Int>
        init(_ level: LogLevel) { self.level = Atomic(level.rawValue) }
    }

    /// Starts the log threads. If the log file cannot be opened, that is reported on standard error and retried by
    /// ``reopen()``.
    package init(_ settings: Settings) throws(SystemCallFailure) {
        let streams = try LogOutput(settings.withoutFiles, name: "log") { _ in }
        self.streams = streams
        files = try LogOutput(settings.withoutStreams, name: "log disk") { streams.write($0) }
        threshold = Threshold(settings.threshold)
    }

    /// Applies new settings, starting with the next message.
    package func change(_ settings: Settings) {
        threshold.level.store(settings.threshold.rawValue, ordering: .relaxed)
        streams.change(settings.withoutFiles)
        files.change(settings.withoutStreams)
    }

    /// Logs a message. Never blocks.
    package func write(_ level: LogLevel, _ text: @autoclosure () -> String) {
        if level.rawValue > threshold.level.load(ordering: .relaxed) { return }
        let line = LogLine(time: .now(), level: level, text: text())
        streams.write(line)
        files.write(line)
    }

    /// Appends events to the timeline on disk. Never blocks.
    package func keep(_ events: [ClusterEvent]) { files.keep(events) }

    package func error(_ text: @autoclosure () -> String) { write(.error, text()) }
    package func warning(_ text: @autoclosure () -> String) { write(.warning, text()) }
    package func notice(_ text: @autoclosure () -> String) { write(.notice, text()) }
    package func info(_ text: @autoclosure () -> String) { write(.info, text()) }
    package func debug(_ text: @autoclosure () -> String) { write(.debug, text()) }

    /// Reopens the log file after log rotation.
    package func reopen() { files.reopen() }

    /// Waits until all messages have been written, but gives up on an output that is stuck.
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

/// Runs a `LogWriter` on its own thread. If the writer blocks, up to `backlogLimit` log entries are queued; further
/// entries are dropped, and their number is logged later.
private final class LogOutput: Sendable {
    /// The maximum number of log entries that may wait to be written. A full queue takes a few megabytes. The limit is
    /// higher than the largest burst of messages that a transition causes.
    private static let backlogLimit = 50_000

    private let queue: WorkQueue
    /// The writer, which only the queue's thread uses.
    private let writer: Mutex<LogWriter>
    private let dropped = Atomic(0)

    /// Starts the output's thread.
    ///
    /// - Parameter complain: receives a warning if the log file cannot be opened.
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

/// Writes to the log file, the timeline, standard error and syslog. Confined to the thread of its `LogOutput`.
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

    /// Reopens syslog with the current facility.
    private func openSyslog() {
        // openlog keeps the pointer, which for a String would be valid only during the call.
        let name: StaticString = "lockstepd"
        guard settings.usesSyslog else { return }
        openlog(
            UnsafeRawPointer(name.utf8Start).assumingMemoryBound(to: CChar.self), LOG_PID,
            settings.syslogFacility.number)
    }

    deinit { if file >= 0 { close(file) } }

    func open() {
        guard let path = settings.file else { return }
        if file >= 0 { close(file) }
        file = Glibc.open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, settings.fileMode ?? 0o640)
        // A configured mode also applies to an existing file, and overrides the umask.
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

    /// Writes a line. If the disk is full or the terminal is closed, the line is lost, because there is nowhere to
    /// report the error.
    private func put(_ text: String, to descriptor: Int32) {
        var text = text
        text.withUTF8 { _ = Glibc.write(descriptor, $0.baseAddress, $0.count) }
    }
}
