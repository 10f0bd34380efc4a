internal import Glibc
internal import Linux

/// Starts a demo node's daemon, and finds and kills the node's processes.
///
/// Every process that a node starts has `LOCKSTEP_ROOT=<its directory>` in its environment.
enum NodeProcesses {
    /// Starts `program` with its output in `log`; `nil` when it can't be started.
    static func start(_ program: String, arguments: [String], environment: [String], log: String) -> pid_t? {
        // In its own session, so that Ctrl-C reaches only the demonstration, which then stops the nodes itself.
        var child = Subprocess(program, arguments, environment: environment, mode: .detached)
        (child.input, child.output, child.errorOutput) = (.null, .appendingTo(log), .appendingTo(log))
        return try? child.start()
    }

    /// Returns the sorted PIDs of the processes whose environment names `root`, excluding this process.
    ///
    /// - Parameter resource: If given, only the processes of this resource are returned.
    static func running(root: String, resource: String? = nil) -> [pid_t] {
        let markers = ["LOCKSTEP_ROOT=\(root)"] + (resource.map { ["OCF_RESOURCE_INSTANCE=\($0)"] } ?? [])
        return Directory.names(in: "/proc").compactMap { pid_t($0) }.sorted().filter { pid in
            guard pid != getpid(), let variables = try? File.read("/proc/\(pid)/environ").split(separator: 0) else {
                return false
            }
            return markers.allSatisfy { marker in variables.contains { $0.elementsEqual(marker.utf8) } }
        }
    }

    /// Sends SIGKILL to every process of the node until none remain.
    static func kill(root: String) {
        for _ in 0..<100 {
            let remaining = running(root: root)
            if remaining.isEmpty { return }
            for pid in remaining { Glibc.kill(pid, SIGKILL) }
            reap()
            MonotonicClock.pause(.milliseconds(2))
        }
    }

    /// Reaps child processes that have exited.
    static func reap() {
        while waitpid(-1, nil, WNOHANG) > 0 {}
    }
}
