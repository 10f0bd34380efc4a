internal import Agents
internal import Basics
internal import CLinux
internal import Glibc
internal import Linux

/// Watches the processes of resources through pidfds, and reports when one exits and whether that looks like a crash.
///
/// Only the processes that exist at the time of a search are watched. The search is repeated after an exit, in case the
/// service has replaced the process: for a while on a timer, and after each successful monitor until it finds something.
final class ProcessWatcher {
    private struct Entry {
        var watch: ResourceWatch
        /// Identifies the latest search, so that the result of an earlier one is discarded.
        var search: UInt64 = 0
        /// The watched processes, by pidfd.
        var processes: [Int32: ProcessFinder.Found] = [:]
        /// The processes that have exited since the latest search began, which may still list them.
        var exited: Set<Int32> = []
        /// When the next successful monitor causes a search, or `nil` if nothing is missing.
        var outdatedFrom: Instant?
        /// Whether a main process or one from a PID file has exited, and no search has found its successor.
        var lacksMain = false
        var lacksNamed = false
        /// How many monitors have succeeded since the latest exit.
        var monitorsSinceExit = 0
        /// When a child process last crashed, so that a wrapper's orderly exit does not hide it.
        var childCrash: Instant?
        /// What the latest exit of a main process looked like. The exits of its orphans follow from it.
        var mainActivity: OutsideActivity?
        var followUp: TimerID?
        var retry: TimerID?
    }

    private struct SearchResult: Sendable {
        var found: [(resource: String, search: UInt64, processes: [ProcessFinder.Found])]
        var began: Instant
    }

    private static let limitPerResource = 16
    /// The delay before the monitor is triggered a second time after a main process has exited. The first monitor can
    /// succeed because the process has not been reaped yet, or because its workers are still serving.
    private static let followUpDelay: Duration = .milliseconds(250)
    /// How many times to check whether a slow parent has reaped the process. Agents that use `kill -0` take a zombie
    /// for a running process.
    private static let reapChecks = 240
    private static let searchTimeout: Duration = .seconds(10)
    /// The longest delay between two searches for a successor. After that one, only monitors cause searches.
    private static let retryLimit: Duration = .seconds(8)

    private let loop: EventLoop
    private let ledger: ProcessLedger
    private let warn: (String) -> Void
    private let report: (ResourceEvent, _ isMajor: Bool) -> Void
    private var entries: [String: Entry] = [:]
    /// The resources that wait for the next search.
    private var pending: Set<String> = []
    private var lastSearch: UInt64 = 0
    /// The timer that starts the next search or, during a search, warns that it is stuck.
    private var searchTimer: TimerID?
    private var dutyCycle = DutyCycle()
    /// A search reads PID files and other processes' memory, either of which can block on a dead file system.
    private var searchQueue: WorkQueue?
    private lazy var pidFileQueue = try? WorkQueue(name: "PID file check", limit: 64)
    private lazy var results = loop.makeMailbox { [weak self] (result: SearchResult) in self?.searchFinished(result) }
    /// How many more pidfds may be opened. Most descriptors are left for clients and agents.
    private var available = sysconf(Int32(_SC_OPEN_MAX)) / 8
    private var hasWarned = false

    init(
        loop: EventLoop, ledger: ProcessLedger, warn: @escaping (String) -> Void,
        report: @escaping (ResourceEvent, _ isMajor: Bool) -> Void
    ) {
        self.loop = loop
        self.ledger = ledger
        self.warn = warn
        self.report = report
    }

    func watch(_ watch: ResourceWatch) {
        guard ProcessHints.runsService(watch.agentType) else { return }
        entries[watch.resource] = Entry(watch: watch)
        search(for: watch.resource)
        // A daemon may write its PID file and fork its workers only after its agent has returned.
        searchForSuccessor(of: watch.resource, after: Self.followUpDelay)
    }

    func unwatch(_ resource: String) {
        for (descriptor, _) in entries[resource]?.processes ?? [:] { close(descriptor, of: resource) }
        pending.remove(resource)
        guard let entry = entries.removeValue(forKey: resource) else { return }
        entry.followUp.map(loop.cancel)
        entry.retry.map(loop.cancel)
    }

