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
