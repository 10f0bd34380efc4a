internal import CLinux
internal import Glibc
internal import Linux

/// The process that has bound a socket name.
package struct SocketHolder: Sendable, Equatable, CustomStringConvertible {
    /// The process ID, or 0 if the process is in another PID namespace.
    package let processID: Int32
    package let user: UInt32

    package var description: String {
        // The name is sanitized, because a process can choose it freely.
        let name = String(processName(processID).map { $0.isASCII && !$0.isNewline && $0 >= " " ? $0 : "?" })
        return (processID == 0 ? "a process" : "process \(processID)") + (name.isEmpty ? "" : " (\(name))")
            + " of user \(user)"
    }
}

extension UnixSocketAddress {
    /// Creates a non-blocking Unix stream socket. Returns its descriptor, or -1 with `errno` set.
    static func makeSocket() -> Int32 {
        socket(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue), 0)
    }

    /// The process that has bound this name, or `nil` if it cannot be determined.
    package var holder: SocketHolder? { listeningHolder ?? boundHolder }

    private var listeningHolder: SocketHolder? {
        guard var address else { return nil }
        let descriptor = Self.makeSocket()
        guard descriptor >= 0 else { return nil }
        defer { close(descriptor) }
        let size = socklen_t(MemoryLayout<sockaddr_un>.size)
        let isConnected = withUnsafePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { connect(descriptor, $0, size) == 0 }
        }
        var (process, user, group) = (pid_t(0), uid_t(0), gid_t(0))
        guard isConnected, lockstep_peer_credentials(descriptor, &process, &user, &group) == 0 else { return nil }
        return SocketHolder(processID: process, user: user)
    }

    /// The process that has bound this name without listening on it. It is found by looking up the socket's inode in
    /// /proc, and then a process that has that inode open.
    private var boundHolder: SocketHolder? {
        guard let inode else { return nil }
        var paths = glob_t()
        defer { globfree(&paths) }
        guard glob("/proc/[0-9]*/fd/*", GLOB_NOSORT, nil, &paths) == 0 else { return nil }
        var target = [UInt8](repeating: 0, count: 64)
        let wanted = Array("socket:[\(inode)]".utf8)
        for index in 0..<Int(paths.gl_pathc) {
            guard let path = paths.gl_pathv[index] else { continue }
            // `readlink` comes first, because `stat` could block on the file system of any open file.
            let length = readlink(path, &target, 64)
            var status = stat()
            guard length == wanted.count, target.starts(with: wanted), stat(path, &status) == 0,
                let process = Int32(String(cString: path).split(separator: "/")[1])
            else { continue }
            return SocketHolder(processID: process, user: status.st_uid)
        }
        return nil
    }

    /// The inode of the stream socket with this abstract name. /proc/net/unix shows each NUL byte of the name as `@`.
    private var inode: Substring? {
        guard case .abstract(let name) = self, let table = try? File.read("/proc/net/unix") else { return nil }
        let room = MemoryLayout.size(ofValue: sockaddr_un().sun_path)
        let shown = "@" + name + String(repeating: "@", count: max(0, room - 1 - name.utf8.count))
        for line in table.split(separator: UInt8(ascii: "\n")) {
            let fields = String(decoding: line, as: UTF8.self).split(separator: " ")
            if fields.count == 8, fields[4] == "0001", fields[7] == shown { return fields[6] }
        }
        return nil
    }
}