    func monitorSucceeded(_ resource: String) {
        entries[resource]?.monitorsSinceExit += 1
        guard let entry = entries[resource] else { return }
        // A resource that does well without a successor may never get one.
        let isWorthTrying = entry.monitorsSinceExit <= 16 || entry.monitorsSinceExit.isMultiple(of: 16)
        guard (entry.lacksMain || entry.lacksNamed) && isWorthTrying || entry.outdatedFrom.map({ $0 <= .now() }) == true
        else { return }
        entries[resource]?.outdatedFrom = nil
        search(for: resource)
    }

    // MARK: - Searching

    private func search(for resource: String) {
        lastSearch += 1
        entries[resource]?.search = lastSearch
        entries[resource]?.exited = []
        pending.insert(resource)
        scheduleSearch()
    }

    private func searchForSuccessor(of resource: String, after delay: Duration) {
        entries[resource]?.retry.map(loop.cancel)
        entries[resource]?.retry = loop.schedule(after: delay) { [unowned self] in
            entries[resource]?.retry = nil
            guard let entry = entries[resource], entry.lacksMain || entry.lacksNamed || delay == Self.followUpDelay
            else { return }
            search(for: resource)
            if delay < Self.retryLimit { searchForSuccessor(of: resource, after: delay * 2) }
        }
    }

    private func scheduleSearch() {
        guard searchTimer == nil, !pending.isEmpty else { return }
        searchTimer = loop.schedule(at: dutyCycle.nextStart) { [unowned self] in beginSearch() }
    }

    private func beginSearch() {
        searchTimer = nil
        let wanted = pending.compactMap { entries[$0] }.map { (watch: $0.watch, search: $0.search) }
        pending = []
        do { if searchQueue == nil { searchQueue = try WorkQueue(name: "process search") } } catch {
            return warnOnce(error.description)
        }
        searchTimer = loop.schedule(after: Self.searchTimeout) { [unowned self] in
            warn(
                "the search for resource processes is blocked, probably on an unresponsive file system. Until it "
                    + "continues, newly started resources are checked only at their monitor intervals")
        }
        searchQueue?.submit { [results, ledger] in
            let began = Instant.now()
            var finder = ProcessFinder(ledger: ledger)
            let found = wanted.map {
                ($0.watch.resource, $0.search, finder.processes(of: $0.watch, limit: Self.limitPerResource))
            }
            results.post(SearchResult(found: found, began: began))
        }
    }

    private func searchFinished(_ result: SearchResult) {
        searchTimer.take().map(loop.cancel)
        // A search that was blocked must not delay the next one for long.
        dutyCycle.ran(from: max(result.began, .now() + .seconds(-1)), to: .now())
        for (resource, search, processes) in result.found where entries[resource]?.search == search {
            update(resource, to: processes)
        }
        scheduleSearch()
    }

    private func update(_ resource: String, to found: [ProcessFinder.Found]) {
        guard let entry = entries[resource] else { return }
        var new = found.filter { !entry.exited.contains($0.id) }
        if !new.isEmpty { entries[resource]?.lacksMain = false }
        if new.contains(where: { $0.pidFile != nil }) { entries[resource]?.lacksNamed = false }
        for (descriptor, old) in entry.processes {
            if let index = new.firstIndex(where: { $0.id == old.id }) {
                var process = new.remove(at: index)
                // A daemon that is shutting down has already removed its PID file.
                process.pidFile = process.pidFile ?? old.pidFile
                entries[resource]?.processes[descriptor] = process
            } else {
                // If the process is missing because it has just exited, that is still to be reported.
                var request = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
                if poll(&request, 1, 0) == 0 { close(descriptor, of: resource) }
            }
        }
        // Child processes must not use up the descriptors that the main processes of other resources need.
        for process in new where process.main == nil || available > entries.count { open(process, of: resource) }
    }

    // MARK: - Watching

    private func open(_ process: ProcessFinder.Found, of resource: String) {
        guard available > 0 else { return warnOnce("too many open files; raise LimitNOFILE for lockstepd") }
        let descriptor = lockstep_pidfd_open(process.id)
        do throws(SystemCallFailure) {
            if descriptor < 0, errno == ESRCH {
                let isRoutine = process.mayBeHelperUntil != nil || (process.main != nil && process.pidFile == nil)
                return exited(process, of: resource, isRoutine ? .success : .unknown)
            }
            if descriptor < 0 { throw .latest("pidfd_open") }
            try loop.watch(descriptor, for: .readable) { [unowned self] _ in
                let (latest, exit) = (
                    entries[resource]?.processes[descriptor] ?? process,
                    ProcessExit(of: process.id, descriptor: descriptor)
                )
                close(descriptor, of: resource)
                exited(latest, of: resource, exit)
            }
            entries[resource]?.processes[descriptor] = process
            available -= 1
        } catch {
            if descriptor >= 0 { _ = Glibc.close(descriptor) }
            warnOnce(error.description)
        }
    }

