internal import Agents
internal import ClusterTypes
internal import EventLoop
internal import Glibc
internal import SystemAccess

/// Finds the processes that belong to resources, from one scan of /proc. Creating and using it can block.
///
/// Agents do not say which processes they start, so this relies on traces:
///
/// 1. A process belongs to a resource if it has inherited `OCF_RESOURCE_INSTANCE` from the resource's agent, or if a
///    PID file among the resource's parameters names it.
/// 2. If there is no such process, the candidates are daemons that appeared while the agent ran, processes that use a
///    path among the resource's parameters, and processes that are named like the agent.
struct ProcessFinder {
    struct Found: Sendable, Equatable {
        /// The processes whose parent does not belong to the resource.
        var main: [Int32] = []
        /// The descendants of the main processes, parents first.
        var children: [Int32] = []
    }

    private static let marker = Array("OCF_RESOURCE_INSTANCE=".utf8)
    /// The allowance for comparing start times, which /proc reports in hundredths of a second.
    private static let clockTolerance: Duration = .milliseconds(20)

    private let tree: ProcessTree
    /// The processes that may belong to a resource: all except the kernel's, and this daemon's ancestors and descendants.
    private var candidates: [Int32: ProcessStatus] = [:]
    private var byResource: [String: [Int32]] = [:]
    /// The processes without `OCF_RESOURCE_INSTANCE`, by executable, working directory and absolute path arguments.
    private var byPath: [String: [Int32]] = [:]
    /// The processes without `OCF_RESOURCE_INSTANCE` that have lost their parent, as daemons do.
    private var orphans: [(id: Int32, name: String, started: Instant)] = []

    init() {
        let all = ProcessStatus.all().filter { !$0.isKernelThread && !$0.hasExited }
        tree = ProcessTree(all)
        for process in all { candidates[process.id] = process }
        for own in tree.descendants(of: [getpid()]) { candidates[own] = nil }
        // The kernel gives an orphan to init, or to an ancestor that has asked for orphans.
        var (adopters, next): (Set<Int32>, Int32) = ([1], getpid())
        while let ancestor = candidates.removeValue(forKey: next) {
            adopters.insert(ancestor.id)
            next = ancestor.parent
        }
        candidates[1] = nil
        let boot = Self.bootTime()
        let tick = Duration.seconds(1) / max(1, sysconf(Int32(_SC_CLK_TCK)))
        for process in all where candidates[process.id] != nil {
            if let resource = Self.resource(of: process.id) {
                byResource[resource, default: []].append(process.id)
                continue
            }
            for path in Self.paths(of: process.id) { byPath[path, default: []].append(process.id) }
            guard adopters.contains(process.parent) else { continue }
            orphans.append((process.id, process.name.lowercased(), boot + tick * Int(clamping: process.startTime)))
        }
    }

    /// Returns at most `limit` processes of a resource.
    func processes(of watch: ResourceWatch, limit: Int) -> Found {
        let paths = watch.parameters.filter { $0.value.hasPrefix("/") }.sorted { $0.key < $1.key }
        let pidFiles = paths.filter { $0.key.lowercased().firstRange(of: "pid") != nil || $0.value.hasSuffix(".pid") }
        var ids = pidFiles.compactMap { Self.readPID(from: $0.value) }.filter { candidates[$0] != nil }
        ids += byResource[watch.resource] ?? []
        if ids.isEmpty {
            let name = watch.agentType.lowercased().prefix(15)
            ids = orphans.filter { Self.isWithin(watch.launch, $0.started) || $0.name.hasPrefix(name) }.map(\.id)
            ids += paths.flatMap { byPath[normalizedPath($0.value)] ?? [] }
        }
        let descendants = Set(ids.flatMap { tree.children(of: $0) })
        let main = Array(Set(ids).subtracting(descendants).sorted().prefix(limit))
        let children = tree.descendants(of: main).filter { candidates[$0] != nil }
        return Found(main: main, children: Array(children.prefix(limit - main.count)))
    }

    private static func isWithin(_ launch: ClosedRange<Instant>?, _ started: Instant) -> Bool {
        launch.map { $0.lowerBound <= started + clockTolerance && started <= $0.upperBound + clockTolerance } ?? false
    }

    /// Returns the time of the boot on the clock of `Instant`, which unlike process start times excludes suspend.
    private static func bootTime() -> Instant {
        var uptime = timespec()
        clock_gettime(CLOCK_BOOTTIME, &uptime)
        return .now() + (.zero - .seconds(uptime.tv_sec) - .nanoseconds(uptime.tv_nsec))
    }

    private static func resource(of process: Int32) -> String? {
        words("/proc/\(process)/environ").first { $0.starts(with: marker) }.map {
            String(decoding: $0.dropFirst(marker.count), as: UTF8.self)
        }
    }

    private static func paths(of process: Int32) -> Set<String> {
        var paths = words("/proc/\(process)/cmdline").prefix(32).map { String(decoding: $0, as: UTF8.self) }
        var buffer = [UInt8](repeating: 0, count: Int(PATH_MAX))
        for link in ["exe", "cwd"] {
            let length = readlink("/proc/\(process)/\(link)", &buffer, buffer.count)
            if length > 0 { paths.append(String(decoding: buffer[..<length], as: UTF8.self)) }
        }
        return Set(paths.filter { $0.hasPrefix("/") }.map(normalizedPath)).subtracting(["/", "/tmp"])
    }

    /// Returns the first null-terminated strings in a file of /proc.
    private static func words(_ path: String) -> [ArraySlice<UInt8>] {
        ((try? File(path, flags: O_RDONLY).read(upTo: 65536)) ?? []).split(separator: 0)
    }

    private static func readPID(from path: String) -> Int32? {
        guard File.isRegular(path), let bytes = try? File(path, flags: O_RDONLY | O_NONBLOCK).read(upTo: 32) else {
            return nil
        }
        return String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isWhitespace).first.flatMap { Int32($0) }
    }
}

/// Removes repeated and trailing slashes from an absolute path.
func normalizedPath(_ path: String) -> String { "/" + path.split(separator: "/").joined(separator: "/") }
