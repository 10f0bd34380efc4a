internal import Agents
internal import Basics
internal import CLinux
internal import Glibc
internal import Linux
internal import Synchronization

/// Completes one stop, by ending the processes that the resource's agent has left behind.
final class LeftoverSweep {
    /// Finds out on the scanner's thread whether processes are using a disk.
    private final class DiskActivity: Sendable {
        private let state = Mutex((written: [Int32: Substring](), isActive: false))

        var isActive: Bool { state.withLock { $0.isActive } }

        func sample(_ processes: [ProcessStatus]) {
            var written: [Int32: Substring] = [:]
            for process in processes {
                written[process.id] = (try? File.readText("/proc/\(process.id)/io", limit: 1024))?
                    .split(separator: "\n").first { $0.hasPrefix("write_bytes") }
            }
            let previous = state.withLock { $0.written }
            let isActive =
                processes.contains(where: \.isUninterruptible) || written.contains { previous[$0] ?? $1 != $1 }
            state.withLock { $0 = (written, isActive) }
        }
    }

    private let containment: ProcessContainment
    private let deadline: Instant
    private let ledger: ProcessLedger
    private let scanner: ProcessScanner
    private let loop: EventLoop
    private let warn: (String) -> Void
    private let disk = DiskActivity()
    /// Whether the resource had processes when the stop began, or `nil` if that is not known yet.
    private var hadProcesses: Bool?
    private var schedule: TerminationSchedule?
    private var completion: ((_ failure: String?) -> Void)?
    private var terminated: Set<Int32> = []
    private var hasKilled = false
    private var interval = TerminationSchedule.grace
    private var timer: TimerID?
    /// The pidfd of the one process whose exit is awaited at the moment.
    private var awaited: Int32?

    /// Creates a sweep when the agent starts. It notes the resource's processes while their parents are still alive.
    init(
        _ containment: ProcessContainment, deadline: Instant, ledger: ProcessLedger, scanner: ProcessScanner,
        loop: EventLoop, warn: @escaping (String) -> Void
    ) {
        self.containment = containment
        self.deadline = deadline
        self.ledger = ledger
        self.scanner = scanner
        self.loop = loop
        self.warn = warn
        scanner.scan { snapshot, _ in
            let census = ledger.census(of: containment.resource, in: snapshot)
            return census.launched + census.adopted
        } completion: { [self] in
            hadProcesses = !$0.isEmpty
            if completion != nil { proceed() }
        }
    }

    /// Ends the leftovers after the agent has succeeded.
    ///
    /// - Parameter completion: Called with `nil` once they are gone, or with the reason why the stop has failed.
    func run(hasFailed: Bool, completion: @escaping (_ failure: String?) -> Void) {
        schedule = TerminationSchedule(at: .now(), deadline: deadline, hasFailed: hasFailed)
        self.completion = completion
        if hadProcesses != nil { proceed() }
    }

    private func proceed() { if hadProcesses == true { scan() } else { completion.take()?(nil) } }

    private func scan() {
        stopWaiting()
        let began = Instant.now()
        scanner.scan { [ledger, containment, disk] snapshot, isFull in
            let leftovers = ledger.leftovers(
                of: containment.resource, in: snapshot, includesAdopted: containment.leftovers == .allEnd && isFull)
            disk.sample(leftovers)
            return leftovers
        } completion: { [self] in
            handle($0, scanTime: .now() - began)
        }
    }

    private func handle(_ leftovers: [ProcessStatus], scanTime: Duration) {
        guard !leftovers.isEmpty else { return completion.take()?(nil) ?? () }
        let parents = Set(leftovers.map(\.parent))
        let targets = leftovers.filter { !(KnownPrograms.isWrapper($0) && parents.contains($0.id)) }
        let heedsSIGTERM = !targets.allSatisfy(\.ignoresSIGTERM)
        switch schedule?.step(at: .now(), heedsSIGTERM: heedsSIGTERM, isWriting: disk.isActive) {
        case .wait, nil: break
        case .terminate:
            if terminated.isEmpty {
                warn(
                    "the agent has stopped \(containment.resource), but left \(leftovers.phrase) running: sending "
                        + "SIGTERM. If that is a shared daemon, run: crm resource meta "
                        + "\(baseName(containment.resource)) set leftover-processes keep")
            }
            // What a process starts in order to shut down must not be interrupted, so a signaled parent shields its children.
            var shielded = terminated.intersection(targets.filter { !$0.ignoresSIGTERM }.map(\.id))
            for process in leftovers where shielded.contains(process.parent) { shielded.insert(process.id) }
            let new = targets.filter { !shielded.contains($0.id) && terminated.insert($0.id).inserted }
            send([SIGTERM, SIGCONT], to: new)
        case .kill:
            if !hasKilled {
                warn("\(leftovers.phrase) of \(containment.resource) did not exit after SIGTERM: sending SIGKILL")
            }
            hasKilled = true
            send([SIGKILL], to: leftovers)
        case .giveUp:
            return completion.take()?("\(leftovers.phrase) cannot be killed") ?? ()
        }
        timer = loop.schedule(after: max(interval, min(scanTime, .seconds(1)))) { [self] in scan() }
        if !terminated.isEmpty { interval = min(interval + TerminationSchedule.grace, .milliseconds(500)) }
        awaitExit(of: leftovers[...])
    }

    /// Scans again as soon as all of the processes have exited.
    private func awaitExit(of processes: ArraySlice<ProcessStatus>) {
        closeAwaited()
        var rest = processes
        while let process = rest.popFirst() {
            let descriptor = lockstep_pidfd_open(process.id)
            if descriptor < 0, errno == ESRCH { continue }
            // After any other error, the timer has to do.
            guard descriptor >= 0 else { return }
            awaited = descriptor
            try? loop.watch(descriptor, for: .readable) { [self, rest] _ in awaitExit(of: rest) }
            return
        }
        scan()
    }

    private func stopWaiting() {
        timer.take().map(loop.cancel)
        closeAwaited()
    }

    private func closeAwaited() {
        guard let descriptor = awaited.take() else { return }
        loop.unwatch(descriptor)
        close(descriptor)
    }

    private func send(_ signals: [Int32], to processes: [ProcessStatus]) {
        scanner.quickJobs.submit {
            for process in processes {
                let descriptor = lockstep_pidfd_open(process.id)
                guard descriptor >= 0 else { continue }
                defer { close(descriptor) }
                // The pidfd refers to one process for good, so checking after opening it rules out a reused ID.
                guard ProcessStatus(process.id)?.startTime == process.startTime else { continue }
                for signal in signals { _ = lockstep_pidfd_signal(descriptor, signal) }
            }
        }
    }
}
