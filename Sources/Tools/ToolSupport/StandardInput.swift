internal import Basics
internal import Glibc

/// Reads text line by line from a pipe or a file.
package final class StandardInput {
    /// Twice the longest value in a CIB.
    private static let lineLimit = 8 << 20

    private let descriptor: Int32
    /// What has been read, but not yet returned.
    private var pending: ArraySlice<UInt8> = []
    private var lineNumber = 0

    package init(descriptor: Int32 = 0) { self.descriptor = descriptor }

    /// Returns the next line without its LF or CR LF, or `nil` at the end.
    package func nextLine() throws(CommandFailure) -> String? {
        lineNumber += 1
        var line: [UInt8] = []
        while true {
            if pending.isEmpty { try refill() }
            guard !pending.isEmpty else { return line.isEmpty ? nil : try decode(line) }
            let part = pending.prefix { $0 != UInt8(ascii: "\n") }
            line += part
            guard line.count <= Self.lineLimit else {
                throw failure("the line is longer than the limit of \(Self.lineLimit >> 20) MiB")
            }
            let isComplete = part.count < pending.count
            pending = pending.dropFirst(part.count + 1)
            if isComplete { return try decode(line) }
        }
    }

    private func refill() throws(CommandFailure) {
        var buffer = [UInt8](repeating: 0, count: 64 << 10)
        var count = -1
        repeat { count = read(descriptor, &buffer, buffer.count) } while count < 0 && errno == EINTR
        // A program that was started with its standard input closed has no input.
        guard count >= 0 || errno == EBADF else { throw failure(String(cString: strerror(errno))) }
        pending = buffer.prefix(max(0, count))
    }

    private func decode(_ line: [UInt8]) throws(CommandFailure) -> String {
        do { return try UserText.decode(line.last == UInt8(ascii: "\r") ? line.dropLast() : line) } catch {
            throw failure(error.reason, advice: error.advice)
        }
    }

    private func failure(_ reason: String, advice: String? = nil) -> CommandFailure {
        CommandFailure(.dataError, "standard input, line \(lineNumber): \(reason)", advice: advice)
    }
}
