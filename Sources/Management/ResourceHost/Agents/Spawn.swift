internal import Agents
internal import Glibc
internal import Linux

/// A started process and the read ends of its output pipes.
struct SpawnedProcess {
    let process: pid_t
    let output: Int32
    let errorOutput: Int32
}

/// Starts the program at `path` as the invocation specifies.
func spawn(_ path: String, _ invocation: AgentInvocation) -> Result<SpawnedProcess, SpawnFailure> {
    let words = [path] + invocation.arguments
    let variables = invocation.environment.map { $0.name + "=" + $0.value }
    // A NUL byte would silently truncate the string that the program receives.
    if (words + variables).contains(where: { text in text.withCString(strlen) != text.utf8.count }) {
        return .failure(SpawnFailure(.refused("an argument or variable contains a NUL byte")))
    }
    var child = Subprocess(path, invocation.arguments, environment: variables, mode: .isolated)
    child.account = invocation.account.map { ($0.user, $0.group) }
    child.controlGroups = invocation.controlGroups
    child.input = invocation.standardInput.isEmpty ? .null : .bytes(invocation.standardInput)
    var pipes: [(read: Int32, write: Int32)] = []
    defer { for pipe in pipes { close(pipe.write) } }
    do throws(SystemCallFailure) {
        for _ in 0..<2 { pipes.append(try Subprocess.makePipe()) }
        (child.output, child.errorOutput) = (.descriptor(pipes[0].write), .descriptor(pipes[1].write))
        return .success(SpawnedProcess(process: try child.start(), output: pipes[0].read, errorOutput: pipes[1].read))
    } catch {
        for pipe in pipes { close(pipe.read) }
        return .failure(SpawnFailure(error.operation == path ? reason(error.code, path) : .refused(error.description)))
    }
}

/// The reason why a process could not be started.
struct SpawnFailure: Error {
    let reason: AgentOutcome.StartFailure

    init(_ reason: AgentOutcome.StartFailure) { self.reason = reason }
}

private func reason(_ code: Int32, _ path: String) -> AgentOutcome.StartFailure {
    switch code {
    case EACCES, ENOEXEC, EISDIR, EPERM: .notExecutable(path)
    // The file itself exists, so the missing file is the interpreter in its `#!` line.
    case ENOENT: .interpreterMissing(path)
    default: .refused("\(path): \(String(cString: strerror(code)))")
    }
}
