internal import Agents
internal import Basics
internal import Glibc
internal import Linux
internal import ResourceHost

/// Tells from the journal whether the previous daemon has crashed, and ends a crash loop. Being killed counts as a crash.
struct CrashRecord: Sendable {
    /// After this many crashes within this time, the daemon stays down, so that the other nodes take over.
    static let limit = (count: 5, time: Duration.seconds(120))

    private let journal: ActionJournal
    private let report: String
    /// The process ID of the previous daemon, if it has crashed.
    private let crashed: String?

    /// The path of the report, if the previous daemon has crashed.
    var reportOfPredecessor: String? { crashed == nil ? nil : report }

    /// Counts the previous daemon's crash, if any, and notes that this one is running.
    ///
    /// - Parameter report: The path of the daemon's crash report.
    /// - Throws: if that crash has reached the limit. The next start is then permitted.
    init(journal: ActionJournal, report: String, now: Instant) throws(DaemonFailure) {
        (self.journal, self.report, crashed) = (journal, report, journal.memory(.daemon))
        let earlier = (journal.memory(.crashes) ?? "").split(separator: " ").compactMap { Int64($0) }
        let oldest = now.nanoseconds - Self.limit.time.nanoseconds
        let times = crashed == nil ? [] : earlier.filter { $0 >= oldest } + [now.nanoseconds]
        guard times.count < Self.limit.count else {
            journal.note(.remember(.crashes, ""))
            supplyMissingReport()
            throw DaemonFailure(
                .fenced,
                "lockstepd has crashed \(times.count) times within \(Self.limit.time.timeText), so it stays down, and the other "
                    + "nodes treat this one as failed. See \(report). To start it again, run: crm cluster start")
        }
        journal.note(.remember(.crashes, times.map(String.init).joined(separator: " ")))
        journal.note(.remember(.daemon, String(getpid())))
    }

    /// Notes that this daemon is exiting of its own accord.
    func close() { journal.note(.remember(.daemon, "")) }

    /// Writes a report for a predecessor that could not. It waits for the disk.
    func supplyMissingReport() {
        guard let crashed, case let process = ", process \(crashed): ",
            (try? File.readText(report, limit: 1 << 20))?.firstRange(of: process) == nil
        else { return }
        let text =
            "lockstepd\(process)ended without a backtrace, so it was probably killed\n"
            + "For the signal, run: journalctl --unit lockstepd\n"
        try? File.write(Array(text.utf8), to: report, mode: 0o600)
    }
}
