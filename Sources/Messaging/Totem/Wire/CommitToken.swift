internal import Basics

/// The packet that circulates twice among the members of a new ring, after they have agreed on the membership. In the
/// first rotation, each member records which ring it comes from and how many of that ring's messages it has. In the
/// second, each member reads the entries of all members.
///
/// - Source: Amir et al. 1995, section 5; `struct memb_commit_token` in Corosync 3.
struct CommitToken: Sendable, Equatable {
    /// One member's entry in the commit token: the ring that it comes from, and how far it has received and delivered
    /// that ring's messages.
    struct Entry: Sendable, Equatable {
        var oldRing = RingID(representative: NodeID(0), sequence: 0)
        var allReceivedUpTo = SequenceNumber(0)
        var highestDelivered = SequenceNumber(0)
        /// Whether the member has every message that any member of its old ring is known to have.
        var hasReceivedAll = false
    }

    static let fixedSize = PacketHeader.size + 28
    private static let entrySize = 28

    var node: NodeID
    var visit: UInt32
    var ring: RingID
    /// The number of members that have written their entry.
    var writtenCount: Int
    /// The members of the new ring: 1 to 384 distinct nodes in ascending order. The first is the representative.
    var members: [NodeID]
    /// The old-ring state of each member, in the order of `members`.
    var entries: [Entry]

    init(ring: RingID, members: [NodeID]) {
        node = ring.representative
        visit = 0
        self.ring = ring
        writtenCount = 0
        self.members = members
        entries = Array(repeating: Entry(), count: members.count)
    }

    init(header: PacketHeader, from reader: inout PacketReader) throws(WireFailure) {
        node = header.node
        visit = try reader.uint32("the token sequence")
        ring = try reader.ring("the ring")
        _ = try reader.uint32("the retransmission flag")
        writtenCount = try reader.count(limit: WireLimits.nodes, "the member index")
        let countOffset = reader.offset
        let count = try reader.count(limit: WireLimits.nodes, "the number of members")
        members = try reader.nodes(count: count, "the members")
        guard count > 0, writtenCount <= count, zip(members, members.dropFirst()).allSatisfy(<) else {
            throw WireFailure(.inconsistent, field: "the number of members", offset: countOffset)
        }
        entries = []
        entries.reserveCapacity(count)
        for _ in 0..<count {
            let oldRing = try reader.ring("the old ring of a member")
            let received = try reader.sequence("the all-received-up-to number of a member")
            let delivered = try reader.sequence("the highest sequence delivered by a member")
            entries.append(
                Entry(
                    oldRing: oldRing, allReceivedUpTo: received, highestDelivered: delivered,
                    hasReceivedAll: try reader.uint32("the received flag of a member") != 0))
        }
    }

    func packet(to target: NodeID) -> [UInt8] {
        var writer = PacketWriter(capacity: Self.fixedSize + (4 + Self.entrySize) * members.count)
        PacketHeader(kind: .commitToken, node: node, target: target).write(to: &writer)
        writer.uint32(visit)
        writer.ring(ring)
        writer.uint32(0)
        writer.uint32(UInt32(writtenCount))
        writer.uint32(UInt32(members.count))
        writer.nodes(members)
        for entry in entries {
            writer.ring(entry.oldRing)
            writer.sequence(entry.allReceivedUpTo)
            writer.sequence(entry.highestDelivered)
            writer.uint32(entry.hasReceivedAll ? 1 : 0)
        }
        return writer.bytes
    }
}

extension CommitToken {
    /// Writes this node's entry into the commit token: the ID of its old ring (`installed`), and how far it has received and
    /// delivered that ring's messages.
    ///
    /// It also clears `hasReceivedAll` for each member of the same old ring that has received fewer messages than
    /// another, so that the recovery phase retransmits them.
    mutating func writeEntry(for installed: MessageLog) {
        let index = writtenCount
        guard index < entries.count else { return }
        entries[index] = Entry(
            oldRing: installed.ring, allReceivedUpTo: installed.allReceivedUpTo,
            highestDelivered: installed.highestDelivered, hasReceivedAll: !installed.hasGap)
        let sameRing = (0...index).filter { entries[$0].oldRing == installed.ring }
        let highest = sameRing.map { entries[$0].allReceivedUpTo }.max() ?? installed.allReceivedUpTo
        for each in sameRing where entries[each].allReceivedUpTo < highest {
            entries[each].hasReceivedAll = false
        }
        writtenCount = index + 1
    }
}
