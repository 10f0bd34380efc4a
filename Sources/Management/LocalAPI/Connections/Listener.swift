internal import CLinux
internal import EventLoop
internal import Glibc
internal import LocalIPC
internal import SystemAccess

/// The listening Unix socket. After creation it is confined to the server's thread.
final class Listener {
    private let loop: EventLoop
    private let descriptor: Int32
    private var onAccept: (Int32) -> Void = { _ in }

    /// Creates the socket, replacing a stale one. Clients can connect at once, and wait in the backlog until accepted.
    init(path: String, loop: EventLoop) throws(LocalServerFailure) {
        self.loop = loop
        let place = UnixSocketAddress.file(path)
        guard place.address != nil, !path.utf8.contains(0) else {
            throw LocalServerFailure(path: path, reason: "a socket path must not be longer than 107 bytes")
        }
        Self.removeStaleSocket(path)
        do throws(SystemCallFailure) { descriptor = try place.listen(backlog: 1024) } catch {
            throw LocalServerFailure(path: path, reason: String(cString: strerror(error.code)))
        }
    }

    private static func removeStaleSocket(_ path: String) {
        var status = stat()
        if lstat(path, &status) == 0, status.st_mode & S_IFMT == S_IFSOCK { unlink(path) }
    }

    /// Starts accepting clients.
    ///
    /// - Parameter welcome: Receives each client's non-blocking descriptor and takes ownership of it.
    func serve(_ onAccept: @escaping (Int32) -> Void) throws(SystemCallFailure) {
        self.onAccept = onAccept
        try loop.watch(descriptor, for: .readable) { [unowned self] _ in accept() }
    }

    private func accept() {
        let client = lockstep_accept(descriptor)
        if client >= 0 { return onAccept(client) }
        // Without free descriptors or memory, accept fails while the socket stays readable. Pause to avoid a busy loop.
        guard errno == EMFILE || errno == ENFILE || errno == ENOMEM || errno == ENOBUFS else { return }
        loop.unwatch(descriptor)
        pause = loop.schedule(after: .seconds(1)) { [unowned self] in try? serve(onAccept) }
    }

    private var pause: TimerID?

    func close() {
        if let pause { loop.cancel(pause) }
        loop.unwatch(descriptor)
        Glibc.close(descriptor)
    }
}