    private func exited(_ process: ProcessFinder.Found, of resource: String, _ exit: ProcessExit) {
        guard var entry = entries[resource] else { return }
        let (now, isNamed, isMain) = (Instant.now(), process.pidFile != nil, process.main == nil)
        let hidesCrash = !isNamed && entry.childCrash.map { now - $0 < .seconds(5) } == true
        let isHelper = exit == .success && !hidesCrash && process.mayBeHelperUntil.map { now < $0 } == true
        entry.exited.insert(process.id)
        entry.monitorsSinceExit = 0
        if isNamed { entry.lacksNamed = true }
        if isMain, !isHelper { entry.lacksMain = true }
        if !isMain, exit == .killed || (isNamed && exit == .error) { entry.childCrash = now }
        // The workers of a busy server come and go, which must not cause a search after every monitor.
        entry.outdatedFrom = entry.outdatedFrom ?? (isMain ? now : now + .seconds(5))
        entries[resource] = entry
        if isMain || isNamed { searchForSuccessor(of: resource, after: Self.followUpDelay) }
        if isHelper { return }

        guard isMain else {
            let isSupervised = entry.processes.values.contains { $0.id == process.main }
            let activity = isSupervised ? .supervisor : entry.mainActivity
            if isNamed { return announce(process.id, of: resource, activity) }
            if exit != .success { report(Self.event(process.id, of: resource, activity), false) }
            return
        }
        let conclude = { [weak self] (isOrderly: Bool) in
            self?.entries[resource]?.mainActivity = isOrderly ? .orderlyStop : nil
            self?.announce(process.id, of: resource, isOrderly ? .orderlyStop : nil)
        }
        if exit == .unknown, !hidesCrash, let file = process.pidFile { return checkRemoval(of: file, conclude) }
        conclude(!hidesCrash && (exit == .success || exit == .requested))
    }

    /// Finds out whether a PID file has been removed, which a daemon that crashes cannot do. A file system that does not
    /// answer at once must not delay the report.
    private func checkRemoval(of file: String, _ completion: @escaping (Bool) -> Void) {
        var pending: ((Bool) -> Void)? = completion
        let answer = loop.makeMailbox { (isRemoved: Bool) in pending.take()?(isRemoved) }
        loop.schedule(after: .milliseconds(20)) { pending.take()?(false) }
        pidFileQueue?.submit { answer.post(access(file, F_OK) != 0 && errno == ENOENT) }
    }

    private static func event(_ process: Int32, of resource: String, _ activity: OutsideActivity?) -> ResourceEvent {
        ResourceEvent(resource, reason: "process \(process) exited", activity: activity)
    }

    /// Reports an exit that probably matters, now and again a little later.
    private func announce(_ process: Int32, of resource: String, _ activity: OutsideActivity?) {
        guard entries[resource] != nil else { return }
        let event = Self.event(process, of: resource, activity)
        report(event, true)
        entries[resource]?.followUp.map(loop.cancel)
        followUp(event, of: process, check: 1)
    }

    private func followUp(_ event: ResourceEvent, of process: Int32, check: Int) {
        entries[event.resource]?.followUp = loop.schedule(after: Self.followUpDelay) { [unowned self] in
            entries[event.resource]?.followUp = nil
            let isLast = check == Self.reapChecks || ProcessStatus(process)?.hasExited != true
            if check == 1 || isLast { report(event, true) }
            if !isLast { followUp(event, of: process, check: check + 1) }
        }
    }

    private func close(_ descriptor: Int32, of resource: String) {
        entries[resource]?.processes[descriptor] = nil
        loop.unwatch(descriptor)
        _ = Glibc.close(descriptor)
        available += 1
    }

    private func warnOnce(_ reason: String) {
        if !hasWarned {
            warn(
                "cannot watch the processes of some resources (\(reason)). They are checked only at their monitor intervals"
            )
        }
        hasWarned = true
    }
}
