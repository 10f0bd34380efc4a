/// The timers of the ring protocol. Arming a timer again replaces its deadline.
package enum RingTimer: UInt8, Sendable, CaseIterable {
    /// The token did not return in time.
    case tokenLoss
    /// The token must be retransmitted, because there is no sign that the next member received it.
    case tokenRetransmit
    /// The representative of an idle ring must forward the token that it has been holding.
    case tokenHold
    /// The join message must be repeated.
    case join
    /// The nodes did not reach consensus in time.
    case consensus
    /// The ring must be announced, so that other rings can merge with it.
    case mergeDetect
    /// Marks members as failed if they have still not answered this node's join messages. It fires before the consensus
    /// timeout.
    case silence
    /// The token is late enough to log a warning.
    case tokenWarning
    /// The token should have returned by now, so the next member must be probed.
    case tokenOverdue

    /// The timers that apply only while there is a ring, and are therefore cleared when the gather phase begins.
    static let needingRing: [RingTimer] = [
        .tokenLoss, .tokenRetransmit, .tokenHold, .mergeDetect, .tokenWarning, .tokenOverdue,
    ]

    /// Whether this timer can cause other nodes to be marked as failed. If such a timer fires very late because the
    /// process was paused, the packets that arrived in the meantime must be read first.
    var declaresFailure: Bool {
        switch self {
        case .tokenLoss, .consensus, .silence: true
        case .tokenRetransmit, .tokenHold, .join, .mergeDetect, .tokenWarning, .tokenOverdue: false
        }
    }
}
