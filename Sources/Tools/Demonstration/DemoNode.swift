internal import APIClient
internal import APIMessages
internal import Basics
internal import CorosyncConf
internal import Glibc
internal import Linux

/// One node of the demo: its directory, its daemon, and the daemon's child processes.
struct DemoNode: Sendable {
    let name: String
    let id: Int
    let directory: NodeDirectory
    /// The node's loopback address.
    let address: String
    let programs: DemoPrograms
    let messaging: DemoMessaging

    var root: String { directory.root ?? "/" }

    /// A client for the node's local API.
    var client: NodeClient { NodeClient(socketPath: directory.socket, clientName: "demo") }

    /// Starts the daemon, which logs to `daemon.log` in the node's directory.
    func start() throws(DemoFailure) {
        unlink(powerOffFile)
        let daemon = [programs.daemon, "--root", root, "--node", name, "--foreground"]
        let command = messaging.command(
            startingAlso: daemon, node: name, configuration: directory.configuration, root: root)
        let pid = NodeProcesses.start(
            command[0], arguments: Array(command.dropFirst()), environment: environment, log: root + "/daemon.log")
        guard pid != nil else { throw DemoFailure("\(command[0]) could not be started") }
    }

    /// Whether the node is a member of a quorate cluster.
    var isMember: Bool {
        guard let status = try? client.status() else { return false }
        return status.phase == .member && status.isQuorate
    }

    func kill() { NodeProcesses.kill(root: root) }

    /// The file that makes `fence_lockstep_demo` report the node's power as off.
    private var powerOffFile: String { root + "/power-off" }

    /// Causes a failure of the node or of the resource `web` on it, and returns when it began.
    func inject(_ failure: DemoFault) -> Instant {
        let service = NodeProcesses.running(root: root, resource: "web")
        let daemons = NodeProcesses.running(root: root).filter { !service.contains($0) }
        let begin = MonotonicClock.now()
        // A stopped daemon has not exited, so the node sends nothing at all.
        if failure != .processCrash {
            for pid in daemons { Glibc.kill(pid, failure == .powerLoss ? SIGSTOP : SIGKILL) }
        }
        if failure != .daemonCrash { for pid in service { Glibc.kill(pid, SIGKILL) } }
        if failure == .powerLoss { try? File.write([], to: powerOffFile) }
        return begin
    }

    /// Runs a `lockstep` command against this node and returns its exit status and output.
    func command(_ words: [String]) -> (status: Int32, output: String) {
        let output = root + "/command.out"
        unlink(output)
        let pid = NodeProcesses.start(
            programs.command, arguments: ["--root", root] + words, environment: environment, log: output)
        guard let pid else { return (69, "\(programs.command) could not be started") }
        return ((try? Subprocess.wait(for: pid))?.shellStatus ?? 0, (try? File.readText(output)) ?? "")
    }

    /// The environment for this node's processes. `LOCKSTEP_ROOT` marks them so that they can be found and killed.
    private var environment: [String] {
        [
            "LOCKSTEP_ROOT=\(root)", "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
            "LC_ALL=C.UTF-8",
        ]
    }
}

/// A failure that the demo causes on n1.
enum DemoFault: String {
    case processCrash = "process crash"
    case daemonCrash = "daemon crash"
    case powerLoss = "power loss"

    var explanation: String {
        switch self {
        case .processCrash: "SIGKILL to the web server on n1"
        case .daemonCrash: "SIGKILL to the cluster daemon on n1, which is then restarted"
        case .powerLoss: "n1 goes silent, and its fence device reports \"off\""
        }
    }

    /// The node on which the service runs after recovery.
    var survivor: String { self == .powerLoss ? "n2" : "n1" }
}

/// The paths of `lockstep` and `lockstepd`, found relative to the running executable.
struct DemoPrograms: Sendable {
    let daemon: String
    let command: String

    init() throws(DemoFailure) {
        guard let program = installedProgramPath() else {
            throw DemoFailure("cannot locate lockstepd because /proc/self/exe is not readable")
        }
        command = program
        let binDirectory = command.split(separator: "/").dropLast().map { "/" + $0 }.joined()
        let candidates = [binDirectory + "/lockstepd", binDirectory + "/../sbin/lockstepd"]
        guard let found = candidates.first(where: { access($0, X_OK) == 0 }) else {
            throw DemoFailure("cannot find lockstepd at \(candidates.joined(separator: " or "))")
        }
        daemon = found
    }
}

/// The reason why the demo failed.
struct DemoFailure: Error, CustomStringConvertible {
    let description: String
    init(_ description: String) { self.description = description }
}
