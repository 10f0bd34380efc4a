/// The timers of the ring protocol. Arming a timer again replaces its deadline.
package enum RingTimer: UInt8, Sendable, CaseIterable {
    /// The token did not return in time.
    case tokenLoss
    /// There is no sign that the forwarded token has arrived.
    case tokenRetransmit
    /// The hold time is over: the representative releases the token, or its predecessor resends it.
    case tokenHold
    /// The join message must be repeated.
    case join
    /// The nodes did not reach consensus in time.
    case consensus
    /// The ring must be announced, so that other rings can merge with it.
    case mergeDetect
    /// The members that are still silent during the gather phase are considered dead.
    case silence
    /// The token is late enough to log a warning.
    case tokenWarning

    /// The timers that are cleared when the gather phase begins.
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
