internal import Glibc
internal import SystemAccess

/// The child processes of this process, as listed in /proc.
package enum Children {
    /// Returns all children, including zombies.
    static func all() -> [pid_t] {
        let own = getpid()
        return Directory.names(in: "/proc").compactMap { pid_t($0) }.filter { parent(of: $0) == own }
    }

    /// Returns all children, their children, and so on, parents first.
    package static func descendants() -> [Int32] {
        var children = Dictionary(grouping: Directory.names(in: "/proc").compactMap { pid_t($0) }, by: parent(of:))
        var found = [getpid()]
        var next = 0
        while next < found.count {
            found += children.removeValue(forKey: found[next]) ?? []
            next += 1
        }
        return Array(found.dropFirst())
    }

    /// Reaps children that have exited, except `others`, which other code is waiting for.
    static func reap(except others: [pid_t]) {
        var information = siginfo_t()
        for _ in 0..<1000 {
            information._sifields._pad.0 = 0
            guard waitid(P_ALL, 0, &information, WEXITED | WNOHANG | WNOWAIT) == 0 else { return }
            // The PID is 0 if no child has exited.
            let process = information._sifields._sigchld.si_pid
            guard process > 0, !others.contains(process) else { return }
            waitpid(process, nil, WNOHANG)
        }
    }

    /// Returns the PID of a process's parent, or `nil` if it cannot be read.
    ///
    /// - Source: proc(5), /proc/PID/stat. The command name is in parentheses and may contain any character.
    private static func parent(of process: pid_t) -> pid_t? {
        guard let bytes = try? File.read("/proc/\(process)/stat", limit: 4096),
            let bracket = bytes.lastIndex(of: UInt8(ascii: ")"))
        else { return nil }
        let fields = bytes[bracket...].dropFirst().split(separator: UInt8(ascii: " "))
        return fields.count > 1 ? pid_t(String(decoding: fields[1], as: UTF8.self)) : nil
    }
}
