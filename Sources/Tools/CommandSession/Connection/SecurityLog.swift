internal import Basics
internal import Glibc
internal import ToolSupport

/// Records a login or join attempt in the node's log and, unless `--root` is in use, in syslog (facility authpriv).
///
/// This is for processes that run as root. The text may contain untrusted data from a peer.
package func logSecurityEvent(_ text: String, isWarning: Bool = false, _ session: Session) {
    let printable = String(decoding: text.utf8.prefix(600).map { 0x20...0x7E ~= $0 ? $0 : 0x3F }, as: UTF8.self)
    if session.root == nil {
        openlog(nil, LOG_PID, LOG_AUTHPRIV)
        printable.withCString { text in
            withVaList([text]) { vsyslog(isWarning ? LOG_WARNING : LOG_NOTICE, "%s", $0) }
        }
    }
    // The daemon creates the file, with the configured mode.
    let descriptor = open(session.logFile, O_WRONLY | O_APPEND | O_CLOEXEC)
    guard descriptor >= 0 else { return }
    defer { close(descriptor) }
    let time = TimeText.universal.zoned(session.facilities.now().seconds).replacing(" ", with: "T")
    let line =
        "\(time) \(session.facilities.hostName) lockstep[\(getpid())] \(isWarning ? "warning" : "notice"): \(printable)\n"
    _ = write(descriptor, line, line.utf8.count)
}
