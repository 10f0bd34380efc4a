internal import Basics
internal import Linux

/// Detects that the thread of the resource manager or of the AIS services has stopped responding. It runs on the main thread.
///
/// The other nodes exclude a node whose resource manager hangs. However, that node's messaging layer would still
/// contribute its quorum vote and ping the watchdog. The daemon therefore has to exit, even if systemd does not
/// supervise it.
///
/// The detector counts unanswered liveness checks instead of measuring time, so that a pause of the whole process does
/// not look like a hang.
final class HangDetector {
    /// The number of liveness checks per `member_timeout`.
    private static let probesPerTimeout = 10
    /// The number of unanswered liveness checks after which the thread counts as hung. This equals
    /// 1.5 times `member_timeout`, so that the other nodes exclude this node first and can report the reason.
    private static let probeLimit = 15

    private let loop: EventLoop
    private let interval: Duration
    private let probe: (@escaping @Sendable () -> Void) -> Void
    private let hung: (Duration) -> Void
    private var unanswered = 0
    private lazy var answers = loop.makeMailbox { [unowned self] (_: Void) in if !hasHung { unanswered = 0 } }

    var hasHung: Bool { unanswered > Self.probeLimit }

    /// Starts checking the thread.
    ///
    /// - Parameters:
    ///   - probe: sends a closure to the watched thread, which must call it.
    ///   - hung: called once, with the time for which the thread has not responded.
    init(
        loop: EventLoop, timeout: Duration, probe: @escaping (@escaping @Sendable () -> Void) -> Void,
        hung: @escaping (Duration) -> Void
    ) {
        self.loop = loop
        self.probe = probe
        self.hung = hung
        interval = timeout / Self.probesPerTimeout
        check()
    }

    private func check() {
        unanswered += 1
        if hasHung { return hung(interval * Self.probeLimit) }
        probe { [answers] in answers.post(()) }
        loop.schedule(after: interval) { [unowned self] in check() }
    }
}
