internal import Glibc

/// Keeps two daemons from serving one node: a locked file that holds the process id, released when the process ends.
package final class NodeLock {
    private let descriptor: Int32

    /// - Throws: with the other daemon's process id when there is one.
    package init(path: String) throws(DaemonFailure) {
        // Kept only at the end: `deinit` runs also when a complete object throws, and would close it a second time.
        let descriptor = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o644)
        if descriptor < 0 { throw DaemonFailure(.system, "\(path): \(String(cString: strerror(errno)))") }
        var patience = 200
        while flock(descriptor, LOCK_EX | LOCK_NB) != 0 {
            let reason = errno
            var holder = [UInt8](repeating: 0, count: 32)
            let count = max(0, pread(descriptor, &holder, holder.count, 0))
            let process = String(decoding: holder[..<count].prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self)
            // A daemon that died while it started an agent has left its descriptors with that, for a moment: two seconds are plenty.
            if reason == EWOULDBLOCK, patience > 0, let id = pid_t(process), id > 0, kill(id, 0) != 0, errno == ESRCH {
                patience -= 1
                usleep(10_000)
                continue
            }
            close(descriptor)
            guard reason == EWOULDBLOCK else {
                throw DaemonFailure(.system, "lock \(path): \(String(cString: strerror(reason)))")
            }
            throw DaemonFailure(
                .unavailable, "another lockstepd (process \(process)) serves this node already: it holds \(path)")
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
