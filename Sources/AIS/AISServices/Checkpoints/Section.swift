internal import Basics

/// Bytes that are still part of a request. They are copied only when they are stored.
typealias Bytes = ArraySlice<UInt8>

extension ByteReader {
    /// Reads a byte string with a 32-bit length prefix, without copying it.
    mutating func readSlice() throws(DecodingFailure) -> Bytes {
        let count = try readCount(eachAtLeast: 1)
        return take(count) ?? []
    }

    /// Reads a flag and, if it is set, a byte string.
    mutating func readOptionalSlice() throws(DecodingFailure) -> Bytes? { try readFlag() ? try readSlice() : nil }
}

/// When a section is deleted automatically.
struct Expiration: Sendable {
    /// The wall-clock time that the client gave, in nanoseconds since 1970. It is only reported and compared.
    let time: Int64
    /// The same moment on the cluster's monotonic clock, so that later changes of the wall clock have no effect.
    let deadline: Instant?

    static let never = Expiration(time: .max, deadline: nil)
}

extension Expiration {
    init(_ time: Int64, in context: ServiceContext) {
        let remaining = max(time, 0) - max(context.wallTime, 0)
        self.init(time: time, deadline: time == .max ? nil : context.deadline(after: remaining))
    }
}

/// `SaCkptSectionsChosenT`.
enum SectionFilter: UInt32, Sendable {
    case forever = 1
    case expiringBy, expiringFrom, corrupted, any

    func includes(_ expiration: Expiration, comparedWith time: Int64) -> Bool {
        switch self {
        case .forever: expiration.time == .max
        case .expiringBy: expiration.time <= time
        case .expiringFrom: expiration.time >= time
        // Each update is applied completely or not at all, so a section is never corrupted.
        case .corrupted: false
        case .any: true
        }
    }
}

struct Section: Sendable {
    let id: [UInt8]
    var data: [UInt8] = []
    var expiration = Expiration.never
    /// The wall-clock time of the last write, in nanoseconds since 1970.
    var lastUpdate: Int64

    func writeDescriptor(to writer: inout ByteWriter) {
        writer.writeBytes(id)
        writer.write(expiration.time)
        writer.write(UInt64(data.count))
        writer.write(lastUpdate)
    }

    func write(to writer: inout ByteWriter) {
        writer.writeBytes(id)
        writer.writeBytes(data)
        writer.write(expiration.time)
        writer.writeDeadline(expiration.deadline)
        writer.write(lastUpdate)
    }
}

extension Section {
    init(from reader: inout ByteReader) throws(DecodingFailure) {
        id = try reader.readBytes()
        data = try reader.readBytes()
        expiration = Expiration(time: try reader.read(), deadline: try reader.readDeadline())
        lastUpdate = try reader.read()
    }
}
