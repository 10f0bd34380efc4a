internal import Agents
internal import Basics
internal import Glibc
internal import Linux

/// Runs the health checks that have a URL in one child process, which exists only while such checks are being made.
///
/// A worker that dies or stalls is replaced, and its attempts are repeated. If a run has no result when its time is up, it
/// ends like a program that was killed, which counts neither for nor against the service.
///
/// Confined to its event loop, which it never blocks.
final class URLCheckWorker<Key: Hashable> {
    private struct Run {
        var check: URLCheck
        let began = Instant.now()
        let deadline: Instant
        /// The number of the attempt that the worker is making.
        var attempt: UInt64?
        var timer: TimerID?
    }

    /// How late the result of an attempt may be before the worker counts as stalled.
    private static var patience: Duration { .seconds(1) }
    /// Keeps a worker that cannot start from taking the processor.
    private static var restartPause: Duration { .milliseconds(200) }
    /// With longer intervals, a new process for each check costs less than the memory of a waiting one.
    private static var longestWait: Duration { .seconds(120) }

    private let loop: EventLoop
    private let log: Log
    private let completion: (Key, AgentOutcome) -> Void
    private var process: WorkerProcess?
    private var runs: [Key: Run] = [:]
    private var attempts: [UInt64: Key] = [:]
    private var lastAttempt: UInt64 = 0
    private var lastLoss: (time: Instant, reason: String)?
    private var retirement: (time: Instant, timer: TimerID)?

    /// - Parameter completion: Called exactly once for each run, and never before `run` has returned.
    init(loop: EventLoop, log: Log, completion: @escaping (Key, AgentOutcome) -> Void) {
        (self.loop, self.log, self.completion) = (loop, log, completion)
    }

    func run(_ key: Key, _ check: URLCheck, timeout: Duration) {
        runs[key] = Run(check: check, deadline: .now() + timeout)
        schedule(key, after: .zero)
    }

    /// Stops waiting for a run, if there is one with this key.
    func terminate(_ key: Key) { finish(key, AgentOutcome(.terminated)) }

    /// Ends the worker, and delivers no more outcomes.
    func close() {
        for key in runs.keys { interrupt(key) }
        (runs, process) = ([:], nil)
    }

    // MARK: - Attempts

    private func schedule(_ key: Key, after pause: Duration) {
        interrupt(key)
        let time = max(.now() + pause, lastLoss.map { $0.time + Self.restartPause } ?? .origin)
        runs[key]?.timer = loop.schedule(at: time) { [weak self] in self?.attempt(key) }
    }

    private func attempt(_ key: Key) {
        guard let run = runs[key] else { return }
        guard .now() + run.check.timeout < run.deadline else {
            return finish(
                key, AgentOutcome(.signaled(SIGKILL), errorOutput: "the check worker keeps ending or stalling"))
        }
        lastAttempt += 1
        runs[key]?.attempt = lastAttempt
        attempts[lastAttempt] = key
        runs[key]?.timer = loop.schedule(after: run.check.timeout + Self.patience) { [weak self] in
            self?.replace("it does not answer")
        }
        var request = ByteWriter()
        request.write(UInt32(clamping: run.check.timeout.milliseconds))
        do {
            if process == nil { process = try startProcess() }
            process?.send(WorkerFrame(kind: .check, number: lastAttempt, content: request.bytes + run.check.url.utf8))
        } catch { replace(error.description) }
    }

    private func receive(_ frame: WorkerFrame) {
        guard let key = attempts[frame.number], let began = runs[key]?.began else { return }
        let text = printable(String(decoding: frame.content.prefix(1000), as: UTF8.self))
        switch frame.kind {
        case .checked:
            let hasPassed = frame.content.isEmpty
            if let pause = runs[key]?.check.series.pause(afterPassing: hasPassed, elapsed: .now() - began) {
                return schedule(key, after: pause)
            }
            finish(
                key,
                hasPassed ? AgentOutcome(.exited(0)) : AgentOutcome(.exited(1), errorOutput: "ocf-exit-reason:" + text))
        case .interrupted: schedule(key, after: .zero)
        case .failed:
            finish(key, AgentOutcome(.notStarted(.refused(text)), errorOutput: text))
            // A new process looks for libcurl again.
            if attempts.isEmpty { process.take()?.close() }
        case .check, .compute, .computed: replace("it sent an invalid reply")
        }
    }

    private func interrupt(_ key: Key) {
        if let timer = runs[key]?.timer.take() { loop.cancel(timer) }
        if let attempt = runs[key]?.attempt.take() { attempts[attempt] = nil }
    }

    private func finish(_ key: Key, _ outcome: AgentOutcome) {
        interrupt(key)
        guard let interval = runs.removeValue(forKey: key)?.check.interval else { return }
        keepProcess(until: .now() + (interval <= Self.longestWait ? interval : .zero) + .seconds(3))
        completion(key, outcome)
    }

    // MARK: - The process

    private func startProcess() throws(SystemCallFailure) -> WorkerProcess {
        try WorkerProcess(
            program: "/proc/self/exe", arguments: [URLCheckProgram.name, DaemonOptions.checkWorkerArgument], loop: loop,
            received: { [weak self] in self?.receive($0) }, ended: { [weak self] in self?.replace($0) })
    }

    private func replace(_ reason: String) {
        if lastLoss.map({ $0.reason != reason || .now() - $0.time > .seconds(60) }) ?? true {
            log.warning("replacing the process that runs health checks: \(reason)")
        }
        process?.close()
        (process, lastLoss) = (nil, (.now(), reason))
        for key in attempts.values { schedule(key, after: .zero) }
    }

    private func keepProcess(until time: Instant) {
        if let retirement {
            guard retirement.time < time else { return }
            loop.cancel(retirement.timer)
        }
        retirement = (time, loop.schedule(at: time) { [weak self] in if self?.runs.isEmpty == true { self?.close() } })
    }
}
