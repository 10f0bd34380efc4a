internal import Basics

/// The messages of one ring on one node, with the progress of their reception and delivery.
///
/// - Source: Amir et al. 1995, section 4: `my_aru`, `my_high_seq_received`, `my_high_delivered`.
struct MessageLog: Sendable, Equatable {
    let ring: RingID
    /// The members of `ring`; empty until this node joins its first ring.
    let members: NodeSet
    private(set) var window: ReceiveWindow
    private(set) var allReceivedUpTo: SequenceNumber
    private(set) var highestReceived: SequenceNumber
    private(set) var highestDelivered: SequenceNumber

    init(ring: RingID, members: NodeSet, first: SequenceNumber) {
        self.ring = ring
        self.members = members
        window = ReceiveWindow(after: first)
        allReceivedUpTo = first
        highestReceived = first
        highestDelivered = first
    }

    var hasGap: Bool { allReceivedUpTo != highestReceived }

    /// Stores a packet. Returns false if it is a duplicate or is outside the window.
    @discardableResult
    mutating func insert(_ packet: [UInt8], at sequence: SequenceNumber) -> Bool {
        guard window.insert(packet, at: sequence) else { return false }
        if highestReceived < sequence { highestReceived = sequence }
        while window.contains(allReceivedUpTo.next) { allReceivedUpTo = allReceivedUpTo.next }
        invariant(
            allReceivedUpTo <= highestReceived,
            "all messages up to \(allReceivedUpTo) count as received, but the highest is \(highestReceived)")
        return true
    }

    /// Discards the stored messages up to and including `sequence`, which all members must have received. Messages that
    /// this node has not delivered yet are kept.
    mutating func release(upTo sequence: SequenceNumber) {
        window.release(upTo: min(sequence, min(highestDelivered, allReceivedUpTo)))
        invariant(
            window.base <= highestDelivered,
            "messages up to \(window.base) were discarded, but only delivered up to \(highestDelivered)")
        invariant(
            window.base <= allReceivedUpTo,
            "the window starts at \(window.base), beyond the gap after \(allReceivedUpTo)")
    }

    mutating func countMiss(_ sequence: SequenceNumber) -> Int { window.countMiss(sequence) }

    /// Returns the header and the packet of the next message in sequence, and marks that message as delivered. Returns
    /// `nil` if the message has not arrived or may not be delivered yet.
    ///
    /// - Parameter safeUpTo: The sequence number up to which all members are known to have every message. A message
    ///   with the `safe` guarantee is not delivered beyond this number.
    mutating func nextDeliverable(safeUpTo: SequenceNumber) -> (RingMessage, [UInt8])? {
        let next = highestDelivered.next
        guard next <= highestReceived, let packet = window.packet(next) else { return nil }
        guard let message = try? RingMessage(packet: packet) else {
            invariant(false, "stored message \(next) cannot be decoded")
            return nil
        }
        invariant(message.sequence == next, "message \(message.sequence) was stored as number \(next)")
        invariant(message.ring == ring, "the log of ring \(ring) has a message of ring \(message.ring)")
        if message.guarantee == .safe, safeUpTo < next { return nil }
        highestDelivered = next
        return (message, packet)
    }

    /// Returns the next message to deliver, skipping any that are missing. It is used for the last messages of a ring
    /// that has ended.
    mutating func nextRemaining() -> (RingMessage, [UInt8])? {
        while highestDelivered < highestReceived {
            if let next = nextDeliverable(safeUpTo: highestReceived) { return next }
            highestDelivered = highestDelivered.next
        }
        return nil
    }
}
