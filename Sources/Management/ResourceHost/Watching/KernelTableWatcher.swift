internal import Agents
internal import Basics
internal import CLinux
internal import Glibc
internal import Linux

/// A table of the kernel whose entries resources refer to in their parameters.
enum KernelTable {
    /// IP addresses and network interfaces. See rtnetlink(7).
    case network
    /// Mount points and their sources. See proc_pid_mountinfo(5).
    case mounts

    /// Returns the name under which a parameter value would appear in this table, or `nil` if it cannot appear there.
    func name(for value: String) -> String? {
        switch self {
        case .mounts: return value.hasPrefix("/") ? normalizedPath(value) : nil
        case .network:
            if value.utf8.contains(where: { $0 == UInt8(ascii: ".") || $0 == UInt8(ascii: ":") }),
                let address = try? HostAddress.all(of: String(value.prefix { $0 != "/" }), port: 0, isNumber: true)
                    .first?.text
            {
                return address
            }
            return value.first?.isLetter == true && value.utf8.count < IF_NAMESIZE && if_nametoindex(value) != 0
                ? value : nil
        }
    }

    /// Reads the table. The result maps each name to a description of its state.
    func read() -> [String: String] {
        var states: [String: String] = [:]
        switch self {
        case .network:
            let links = InterfaceAddress.carrierStates()
            for (name, hasCarrier) in links { states[name] = hasCarrier ? "up" : "down" }
            for entry in InterfaceAddress.ofLocalHost() {
                states[entry.address, default: ""] += "\(entry.link) \(states[entry.link] ?? "") "
            }
        case .mounts:
            for mount in Mount.all() {
                for name in [mount.directory, mount.source] where name.hasPrefix("/") {
                    states[name, default: ""] += "\(mount.id) \(mount.isReadOnly ? "ro" : "rw") "
                }
            }
        }
        return states
    }

    /// Opens a descriptor that signals changes of the table.
    fileprivate func openNotifier() throws(SystemCallFailure) -> (descriptor: Int32, readiness: Readiness) {
        let descriptor = self == .network ? lockstep_open_network_events() : open(Mount.table, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw .latest(self == .network ? "netlink socket" : "open \(Mount.table)") }
        // The mount table is always readable, and signals a change as an error condition.
        return (descriptor, self == .network ? .readable : .hangup)
    }
}

/// Reports the resources whose parameters name an entry of a kernel table that has changed or disappeared.
final class KernelTableWatcher {
    private let table: KernelTable
    private let loop: EventLoop
    private let warn: (String) -> Void
    private let report: (ResourceEvent) -> Void
    private var names: [String: [String]] = [:]
    /// The resources that have `ResourceWatch.followsLink`.
    private var followers: Set<String> = []
    private var states: [String: String] = [:]
    /// For each resource whose interface has gone down, the condition of that interface before.
    private var awaited: [String: LinkCondition] = [:]
    private var notifier: Int32?
    private var refresh: TimerID?
    private var dutyCycle = DutyCycle()

    init(
        _ table: KernelTable, loop: EventLoop, warn: @escaping (String) -> Void,
        report: @escaping (ResourceEvent) -> Void
    ) {
        self.table = table
        self.loop = loop
        self.warn = warn
        self.report = report
    }

    func watch(_ watch: ResourceWatch) {
        let wanted = watch.parameters.values.compactMap(table.name(for:))
        guard !wanted.isEmpty else { return }
        names[watch.resource] = wanted
        if watch.followsLink { followers.insert(watch.resource) }
        guard notifier == nil else { return }
        do throws(SystemCallFailure) {
            let (descriptor, readiness) = try table.openNotifier()
            notifier = descriptor
            states = table.read()
            try loop.watch(descriptor, for: readiness) { [unowned self] _ in changed(descriptor) }
        } catch {
            warn("cannot watch \(watch.resource) for changes (\(error)). It is checked only at its monitor interval")
        }
    }

    func unwatch(_ resource: String) {
        awaited[resource] = nil
        followers.remove(resource)
        guard names.removeValue(forKey: resource) != nil, names.isEmpty, let descriptor = notifier.take() else {
            return
        }
        refresh.take().map(loop.cancel)
        loop.unwatch(descriptor)
        close(descriptor)
    }

    private func changed(_ descriptor: Int32) {
        if table == .network { discardNetworkEvents(from: descriptor) }
        if refresh == nil { refresh = loop.schedule(at: dutyCycle.nextStart) { [unowned self] in compare() } }
    }

    private func compare() {
        refresh = nil
        let (began, previous) = (Instant.now(), states)
        states = table.read()
        let changed = Set(previous.filter { states[$0.key] != $0.value }.keys)
        let watched = Set(names.values.joined())
        func isWorse(than before: LinkCondition) -> Bool {
            LinkCondition(of: before.link, in: states, watched: watched).isWorse(than: before)
        }
        for (resource, names) in names {
            if let before = awaited[resource], !isWorse(than: before) {
                awaited[resource] = nil
                report(ResourceEvent(resource, reason: "\(before.link) is back"))
            } else if let name = names.first(where: changed.contains) {
                if table == .network, awaited[resource] == nil {
                    awaited[resource] = names.lazy.map { LinkCondition(of: $0, in: previous, watched: watched) }
                        .first(where: isWorse)
                }
                guard awaited[resource] == nil || followers.contains(resource) else { continue }
                let gone = table == .mounts ? "was unmounted" : "was removed"
                let reason = "\(name) \(states[name] == nil ? gone : "changed state")"
                report(ResourceEvent(resource, reason: reason, activity: awaited[resource].map { _ in .networkChange }))
            }
        }
        dutyCycle.ran(from: began, to: .now())
    }
}
