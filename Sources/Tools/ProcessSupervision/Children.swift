internal import Glibc
internal import Linux

/// The child processes of this process, as listed in /proc.
package enum Children {
    /// Returns all children, including zombies.
    static func all() -> [pid_t] { ProcessTree(ProcessStatus.all()).children(of: getpid()) }

    /// Returns all children, their children, and so on, parents first.
    package static func descendants() -> [Int32] { ProcessTree(ProcessStatus.all()).descendants(of: [getpid()]) }

    /// Reaps children that have exited, except `others`, which other code is waiting for.
    static func reap(except others: [pid_t]) {
        var information = siginfo_t()
        for _ in 0..<1000 {
            information._sifields._pad.0 = 0
            guard waitid(P_ALL, 0, &information, WEXITED | WNOHANG | WNOWAIT) == 0 else { return }
            // The PID is 0 if no child has exited.
            let process = information._sifields._sigchld.si_pid
            guard process > 0, !others.contains(process) else { return }
            waitpid(process, nil, WNOHANG)
        }
    }
}
