internal import Basics

/// Reads the fields of a packet in sequence. Every read checks the remaining length first.
struct PacketReader {
    private var reader: ByteReader
    /// The byte order of the remaining fields.
    var order: ByteOrder

    /// Creates a reader for `bytes`, starting at `offset`.
    init(_ bytes: [UInt8], from offset: Int = 0, order: ByteOrder = .ours) {
        reader = ByteReader(bytes[...])
        self.order = order
        _ = reader.take(min(offset, bytes.count))
    }

    var offset: Int { reader.offset }
    var remainingCount: Int { reader.remainingCount }

    mutating func uint8(_ field: StaticString) throws(WireFailure) -> UInt8 { try integer(field) }
    mutating func uint16(_ field: StaticString) throws(WireFailure) -> UInt16 { try integer(field) }
    mutating func uint32(_ field: StaticString) throws(WireFailure) -> UInt32 { try integer(field) }
    mutating func uint64(_ field: StaticString) throws(WireFailure) -> UInt64 { try integer(field) }

    mutating func node(_ field: StaticString) throws(WireFailure) -> NodeID { NodeID(try uint32(field)) }

    /// Reads a ring ID: the representative and the sequence number (Corosync's `memb_ring_id`, 12 bytes).
    mutating func ring(_ field: StaticString) throws(WireFailure) -> RingID {
        let representative = try node(field)
        return RingID(representative: representative, sequence: try uint64(field))
    }

    mutating func sequence(_ field: StaticString) throws(WireFailure) -> SequenceNumber {
        SequenceNumber(try uint32(field))
    }

    mutating func nodes(count: Int, _ field: StaticString) throws(WireFailure) -> [NodeID] {
        guard count <= remainingCount / 4 else { throw WireFailure(.truncated, field: field, offset: offset) }
        var nodes: [NodeID] = []
        nodes.reserveCapacity(count)
        for _ in 0..<count { nodes.append(try node(field)) }
        return nodes
    }

    /// Reads the element count that precedes a list, and rejects a count above `limit`.
    mutating func count(limit: Int, _ field: StaticString) throws(WireFailure) -> Int {
        let at = offset
        let value = try uint32(field)
        guard let count = Int(exactly: value), count <= limit else {
            throw WireFailure(.limitExceeded, field: field, offset: at)
        }
        return count
    }

    private mutating func integer<Value: FixedWidthInteger & BitwiseCopyable>(
        _ field: StaticString
    ) throws(WireFailure) -> Value {
        if let value: Value = reader.integer(isBigEndian: order == .big) { return value }
        throw WireFailure(.truncated, field: field, offset: offset)
    }
}
