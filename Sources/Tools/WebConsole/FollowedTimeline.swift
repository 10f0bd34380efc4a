internal import ClusterClient
internal import ClusterCommands
internal import Glibc
internal import JSONText
internal import Synchronization

/// The timeline that this node keeps, read on from where it was left: nobody reads weeks of it for each look at the page.
final class FollowedTimeline: Sendable {
    private struct Reading {
        var descriptor: Int32 = -1
        /// The beginning of a line whose end was not there yet.
        var rest: [UInt8] = []
        var reader = OutageReader()
    }

    private let path: String
    private let reading = Mutex(Reading())

    init(path: String) { self.path = path }

    deinit { reading.withLock { if $0.descriptor >= 0 { close($0.descriptor) } } }

    /// The times in which nobody ran a service, the latest last; those of the two files that the node keeps.
    func outages() -> [Outage] {
        reading.withLock { reading in
            if reading.descriptor < 0 {
                readAll(&reading, open(path + ".old", O_RDONLY | O_CLOEXEC))
                readAll(&reading, open(path, O_RDONLY | O_CLOEXEC))
            }
            readAll(&reading, reading.descriptor)
            // A full file gets another name, and a new one begins.
            var (present, own) = (stat(), stat())
            if stat(path, &present) == 0, fstat(reading.descriptor, &own) == 0, present.st_ino != own.st_ino {
                readAll(&reading, reading.descriptor)
                readAll(&reading, open(path, O_RDONLY | O_CLOEXEC))
            }
            return reading.reader.outages
        }
    }

    /// Reads what is new in a file, and stays with it.
    private func readAll(_ reading: inout Reading, _ descriptor: Int32) {
        guard descriptor >= 0 else { return }
        if descriptor != reading.descriptor {
            if reading.descriptor >= 0 { close(reading.descriptor) }
            reading.descriptor = descriptor
            reading.rest = []
        }
        var buffer = [UInt8](repeating: 0, count: 1 << 16)
        while case let count = read(descriptor, &buffer, buffer.count), count > 0 {
            reading.rest += buffer[..<count]
            guard let end = reading.rest.lastIndex(of: UInt8(ascii: "\n")) else { continue }
            for line in reading.rest[..<end].split(separator: UInt8(ascii: "\n")) {
                if let event = try? TimelineEvent(line: line) { reading.reader.note(event) }
            }
            reading.rest.removeSubrange(...end)
        }
    }
}
