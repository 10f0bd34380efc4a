internal import AISServices
internal import Basics
internal import CorosyncConf
internal import Glibc
internal import Linux

/// Exclusive access to the processes of a component, until the object is deallocated.
///
/// A state file records them and their cleanup command. Both agents can therefore clean up after a component, even if
/// the daemon has restarted since.
final class ComponentProcesses {
    private struct Record {
        var cleanup: String
        var timeout: Duration
        var log: String
        /// The instantiate command, which leads a process group, and then the process that registered.
        var processes: [RunningProcess] = []
    }

    private let name: AISName
    private let node: LocalNode
    private let lock: File
    private var record: Record?

    /// Waits until no other operation has access.
    init(of name: AISName, on node: LocalNode) throws {
        let path = Self.path(of: name, on: node)
        let lock = try File(path + ".lock", flags: O_RDWR | O_CREAT)
        guard flock(lock.descriptor, LOCK_EX) == 0 else { throw SystemCallFailure.latest("cannot lock \(lock.path)") }
        var record: Record?
        if File.isRegular(path) {
            var reader = ByteReader(try File.read(path)[...])
            record = Record(
                cleanup: try reader.readText(), timeout: try reader.readDuration(), log: try reader.readText())
            for _ in 0..<(try reader.readCount(eachAtLeast: 12)) {
                record?.processes.append(RunningProcess(id: try reader.read(), startTime: try reader.read()))
            }
        }
        self.name = name
        self.node = node
        self.lock = lock
        self.record = record
    }

    private static func path(of name: AISName, on node: LocalNode) -> String {
        "\(node.directory.agentState)/AMF-\(name)"
    }

    /// Returns whether a component has been started and not cleaned up.
    static func mayExist(of name: AISName, on node: LocalNode) -> Bool { File.isRegular(path(of: name, on: node)) }

    /// Starts the instantiate command, and returns its process ID.
    func instantiate(_ parameters: ComponentParameters, log: String) throws -> Int32 {
        record = Record(cleanup: parameters.cleanup, timeout: parameters.cleanupTimeout, log: log)
        try save()
        let command = try run(parameters.instantiate, log: log)
        try add(UInt32(command))
        return command
    }

    /// Records a process. If it has exited already, its process group may still exist.
    func add(_ process: UInt32) throws {
        record?.processes.append(RunningProcess(process) ?? RunningProcess(id: Int32(clamping: process), startTime: 0))
        try save()
    }

    /// Returns whether the recorded processes exit in time.
    func waitForExit(timeout: Duration) -> Bool {
        let processes = record?.processes ?? []
        return wait(atMost: timeout) { !processes.contains(where: \.isRunning) }
    }

    /// Runs the cleanup command and kills the remaining processes, unless that has been done since the last start.
    func cleanUp(runsCommand: Bool = true) throws {
        guard let record else { return }
        var status: Int32? = 0
        if runsCommand, !record.cleanup.isEmpty {
            let command = try run(record.cleanup, log: record.log)
            let hasExited = wait(atMost: record.timeout) {
                status = exitStatus(of: command)
                return status != nil
            }
            if !hasExited { kill(-command, SIGKILL) }
        }
        for process in record.processes { process.killWithGroup() }
        // If a process cannot be killed, the operation times out and the node is fenced.
        _ = waitForExit(timeout: .seconds(Int32.max))
        // A component that never registered was never active, so a failed cleanup is no reason to fence its node.
        guard status == 0 || record.processes.count < 2 else {
            let problem = status.map { "exited with status \($0)" } ?? "timed out"
            throw AgentFailure("the cleanup command of \(name) \(problem); see \(record.log)")
        }
        guard unlink(Self.path(of: name, on: node)) == 0 else {
            throw SystemCallFailure.latest("cannot remove a state file")
        }
    }

    private func run(_ command: String, log: String) throws -> Int32 {
        var environment = node.environment
        environment["SA_AMF_COMPONENT_NAME"] = name.description
        // Every user can read the shell's arguments, and the command may contain a password.
        environment["LOCKSTEP_AMF_COMMAND"] = command
        var child = Subprocess(
            "/bin/sh", ["-c", #"eval "$LOCKSTEP_AMF_COMMAND""#], environment: environment.map { "\($0)=\($1)" },
            mode: .detached)
        (child.input, child.output, child.errorOutput) = (.null, .appendingTo(log), .appendingTo(log))
        // The component must not inherit this program's choice to ignore SIGPIPE.
        let previous = signal(SIGPIPE, SIG_DFL)
        defer { signal(SIGPIPE, previous) }
        return try child.start()
    }

    private func save() throws {
        guard let record else { return }
        let bytes = ByteWriter.bytes { writer in
            writer.write(record.cleanup)
            writer.write(record.timeout)
            writer.write(record.log)
            writer.writeList(record.processes) { writer, process in
                writer.write(process.id)
                writer.write(process.startTime)
            }
        }
        let path = Self.path(of: name, on: node)
        try File.write(bytes, to: path + ".new", mode: 0o600)
        try File.rename(path + ".new", to: path)
    }
}

/// A process, identified by its start time as well, because process IDs are reused.
struct RunningProcess: Equatable {
    let id: Int32
    /// In clock ticks since boot.
    let startTime: UInt64

    var isRunning: Bool { RunningProcess(UInt32(clamping: id)) == self }

    /// Kills the process, and the process group that it leads or led. An ID is not reused while its group exists.
    func killWithGroup() {
        let current = RunningProcess(UInt32(clamping: id))
        guard id > 1, current == nil || current == self else { return }
        kill(-id, SIGKILL)
        if current != nil { kill(id, SIGKILL) }
    }
}

extension RunningProcess {
    /// Returns `nil` if the process has exited.
    init?(_ id: UInt32) {
        guard let status = ProcessStatus(Int32(clamping: id)), !status.hasExited else { return nil }
        self.init(id: status.id, startTime: status.startTime)
    }
}

/// Reaps a child if it has exited, and returns the status that a shell would report.
func exitStatus(of child: Int32) -> Int32? {
    var status: Int32 = 0
    return waitpid(child, &status, WNOHANG) == child ? Subprocess.Termination(waitStatus: status).shellStatus : nil
}

private func wait(atMost timeout: Duration, until isDone: () -> Bool) -> Bool {
    let deadline = ContinuousClock.now + timeout
    while !isDone() {
        guard ContinuousClock.now < deadline else { return false }
        poll(nil, 0, 5)
    }
    return true
}
