internal import Basics
internal import Glibc
internal import Linux

/// Provides the control group in which a resource's agent runs: a systemd scope, or else a group of cgroup v2 below the
/// daemon's own, or else none. Use it only on the thread of its event loop.
///
/// - Source: systemd.scope(5); cgroups(7).
final class ControlGroups {
    /// The use of a control group by one agent run.
    struct Lease: Sendable {
        /// The group's directory in each hierarchy.
        var directories: [String] = []
        /// systemd creates a scope only for a process that exists, and removes it when it is empty. This process keeps it
        /// alive, so that the agent can join it before it is executed.
        fileprivate var placeholder: Int32?
        fileprivate(set) var isScope = false

        /// Moves a process into the group. It can block.
        func add(_ process: Int32) {
            for group in directories {
                try? File(group + "/cgroup.procs", flags: O_WRONLY).write(Array("\(process)".utf8))
            }
        }
    }

    /// How long a start waits for systemd, and how long systemd is then not asked again unless it answers.
    private static let patience = Duration.seconds(1)
    private static let callTimeout = Duration.seconds(30)
    private static let mountPoint = "/sys/fs/cgroup"

    private let labels: ProcessLabels
    private let loop: EventLoop
    private let warn: (String) -> Void
    private let bus: SystemdBus?
    /// The daemon's own group in cgroup v2, or `nil` if it may not create groups there.
    private let parent = ControlGroups.ownGroup()
    private let fileSystem: WorkQueue
    /// Starting a placeholder reads the disk, which must not keep a start from falling back.
    private let placeholders: WorkQueue
    /// The directories of the latest scope of each resource.
    private var scopes: [String: [String]] = [:]
    /// How many requests for a scope have outlasted `patience` and are still unanswered.
    private var overdue = 0
    /// Scopes have had this property only since systemd 253, as has the OOM policy `stop` that it turns off.
    private var setsOOMPolicy = true
    private var hasWarned = false

    init(
        labels: ProcessLabels, loop: EventLoop, warn: @escaping (String) -> Void
    ) throws(SystemCallFailure) {
        self.labels = labels
        self.loop = loop
        self.warn = warn
        // Scopes would take the services of a demo or a test out of whatever contains that node.
        bus = labels.root == nil && SystemdBus.isBooted ? SystemdBus(loop: loop) : nil
        fileSystem = try WorkQueue(name: "control groups")
        placeholders = try WorkQueue(name: "scope start")
        removeEmptyGroups()
    }

    /// Calls `completion` with the control group for an agent, or with `nil` if there is none.
    func acquire(for resource: String, _ completion: @escaping (Lease?) -> Void) {
        guard bus != nil, overdue == 0 else { return createGroup(for: resource, completion) }
        var isLate = false
        let timer = loop.schedule(after: Self.patience) { [unowned self] in
            isLate = true
            overdue += 1
            fallBack(for: resource, because: BusFailure.timedOut.description, completion)
        }
        acquireScope(for: resource) { [unowned self] lease, failure in
            loop.cancel(timer)
            if isLate { overdue -= 1 }
            if isLate || failure != nil { release(lease) }
            if isLate { return }
            if let failure { return fallBack(for: resource, because: failure, completion) }
            hasWarned = false
            scopes[resource] = lease.directories
            completion(lease)
        }
    }

    /// Ends the use of a control group. It remains for as long as the resource has processes in it.
    func release(_ lease: Lease) {
        if let placeholder = lease.placeholder {
            kill(placeholder, SIGKILL)
            loop.reapLater(placeholder)
        }
        if !lease.isScope { fileSystem.submit { lease.directories.forEach(Self.removeIfEmpty) } }
    }

    func resourceStopped(_ resource: String) {
        scopes[resource] = nil
        if let parent { release(Lease(directories: [parent + "/" + labels.label(of: resource)])) }
    }

    /// Removes all empty groups, including those of other nodes on this host, since nothing else would. It can block.
    func removeEmptyGroups() {
        guard let parent else { return }
        for name in Directory.names(in: parent) where labels.isGroupOfAnyNode(name) {
            Self.removeIfEmpty(parent + "/" + name)
        }
    }

    /// Runs a job that may block, and passes its result to the loop.
    private func run<Value: Sendable>(
        on queue: WorkQueue, _ job: @escaping @Sendable () -> Value, then completion: @escaping (Value) -> Void
    ) {
        let mailbox = loop.makeMailbox(completion)
        queue.submit { mailbox.post(job()) }
    }

    // MARK: - Scopes

