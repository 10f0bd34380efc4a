internal import Glibc
internal import Linux

/// Captures the first `limit` bytes of a process's output, and discards the rest so that the process never blocks.
final class OutputCapture {
    private let limit: Int
    private var descriptor: Int32 = -1
    private var bytes: [UInt8] = []
    private(set) var isTruncated = false

    init(limit: Int) { self.limit = limit }

    /// The captured output, with invalid UTF-8 replaced.
    var text: String { String(decoding: bytes, as: UTF8.self) }

    /// Starts capturing from the non-blocking read end of a pipe, and takes ownership of the descriptor.
    func open(_ descriptor: Int32, on loop: EventLoop) {
        self.descriptor = descriptor
        do {
            try loop.watch(descriptor, for: .readable) { [weak self] _ in
                // At end of file the descriptor stays readable, so stop watching it.
                if self?.readOnce() == .ended { self?.close(on: loop) }
            }
        } catch {
            close(on: loop)
        }
    }

    /// Reads the output that is still in the pipe. It reads at most one pipe's capacity, because a child of the agent
    /// may keep writing forever.
    func drain() {
        for _ in 0..<32 where readOnce() != .more { return }
    }

    func close(on loop: EventLoop) {
        guard descriptor >= 0 else { return }
        loop.unwatch(descriptor)
        Glibc.close(descriptor)
        descriptor = -1
    }

    private enum Progress { case more, nothing, ended }

    private func readOnce() -> Progress {
        guard descriptor >= 0 else { return .ended }
        return withUnsafeTemporaryAllocation(byteCount: 32 << 10, alignment: 1) { buffer in
            let count = read(descriptor, buffer.baseAddress, buffer.count)
            if count < 0 { return errno == EINTR ? .more : errno == EAGAIN ? .nothing : .ended }
            if count == 0 { return .ended }
            let kept = min(count, limit - bytes.count)
            if kept > 0 { bytes.append(contentsOf: buffer[..<kept]) }
            if kept < count { isTruncated = true }
            return .more
        }
    }
}
