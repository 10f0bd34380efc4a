internal import Basics

/// The token of a ring. Only its holder may send. It carries the state for ordering, retransmission and flow control.
///
/// - Source: Amir et al. 1995, section 4; `struct orf_token` in Corosync 3 (65 bytes, plus 16 for each request).
struct Token: Sendable, Equatable {
    /// A request to retransmit a message.
    struct Request: Sendable, Equatable {
        var ring: RingID
        var sequence: SequenceNumber
    }

    static let fixedSize = PacketHeader.size + 52

    var node: NodeID
    /// The highest sequence number assigned to a message.
    var sequence: SequenceNumber
    /// A counter that each node increments when it forwards the token, so that duplicate tokens can be detected.
    var visit: SequenceNumber
    var allReceivedUpTo: SequenceNumber
    /// The node that lowered `allReceivedUpTo` because it is missing a message, or 0 if there is none. Only that node
    /// may raise the number again.
    var allReceivedNode: NodeID
    var ring: RingID
    /// The number of messages queued on all nodes.
    var backlog: UInt32 = 0
    /// The number of messages sent in the last rotation.
    var flowControlCount: UInt32 = 0
    /// Whether a member still has messages of an old ring to send.
    var isRetransmitting = false
    var requests: [Request] = []
}

extension Token {
    init(header: PacketHeader, from reader: inout PacketReader) throws(WireFailure) {
        node = header.node
        sequence = try reader.sequence("the highest sequence")
        visit = try reader.sequence("the token sequence")
        allReceivedUpTo = try reader.sequence("the all-received-up-to number")
        allReceivedNode = try reader.node("the all-received-up-to node ID")
        ring = try reader.ring("the ring")
        backlog = try reader.uint32("the backlog")
        flowControlCount = try reader.uint32("the flow control count")
        isRetransmitting = try reader.uint32("the retransmission flag") != 0
        let count = try reader.count(limit: WireLimits.retransmitRequests, "the number of retransmit requests")
        requests.reserveCapacity(count)
        for _ in 0..<count {
            let ring = try reader.ring("the ring of a retransmit request")
            requests.append(Request(ring: ring, sequence: try reader.sequence("a requested sequence")))
        }
    }

    func packet(to target: NodeID) -> [UInt8] {
        var writer = PacketWriter(capacity: Self.fixedSize + 16 * requests.count)
        PacketHeader(kind: .token, node: node, target: target).write(to: &writer)
        writer.sequence(sequence)
        writer.sequence(visit)
        writer.sequence(allReceivedUpTo)
        writer.node(allReceivedNode)
        writer.ring(ring)
        writer.uint32(backlog)
        writer.uint32(flowControlCount)
        writer.uint32(isRetransmitting ? 1 : 0)
        writer.uint32(UInt32(requests.count))
        for request in requests {
            writer.ring(request.ring)
            writer.sequence(request.sequence)
        }
        return writer.bytes
    }
}

extension Token {
    /// Updates `allReceivedUpTo` (Totem's "aru"), the sequence number up to which all members have received every
    /// message. A node lowers the number if it is missing a message. Only that node may raise it again.
    mutating func lowerAllReceived(to received: SequenceNumber, by node: NodeID) {
        guard received < allReceivedUpTo || allReceivedNode == node || allReceivedNode == NodeID(0) else { return }
        allReceivedUpTo = received
        allReceivedNode = received == sequence ? NodeID(0) : node
    }
}
