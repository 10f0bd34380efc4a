/// The state of a process, as read from /proc/PID/stat.
///
/// - Source: proc(5).
package struct ProcessStatus: Sendable, Equatable {
    package var id: Int32
    package var parent: Int32
    /// The process ID of the leader of the process's session.
    package var session: Int32
    /// The device number of the controlling terminal, or 0 if there is none.
    package var terminal: UInt64
    /// The command name, which the kernel truncates to 15 bytes.
    package var name: String
    /// Whether the process has exited and is waiting to be reaped.
    package var hasExited: Bool
    package var isKernelThread: Bool
    /// When the process started, in clock ticks since boot.
    package var startTime: UInt64
    /// Whether the process is in uninterruptible sleep, as when it waits for a disk.
    package var isUninterruptible: Bool
    /// Whether SIGTERM has no effect. A signal that is blocked is delivered later, even if it is ignored now.
    package var ignoresSIGTERM: Bool
    /// The status for waitpid(2) if the process has exited. It is 0 if the caller may not trace the process.
    package var waitStatus: Int32

    /// Reads the state of a process. Returns `nil` if there is no such process.
    package init?(_ id: Int32) {
        guard let bytes = try? File.read("/proc/\(id)/stat", limit: 4096) else { return nil }
        // The command name is in parentheses and may contain any character.
        guard let start = bytes.firstIndex(of: UInt8(ascii: "(")), let end = bytes.lastIndex(of: UInt8(ascii: ")")),
            start < end
        else { return nil }
        let fields = bytes[end...].split(separator: UInt8(ascii: " "))
        func number(_ index: Int) -> UInt64? { UInt64(String(decoding: fields[index], as: UTF8.self)) }
        guard fields.count > 50, let parent = number(2), let flags = number(7), let startTime = number(20) else {
            return nil
        }
        self.id = id
        self.parent = Int32(clamping: parent)
        self.startTime = startTime
        session = Int32(clamping: number(4) ?? 0)
        terminal = number(5) ?? 0
        isUninterruptible = fields[1].first == UInt8(ascii: "D")
        ignoresSIGTERM = (number(31) ?? 0) & ~(number(30) ?? 0) & (1 << 14) != 0
        waitStatus = Int32(String(decoding: fields[50].prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self)) ?? 0
        name = String(decoding: bytes[(start + 1)..<end], as: UTF8.self)
        // The main thread can be a zombie while other threads are still running.
        hasExited = fields[1].first == UInt8(ascii: "Z") && number(18) == 1
        isKernelThread = flags & 0x0020_0000 != 0  // PF_KTHREAD
    }

    /// Returns all processes that are visible in /proc, including zombies.
    package static func all() -> [ProcessStatus] {
        Directory.names(in: "/proc").compactMap { Int32($0).flatMap(ProcessStatus.init) }
    }
}

/// Returns whether `ancestor` is among the 32 nearest ancestors of a process.
package func isProcess(_ process: Int32, descendantOf ancestor: Int32) -> Bool {
    sequence(first: process) { ProcessStatus($0)?.parent }.dropFirst().prefix(32).contains(ancestor)
}

/// The parent-child relations of a list of processes.
package struct ProcessTree: Sendable {
    private let children: [Int32: [Int32]]

    package init(_ processes: [ProcessStatus]) {
        children = Dictionary(grouping: processes, by: \.parent).mapValues { $0.map(\.id) }
    }

    package func children(of parent: Int32) -> [Int32] { children[parent] ?? [] }

    /// Returns the children of the given processes, their children, and so on, parents first.
    package func descendants(of ancestors: [Int32]) -> [Int32] {
        // /proc is not read atomically, so a reused PID could form a cycle.
        var (found, seen, next) = (ancestors, Set(ancestors), 0)
        while next < found.count {
            found += children(of: found[next]).filter { seen.insert($0).inserted }
            next += 1
        }
        return Array(found.dropFirst(ancestors.count))
    }
}
