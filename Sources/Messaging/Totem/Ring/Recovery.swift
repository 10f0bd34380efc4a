internal import Basics

/// The state of the recovery phase, in which a new ring exchanges the messages of old rings before it is installed.
///
/// - Source: Amir et al. 1995, section 6. The counters are those of Corosync 3, because its nodes must install the ring
///   at the same point as Lockstep's.
struct Recovery: Sendable, Equatable {
    /// The messages sent in the new ring. During recovery, each one wraps a retransmitted message of an old ring.
    var log: MessageLog
    /// The members of the new ring that were also in this node's old ring.
    let transitional: NodeSet
    /// The highest sequence number that any member delivered in the old ring. Messages with the `safe` guarantee can be
    /// delivered up to this number.
    let highestDeliveredByAny: SequenceNumber
    /// The messages of the old ring that this node has to retransmit.
    var queue = FrameQueue()
    /// Whether this node, as the representative, has sent the first token.
    private var hasOriginated = false

    private var raisedFlag = false
    private var quietVisitCount = 0
    private var installSequence: SequenceNumber
    private var completeVisitCount = 0

    init(log: MessageLog, transitional: NodeSet, highestDeliveredByAny: SequenceNumber) {
        self.log = log
        self.transitional = transitional
        self.highestDeliveredByAny = highestDeliveredByAny
        installSequence = log.highestReceived
    }

    /// Prepares the ring's representative to send the first token of the new ring.
    ///
    /// - Returns: the value for that token's `isRetransmitting` flag, which is true if this node has messages of its
    ///   old ring to retransmit. The result is `nil` if the first token was already sent.
    mutating func originate() -> Bool? {
        if hasOriginated { return nil }
        hasOriginated = true
        raisedFlag = !queue.isEmpty
        return raisedFlag
    }

    /// Updates the recovery state and the token's `isRetransmitting` flag when the token arrives. Returns true once no
    /// member has any messages of an old ring left to retransmit and all have received them, so that the new ring can
    /// be installed.
    mutating func visit(_ token: inout Token) -> Bool {
        if !queue.isEmpty {
            if !token.isRetransmitting {
                token.isRetransmitting = true
                raisedFlag = true
            }
        } else if token.isRetransmitting && raisedFlag {
            token.isRetransmitting = false
            raisedFlag = false
        }
        quietVisitCount = token.isRetransmitting ? 0 : quietVisitCount + 1
        if quietVisitCount == 2 { installSequence = token.sequence }
        let isComplete = quietVisitCount >= 3 && installSequence <= token.allReceivedUpTo
        completeVisitCount = isComplete ? completeVisitCount + 1 : 0
        return completeVisitCount == 2
    }
}

// The messages of the old ring.
extension Recovery {
    /// Begins the recovery of the ring that `commit` describes.
    ///
    /// - Parameters:
    ///   - installed: the log of the ring that `node`, which is this node, comes from.
    ///   - first: the sequence number that precedes the first message of each ring.
    init(_ commit: CommitToken, after installed: MessageLog, node: NodeID, first: SequenceNumber) {
        let origins = zip(commit.members, commit.entries).filter { node, entry in
            entry.oldRing == installed.ring && installed.members.contains(node)
        }.map { (node: $0, entry: $1) }
        let delivered = origins.map(\.entry.highestDelivered).filter { installed.window.covers($0) }.max()
        self.init(
            log: MessageLog(ring: commit.ring, members: NodeSet(commit.members), first: first),
            transitional: NodeSet(origins.map(\.node)), highestDeliveredByAny: delivered ?? installed.highestDelivered)
        queueMessages(of: installed, for: origins, node: node)
    }

    /// Queues the messages of the old ring that this node must retransmit because another member is missing them.
    /// `origins` are the members that come from the same old ring.
    ///
    /// Each member has received all messages up to some sequence number (`allReceivedUpTo`). Up to the highest of these
    /// numbers, only one member retransmits: the first one that has that number. Beyond it, every member retransmits
    /// whatever messages it has.
    private mutating func queueMessages(
        of installed: MessageLog, for origins: [(node: NodeID, entry: CommitToken.Entry)], node: NodeID
    ) {
        guard origins.contains(where: { !$0.entry.hasReceivedAll }) else { return }
        let base = installed.window.base
        let plausible = origins.filter { base <= $0.entry.allReceivedUpTo }
        guard let low = plausible.map(\.entry.allReceivedUpTo).min(),
            let high = plausible.map(\.entry.allReceivedUpTo).max()
        else { return }
        let speaker = plausible.first { $0.entry.allReceivedUpTo == high }?.node
        var sequence = low
        while sequence < installed.highestReceived {
            sequence = sequence.next
            guard high < sequence || speaker == node else { continue }
            guard let packet = installed.window.packet(sequence), !RingMessage.isEncapsulated(packet) else { continue }
            var carrier = RingMessage.packet(
                from: node, encapsulation: .encapsulated, guarantee: .agreed, payloadCapacity: packet.count)
            carrier.append(contentsOf: packet)
            queue.append(carrier)
        }
    }

    /// Adds the old ring's messages that were encapsulated in messages of the new ring to the old ring's log.
    func completeOldRing(_ installed: inout MessageLog, first: SequenceNumber) {
        var sequence = first
        while sequence < log.allReceivedUpTo {
            sequence = sequence.next
            guard let packet = log.window.packet(sequence), RingMessage.isEncapsulated(packet),
                let inner = try? RingMessage(packet: packet, at: RingMessage.headerSize),
                inner.ring == installed.ring, !installed.window.contains(inner.sequence)
            else { continue }
            installed.insert(Array(packet[RingMessage.headerSize...]), at: inner.sequence)
        }
    }
}
