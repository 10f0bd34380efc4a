internal import Glibc

/// Prevents two daemons from running as the same node, by locking a PID file. The lock is held until the process exits.
package final class NodeLock {
    private let descriptor: Int32

    /// Takes the lock and writes this process's ID to the file.
    ///
    /// - Throws: if another daemon holds the lock; the message includes its process ID.
    package init(path: String) throws(DaemonFailure) {
        // The property is assigned last, because `deinit` also runs when a fully initialized object throws, and would
        // close the descriptor twice.
        // Any user who could read the file could lock it.
        let descriptor = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
        if descriptor < 0 { throw DaemonFailure(.system, "\(path): \(String(cString: strerror(errno)))") }
        var patience = 200
        while flock(descriptor, LOCK_EX | LOCK_NB) != 0 {
            let reason = errno
            var holder = [UInt8](repeating: 0, count: 32)
            let count = max(0, pread(descriptor, &holder, holder.count, 0))
            let process = String(decoding: holder[..<count].prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self)
            // If a daemon died while starting an agent, the child still holds its descriptors for a moment. Wait up to
            // two seconds.
            if reason == EWOULDBLOCK, patience > 0, let id = pid_t(process), id > 0, kill(id, 0) != 0, errno == ESRCH {
                patience -= 1
                usleep(10_000)
                continue
            }
            close(descriptor)
            guard reason == EWOULDBLOCK else {
                throw DaemonFailure(.system, "cannot lock \(path): \(String(cString: strerror(reason)))")
            }
            throw DaemonFailure(
                .unavailable,
                "another lockstepd (process \(process)) is already running for this node and holds \(path)")
        }
        let text = Array("\(getpid())\n".utf8)
        if ftruncate(descriptor, 0) != 0 || write(descriptor, text, text.count) != text.count {
            let reason = String(cString: strerror(errno))
            close(descriptor)
            throw DaemonFailure(.system, "\(path): \(reason)")
        }
        self.descriptor = descriptor
    }

    deinit { close(descriptor) }
}
