internal import Basics
internal import Glibc
package import Linux
internal import Synchronization

/// Knows which processes belong to each resource. Any thread may use it, and its queries can block.
///
/// A process belongs to a resource if it has the resource's label, or if one of the resource's PID files names it. So do
/// its descendants, and the members of a session that it leads. The ledger remembers them, because the crash of a parent
/// would otherwise cut off the children that have no label. Logins, and processes that another systemd unit has taken
/// over, do not belong to the resource.
///
/// - Source: docs/explanation/resource-processes.md.
package final class ProcessLedger: Sendable {
    /// Processes that belong together.
    private struct Family {
        /// The start times by process ID, which tell a process from a later one with the same ID.
        var members: [Int32: UInt64] = [:]
        /// The family's sessions, and the last time at which each was known to be the family's.
        var sessions: [Int32: UInt64] = [:]

        /// Returns the known processes that are still running, and the other members of the family's sessions.
        func survivors(in snapshot: ProcessSnapshot) -> [Int32] {
            members.filter { snapshot.processes[$0.key]?.status.startTime == $0.value }.map(\.key)
                + sessions.keys.filter { owns($0, in: snapshot) }.flatMap { snapshot.bySession[$0] ?? [] }
        }

        /// The ID of a session is reused only once the session is empty, so one member from the known time proves that it
        /// is still the same. A process ID does not come around again within a second.
        private func owns(_ session: Int32, in snapshot: ProcessSnapshot) -> Bool {
            guard let known = sessions[session] else { return false }
            if let leader = snapshot.processes[session], leader.status.startTime > known { return false }
            let limit = known + UInt64(.seconds(1) / ProcessSnapshot.tick)
            return snapshot.bySession[session]?.contains { snapshot.processes[$0]?.status.startTime ?? .max <= limit }
                == true
        }

        mutating func record(_ found: [ProcessStatus], in snapshot: ProcessSnapshot) {
            // Another thread may already have recorded something newer than this snapshot.
            let (time, confirmed) = (snapshot.time, sessions.keys.filter { owns($0, in: snapshot) })
            members = members.filter { $0.value >= time }
            sessions = sessions.filter { $0.value >= time }
            for process in found { members[process.id] = process.startTime }
            for session in confirmed { sessions[session] = max(sessions[session] ?? 0, time) }
            for leader in found where leader.id == leader.session {
                sessions[leader.id] = max(sessions[leader.id] ?? 0, time, leader.startTime)
            }
        }
    }

    private struct Entry {
        /// The processes that an agent has started.
        var launched = Family()
        /// The processes that are known only through a PID file, such as those that were started by hand.
        var adopted = Family()
        var pidFiles: [String] = []
        /// The processes that the PID files named when they were last read.
        var named: [ProcessStatus] = []
        var agentSession: Int32?
    }

    /// The running processes of a resource, parents first.
    package struct Census: Sendable {
        package var launched: [ProcessStatus] = []
        package var adopted: [ProcessStatus] = []
        /// The session of the agent that last started processes. A proper daemon leaves it.
        package var agentSession: Int32?
    }

    package let labels: ProcessLabels
    private let entries = Mutex<[String: Entry]>([:])
    /// Logins can be told from services by their audit session only if the daemon did not come from a login itself.
    private let isOutsideLogin = auditSession(of: getpid()) == nil

    package init(labels: ProcessLabels) { self.labels = labels }

    /// Notes the session of an agent that has just exited, and that may have left processes in it.
    func agentExited(session: Int32, of resource: String) {
        let now = ProcessSnapshot.currentTime
        entries.withLock {
            $0[resource, default: Entry()].launched.sessions[session] = now
            $0[resource]?.agentSession = session
        }
    }

    func forget(_ resource: String) { entries.withLock { $0[resource] = nil } }

    /// Returns a resource's processes, and remembers them.
    ///
    /// - Parameter pidFiles: The PID files from the configuration of a resource that is running, or `nil` to read none.
    package func census(of resource: String, in snapshot: ProcessSnapshot, pidFiles: [String]? = nil) -> Census {
        let (entry, label) = (entries.withLock { $0[resource] } ?? Entry(), labels.label(of: resource))
        func isAvailable(_ process: ProcessSnapshot.Process) -> Bool { process.label ?? label == label }
        func isLaunched(_ process: ProcessSnapshot.Process) -> Bool {
            isAvailable(process) && process.otherUnit == nil && process.status.terminal == 0
                && !(isOutsideLogin && auditSession(of: process.status.id) != nil)
        }
        let seeds = (snapshot.byLabel[label] ?? []) + entry.launched.survivors(in: snapshot)
        let launched = snapshot.family(of: seeds, where: isLaunched) { child, _ in isLaunched(child) }

        let named = (pidFiles ?? []).compactMap { snapshot.process(namedBy: $0) }
        let supervisors = named.compactMap { snapshot.processes[$0.parent]?.status }.filter(KnownPrograms.isSupervisor)
        let taken = Set(launched.map(\.id))
        let adopted = snapshot.family(of: (supervisors + named).map(\.id) + entry.adopted.survivors(in: snapshot)) {
            isAvailable($0) && !taken.contains($0.status.id)
        } follows: { child, parent in
            isAvailable(child) && !taken.contains(child.status.id)
                && [nil, parent.otherUnit].contains(child.otherUnit)
                && [0, parent.status.terminal].contains(child.status.terminal)
                && auditSession(of: child.status.id) == auditSession(of: parent.status.id)
        }
        entries.withLock {
            var current = $0[resource] ?? Entry()
            current.launched.record(launched, in: snapshot)
            current.adopted.record(adopted, in: snapshot)
            if let pidFiles { (current.pidFiles, current.named) = (pidFiles, named) }
            $0[resource] = current
        }
        return Census(launched: launched, adopted: adopted, agentSession: entry.agentSession)
    }

    /// Returns the processes that must end before a resource counts as stopped, parents first.
    ///
    /// None of them belongs to another systemd unit, or is named by the PID file of another resource.
    ///
    /// - Parameter includesAdopted: Whether processes count that only a PID file has named. This reads files.
    func leftovers(of resource: String, in snapshot: ProcessSnapshot, includesAdopted: Bool) -> [ProcessStatus] {
        let census = census(of: resource, in: snapshot)
        var adopted = includesAdopted ? census.adopted.filter { snapshot.processes[$0.id]?.otherUnit == nil } : []
        if !adopted.isEmpty, !adopted.contains(where: KnownPrograms.isSupervisor) {
            // The agent has seen this process too, and has chosen to leave it.
            let files = entries.withLock { $0[resource]?.pidFiles } ?? []
            if files.contains(where: { snapshot.process(namedBy: $0) != nil }) { adopted = [] }
        }
        let all = census.launched + adopted
        guard !all.isEmpty else { return [] }
        let usedByOthers = entries.withLock { $0.filter { $0.key != resource }.flatMap(\.value.named) }
        let shared = all.filter { process in
            usedByOthers.contains { $0.id == process.id && $0.startTime == process.startTime }
        }.map(\.id)
        let spared = Set(shared + snapshot.tree.descendants(of: shared))
        return all.filter { !spared.contains($0.id) }
    }
}

