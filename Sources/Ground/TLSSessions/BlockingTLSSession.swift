internal import Glibc
internal import Linux

/// A TLS session whose calls block until they complete or time out. It owns the socket. Confined to one thread.
package final class BlockingTLSSession {
    private let descriptor: Int32
    private let session: TLSSession
    private var buffer = [UInt8](repeating: 0, count: 16 << 10)

    /// Creates a session that takes ownership of a socket.
    ///
    /// - Parameters:
    ///   - descriptor: a connected socket. It is closed when this object is released, or if `open` throws.
    ///   - open: creates the TLS session on the socket.
    package init(_ descriptor: Int32, _ open: () throws(TLSError) -> TLSSession) throws(TLSError) {
        self.descriptor = descriptor
        _ = fcntl(descriptor, F_SETFL, fcntl(descriptor, F_GETFL) | O_NONBLOCK)
        do { session = try open() } catch {
            close(descriptor)
            throw error
        }
    }

    deinit {
        session.sendCloseNotify()
        close(descriptor)
    }

    /// Performs the TLS handshake, which verifies that the peer has the pre-shared key.
    package func performHandshake(within limit: Duration) throws(TLSError) {
        try repeating(within: limit) { session.performHandshake() }
    }

    package func send(_ bytes: [UInt8], within limit: Duration) throws(TLSError) {
        let end = ContinuousClock.now + limit
        var rest = bytes[...]
        while !rest.isEmpty {
            // 16 KiB is the maximum size of a TLS record.
            let record = rest.prefix(16 << 10)
            try repeating(until: end) { record.withUnsafeBytes { session.send($0) } }
            rest = rest.dropFirst(record.count)
        }
    }

    /// Waits for data and returns at least one byte.
    package func receive(within limit: Duration) throws(TLSError) -> ArraySlice<UInt8> {
        let end = ContinuousClock.now + limit
        while true {
            switch session.receive(into: &buffer) {
            case .bytes(let count): return buffer[..<count]
            case .nothing: try wait(for: .readable, until: end)
            case .ended(let reason): throw TLSError(reason)
            }
        }
    }

    private func repeating(within limit: Duration, _ step: () -> TLSSession.Step) throws(TLSError) {
        try repeating(until: ContinuousClock.now + limit, step)
    }

    private func repeating(
        until end: ContinuousClock.Instant, _ step: () -> TLSSession.Step
    ) throws(TLSError) {
        while true {
            switch step() {
            case .done: return
            case .waits(let readiness): try wait(for: readiness, until: end)
            case .failed(let reason): throw TLSError(reason)
            }
        }
    }

    private func wait(for readiness: Readiness, until end: ContinuousClock.Instant) throws(TLSError) {
        let left = ContinuousClock.now.duration(to: end).components
        guard left.seconds >= 0, left.attoseconds >= 0 else {
            throw TLSError("the connection timed out", isTimeout: true)
        }
        let milliseconds = min(left.seconds, 86_400) * 1000 + left.attoseconds / 1_000_000_000_000_000 + 1
        let events = readiness.contains(.writable) ? POLLOUT : POLLIN
        var entry = pollfd(fd: descriptor, events: Int16(events), revents: 0)
        let result = poll(&entry, 1, Int32(clamping: milliseconds))
        if result == 0 { throw TLSError("the connection timed out", isTimeout: true) }
        if result < 0, errno != EINTR { throw TLSError(String(cString: strerror(errno))) }
    }
}
