internal import CLinux
internal import Glibc

/// The process that holds the name of a socket.
package struct SocketHolder: Sendable, Equatable, CustomStringConvertible {
    /// 0 when it is in another process namespace.
    package let processID: Int32
    package let user: UInt32

    package var description: String {
        // The process chooses its own name.
        let name = String(processName(processID).map { $0.isASCII && !$0.isNewline && $0 >= " " ? $0 : "?" })
        return (processID == 0 ? "a process" : "process \(processID)") + (name.isEmpty ? "" : " (\(name))")
            + " of user \(user)"
    }
}

extension SocketPlace {
    /// A Unix stream socket that does not block; as socket(2).
    static func makeSocket() -> Int32 {
        socket(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue), 0)
    }

    /// Who holds this name; `nil` when that cannot be found out.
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

    /// A socket that accepts no connection is found through proc(5): its inode, then a descriptor of that inode.
    private var boundHolder: SocketHolder? {
        guard let inode else { return nil }
        var paths = glob_t()
        defer { globfree(&paths) }
        guard glob("/proc/[0-9]*/fd/*", GLOB_NOSORT, nil, &paths) == 0 else { return nil }
        var target = [UInt8](repeating: 0, count: 64)
        let wanted = Array("socket:[\(inode)]".utf8)
        for index in 0..<Int(paths.gl_pathc) {
            guard let path = paths.gl_pathv[index] else { continue }
            // Not `stat` first: that would wait for the file system of every open file.
            let length = readlink(path, &target, 64)
            var status = stat()
            guard length == wanted.count, target.starts(with: wanted), stat(path, &status) == 0,
                let process = Int32(String(cString: path).split(separator: "/")[1])
            else { continue }
            return SocketHolder(processID: process, user: status.st_uid)
        }
        return nil
    }

    /// Of the stream socket with this abstract name, which the table shows with `@` for each zero byte.
    private var inode: Substring? {
        guard case .abstract(let name) = self, let table = fopen("/proc/net/unix", "re") else { return nil }
        defer { fclose(table) }
        let room = MemoryLayout.size(ofValue: sockaddr_un().sun_path)
        let shown = "@" + name + String(repeating: "@", count: max(0, room - 1 - name.utf8.count))
        var line = [CChar](repeating: 0, count: 512)
        while fgets(&line, 512, table) != nil {
            let bytes = line.prefix { $0 != 0 && $0 != 10 }.map { UInt8(bitPattern: $0) }
            let fields = String(decoding: bytes, as: UTF8.self).split(separator: " ")
            if fields.count == 8, fields[4] == "0001", fields[7] == shown { return fields[6] }
        }
        return nil
    }
}
