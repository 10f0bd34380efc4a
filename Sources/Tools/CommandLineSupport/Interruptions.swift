internal import Glibc

/// Ctrl-C, requests to end, and a terminal that is gone, for commands that must put something right before the program may end.
package struct Interruptions {
    /// From now on they wait instead of ending the program.
    package var hold: () -> Void
    /// Whether one waits.
    package var isWaiting: () -> Bool
    /// They have their usual effect again: one that waits ends the program at once.
    package var release: () -> Void

    package init(
        hold: @escaping () -> Void = {}, isWaiting: @escaping () -> Bool = { false },
        release: @escaping () -> Void = {}
    ) {
        self.hold = hold
        self.isWaiting = isWaiting
        self.release = release
    }

    /// SIGINT, SIGQUIT, SIGTERM and SIGHUP of this process, and the loss of what it writes to. Ctrl-Z waits too, and interrupts nothing.
    ///
    /// They are blocked rather than handled: the program still dies of the signal in the end, which is how the shell around it learns
    /// that its script was interrupted, too.
    package static func ofThisProcess(_ streams: StandardStreams) -> Interruptions {
        let signals = [SIGINT, SIGQUIT, SIGTERM, SIGHUP]
        // Ctrl-Z, and a terminal that lets only programs in the foreground write: who sleeps puts nothing right.
        let pauses = [SIGTSTP, SIGTTOU]
        @Sendable func change(_ how: Int32) {
            var set = sigset_t()
            sigemptyset(&set)
            for signal in signals + pauses { sigaddset(&set, signal) }
            pthread_sigmask(how, &set, nil)
        }
        return Interruptions(
            hold: {
                change(SIG_BLOCK)
                streams.hold()
            },
            isWaiting: {
                var waiting = sigset_t()
                guard sigpending(&waiting) == 0 else { return false }
                return signals.contains { sigismember(&waiting, $0) == 1 }
            },
            release: {
                streams.release()
                change(SIG_UNBLOCK)
            })
    }
}
