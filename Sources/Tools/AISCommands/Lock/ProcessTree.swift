internal import Basics
internal import CLinux
internal import Glibc
internal import Linux
internal import ProcessSupervision

/// All descendants of this process. None can escape, because this process adopts those whose parent exits.
struct ProcessTree {
    /// Whether the last call to `reap` found that no descendant is left.
    private(set) var isEmpty = false

    init() throws(SystemCallFailure) { if lockstep_adopt_orphans() != 0 { throw .latest("prctl") } }

    /// Reaps all children that have exited, and returns how `process` ended if it is one of them.
    @discardableResult
    mutating func reap(lookingFor process: Int32? = nil) -> Subprocess.Termination? {
        var termination: Subprocess.Termination?
        while true {
            var status: Int32 = 0
            let child = waitpid(-1, &status, WNOHANG)
            isEmpty = child < 0 && errno == ECHILD
            if child <= 0 { return termination }
            if child == process { termination = Subprocess.Termination(waitStatus: status) }
        }
    }

    func send(_ signals: Int32...) {
        for process in Children.descendants() { for signal in signals { kill(process, signal) } }
    }

    /// Kills all descendants, and returns only when they are gone. A process that this user may not kill, or that is
    /// stuck in the kernel, is waited for.
    mutating func killAll() {
        var pause: Int32 = 1
        reap()
        while !isEmpty {
            // A process can fork between the listing and the signal, so this is repeated.
            send(SIGKILL)
            poll(nil, 0, pause)
            pause = min(pause * 2, 200)
            reap()
        }
    }
}
