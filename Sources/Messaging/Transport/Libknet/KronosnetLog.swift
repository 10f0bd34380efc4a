internal import Basics
internal import CKronosnet
internal import Glibc

/// The pipe through which libknet logs: a stream of `struct knet_log_msg`, each written atomically.
final class KronosnetLog {
    let readEnd: Int32
    let writeEnd: Int32

    init() throws(TransportFailure) {
        var ends: [Int32] = [-1, -1]
        if pipe(&ends) != 0 { throw .latest("cannot create a pipe for the libknet log") }
        (readEnd, writeEnd) = (ends[0], ends[1])
        for end in ends {
            _ = fcntl(end, F_SETFL, O_NONBLOCK)
            _ = fcntl(end, F_SETFD, FD_CLOEXEC)
        }
    }

    deinit {
        close(readEnd)
        close(writeEnd)
    }

    struct Line {
        var severity: LogLevel
        var text: String
    }

    /// Returns all lines logged since the last call.
    func takeAll() -> [Line] {
        var lines: [Line] = []
        var message = knet_log_msg()
        let size = MemoryLayout<knet_log_msg>.size
        while read(readEnd, &message, size) == size {
            let text = withUnsafeBytes(of: message.msg) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
            let subsystem = knet_log_get_subsystem_name(message.subsystem).map { String(cString: $0) } ?? "?"
            lines.append(
                Line(severity: severity(message), text: explanation(of: text) ?? "kronosnet \(subsystem): \(text)"))
        }
        return lines
    }

    /// Returns a more helpful text for libknet's "Unable to decrypt packet" message, which names the settings to check.
    /// Returns `nil` for any other message.
    private func explanation(of text: String) -> String? {
        let start = "Unable to decrypt packet from "
        guard text.hasPrefix(start) else { return nil }
        let sender = text.dropFirst(start.count).prefix { $0 != " " }
        return "packets from \(sender) cannot be decrypted: all nodes must have the same authkey and crypto settings"
    }

    /// Returns the level at which to log a libknet message. Errors are logged as errors, link changes as info, and
    /// everything else as debug. That includes libknet's warning that a node has no links left, because the transport
    /// reports this itself.
    private func severity(_ message: knet_log_msg) -> LogLevel {
        switch Int32(message.msglevel) {
        case KNET_LOG_ERR: .error
        case KNET_LOG_INFO where [KNET_SUB_LINK, KNET_SUB_RX].contains(Int32(message.subsystem)): .info
        default: .debug
        }
    }
}
