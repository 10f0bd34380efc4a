internal import Basics

/// Measures for how long an event loop has not run, as when its virtual machine was paused. Use it only on the loop's
/// thread.
///
/// While any meter exists, its loop wakes up at least every `Pauses.tick`. A longer gap than two ticks is a pause.
package final class PauseMeter {
    private let pauses: Pauses
    private var mark: Duration

    init(_ pauses: Pauses) {
        self.pauses = pauses
        pauses.check()
        pauses.meterCount += 1
        mark = pauses.total
    }

    deinit { pauses.meterCount -= 1 }

    /// Returns the length of the pauses since the last call, or since the meter was created.
    package func take() -> Duration {
        pauses.check()
        defer { mark = pauses.total }
        return pauses.total - mark
    }
}

/// The pauses of one event loop, which its meters share.
final class Pauses {
    static let tick = Duration.milliseconds(500)

    fileprivate var meterCount = 0
    fileprivate private(set) var total = Duration.zero
    private var lastCheck = Instant.now()

    var areMeasured: Bool { meterCount > 0 }

    func check(at now: Instant = .now()) {
        if areMeasured, now - lastCheck > Self.tick * 2 { total += now - lastCheck - Self.tick }
        lastCheck = now
    }
}
