internal import ClusterTypes

/// The state of the recovery phase, in which a new ring exchanges the messages of old rings before it is installed.
///
/// - Source: Amir et al. 1995, section 6. The counters are those of Corosync 3, because its nodes must install the ring
///   at the same point as Lockstep's.
struct Recovery: Sendable, Equatable {
    /// The messages of the new ring, which encapsulate those of the old rings.
    var log: MessageLog
    /// The members that were in this node's old ring.
    let transitional: NodeSet
    /// The highest message that any member delivered in the old ring. Safe messages up to this one can be delivered.
    let deliveredSomewhere: SequenceNumber
    /// The old messages that this node has to retransmit.
    var queue = FrameQueue()
    /// Whether this node, as the representative, has sent the first token.
    private var hasOriginated = false

    private var raisedFlag = false
    private var quietVisitCount = 0
    private var installSequence: SequenceNumber
    private var completeVisitCount = 0

    init(log: MessageLog, transitional: NodeSet, deliveredSomewhere: SequenceNumber) {
        self.log = log
        self.transitional = transitional
        self.deliveredSomewhere = deliveredSomewhere
        installSequence = log.highestReceived
    }

    /// Returns the retransmission flag for the ring's first token; `nil` if that token has already been sent.
    mutating func originate() -> Bool? {
        if hasOriginated { return nil }
        hasOriginated = true
        raisedFlag = !queue.isEmpty
        return raisedFlag
    }

    /// Handles a token visit. Returns true once all members agree that no old messages are left, so that the ring can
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
