internal import Glibc

/// Defers Ctrl-C, termination signals and terminal hangups while a command restores a consistent state.
package struct Interruptions {
    /// Starts deferring interruptions.
    package var hold: () -> Void
    /// Returns whether an interruption is pending.
    package var isWaiting: () -> Bool
    /// Stops deferring. A pending interruption terminates the program immediately.
    package var release: () -> Void
    /// Returns whether the terminal or pipe on standard output has been closed at its other end.
    package var isOutputClosed: () -> Bool

    package init(
        hold: @escaping () -> Void = {}, isWaiting: @escaping () -> Bool = { false },
        release: @escaping () -> Void = {}, isOutputClosed: @escaping () -> Bool = { false }
    ) {
        self.hold = hold
        self.isWaiting = isWaiting
        self.release = release
        self.isOutputClosed = isOutputClosed
    }

    /// Defers SIGINT, SIGQUIT, SIGTERM, SIGHUP and output errors. Ctrl-Z is also deferred, but does not count as an
    /// interruption.
    ///
    /// The signals are blocked rather than handled, so that the program still dies of the signal and a calling shell
    /// script is interrupted too.
    package static func ofThisProcess(_ streams: StandardStreams) -> Interruptions {
        let signals = [SIGINT, SIGQUIT, SIGTERM, SIGHUP]
        // A process suspended by Ctrl-Z or by writing from the background could not finish its cleanup.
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
            },
            isOutputClosed: {
                // With no events requested, poll reports only errors and hangups.
                var request = pollfd(fd: STDOUT_FILENO, events: 0, revents: 0)
                return poll(&request, 1, 0) > 0
            })
    }
}
