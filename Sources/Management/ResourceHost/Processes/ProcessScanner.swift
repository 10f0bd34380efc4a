internal import Basics
internal import Linux

/// Examines the host's processes for an event loop that must not block. Requests that arrive together share one scan.
///
/// An unrelated process that waits for a dead file server can block a full scan, and must not hold up a stop. Until that
/// scan returns, a second thread does without environments and PID files.
final class ProcessScanner {
    private struct Request {
        /// Runs on a worker thread.
        var examine: @Sendable (ProcessSnapshot, _ isFull: Bool) -> [ProcessStatus]
        var completion: ([ProcessStatus]) -> Void
    }

    private struct Answer: Sendable {
        var scan: UInt64
        var isFull: Bool
        var results: [[ProcessStatus]]
    }

    private static let patience = Duration.seconds(3)

    private let labels: ProcessLabels
    private let loop: EventLoop
    private let fullScans: WorkQueue
    /// For work that reads nothing but the kernel's tables.
    let quickJobs: WorkQueue
    private var waiting: [Request] = []
    private var running: [Request] = []
    private var lastScan: UInt64 = 0
    private var isFullScanRunning = false
    private var timer: TimerID?
    private lazy var answers = loop.makeMailbox { [weak self] (answer: Answer) in self?.finish(answer) }

    init(labels: ProcessLabels, loop: EventLoop) throws(SystemCallFailure) {
        self.labels = labels
        self.loop = loop
        fullScans = try WorkQueue(name: "process scan")
        quickJobs = try WorkQueue(name: "process jobs")
    }

    /// Calls `examine` on another thread with a snapshot from after this call, and `completion` on the loop with its result.
    func scan(
        _ examine: @escaping @Sendable (ProcessSnapshot, _ isFull: Bool) -> [ProcessStatus],
        completion: @escaping ([ProcessStatus]) -> Void
    ) {
        waiting.append(Request(examine: examine, completion: completion))
        beginNext()
    }

    private func beginNext() {
        guard running.isEmpty, !waiting.isEmpty else { return }
        (running, waiting) = (waiting, [])
        submit()
    }

    private func submit() {
        lastScan += 1
        let (scan, isFull, examiners) = (lastScan, !isFullScanRunning, running.map(\.examine))
        if isFull {
            isFullScanRunning = true
            timer = loop.schedule(after: Self.patience) { [weak self] in self?.submit() }
        }
        (isFull ? fullScans : quickJobs).submit { [labels, answers] in
            let snapshot = ProcessSnapshot(labels: labels, readsMemory: isFull)
            answers.post(Answer(scan: scan, isFull: isFull, results: examiners.map { $0(snapshot, isFull) }))
        }
    }

    private func finish(_ answer: Answer) {
        if answer.isFull { isFullScanRunning = false }
        guard answer.scan == lastScan else { return }
        timer.take().map(loop.cancel)
        // New requests wait until all of these are answered, so that they share the next scan.
        for (request, result) in zip(running, answer.results) { request.completion(result) }
        running = []
        beginNext()
    }
}
