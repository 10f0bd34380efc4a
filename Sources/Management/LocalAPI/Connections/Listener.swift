internal import CLinux
internal import EventLoop
internal import Glibc
internal import LocalIPC
internal import SystemAccess

/// The socket in the file system where clients come in. Lives on the server's thread alone, once it is made.
final class Listener {
    private let loop: EventLoop
    private let descriptor: Int32
    private var welcome: (Int32) -> Void = { _ in }

    /// Makes the socket, in place of a stale one. Clients can connect from now on and wait until somebody serves them.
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

    /// - Parameter welcome: gets the descriptor of each client, which does not block, and closes it in the end.
    func serve(_ welcome: @escaping (Int32) -> Void) throws(SystemCallFailure) {
        self.welcome = welcome
        try loop.watch(descriptor, for: .readable) { [unowned self] _ in accept() }
    }

    private func accept() {
        let client = lockstep_accept(descriptor)
        if client >= 0 { return welcome(client) }
        // Without a free descriptor nobody can be let in, and the socket stays ready.
        guard errno == EMFILE || errno == ENFILE || errno == ENOMEM || errno == ENOBUFS else { return }
        loop.unwatch(descriptor)
        pause = loop.schedule(after: .seconds(1)) { [unowned self] in try? serve(welcome) }
    }

    private var pause: TimerID?

    func close() {
        if let pause { loop.cancel(pause) }
        loop.unwatch(descriptor)
        Glibc.close(descriptor)
    }
}
