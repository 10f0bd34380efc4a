internal import CLinux
internal import Glibc
internal import Linux

/// How a process that is not this daemon's child has ended.
enum ProcessExit {
    case success
    /// It was asked to stop, by a signal that it did not handle or that it passed on as its exit status.
    case requested
    case error
    case killed
    /// Its parent has already reaped it, and the kernel is too old to remember the status.
    case unknown

    /// Finds out how the process of a readable pidfd has ended.
    init(of process: Int32, descriptor: Int32) {
        var status = lockstep_pidfd_wait_status(descriptor)
        // Without the permission that reading the link needs, /proc shows every status as 0.
        if status < 0, let zombie = ProcessStatus(process), zombie.hasExited,
            zombie.waitStatus != 0 || linkTarget("/proc/\(process)/ns/pid") != nil
        {
            status = zombie.waitStatus
        }
        // It may have been reaped between the two attempts.
        if status < 0 { status = lockstep_pidfd_wait_status(descriptor) }
        self = status < 0 ? .unknown : ProcessExit(Subprocess.Termination(waitStatus: status))
    }

    init(_ termination: Subprocess.Termination) {
        switch termination {
        case .exited(0): self = .success
        case _ where [SIGTERM, SIGINT, SIGQUIT].contains(termination.shellStatus - 128): self = .requested
        case .exited: self = .error
        case .signaled: self = .killed
        }
    }
}
