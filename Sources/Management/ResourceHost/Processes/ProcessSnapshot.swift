internal import Glibc
package import Linux

/// The host's processes at one moment, and the signs of which resource each belongs to.
package struct ProcessSnapshot: Sendable {
    package struct Process: Sendable {
        package let status: ProcessStatus
        /// The label of the resource in whose control group the process is, or else the label in its environment.
        package fileprivate(set) var label: String?
        /// The value of `OCF_RESOURCE_INSTANCE`, which anyone may have set. It is not read if there is a label.
        package fileprivate(set) var instance: String?
        /// The systemd service or scope that manages the process, unless that is the cluster or a PAM session. Agents
        /// enter the latter through `su`.
        package fileprivate(set) var otherUnit: String?
        /// Whether the process is in a PAM session of a system user.
        fileprivate(set) var isInSystemSession = false
    }

    /// The length of the clock tick in which process start times are counted.
    package static let tick = Duration.seconds(1) / max(1, sysconf(Int32(_SC_CLK_TCK)))

    private static let firstRegularUser: UInt32 = 1000

    /// The time since boot, including suspend, in clock ticks.
    package static var currentTime: UInt64 { UInt64(timeSinceBoot() / tick) }

    /// The processes that may belong to a resource: all except the kernel's, and this daemon's ancestors and descendants.
    package private(set) var processes: [Int32: Process] = [:]
    /// The processes that adopt orphans: init, and this daemon's ancestors.
    package private(set) var adopters: Set<Int32> = [1]
    package let tree: ProcessTree
    /// When the scan began, in clock ticks since boot.
    let time = Self.currentTime
    private(set) var byLabel: [String: [Int32]] = [:]
    private(set) var bySession: [Int32: [Int32]] = [:]

    /// Scans /proc.
    ///
    /// - Parameter readsMemory: Whether to read environments and command lines, which can block on a dead file system.
    package init(labels: ProcessLabels, readsMemory: Bool = true) {
        let all = Self.scan().filter { !$0.isKernelThread && !$0.hasExited }
        tree = ProcessTree(all)
        for status in all { processes[status.id] = Process(status: status) }
        for own in tree.descendants(of: [getpid()]) { processes[own] = nil }
        var next = getpid()
        while let ancestor = processes.removeValue(forKey: next)?.status {
            adopters.insert(ancestor.id)
            next = ancestor.parent
        }
        processes[1] = nil
        let ownUnit = Self.unit(in: ControlGroupMembership(of: getpid()).names)
        for status in all {
            guard var process = processes[status.id] else { continue }
            let groups = ControlGroupMembership(of: status.id).names
            process.label = groups.reversed().lazy.compactMap(labels.label(ofGroup:)).first
            if process.label == nil, let unit = Self.unit(in: groups), unit != ownUnit, !unit.hasPrefix("session-"),
                !["lockstepd.service", "pacemaker.service"].contains(unit)
            {
                process.otherUnit = String(unit)
            }
            if process.label == nil, readsMemory {
                let environment = ProcessEnvironment(of: status.id)
                process.label = labels.label(of: status, environment: environment)
                if process.label == nil { process.instance = environment["OCF_RESOURCE_INSTANCE"] }
            }
            process.isInSystemSession = Self.sessionUser(in: groups).map { $0 < Self.firstRegularUser } == true
            processes[status.id] = process
            if let label = process.label { byLabel[label, default: []].append(status.id) }
            bySession[status.session, default: []].append(status.id)
        }
    }

    /// A process that forks and exits during the scan, as a daemon does, would hide its child from a single pass.
    private static func scan() -> [ProcessStatus] {
        var (all, seen): ([ProcessStatus], Set<Int32>) = ([], [])
        for _ in 0..<3 {
            let new = Directory.names(in: "/proc").compactMap { Int32($0) }.filter { seen.insert($0).inserted }
            let found = new.compactMap(ProcessStatus.init)
            all += found
            if found.count == new.count, !found.contains(where: \.hasExited) { break }
        }
        return all
    }

    private static func sessionUser(in groups: [Substring]) -> UInt32? {
        guard groups.count > 1, groups[groups.count - 1].hasPrefix("session-") else { return nil }
        return UInt32(groups[groups.count - 2].dropFirst("user-".count).prefix(while: \.isNumber))
    }

    private static func unit(in groups: [Substring]) -> Substring? {
        groups.last { $0.hasSuffix(".service") || $0.hasSuffix(".scope") }
    }
}

/// The control groups that a process is in.
///
/// - Source: cgroups(7), "/proc files".
struct ControlGroupMembership {
    /// For each hierarchy, the controllers (none for version 2) and the path from its root.
    let hierarchies: [(controllers: Substring, path: Substring)]

    init(of process: Int32) {
        let text = (try? File.readText("/proc/\(process)/cgroup", limit: 8192)) ?? ""
        hierarchies = text.utf8.split(separator: UInt8(ascii: "\n")).compactMap { line in
            let fields = line.split(separator: UInt8(ascii: ":"), maxSplits: 2, omittingEmptySubsequences: false)
            return fields.count == 3 ? (Substring(fields[1]), Substring(fields[2])) : nil
        }
    }

    /// The components of the paths in the hierarchies that track processes, outermost first.
    var names: [Substring] {
        hierarchies.filter { $0.controllers.isEmpty || $0.controllers == "name=systemd" }
            .flatMap { $0.path.split(separator: "/") }
    }
}
