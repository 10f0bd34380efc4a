internal import CLinux
internal import Glibc
internal import LocalIPC

/// Sends status notifications to the service manager that started the daemon. Does nothing if there is none.
///
/// - Source: systemd's sd_notify(3) and sd_watchdog_enabled(3).
struct SystemdNotifier {
    private let place: UnixSocketAddress?
    /// The service manager's watchdog timeout, or `nil` if it has none.
    let watchdogTimeout: Duration?
    /// Whether the node has joined its first ring.
    var hasJoinedRing = false
    /// The number of daemon threads that have not yet answered the last liveness check. The next watchdog keep-alive is
    /// sent only when this is 0.
    var awaitedAnswers = 0

    /// Reads the notification socket and the watchdog timeout from the environment.
    ///
    /// - Parameter variable: looks up an environment variable.
    init(variable: (String) -> String? = { getenv($0).map { String(cString: $0) } }) {
        let path = variable("NOTIFY_SOCKET") ?? ""
        place = path.isEmpty ? nil : path.hasPrefix("@") ? .abstract(String(path.dropFirst())) : .file(path)
        let isMeant = variable("WATCHDOG_PID").map { $0 == String(getpid()) } ?? true
        let microseconds = variable("WATCHDOG_USEC").flatMap { Int64($0) } ?? 0
        watchdogTimeout = isMeant && microseconds > 0 ? .microseconds(microseconds) : nil
    }

    /// Reports that the node has started.
    ///
    /// - Parameter state: one line for `systemctl status`.
    func reportReady(_ state: String) { send("READY=1\nSTATUS=" + state) }

    /// Reports that the daemon is shutting down, which takes as long as its resources need to stop.
    func reportStopping(_ state: String) { send("STOPPING=1\nSTATUS=" + state) }

    /// Sends the watchdog keep-alive.
    func sendKeepAlive() { send("WATCHDOG=1") }

    private func send(_ text: String) {
        guard let place, var address = place.address else { return }
        let descriptor = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { return }
        defer { close(descriptor) }
        // An abstract socket name has no terminator, so the address length must be exact.
        let size = MemoryLayout<sa_family_t>.size + place.description.utf8.count
        let bytes = Array(text.utf8)
        _ = withUnsafePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                sendto(descriptor, bytes, bytes.count, Int32(MSG_NOSIGNAL), $0, socklen_t(size))
            }
        }
    }
}
