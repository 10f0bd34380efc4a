internal import Basics
internal import CLinux
internal import CorosyncServices
internal import Glibc
internal import Linux

/// The host's watchdog. The daemon opens it, pings it, and disarms it on a clean shutdown.
///
/// A kernel watchdog device is pinged with ioctl(2); any other file gets one byte per ping. If the daemon dies, the
/// device stays armed.
///
/// - Source: the kernel's Documentation/watchdog/watchdog-api.rst.
final class WatchdogDevice {
    private let marker: String?
    private let log: Log
    private let answer: (WatchdogOutcome) -> Void
    private var descriptor: Int32 = -1
    private var path = ""
    private var driver: WatchdogDriver?
    private var isDriver: Bool { driver != nil }
    private var timeout: Duration = .zero

    /// Creates the watchdog without opening the device.
    ///
    /// - Parameter marker: the path of a file that exists while the device is armed, so that a restarted daemon can
    ///   tell that it was left armed; `nil` for no such file.
    init(marker: String? = nil, log: Log, answer: @escaping (WatchdogOutcome) -> Void) {
        self.marker = marker
        self.log = log
        self.answer = answer
    }

    func receive(_ request: WatchdogRequest) {
        switch request {
        case .open(let path, let timeout): open(path, timeout)
        case .setTimeout(let timeout): if descriptor >= 0 { setTimeout(timeout) }
        case .ping: if descriptor >= 0 { ping() }
        case .pingBefore(let deadline): if descriptor >= 0, Instant.now() < deadline { ping() }
        case .disarm:
            disarm()
            answer(.disarmed)
        }
    }

    private func open(_ path: String, _ timeout: Duration) {
        // A pipe without a reader must not block the daemon.
        descriptor = Glibc.open(path, O_WRONLY | O_CLOEXEC | O_NONBLOCK)
        guard descriptor >= 0 else {
            let failure = SystemCallFailure.latest(path)
            let hint = failure.code == ENOENT ? "; load the hardware watchdog's driver, or run: modprobe softdog" : ""
            answer(.failed("\(failure)\(hint)"))
            return
        }
        self.path = path
        if let marker, mknod(marker, S_IFREG | 0o600, 0) != 0, errno != EEXIST {
            let failure = SystemCallFailure.latest(marker)
            disarm()
            answer(.failed("\(failure)"))
            return
        }
        driver = WatchdogDriver(descriptor)
        if marker != nil, let defect = driver?.defect {
            disarm()
            return answer(.failed("\(path) \(defect); use another device or softdog"))
        }
        if let name = driver?.name {
            log.notice("watchdog \(path) (\(name)) will reset this host if lockstepd hangs or crashes")
        } else {
            log.warning("\(path) is not a kernel watchdog device; falling back to writing one byte per ping")
        }
        self.timeout = timeout
        setTimeout(timeout)
        if isDriver, lockstep_watchdog_enable(descriptor) != 0, errno != ENOTTY, errno != EOPNOTSUPP {
            log.info("\(SystemCallFailure.latest("cannot enable watchdog \(path)"))")
        }
    }

    /// Sets the timeout. The device may choose a different value, which then applies.
    private func setTimeout(_ wanted: Duration) {
        timeout = wanted
        if let driver {
            if let early = driver.clearPretimeout() {
                log.warning(
                    "watchdog \(path) keeps its pretimeout, and may stop this host \(early) s before the timeout")
            }
            let seconds = Int32(clamping: wanted.milliseconds / 1000)
            let hasSet = lockstep_watchdog_set_timeout(descriptor, seconds) == 0
            let actual = lockstep_watchdog_timeout(descriptor)
            if actual > 0 { timeout = .seconds(actual) }
            if !hasSet || (actual > 0 && actual != seconds) {
                log.warning(
                    "watchdog \(path) does not support a timeout of \(seconds) s: "
                        + "using \(timeout.milliseconds / 1000) s")
            }
        }
        answer(.armed(timeout: timeout))
    }

    private func ping() {
        var byte = UInt8(ascii: ".")
        let hasPinged = isDriver ? lockstep_watchdog_keep_alive(descriptor) == 0 : write(descriptor, &byte, 1) == 1
        if !hasPinged { log.error("cannot ping the watchdog: \(SystemCallFailure.latest(path))") }
    }

    private func disarm() {
        guard descriptor >= 0 else { return }
        var magic = UInt8(ascii: "V")
        if write(descriptor, &magic, 1) == 1 {
            if let marker { unlink(marker) }
            log.notice("watchdog \(path) is disarmed")
        } else {
            log.error(
                "watchdog \(path) stays armed: \(SystemCallFailure.latest("cannot write the magic close character"))")
        }
        close(descriptor)
        descriptor = -1
    }
}
