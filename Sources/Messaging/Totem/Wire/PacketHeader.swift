package import Basics

/// The type of a packet. The raw value is its number on the wire.
package enum PacketKind: UInt8, Sendable, CaseIterable {
    case token = 0
    case message = 1
    case mergeDetect = 2
    case join = 3
    case commitToken = 4
    case tokenHoldCancel = 5
}

/// The 13 bytes that every packet begins with.
///
/// - Source: `struct totem_message_header` of Corosync 3: magic, version, type, encapsulated, node, target node.
package struct PacketHeader: Sendable, Equatable {
    package static let size = 13
    static let magic: UInt16 = 0xC070
    static let version: UInt8 = 3

    /// Distinguishes the messages of an old ring from those of the new ring during recovery.
    package enum Encapsulation: UInt8, Sendable {
        case none = 0
        case encapsulated = 1
        case notEncapsulated = 2
    }

    package var kind: PacketKind
    /// Whether the packet wraps a message of an old ring. An unknown value is read as `none`; only `encapsulated`
    /// affects processing.
    package var encapsulation: Encapsulation
    /// The node that created the packet; 0 in a leave message.
    package var node: NodeID
    /// The destination node, which the transport reads; 0 means all nodes.
    package var target: NodeID

    package init(kind: PacketKind, encapsulation: Encapsulation = .none, node: NodeID, target: NodeID = NodeID(0)) {
        self.kind = kind
        self.encapsulation = encapsulation
        self.node = node
        self.target = target
    }

    /// Parses a header. Afterwards, `reader` is positioned after the header and uses the packet's byte order.
    init(from reader: inout PacketReader) throws(WireFailure) {
        let start = reader.offset
        reader.order = .little
        switch try reader.uint16("the magic number") {
        case Self.magic: reader.order = .little
        case Self.magic.byteSwapped: reader.order = .big
        default: throw WireFailure(.wrongMagic, field: "the magic number", offset: start)
        }
        guard try reader.uint8("the version") == Self.version else {
            throw WireFailure(.unsupportedVersion, field: "the version", offset: start + 2)
        }
        guard let kind = PacketKind(rawValue: try reader.uint8("the type")) else {
            throw WireFailure(.unknownType, field: "the type", offset: start + 3)
        }
        self.kind = kind
        encapsulation = Encapsulation(rawValue: try reader.uint8("the encapsulation")) ?? .none
        node = try reader.node("the node")
        target = try reader.node("the target node")
    }

    func write(to writer: inout PacketWriter) {
        writer.uint16(Self.magic)
        writer.uint8(Self.version)
        writer.uint8(kind.rawValue)
        writer.uint8(encapsulation.rawValue)
        writer.node(node)
        writer.node(target)
    }
}

/// The limits that are enforced when a packet is parsed.
///
/// - Source: `PROCESSOR_COUNT_MAX`, `RETRANSMIT_ENTRIES_MAX`, `QUEUE_RTR_ITEMS_SIZE_MAX` and `FRAME_SIZE_MAX` in
///   Corosync 3.
enum WireLimits {
    static let nodes = 384
    static let retransmitRequests = 30
    static let windowSize = 16384
    static let packetSize = 65536
    /// The unit in which ring sequence numbers are compared to reject implausible ones. Another node's number may be at
    /// most one such block ahead of this node's block. One block is enough for one new ring per second for 8,000 years.
    static let ringSequenceBlock: UInt64 = 1 << 40
}