/// Returns the number that PAM has given to the login or cron job from which a process comes, or `nil` if there is none.
private func auditSession(of process: Int32) -> UInt32? {
    (try? File.readText("/proc/\(process)/sessionid", limit: 16)).flatMap { UInt32($0) }.flatMap {
        $0 == .max ? nil : $0
    }
}

extension [ProcessStatus] {
    /// A phrase that names the first few, such as "processes 7 (nginx), 8 (nginx)".
    package var phrase: String {
        let shown = prefix(5).map { "\($0.id) (\($0.name.filter { !$0.isNewline }))" }
        return (count == 1 ? "process " : "processes ") + shown.joined(separator: ", ")
            + (count > shown.count ? " and \(count - shown.count) more" : "")
    }
}

extension ProcessSnapshot {
    /// Returns the accepted seeds and their descendants, oldest first.
    fileprivate func family(
        of seeds: [Int32], where accepts: (Process) -> Bool, follows: (_ child: Process, _ parent: Process) -> Bool
    ) -> [ProcessStatus] {
        var found = Set(seeds).compactMap { processes[$0] }.filter(accepts)
        var (seen, next) = (Set(found.map(\.status.id)), 0)
        while next < found.count {
            let parent = found[next]
            found += tree.children(of: parent.status.id).filter { seen.insert($0).inserted }
                .compactMap { processes[$0] }.filter { follows($0, parent) }
            next += 1
        }
        return found.map(\.status).sorted { ($0.startTime, $0.id) < ($1.startTime, $1.id) }
    }

    /// Returns the process that a PID file names. This can block.
    ///
    /// The result is `nil` if the file is stale, which means older than the process that has the ID now, or if an
    /// unprivileged user other than the process's could have written it or led the path there.
    package func process(namedBy path: String) -> ProcessStatus? {
        var owner = stat()
        guard let pinned = try? PinnedPath.lookUp(path), case let file = pinned.status,
            let bytes = try? pinned.open().read(upTo: 32),
            let word = String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isWhitespace).first,
            let process = Int32(word).flatMap({ processes[$0] })?.status,
            stat("/proc/\(process.id)", &owner) == 0
        else { return nil }
        let isOwn =
            owner.st_uid != 0 && (file.st_uid == owner.st_uid || file.st_uid == 0 && file.st_gid == owner.st_gid)
        guard pinned.isProtected || isOwn && file.st_mode & S_IWOTH == 0 else { return nil }
        let (now, written) = (WallTime.now(), WallTime(file.st_mtim))
        let fileAge =
            Double(now.seconds) - Double(written.seconds) + Double(now.nanoseconds - written.nanoseconds) / 1e9
        let processAge = (Double(Self.currentTime) - Double(process.startTime)) * (Self.tick / .seconds(1))
        // Some file systems store whole seconds.
        return fileAge <= processAge + 1.1 ? process : nil
    }
}
