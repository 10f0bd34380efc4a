internal import Glibc
internal import ToolReports

/// Where this process writes.
///
/// A reader that went away ends the program quietly, as for any filter; but not while it must put something right first.
package final class StandardStreams {
    /// Milliseconds that a terminal or pipe may take no text before it counts as gone, while the program must go on.
    private let patience: Int32
    private var mustGoOn = false
    private var isGone = false

    package init(patience: Int32 = 1000) { self.patience = patience }

    /// From now on what cannot be written is dropped, and a terminal that hangs stops nothing.
    package func hold() { (mustGoOn, isGone) = (true, false) }

    /// Writing has its usual effect again.
    package func release() { mustGoOn = false }

    /// Writes everything.
    package func write(_ text: String, to descriptor: Int32) {
        var text = text
        text.withUTF8 { bytes in
            var sent = 0
            while sent < bytes.count {
                guard !mustGoOn || hasRoom(descriptor) else { return }
                // Little at a time: where there is room at all there is room for that.
                let length = mustGoOn ? min(256, bytes.count - sent) : bytes.count - sent
                let count = Glibc.write(descriptor, bytes.baseAddress.map { $0 + sent }, length)
                if count < 0 && errno == EINTR { continue }
                if count > 0 {
                    sent += count
                } else if mustGoOn {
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
        isGone = poll(&request, 1, patience) == 0
        return !isGone
    }
}
