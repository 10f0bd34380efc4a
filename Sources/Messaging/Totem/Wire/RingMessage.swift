internal import Basics

/// The header that precedes the payload of a multicast message.
///
/// - Source: `struct mcast` in Corosync 3, 45 bytes.
struct RingMessage: Sendable, Equatable {
    static let headerSize = 45

    var encapsulation: PacketHeader.Encapsulation
    /// The original sender, even in a retransmission.
    var sender: NodeID
    var sequence: SequenceNumber
    var ring: RingID
    var guarantee: Guarantee
    /// The byte order of the payload.
    var order: ByteOrder

    init(header: PacketHeader, from reader: inout PacketReader) throws(WireFailure) {
        encapsulation = header.encapsulation
        sender = try reader.node("the sender")
        sequence = try reader.sequence("the sequence")
        _ = try reader.uint32("the sender's message count")
        ring = try reader.ring("the ring")
        _ = try reader.uint32("the reserved node ID field")
        guarantee = try reader.uint32("the guarantee") == 1 ? .safe : .agreed
        order = reader.order
    }

    /// Parses the header of a message that begins at `offset` in `packet`. The payload begins at `offset + headerSize`.
    init(packet: [UInt8], at offset: Int = 0) throws(WireFailure) {
        var reader = PacketReader(packet, from: offset)
        let header = try PacketHeader(from: &reader)
        guard header.kind == .message else {
            throw WireFailure(.unknownType, field: "the type", offset: offset + 3)
        }
        try self.init(header: header, from: &reader)
    }

    /// Builds the header of a multicast message, with capacity reserved for the payload that the caller appends. The
    /// sequence number, the sender's message count and the ring ID are filled in later, when the message is sent.
    static func packet(
        from node: NodeID, encapsulation: PacketHeader.Encapsulation, guarantee: Guarantee, payloadCapacity: Int
    ) -> [UInt8] {
        var writer = PacketWriter(capacity: headerSize + payloadCapacity)
        PacketHeader(kind: .message, encapsulation: encapsulation, node: node).write(to: &writer)
        writer.node(node)
        writer.uint32(0)
        writer.uint32(0)
        writer.ring(RingID(representative: NodeID(0), sequence: 0))
        writer.uint32(0)
        writer.uint32(guarantee == .safe ? 1 : 0)
        return writer.bytes
    }

    /// Fills in the header fields that are not known until the message is sent.
    static func number(_ packet: inout [UInt8], sequence: SequenceNumber, count: UInt32, ring: RingID) {
        packet.overwrite(sequence.rawValue, at: 17)
        packet.overwrite(count, at: 21)
        packet.overwrite(ring.representative.rawValue, at: 25)
        packet.overwrite(ring.sequence, at: 29)
    }

    /// Returns whether a message wraps one of an old ring, without decoding it.
    static func isEncapsulated(_ packet: [UInt8]) -> Bool {
        packet.count > 4 && packet[4] == PacketHeader.Encapsulation.encapsulated.rawValue
    }
}
