internal import Basics
internal import CLinux
internal import Glibc
internal import Linux
internal import ResourceManager
internal import TransitionGraph
internal import XMLTree

/// Runs the scheduler in a worker process, which is started on first use and restarted after a crash.
///
/// Confined to its event loop, which it never blocks. One calculation runs at a time. Of the requests that arrive
/// meanwhile only the newest is kept, because it supersedes the others.
final class SchedulerWorker {
    /// How the worker is started and supervised.
    struct Settings {
        /// The worker's executable. `arguments` starts with the program name.
        var program: String
        var arguments: [String]
        /// The time limit for one scheduler run. A run that takes longer is aborted and counts as failed.
        var timeLimit: Duration = .seconds(60)
        /// The directory in which the CIB of the last failed calculation is saved for developers, or `nil` for none.
        var failedInputDirectory: String?
    }

    private struct Job {
        var id: ScheduleID
        var document: XMLElement
        var now: WallTime
    }

    private let settings: Settings
    private let loop: EventLoop
    private let log: Log
    private let answer: (ScheduleID, ScheduleOutcome) -> Void
    private var process: WorkerProcess?
    private var copy = WorkerCIBCopy()
    private var current: Job?
    private var next: Job?
    private var limitTimer: TimerID?
    private lazy var failedInputWriter = try? WorkQueue(name: "evidence disk", limit: 1)

    /// Creates the supervisor without starting the worker process.
    ///
    /// - Parameter answer: receives the result of each scheduler run. It is called on the loop, never from within
    ///   ``compute(_:document:now:)``.
    init(_ settings: Settings, loop: EventLoop, log: Log, answer: @escaping (ScheduleID, ScheduleOutcome) -> Void) {
        self.settings = settings
        self.loop = loop
        self.log = log
        self.answer = answer
    }

    func compute(_ id: ScheduleID, document: XMLElement, now: WallTime) {
        next = Job(id: id, document: document, now: now)
        if current == nil { startNext() }
    }

    /// Stops the worker.
    func close() {
        process?.close()
        process = nil
    }

    private func startNext() {
        guard let job = next else { return }
        next = nil
        current = job
        do {
            let process = try process ?? startProcess()
            process.send(copy.request(job.id.rawValue, for: job.document, now: job.now))
            limitTimer = loop.schedule(after: settings.timeLimit) { [weak self] in self?.abortAfterTimeout() }
        } catch {
            // Deferred, because the caller is still performing its effects.
            loop.schedule(after: .zero) { [weak self] in self?.fail("cannot start the scheduler: \(error)") }
        }
    }

    private func startProcess() throws(SystemCallFailure) -> WorkerProcess {
        let started = try WorkerProcess(
            program: settings.program, arguments: settings.arguments, loop: loop,
            received: { [weak self] in self?.receive($0) }, ended: { [weak self] in self?.lose($0) })
        process = started
        copy = WorkerCIBCopy()
        log.debug("started scheduler process \(started.processID)")
        return started
    }

    private func receive(_ frame: WorkerFrame) {
        guard let job = current, frame.number == job.id.rawValue else { return }
        switch frame.kind {
        case .compute, .check, .checked, .interrupted: lose("it sent a request instead of a reply")
        case .failed:
            // The worker may have failed to apply the diff, so the next request sends the whole CIB.
            copy = WorkerCIBCopy()
            finish(.failed(String(decoding: frame.content, as: UTF8.self)))
        case .computed:
            do {
                finish(.computed(try ComputedSchedule(xml: XMLElement(parsingOwn: frame.content))))
            } catch { fail("cannot parse the scheduler's reply: \(error)") }
        }
    }

    private func abortAfterTimeout() {
        process?.close()
        process = nil
        fail("the scheduler took longer than \(settings.timeLimit.milliseconds / 1000) s")
    }

    /// Handles a worker process that has exited or violated the protocol. The next scheduler run starts a new one.
    private func lose(_ reason: String) {
        process?.close()
        process = nil
        if current == nil {
            log.warning("the scheduler process ended while idle: \(reason)")
        } else {
            fail("the scheduler process ended: \(reason)")
        }
    }

    private func fail(_ reason: String) {
        if let job = current { saveFailedInput(job) }
        finish(.failed(reason))
    }

    private func finish(_ outcome: ScheduleOutcome) {
        guard let job = current else { return }
        if let limitTimer { loop.cancel(limitTimer) }
        limitTimer = nil
        current = nil
        startNext()
        answer(job.id, outcome)
    }

    private func saveFailedInput(_ job: Job) {
        guard let directory = settings.failedInputDirectory else { return }
        // Always the same file, because a failed calculation is retried and must not fill the disk.
        let path = "\(directory)/failed.xml"
        failedInputWriter?.submit { [log, document = job.document] in
            do {
                try File.replace(path, with: Array(document.compact().utf8))
                log.warning("saved the CIB that the scheduler failed on to \(path)")
            } catch { log.warning("cannot save the CIB that the scheduler failed on: \(error)") }
        }
    }
}

extension SchedulerWorker.Settings {
    /// Creates settings that start the daemon's own executable as the scheduler worker process.
    init(files: WorkerFiles) {
        self.init(
            program: "/proc/self/exe",
            arguments: ["lockstepd", DaemonOptions.schedulerWorkerArgument] + files.arguments,
            failedInputDirectory: files.inputDirectory)
    }
}
