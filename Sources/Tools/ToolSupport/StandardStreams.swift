internal import Glibc

/// Writes to standard output and standard error.
///
/// Like any Unix filter, the program exits quietly if its output pipe is closed. Between `hold()` and `release()`, it
/// keeps running and drops the output instead.
package final class StandardStreams {
    /// How long a terminal or pipe may block a write, in milliseconds, before it is treated as closed. This applies
    /// only between `hold()` and `release()`.
    private let writeTimeout: Int32
    private var isCleaningUp = false
    private var isGone = false

    package init(writeTimeout: Int32 = 1000) { self.writeTimeout = writeTimeout }

    /// Starts dropping output that cannot be written, so that a hung terminal does not block the program.
    package func hold() { (isCleaningUp, isGone) = (true, false) }

    /// Restores normal handling of write errors.
    package func release() { isCleaningUp = false }

    /// Writes the whole text.
    package func write(_ text: String, to descriptor: Int32) {
        var text = text
        text.withUTF8 { bytes in
            var sent = 0
            while sent < bytes.count {
                guard !isCleaningUp || hasRoom(descriptor) else { return }
                // Write small chunks, which cannot block once the descriptor is writable.
                let length = isCleaningUp ? min(256, bytes.count - sent) : bytes.count - sent
                let count = Glibc.write(descriptor, bytes.baseAddress.map { $0 + sent }, length)
                if count < 0 && errno == EINTR { continue }
                if count > 0 {
                    sent += count
                } else if isCleaningUp {
                    return
                } else {
                    exit(errno == EPIPE ? 0 : ExitCode.ioError.rawValue)
                }
            }
        }
    }

    private func hasRoom(_ descriptor: Int32) -> Bool {
        guard !isGone else { return false }
        var request = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
        isGone = poll(&request, 1, writeTimeout) == 0
        return !isGone
    }
}
