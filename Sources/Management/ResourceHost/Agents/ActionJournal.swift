package import Agents
internal import Basics
internal import Glibc
internal import Linux

/// A directory with one file for each resource action that is running or was interrupted, and one for each resource in
/// the executor's inventory. It outlives the daemon, but not the host's boot. Only root can read it.
///
/// An agent dies with the daemon, but the commands that it has started continue. The next daemon uses the journal to kill
/// them before it joins the cluster, and to learn which resources are in doubt.
package struct ActionJournal: Sendable {
    /// The variable that marks every process of an action, including those that have left its session.
    package static let variable = "LOCKSTEP_ACTION"

    private struct Entry {
        var action: AgentInvocation.ResourceAction
        var mark: String
        /// Without a note of the timeout, the action is given a generous one.
        var deadline = Instant.now() + .seconds(600)
        /// The agent's process ID and start time, unless the daemon died before it had noted them.
        var agent: (process: pid_t, startTime: UInt64)?
    }

    private let directory: String
    private let boot: String

    /// Creates a journal in an existing directory, which must be in memory: agents wait for it.
    ///
    /// - Parameter boot: Identifies the host's boot. Files from other boots are ignored.
    package init(directory: String, boot: UInt64) {
        self.directory = directory
        self.boot = String(boot)
    }

    private func path(of action: AgentInvocation.ResourceAction) -> String { path(action.resource, ".action") }

    private func path(_ resource: String, _ suffix: String) -> String {
        directory + "/" + resource.map { $0 == "/" ? "_" : $0 } + suffix
    }

    // MARK: - Running actions

    /// Notes an action, and has `spawn` start it. A journal that cannot be written must not keep a resource from
    /// stopping, so errors are ignored; the file's name alone tells that the resource is in doubt.
    func record(
        _ invocation: AgentInvocation, spawn: (AgentInvocation) -> Result<SpawnedProcess, SpawnFailure>
    ) -> Result<SpawnedProcess, SpawnFailure> {
        guard let action = invocation.resourceAction else { return spawn(invocation) }
        var marked = invocation
        let mark = Self.newMark()
        marked.environment.append(.init(Self.variable, mark))
        let file = createEntry(action, mark: mark, timeout: invocation.timeout)
        let result = spawn(marked)
        if case .success(let child) = result, let status = ProcessStatus(child.process) {
            try? file?.write(Array("\(status.id)\n\(status.startTime)\n".utf8))
        }
        return result
    }

    /// Notes an action that systemd carries out, and that therefore has no process.
    func began(_ invocation: AgentInvocation) {
        guard let action = invocation.resourceAction else { return }
        _ = createEntry(action, mark: Self.newMark(), timeout: invocation.timeout)
    }

    private static func newMark() -> String { String(UInt64.random(in: .min ... .max), radix: 16) }

    private func createEntry(_ action: AgentInvocation.ResourceAction, mark: String, timeout: Duration) -> File? {
        let file = try? File(path(of: action), flags: O_WRONLY | O_CREAT | O_TRUNC, mode: 0o600)
        let deadline = (Instant.now() + timeout).nanoseconds
        try? file?.write(Array("\(boot)\n\(action.operation)\n\(mark)\n\(deadline)\n".utf8))
        return file
    }

    func finished(_ invocation: AgentInvocation) {
        if let action = invocation.resourceAction { unlink(path(of: action)) }
    }

    package func note(_ note: JournalNote) {
        switch note {
        case .active(let resource, let item): replace(path(resource, ".active"), with: item)
        case .remember(let memory, ""): unlink(path(memory.rawValue, ".memory"))
        case .remember(let memory, let text): replace(path(memory.rawValue, ".memory"), with: text)
        case .stopped(let resource): unlink(path(resource, ".active"))
        case .settled(let resource):
            for name in Directory.names(in: directory) where Self.interruptedResource(name) == resource {
                unlink(directory + "/" + name)
            }
        }
    }

    /// The rename keeps the old text if the daemon dies in the middle, or the file system is full.
    private func replace(_ path: String, with text: String) {
        guard (try? File.write(Array("\(boot)\n\(text)".utf8), to: path + ".draft", mode: 0o600)) != nil else { return }
        try? File.rename(path + ".draft", to: path)
    }

    // MARK: - After a restart

    /// Returns what an earlier daemon has last noted as this memory, or `nil` if none has.
    package func memory(_ memory: JournalNote.Memory) -> String? {
        lines(of: memory.rawValue + ".memory").flatMap { $0.count > 1 ? $0.dropFirst().joined(separator: "\n") : nil }
    }

    /// Returns the items of the resources that earlier daemons last noted as active.
    package func inventory() -> [String] {
        Directory.names(in: directory).filter { $0.hasSuffix(".active") }.compactMap {
            lines(of: $0)?.dropFirst().joined(separator: "\n")
        }
    }

    /// Kills what is left of the actions that earlier daemons did not finish, and returns those actions. It blocks for
    /// up to a second if a process does not die. The actions stay in the journal until they are noted as settled.
    package func endInterruptedActions() -> [InterruptedAction] {
        // The resource's next action would overwrite the file.
        for name in Directory.names(in: directory) where name.hasSuffix(".action") {
            let resource = String(name.dropLast(".action".count))
            try? File.rename(directory + "/" + name, to: path(resource, ".\(Self.newMark()).interrupted"))
        }
        let entries = Directory.names(in: directory).compactMap(read)
        var survivors = entries.map { _ in [pid_t]() }
        for round in 0..<(entries.isEmpty ? 0 : 50) {
            if round > 0 { usleep(20_000) }
            // A process can fork between the listing and the signal, so this is repeated until nothing is found.
            let running = ProcessStatus.all().filter { !$0.hasExited && !$0.isKernelThread && $0.id != getpid() }
            let marks = Dictionary(grouping: running.map(\.id)) { ProcessEnvironment(of: $0)[Self.variable] }
            survivors = entries.map { Self.processes(of: $0, marked: marks[$0.mark] ?? [], among: running) }
            if survivors.allSatisfy(\.isEmpty) { break }
            for process in survivors.joined() where process != getpid() { kill(process, SIGKILL) }
        }
        return zip(entries, survivors).map {
            InterruptedAction($0.action, hasSurvivors: !$1.isEmpty, deadline: $0.deadline)
        }
    }

    /// Returns the resource that a file name such as `web.1f3a.interrupted` refers to.
    private static func interruptedResource(_ name: String) -> String? {
        guard name.hasSuffix(".interrupted") else { return nil }
        return name.split(separator: ".", omittingEmptySubsequences: false).dropLast(2).joined(separator: ".")
    }

    /// Returns the lines of a file. One from another boot is deleted instead.
    private func lines(of name: String) -> [String]? {
        let path = directory + "/" + name
        let lines = ((try? File.readText(path, limit: 16 << 20)) ?? "").split(separator: "\n").map(String.init)
        if lines.first ?? boot == boot { return lines }
        unlink(path)
        return nil
    }

    private func read(_ name: String) -> Entry? {
        guard let resource = Self.interruptedResource(name), let lines = lines(of: name) else { return nil }
        guard lines.count >= 4 else { return Entry(action: .init(resource: resource, operation: "last"), mark: "") }
        var entry = Entry(action: .init(resource: resource, operation: lines[1]), mark: lines[2])
        if let deadline = Int64(lines[3]) { entry.deadline = Instant(nanoseconds: deadline) }
        if lines.count >= 6, let process = pid_t(lines[4]), let time = UInt64(lines[5]) {
            entry.agent = (process, time)
        }
        return entry
    }

    /// Returns the marked processes, those in the agent's session, and all their descendants. Either way of finding
    /// them can be escaped, by `env -i` or by `setsid`.
    private static func processes(of entry: Entry, marked: [pid_t], among running: [ProcessStatus]) -> [pid_t] {
        var found = marked
        // A process ID is reused only once its session is empty.
        if let agent = entry.agent,
            !running.contains(where: { $0.id == agent.process && $0.startTime != agent.startTime })
        {
            found += running.filter { getsid($0.id) == agent.process }.map(\.id)
        }
        return found + ProcessTree(running).descendants(of: found)
    }
}
