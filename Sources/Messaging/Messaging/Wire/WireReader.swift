package import Basics

/// The reason why a message could not be decoded.
package enum MessageFailure: Error, Sendable, Equatable {
    /// The message is too short: it would need at least `offset` bytes.
    case truncated(offset: Int)
    /// A count or length exceeds what the format allows.
    case limitExceeded(field: String, value: UInt64, limit: UInt64)
    /// The message has a service ID or message type (`function`) that this node does not know.
    case unknownFunction(service: UInt16, function: UInt16)
    /// A field has an invalid value.
    case invalidValue(field: String, value: UInt64)
}

extension MessageFailure: CustomStringConvertible {
    package var description: String {
        switch self {
        case .truncated(let offset): "the message is truncated (expected at least \(offset) bytes)"
        case .limitExceeded(let field, let value, let limit): "\(field) is \(value), but the limit is \(limit)"
        case .unknownFunction(let service, let function): "unknown message type \(function) for service \(service)"
        case .invalidValue(let field, let value): "\(value) is not a valid value for \(field)"
        }
    }
}

/// Reads numbers in the sender's byte order from a message, checking every access.
package struct WireReader {
    private var reader: ByteReader
    private let isSwapped: Bool
    /// Bytes read so far.
    package var offset: Int { reader.offset }

    /// Creates a reader for `bytes`. `isSwapped` is true if the sender uses the opposite byte order.
    package init(_ bytes: ArraySlice<UInt8>, isSwapped: Bool) {
        reader = ByteReader(bytes)
        self.isSwapped = isSwapped
    }

    package var count: Int { offset + reader.remainingCount }
    package var rest: ArraySlice<UInt8> { reader.remaining }

    package mutating func uint16() throws(MessageFailure) -> UInt16 { try integer() }
    package mutating func uint32() throws(MessageFailure) -> UInt32 { try integer() }
    package mutating func uint64() throws(MessageFailure) -> UInt64 { try integer() }

    private mutating func integer<Value: FixedWidthInteger & BitwiseCopyable>() throws(MessageFailure) -> Value {
        if let value: Value = reader.integer(isBigEndian: isSwapped) { return value }
        throw .truncated(offset: offset + MemoryLayout<Value>.size)
    }

    /// Returns the next `count` bytes. `count` may be untrusted.
    package mutating func take(_ count: Int) throws(MessageFailure) -> ArraySlice<UInt8> {
        if let bytes = reader.take(count) { return bytes }
        throw .truncated(offset: offset &+ max(0, count))
    }

    /// Skips the padding that aligns the next field to `alignment` bytes, counted from the start of the message.
    package mutating func align(_ alignment: Int = 8) throws(MessageFailure) {
        let remainder = offset % alignment
        if remainder > 0 { _ = try take(alignment - remainder) }
    }

    /// Reads a NUL-terminated string from a field of `room` bytes.
    package mutating func text(_ room: Int) throws(MessageFailure) -> String {
        String(decoding: try take(room).prefix { $0 != 0 }, as: UTF8.self)
    }

    /// Reads a ring ID (`struct memb_ring_id`): the representative's node ID and the sequence number, without padding.
    package mutating func ring() throws(MessageFailure) -> RingID {
        let representative = NodeID(try uint32())
        return RingID(representative: representative, sequence: try uint64())
    }

    /// Reads a CPG group name (`mar_cpg_name_t`): a length, padding, and a 128-byte buffer.
    package mutating func groupName() throws(MessageFailure) -> GroupName {
        let length = try uint32()
        try align()
        let field = try take(GroupName.lengthLimit)
        guard let count = Int(exactly: length), let name = GroupName(Array(field.prefix(count))), count <= field.count
        else {
            throw .limitExceeded(
                field: "group name length", value: UInt64(length), limit: UInt64(GroupName.lengthLimit))
        }
        return name
    }
}
