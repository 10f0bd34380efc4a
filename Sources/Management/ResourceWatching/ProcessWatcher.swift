internal import Agents
internal import CLinux
internal import ClusterTypes
internal import EventLoop
internal import Glibc
internal import SystemAccess

/// Watches the processes of resources through pidfds, and reports when one exits.
///
/// Only the processes that exist when the watch begins are watched, so workers that are forked later cause no events.
/// The search is repeated only after all main processes have gone, in case the service has replaced them.
final class ProcessWatcher {
    private struct Entry {
        var watch: ResourceWatch
        /// Identifies the latest search, so that the result of an earlier one is discarded.
        var search: UInt64 = 0
        /// The open pidfds. The value is whether the process is a main process.
        var descriptors: [Int32: Bool] = [:]
        var followUp: TimerID?
    }

    private struct SearchResult: Sendable {
        var found: [(resource: String, search: UInt64, processes: ProcessFinder.Found)]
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

    private let loop: EventLoop
    private let warn: (String) -> Void
    private let report: (_ resource: String, _ reason: String, _ isMajor: Bool) -> Void
    private var entries: [String: Entry] = [:]
    /// The resources that wait for the next search.
    private var pending: Set<String> = []
    private var lastSearch: UInt64 = 0
    /// The timer that starts the next search or, during a search, warns that it is stuck.
    private var searchTimer: TimerID?
    private var dutyCycle = DutyCycle()
    /// A search reads PID files and other processes' memory, either of which can block on a dead file system.
    private var searchQueue: WorkQueue?
    private lazy var results = loop.makeMailbox { [weak self] (result: SearchResult) in self?.searchFinished(result) }
    /// How many more pidfds may be opened. Most descriptors are left for clients and agents.
    private var available = sysconf(Int32(_SC_OPEN_MAX)) / 8
    private var hasWarned = false

    init(loop: EventLoop, warn: @escaping (String) -> Void, report: @escaping (String, String, Bool) -> Void) {
        self.loop = loop
        self.warn = warn
        self.report = report
    }

    func watch(_ watch: ResourceWatch) {
        entries[watch.resource] = Entry(watch: watch)
        search(for: watch.resource)
    }

    func unwatch(_ resource: String) {
        closeAll(of: resource)
        pending.remove(resource)
        entries.removeValue(forKey: resource)?.followUp.map(loop.cancel)
    }

    // MARK: - Searching

    private func search(for resource: String) {
        lastSearch += 1
        entries[resource]?.search = lastSearch
        pending.insert(resource)
        scheduleSearch()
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
        searchQueue?.submit { [results] in
            let (began, finder) = (Instant.now(), ProcessFinder())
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
            closeAll(of: resource)
            for process in processes.main { open(process, of: resource, isMain: true) }
            // Child processes must not use up the descriptors that the main processes of other resources need.
            for process in processes.children where available > entries.count {
                open(process, of: resource, isMain: false)
            }
        }
        scheduleSearch()
    }

    // MARK: - Watching

    private func open(_ process: Int32, of resource: String, isMain: Bool) {
        guard available > 0 else { return warnOnce("too many open files; raise LimitNOFILE for lockstepd") }
        let descriptor = lockstep_pidfd_open(process)
        do throws(SystemCallFailure) {
            if descriptor < 0, errno == ESRCH { return exited(process, of: resource, isMain: isMain) }
            if descriptor < 0 { throw .latest("pidfd_open") }
            try loop.watch(descriptor, for: .readable) { [unowned self] _ in
                close(descriptor, of: resource)
                exited(process, of: resource, isMain: isMain)
            }
            entries[resource]?.descriptors[descriptor] = isMain
            available -= 1
        } catch {
            if descriptor >= 0 { _ = Glibc.close(descriptor) }
            warnOnce(error.description)
        }
    }

    private func exited(_ process: Int32, of resource: String, isMain: Bool) {
        report(resource, "process \(process) exited", isMain)
        guard isMain else { return }
        entries[resource]?.followUp.map(loop.cancel)
        followUp(process, of: resource, check: 1)
    }

    private func followUp(_ process: Int32, of resource: String, check: Int) {
        entries[resource]?.followUp = loop.schedule(after: Self.followUpDelay) { [unowned self] in
            entries[resource]?.followUp = nil
            let isLast = check == Self.reapChecks || ProcessStatus(process)?.hasExited != true
            if check == 1 || isLast {
                report(resource, "process \(process) exited", true)
                if entries[resource]?.descriptors.values.contains(true) == false { search(for: resource) }
            }
            if !isLast { followUp(process, of: resource, check: check + 1) }
        }
    }

    private func closeAll(of resource: String) {
        for (descriptor, _) in entries[resource]?.descriptors ?? [:] { close(descriptor, of: resource) }
    }

    private func close(_ descriptor: Int32, of resource: String) {
        entries[resource]?.descriptors[descriptor] = nil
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
