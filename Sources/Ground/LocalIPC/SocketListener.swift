internal import CLinux
internal import Glibc
package import Linux

/// A listening Unix socket in the file system. After creation it is confined to its loop's thread.
package final class SocketListener {
    private let loop: EventLoop
    private let descriptor: Int32
    private var onAccept: (Int32) -> Void = { _ in }
    private var retry: TimerID?

    /// Creates the socket, replacing a stale one. Clients can connect at once, and wait in the backlog until accepted.
    package init(path: String, loop: EventLoop) throws(SystemCallFailure) {
        self.loop = loop
        var status = stat()
        if lstat(path, &status) == 0, status.st_mode & S_IFMT == S_IFSOCK { unlink(path) }
        descriptor = try UnixSocketAddress.file(path).listen(backlog: 1024)
    }

    /// Starts accepting clients.
    ///
    /// - Parameter onAccept: Receives each client's non-blocking descriptor and takes ownership of it.
    package func serve(_ onAccept: @escaping (Int32) -> Void) throws(SystemCallFailure) {
        self.onAccept = onAccept
        try loop.watch(descriptor, for: .readable) { [unowned self] _ in accept() }
    }

    /// Leaves new clients in the backlog until `resume` is called.
    package func pause() {
        retry.take().map(loop.cancel)
        loop.unwatch(descriptor)
    }

    package func resume() {
        do { try serve(onAccept) } catch { retryLater() }
    }

    package func close() {
        pause()
        Glibc.close(descriptor)
    }

    private func accept() {
        let client = lockstep_accept(descriptor)
        if client >= 0 { return onAccept(client) }
        // Without free descriptors or memory, accept fails while the socket stays readable. Pause to avoid a busy loop.
        if errno == EMFILE || errno == ENFILE || errno == ENOMEM || errno == ENOBUFS { retryLater() }
    }

    private func retryLater() {
        pause()
        retry = loop.schedule(after: .seconds(1)) { [unowned self] in resume() }
    }
}
