internal import Basics

/// The effective timeouts of the ring protocol. All nodes of a ring should use the same values.
///
/// - Source: corosync.conf(5), totem section. Derived values are calculated as in Corosync 3.
package struct TotemTimeouts: Sendable, Equatable {
    /// How long a node waits for the token before declaring it lost. A lower value detects failures sooner when there is
    /// no evidence, but tolerates less scheduling delay.
    package var token: Duration
    /// How long a node waits for a sign that a forwarded token has arrived before retransmitting it.
    package var tokenRetransmit: Duration
    /// How long the representative may hold the token while the ring is idle (`hold`). ``idleHold`` caps this value.
    package var tokenHold: Duration
    /// How late the token may be before a warning is logged; `nil` disables the warning. `token_warning`, default 75%
    /// of the token timeout.
    package var tokenWarning: Duration?
    /// A shorter token timeout for an operational ring, derived from `heartbeat_failures_allowed` and
    /// `max_network_delay`. Disabled by default.
    package var heartbeat: Duration?
    /// The maximum delay before a join message is sent. `send_join`, default 0.
    package var sendJoin: Duration = .zero
    /// The interval between join messages while a new ring is forming (`join` in corosync.conf; default 50 ms).
    package var join: Duration
    /// How long to wait for a known node to agree before marking it as failed. Default 1.2 × token.
    package var consensus: Duration
    /// How long a member whose links are down may take to return once a new ring is forming. The default is
    /// `consensus`, so a network outage may last as long as with Corosync. Evidence of a failure ends the wait.
    package var unreachableWait: Duration
    /// How long a starting node waits for its links to come up before it forms its first ring.
    package var linkWait: Duration
    /// The interval between merge detection messages. Default 200 ms.
    package var merge: Duration
    /// The interval between checks of whether a network interface is back up. Default 1 s. The value is only reported
    /// in cmap and has no effect, because Kronosnet monitors the links.
    package var downcheck: Duration

    // `RingTiming` sets the following for a ring in which no member runs Corosync.

    /// Whether the token is held for `idleHold` as soon as all members have all messages, and not only after
    /// `seqno_unchanged_const` rotations. Only the representative is then asked to release it.
    var holdsPromptly = false
    var longestIdleHold = Self.usualIdleHold
    static let usualIdleHold: Duration = .milliseconds(60)

    /// How long the representative of an idle ring actually holds the token: `tokenHold`, but at most 60 ms, or up to
    /// 400 ms in a large ring. This time is added to the token timeout of an idle ring, so a longer hold would delay
    /// failure detection.
    package var idleHold: Duration { min(tokenHold, longestIdleHold) }

    /// The time after which the token of an operational ring is considered lost.
    var operationalTokenLoss: Duration { min(token, heartbeat ?? token) }

    package init(
        token: Duration, tokenRetransmit: Duration, tokenHold: Duration, join: Duration, consensus: Duration,
        merge: Duration, downcheck: Duration
    ) {
        self.token = token
        self.tokenRetransmit = tokenRetransmit
        tokenWarning = token * 3 / 4
        self.tokenHold = tokenHold
        self.join = join
        self.consensus = consensus
        unreachableWait = consensus
        linkWait = consensus / 2
        self.merge = merge
        self.downcheck = downcheck
    }

    /// Returns the effective timeouts for a configuration. A `nil` argument means that the option is not set.
    ///
    /// - Parameter token: The effective token timeout, including `token_coefficient` for larger clusters; at least 1
    ///   ms.
    /// - Parameter retransmitsBeforeLoss: `token_retransmits_before_loss_const`; at least 1, default 4.
    package static func derived(
        token: Duration = .milliseconds(1000), retransmitsBeforeLoss: Int = 4, tokenRetransmit: Duration? = nil,
        tokenHold: Duration? = nil, join: Duration? = nil, consensus: Duration? = nil, merge: Duration? = nil,
        downcheck: Duration? = nil
    ) -> TotemTimeouts {
        let tokenMilliseconds = max(1, token.milliseconds)
        let retransmits = Double(max(1, min(retransmitsBeforeLoss, 1000)))
        let retransmit =
            tokenRetransmit?.milliseconds ?? Int64(Double(tokenMilliseconds) / (retransmits + 0.2))
        let hold = tokenHold?.milliseconds ?? Int64(Double(retransmit) * 0.8 - 10)
        let effectiveRetransmit = Duration.milliseconds(max(1, retransmit))
        let effectiveHold = Duration.milliseconds(max(1, hold))
        return TotemTimeouts(
            token: .milliseconds(tokenMilliseconds), tokenRetransmit: effectiveRetransmit, tokenHold: effectiveHold,
            join: join ?? .milliseconds(50),
            consensus: consensus ?? .milliseconds(tokenMilliseconds + tokenMilliseconds / 5),
            merge: merge ?? .milliseconds(200), downcheck: downcheck ?? .milliseconds(1000))
    }
}
