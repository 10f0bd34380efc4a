internal import Glibc

/// Detects the systemd journal.
enum JournalStream {
    /// Whether standard error is connected to the journal. The journal also receives syslog, so using both would
    /// duplicate every line.
    ///
    /// - Source: systemd.exec(5), `JOURNAL_STREAM`.
    static var isStandardError: Bool {
        guard let text = getenv("JOURNAL_STREAM").map({ String(cString: $0) }) else { return false }
        var entry = stat()
        return fstat(STDERR_FILENO, &entry) == 0 && text == "\(entry.st_dev):\(entry.st_ino)"
    }
}