    private func acquireScope(for resource: String, _ completion: @escaping (Lease, _ failure: String?) -> Void) {
        run(on: placeholders) { [known = scopes[resource] ?? []] () -> Result<Lease, SystemCallFailure> in
            if let group = known.first, !Self.processes(in: group).isEmpty {
                return .success(Lease(directories: known, isScope: true))
            }
            var placeholder = Subprocess("/bin/sleep", ["60"], environment: [], mode: .isolated)
            (placeholder.input, placeholder.output, placeholder.errorOutput) = (.null, .null, .null)
            return Result { () throws(SystemCallFailure) in Lease(placeholder: try placeholder.start(), isScope: true) }
        } then: { [unowned self] result in
            switch result {
            case .success(let lease): startScope(for: resource, lease, completion)
            case .failure(let failure): completion(Lease(), failure.description)
            }
        }
    }

    private func startScope(for resource: String, _ lease: Lease, _ completion: @escaping (Lease, String?) -> Void) {
        guard let placeholder = lease.placeholder else { return completion(lease, nil) }
        let (name, hasOOMPolicy) = (labels.newScopeName(for: resource), setsOOMPolicy)
        var properties: [(name: String, value: BusValue)] = [
            ("Description", .string("Lockstep resource \(resource)")),
            // Otherwise, systemd would stop the scope at shutdown while lockstepd is still stopping resources in order.
            ("DefaultDependencies", .bool(false)),
            // This allows processes to join, without enabling any controller.
            ("DelegateControllers", .array(of: "s", [])),
            ("TasksMax", .uint64(.max)),
            ("CollectMode", .string("inactive-or-failed")),
        ]
        if hasOOMPolicy { properties.append(("OOMPolicy", .string("continue"))) }
        bus?.startScope(name, processes: [placeholder], properties: properties, until: .now() + Self.callTimeout) {
            [unowned self] failure in
            if hasOOMPolicy, case .refused(_, let message) = failure, message.firstRange(of: "OOMPolicy") != nil {
                setsOOMPolicy = false
                return startScope(for: resource, lease, completion)
            }
            // A call that was repeated after systemd had re-executed itself fails, although the scope exists.
            run(on: fileSystem) {
                Self.directories(ofScope: name, containing: placeholder)
            } then: { directories in
                completion(
                    Lease(directories: directories, placeholder: placeholder, isScope: true),
                    directories.isEmpty ? failure?.description ?? "its control group cannot be found" : nil)
            }
        }
    }

    private static func directories(ofScope name: String, containing process: Int32) -> [String] {
        ControlGroupMembership(of: process).hierarchies.filter { $0.path.hasSuffix("/" + name) }.map {
            let hierarchy = $0.controllers.split(separator: "=").last.map { "\(mountPoint)/\($0)" } ?? unifiedHierarchy
            return hierarchy + $0.path
        }.filter(Directory.exists)
    }

    private func fallBack(for resource: String, because reason: String, _ completion: @escaping (Lease?) -> Void) {
        if !hasWarned {
            warn(
                "cannot create a systemd scope for \(resource): \(reason). Resources that start in the meantime are part "
                    + "of lockstepd's own unit until they are restarted")
        }
        hasWarned = true
        createGroup(for: resource, completion)
    }

    // MARK: - Groups of the daemon's own

    private static var unifiedHierarchy: String {
        Directory.exists(mountPoint + "/unified") ? mountPoint + "/unified" : mountPoint
    }

    private static func ownGroup() -> String? {
        let path = ControlGroupMembership(of: getpid()).hierarchies.first { $0.controllers.isEmpty }?.path
        guard let path else { return nil }
        let group = unifiedHierarchy + (path == "/" ? "" : String(path))
        // The mount may show another part of the hierarchy than the daemon's cgroup namespace does.
        return access(group, W_OK) == 0 && processes(in: group).contains(getpid()) ? group : nil
    }

    private static func processes(in group: String) -> [Int32] {
        ((try? File.readText(group + "/cgroup.procs")) ?? "").split(separator: "\n").compactMap { Int32($0) }
    }

    private func createGroup(for resource: String, _ completion: @escaping (Lease?) -> Void) {
        guard let parent else { return completion(nil) }
        let group = parent + "/" + labels.label(of: resource)
        run(
            on: fileSystem, { mkdir(group, 0o755) == 0 || errno == EEXIST ? Lease(directories: [group]) : nil },
            then: completion)
    }

    private static func removeIfEmpty(_ group: String) {
        guard rmdir(group) != 0, errno == EBUSY,
            (try? File.readText(group + "/cgroup.events"))?.hasPrefix("populated 0") == true
        else { return }
        // The service has made groups of its own.
        Directory.names(in: group).map { group + "/" + $0 }.filter(Directory.exists).forEach(removeIfEmpty)
        rmdir(group)
    }
}
