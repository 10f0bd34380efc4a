internal import Basics

/// The message in which a gathering node lists the nodes that it knows and those that it considers failed. A variant
/// announces that the sender is leaving.
///
/// - Source: Amir et al. 1995, section 5; `struct memb_join` in Corosync 3. A leave message has node ID 0 in its
///   header, and lists its sender in `failed` but not in `processors`.
struct JoinMessage: Sendable, Equatable {
    static let fixedSize = PacketHeader.size + 20

    var isLeave = false
    var sender: NodeID
    var processors: NodeSet
    var failed: NodeSet
    /// The sequence number of the latest ring that the sender took part in.
    var ringSequence: UInt64
}

extension JoinMessage {
    init(header: PacketHeader, from reader: inout PacketReader) throws(WireFailure) {
        isLeave = header.node == NodeID(0)
        sender = try reader.node("the sender")
        let processorCount = try reader.count(limit: WireLimits.nodes, "the number of processors")
        let failedCount = try reader.count(limit: WireLimits.nodes, "the number of failed processors")
        ringSequence = try reader.uint64("the ring sequence")
        processors = NodeSet(try reader.nodes(count: processorCount, "the processors"))
        failed = NodeSet(try reader.nodes(count: failedCount, "the failed processors"))
    }

    func packet() -> [UInt8] {
        var writer = PacketWriter(capacity: Self.fixedSize + 4 * (processors.count + failed.count))
        PacketHeader(kind: .join, node: isLeave ? NodeID(0) : sender).write(to: &writer)
        writer.node(sender)
        writer.uint32(UInt32(processors.count))
        writer.uint32(UInt32(failed.count))
        writer.uint64(ringSequence)
        writer.nodes(processors.nodes)
        writer.nodes(failed.nodes)
        return writer.bytes
    }
}
