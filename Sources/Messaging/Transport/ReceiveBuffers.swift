internal import CLinux
internal import Glibc

/// Buffers that receive datagrams from several senders in one system call.
///
/// They are allocated once. Only the pages that are filled become resident, so memory use depends on the largest
/// packets.
final class ReceiveBuffers {
    /// The size of each buffer, in bytes. It fits the largest possible datagram, or several that the kernel has
    /// coalesced.
    private static let size = 65536
    private static let count = 8

    private let memory: UnsafeMutableRawBufferPointer
    private let entries: UnsafeMutableBufferPointer<lockstep_datagrams>

    init() {
        memory = .allocate(byteCount: Self.size * Self.count, alignment: 64)
        entries = .allocate(capacity: Self.count)
        for index in 0..<Self.count {
            let part = UnsafeMutableRawBufferPointer(rebasing: memory[index * Self.size..<(index + 1) * Self.size])
            guard let start = part.baseAddress else { continue }
            entries.initializeElement(
                at: index,
                to: lockstep_datagrams(
                    buffer: start, size: part.count, source: sockaddr_storage(), length: 0, segment: 0))
        }
    }

    deinit {
        entries.deallocate()
        memory.deallocate()
    }

    /// Datagrams from one sender, stored back to back.
    struct Group {
        var bytes: UnsafeRawBufferPointer
        /// The length of each datagram except the last.
        var segment: Int
        var source: sockaddr_storage

        /// Calls `body` with each datagram.
        func forEach(_ body: (UnsafeRawBufferPointer) -> Void) {
            var start = 0
            while start < bytes.count {
                let end = min(bytes.count, start + segment)
                body(UnsafeRawBufferPointer(rebasing: bytes[start..<end]))
                start = end
            }
        }
    }

    /// Receives datagrams with one system call and passes them to `body`, grouped by sender.
    ///
    /// - Returns: whether more datagrams may be waiting.
    func receive(from socket: DatagramSocket, _ body: (Group) -> Void) -> Bool {
        guard let start = entries.baseAddress else { return false }
        let received = Int(lockstep_receive_datagrams(socket.descriptor, start, Int32(Self.count)))
        guard received > 0 else { return false }
        for index in 0..<min(received, Self.count) {
            let entry = entries[index]
            body(
                Group(
                    bytes: UnsafeRawBufferPointer(start: entry.buffer, count: min(entry.length, Self.size)),
                    segment: max(1, entry.segment), source: entry.source))
        }
        return received == Self.count
    }
}
