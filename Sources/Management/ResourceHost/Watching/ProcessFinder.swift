internal import Agents
internal import Basics
internal import Glibc
internal import Linux

/// Finds the processes to watch for resources, from one scan of /proc. Creating and using it can block.
///
/// The ledger knows a resource's processes from its control group, its label or its PID files. If it knows none, as for a
/// service that was started by hand or by another daemon, the finder guesses. Its guesses only trigger monitors:
///
/// 1. The process in the usual PID file, and those that have `OCF_RESOURCE_INSTANCE` from the resource's agent.
/// 2. Otherwise, daemons that appeared while the agent ran, processes that use a path among the resource's parameters, and
///    processes that are named like the agent.
struct ProcessFinder {
    struct Found: Sendable, Equatable {
        var id: Int32
        /// The main process from which it descends, or `nil` if it is one: its parent does not belong to the resource.
        var main: Int32?
        /// The PID file that names it.
        var pidFile: String?
        /// Until when a successful exit means that it was only a helper of the agent, or `nil` if it is certainly more.
        var mayBeHelperUntil: Instant?
    }

    /// The allowance for comparing start times, which /proc reports in hundredths of a second.
    private static let clockTolerance: Duration = .milliseconds(20)
    private static let helperLifetime: Duration = .seconds(60)

    private let ledger: ProcessLedger
    private let snapshot: ProcessSnapshot
    private let boot = Self.bootTime()
    private var byInstance: [String: [Int32]] = [:]
    /// The processes without any sign of a resource, by executable, working directory and absolute path arguments.
    private var byPath: [String: [Int32]]?

    init(ledger: ProcessLedger) {
        self.ledger = ledger
        snapshot = ProcessSnapshot(labels: ledger.labels)
        for (id, process) in snapshot.processes {
            if let instance = process.instance { byInstance[instance, default: []].append(id) }
        }
    }

    /// Returns at most `limit` processes of a resource.
    mutating func processes(of watch: ResourceWatch, limit: Int) -> [Found] {
        let (configured, snapshot) = (ProcessHints.pidFiles(of: watch), snapshot)
        let census = ledger.census(of: watch.resource, in: snapshot, pidFiles: configured)
        var ids = (census.launched + census.adopted).map(\.id)
        var pidFiles: [Int32: String] = [:]
        for path in ProcessHints.likelyPIDFiles(of: watch) + configured {
            guard let process = snapshot.process(namedBy: path)?.id else { continue }
            pidFiles[process] = path
            // A guest's process is libvirt's child, whatever else the agent has left.
            if ids.isEmpty || configured.contains(path) || watch.agentType == "VirtualDomain" { ids.append(process) }
        }
        let isKnown = !census.launched.isEmpty || !census.adopted.isEmpty
        if census.launched.isEmpty { ids += byInstance[watch.resource] ?? [] }
        if ids.isEmpty { ids = guess(watch) }
        let members = Set(isKnown ? ids : ids + snapshot.tree.descendants(of: ids))
        var (mains, children): ([Found], [Found]) = ([], [])
        for main in members.subtracting(members.flatMap(snapshot.tree.children)).sorted() {
            let family = ([main] + snapshot.tree.descendants(of: [main])).filter(members.contains)
                .compactMap { snapshot.processes[$0]?.status }
            let leaves = family.filter { snapshot.tree.children(of: $0.id).isEmpty }
            guard family.first?.id == main, !leaves.allSatisfy(KnownPrograms.isAnnouncer) else { continue }
            let mayBeHelper = family.allSatisfy { $0.session == census.agentSession && pidFiles[$0.id] == nil }
            let found = family.map {
                Found(
                    id: $0.id, main: $0.id == main ? nil : main, pidFile: pidFiles[$0.id],
                    mayBeHelperUntil: mayBeHelper ? startTime(of: $0) + Self.helperLifetime : nil)
            }
            mains += found.prefix(1)
            children += found.dropFirst()
        }
        let all = mains + children
        let essential = Set(all.filter { $0.pidFile != nil }.flatMap { [$0.id, $0.main ?? $0.id] })
        return Array(
            (all.filter { essential.contains($0.id) } + all.filter { !essential.contains($0.id) }).prefix(limit))
    }

    private mutating func guess(_ watch: ResourceWatch) -> [Int32] {
        let unclaimed = snapshot.processes.values.filter { $0.label == nil && $0.instance == nil }.map(\.status)
        let name = watch.agentType.lowercased().prefix(15)
        let daemons = unclaimed.filter {
            snapshot.adopters.contains($0.parent)
                && (Self.isWithin(watch.launch, startTime(of: $0)) || $0.name.lowercased().hasPrefix(name))
        }
        let paths = watch.parameters.values.filter { $0.hasPrefix("/") }
        if !paths.isEmpty, byPath == nil {
            let pairs = unclaimed.flatMap { process in Self.paths(of: process.id).map { ($0, [process.id]) } }
            byPath = Dictionary(pairs, uniquingKeysWith: +)
        }
        return daemons.map(\.id) + paths.flatMap { byPath?[normalizedPath($0)] ?? [] }
    }

    private func startTime(of process: ProcessStatus) -> Instant {
        boot + ProcessSnapshot.tick * Int(clamping: process.startTime)
    }

    private static func isWithin(_ launch: ClosedRange<Instant>?, _ started: Instant) -> Bool {
        launch.map { $0.lowerBound <= started + clockTolerance && started <= $0.upperBound + clockTolerance } ?? false
    }

    /// Returns the time of the boot on the clock of `Instant`, which unlike process start times excludes suspend.
    private static func bootTime() -> Instant { .now() + (.zero - timeSinceBoot()) }

    private static func paths(of process: Int32) -> Set<String> {
        let paths =
            procStrings("/proc/\(process)/cmdline").prefix(32).map { String(decoding: $0, as: UTF8.self) }
            + ["exe", "cwd"].compactMap { linkTarget("/proc/\(process)/\($0)") }
        return Set(paths.filter { $0.hasPrefix("/") }.map(normalizedPath)).subtracting(["/", "/tmp"])
    }
}
