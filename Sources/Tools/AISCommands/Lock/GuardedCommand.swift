internal import AISClient
internal import AISServices
internal import CommandSession
internal import Glibc
internal import Linux
internal import ToolSupport

/// Runs a command through a ``LockGuardian``, and passes signals on to it.
enum GuardedCommand {
    static let forwardedSignals = [SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGUSR1, SIGUSR2]
    static let nameVariable = "LOCKSTEP_LOCK_NAME"
    static let tokenVariable = "LOCKSTEP_LOCK_TOKEN"

    /// Runs the command under the lock that `client` holds, and returns the exit status for `lockstep lock`.
    static func run(_ options: LockOptions, client: AISClient, token: UInt64) throws -> Int32 {
        setenv(nameVariable, options.name.description, 1)
        setenv(tokenVariable, String(token), 1)
        var tree = try ProcessTree()
        let loop = try EventLoop()
        let control = try Subprocess.makePipe()
        var guardian: Int32?
        var termination: Subprocess.Termination?
        var wasInterrupted = false
        try loop.watchSignals(forwardedSignals + [SIGCHLD]) { signal in
            if signal.number == SIGCHLD {
                termination = tree.reap(lookingFor: guardian) ?? termination
                if termination != nil { loop.stop() }
                return
            }
            // A hangup goes only to the session leader, but the keys of a terminal reach the command too.
            let isFromKeyboard = signal.isFromKernel && signal.number != SIGHUP
            wasInterrupted = wasInterrupted || signal.number == SIGINT
            writeAll(control.write, [isFromKeyboard ? LockGuardian.interruptNotice : UInt8(signal.number)])
        }
        let settings = LockGuardian.Settings(
            connection: try inheritableCopy(of: client.descriptor), control: try inheritableCopy(of: control.read),
            gracePeriod: options.gracePeriod, isInherited: options.isInherited, command: options.command)
        var process = Subprocess("/proc/self/exe")
        process.commandLine = ["lockstep", lockGuardianCommand.name, "--"] + settings.words
        guardian = try process.start()
        loop.run()
        guard case .exited(let status) = termination else {
            tree.killAll()
            throw CommandFailure(
                LockGuardian.lostStatus,
                "the guardian process of lock \(options.name) was killed; the command was stopped")
        }
        if wasInterrupted, status == 128 + SIGINT { exitByInterrupt() }
        return status
    }

    /// Duplicates a descriptor so that it survives exec, above the numbers that shell scripts use.
    private static func inheritableCopy(of descriptor: Int32) throws(SystemCallFailure) -> Int32 {
        let copy = fcntl(descriptor, F_DUPFD, 10)
        guard copy >= 0 else { throw .latest("cannot duplicate a file descriptor") }
        return copy
    }

    /// Dies of SIGINT as the command did. A calling shell script stops at Ctrl-C only if its child does that.
    private static func exitByInterrupt() {
        var signals = sigset_t()
        sigemptyset(&signals)
        raise(SIGINT)
        pthread_sigmask(SIG_SETMASK, &signals, nil)
    }
}
