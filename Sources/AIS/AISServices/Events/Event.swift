internal import Basics

/// The part of an event that its publisher supplies.
///
/// It is encoded as the priority (1 byte), the retention time (8 bytes), the publisher's name, the list of patterns and
/// the data.
struct EventContent {
    static let lowestPriority: UInt8 = 3

    /// From 0 (highest) to `lowestPriority`.
    let priority: UInt8
    /// How long the event is kept for later subscribers, in nanoseconds.
    let retentionTime: Int64
    let publisher: AISName
    let patterns: [[UInt8]]
    let data: [UInt8]

    /// Decodes and validates an event.
    ///
    /// - Throws: `AISError` or `DecodingFailure`.
    init(from reader: inout ByteReader) throws {
        priority = try reader.read()
        retentionTime = try reader.read()
        guard priority <= Self.lowestPriority, retentionTime >= 0 else { throw AISError.invalidParameter }
        publisher = try AISName(from: &reader)
        patterns = try (0..<reader.readPatternCount()).map { _ in try reader.readPattern() }
        data = try reader.readBytes()
        guard data.count <= EventLimits.dataSize else { throw AISError.tooBig }
    }

    func write(to writer: inout ByteWriter) {
        writer.write(priority)
        writer.write(retentionTime)
        publisher.write(to: &writer)
        writer.writeList(patterns) { $0.writeBytes($1) }
        writer.writeBytes(data)
    }

    /// The approximate memory in bytes that retaining the event takes.
    var memory: Int {
        let fixed = EventLimits.recordOverhead + publisher.bytes.count + data.count
        return patterns.reduce(fixed) { $0 + EventLimits.patternOverhead + $1.count }
    }
}

/// A published event. It is encoded as its ID (8 bytes), its publish time (8 bytes) and its content.
struct Event {
    /// The specification reserves the IDs up to 1,000.
    static let firstID: UInt64 = 1001

    let id: UInt64
    /// The wall-clock time on the publisher's node, in nanoseconds since 1970.
    let publishTime: Int64
    let content: EventContent

    func write(to writer: inout ByteWriter) {
        writer.write(id)
        writer.write(publishTime)
        content.write(to: &writer)
    }
}

extension Event {
    init(from reader: inout ByteReader) throws {
        self.init(id: try reader.read(), publishTime: try reader.read(), content: try EventContent(from: &reader))
    }
}

extension ByteReader {
    /// Reads the number of patterns in an event, or of filters in a subscription.
    mutating func readPatternCount() throws -> Int {
        let count = try readCount(eachAtLeast: 4)
        guard count <= EventLimits.patterns else { throw AISError.tooBig }
        return count
    }

    mutating func readPattern() throws -> [UInt8] {
        let pattern = try readBytes()
        guard pattern.count <= EventLimits.patternSize else { throw AISError.tooBig }
        return pattern
    }
}
