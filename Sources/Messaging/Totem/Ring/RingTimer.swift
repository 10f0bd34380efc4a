/// The timers of the ring protocol. Arming a timer again replaces its deadline.
package enum RingTimer: UInt8, Sendable, CaseIterable {
    /// The token did not return in time.
    case tokenLoss
    /// The token must be retransmitted, because there is no sign that the next member received it.
    case tokenRetransmit
    /// The representative must release the idle token that it holds. On the member before the representative, the token
    /// is overdue and must be resent.
    case tokenHold
    /// The join message must be repeated.
    case join
    /// The nodes did not reach consensus in time.
    case consensus
    /// The ring must be announced, so that other rings can merge with it.
    case mergeDetect
    /// The members that have still not answered during the gather phase must be marked as failed.
    case silence
    /// The token is late enough to log a warning.
    case tokenWarning

    /// The timers that apply only while there is a ring, and are therefore cleared when the gather phase begins.
    static let needingRing: [RingTimer] = [
        .tokenLoss, .tokenRetransmit, .tokenHold, .mergeDetect, .tokenWarning,
    ]

    /// Whether the timer declares other nodes failed, so that pending packets must be read before it is handled.
    var declaresFailure: Bool {
        switch self {
        case .tokenLoss, .consensus, .silence: true
        case .tokenRetransmit, .tokenHold, .join, .mergeDetect, .tokenWarning: false
        }
    }
}
