internal import CLinux
internal import Glibc

/// A received signal and its origin.
package struct ReceivedSignal: Sendable, Equatable {
    package let number: Int32
    /// Whether the kernel sent the signal, rather than a process. A SIGINT, SIGQUIT or SIGHUP from the kernel was
    /// caused by the terminal, so every process in the foreground process group has received it too.
    package let isFromKernel: Bool

    /// Creates a signal from its number and its `si_code` (see sigaction(2)).
    fileprivate init(number: Int32, code: Int32) {
        self.number = number
        isFromKernel = code == 0x80  // SI_KERNEL, which the headers of Swift's overlay leave out.
    }
}

extension EventLoop {
    /// Blocks signals in the calling thread and in all threads that it starts later, so that they can be watched as
    /// events.
    ///
    /// Call it before starting any other thread, because one thread without the mask would take the signal's default
    /// action. Child processes inherit the mask unless it is reset.
    package static func blockSignals(_ signals: [Int32]) throws(SystemCallFailure) {
        var mask = sigset_t(signals)
        let code = pthread_sigmask(SIG_BLOCK, &mask, nil)
        if code != 0 { throw SystemCallFailure("pthread_sigmask", code: code) }
    }

    /// Delivers signals as events on this loop, and blocks them in the calling thread as ``blockSignals(_:)`` does.
    ///
    /// - Source: signalfd(2).
    package func watchSignals(_ signals: [Int32], handler: @escaping (ReceivedSignal) -> Void) throws(SystemCallFailure)
    {
        try Self.blockSignals(signals)
        var mask = sigset_t(signals)
        let descriptor = signalfd(-1, &mask, Int32(SFD_CLOEXEC | SFD_NONBLOCK))
        if descriptor < 0 { throw .latest("signalfd") }
        try watch(descriptor, for: .readable) { _ in
            var information = signalfd_siginfo()
            let size = MemoryLayout<signalfd_siginfo>.size
            while read(descriptor, &information, size) == size {
                handler(ReceivedSignal(number: Int32(bitPattern: information.ssi_signo), code: information.ssi_code))
            }
        }
    }
}

extension sigset_t {
    fileprivate init(_ signals: [Int32]) {
        self.init()
        sigemptyset(&self)
        for signal in signals { sigaddset(&self, signal) }
    }
}
