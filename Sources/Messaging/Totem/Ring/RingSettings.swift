package import ClusterTypes

/// The settings that a node needs to join a ring.
package struct RingSettings: Sendable, Equatable {
    package var node: NodeID
    /// The configured nodes other than this one. May be empty.
    package var peers: [NodeID]
    package var timeouts: TotemTimeouts
    /// The ring sequence number that this node stored last, or one of `newNodeSequences` if it has stored none.
    package var storedRingSequence: UInt64
    /// Whether the transport reports `reachabilityChanged`. If true, each peer counts as unreachable until the
    /// transport reports it. If false, peers always count as reachable, and failures are detected only by timeouts.
    package var reportsReachability: Bool
    /// The maximum number of messages that all nodes together send in one token rotation. `window_size`, default 50.
    package var windowSize: Int
    /// The maximum number of messages that one node sends in one token visit. `max_messages`, default 17.
    package var messagesPerToken: Int
    /// The number of token visits without progress after which a node is considered unable to receive.
    /// `fail_recv_const`, default 2500.
    package var failToReceiveLimit: Int
    /// The number of rotations without a new message after which the representative holds the token.
    /// `seqno_unchanged_const`, default 30.
    package var idleRotationsBeforeHold: Int
    /// The number of token visits for which a message may be missing before its retransmission is requested.
    /// `miss_count_const`, default 5.
    package var missCountLimit: Int
    /// Whether the representative never holds a token with retransmission requests. `cancel_token_hold_on_retransmit`,
    /// default no.
    package var cancelsHoldOnRetransmit = false
    /// The maximum packet size in bytes, including the message header: 1000 to 65535. Kronosnet treats a packet of
    /// 65536 bytes as truncated.
    package var packetSizeLimit: Int
    /// The sequence number before the first message of a ring. 0 except in tests of the wrap-around; all nodes must agree.
    package var firstSequence: UInt32

    /// The range from which a node without a stored ring sequence number picks a random one. With a fixed number, a
    /// node with a new disk would reuse the ID of its very first ring, and a member that was suspended in the meantime
    /// would confuse the two rings.
    package static let newNodeSequences = 0..<RingSequenceGenerator.startCount
    /// The range of stored ring sequence numbers that other nodes accept. No cluster forms enough rings to exceed it.
    package static let plausibleSequences = 1..<WireLimits.ringSequenceBlock

    package init(
        node: NodeID, peers: [NodeID], timeouts: TotemTimeouts = .derived(), storedRingSequence: UInt64 = 0,
        reportsReachability: Bool = true, windowSize: Int = 50, messagesPerToken: Int = 17,
        failToReceiveLimit: Int = 2500, idleRotationsBeforeHold: Int = 30, missCountLimit: Int = 5,
        packetSizeLimit: Int = 65535, firstSequence: UInt32 = 0
    ) {
        self.node = node
        self.peers = peers
        self.timeouts = timeouts
        self.storedRingSequence = storedRingSequence
        self.reportsReachability = reportsReachability
        self.windowSize = windowSize
        self.messagesPerToken = messagesPerToken
        self.failToReceiveLimit = failToReceiveLimit
        self.idleRotationsBeforeHold = idleRotationsBeforeHold
        self.missCountLimit = missCountLimit
        self.packetSizeLimit = packetSizeLimit
        self.firstSequence = firstSequence
    }

    /// Copies the settings that can change at run time: the peers, the timeouts and the flow control limits.
    mutating func adopt(_ changed: RingSettings) {
        peers = changed.peers
        timeouts = changed.timeouts
        windowSize = changed.windowSize
        messagesPerToken = changed.messagesPerToken
        failToReceiveLimit = changed.failToReceiveLimit
        idleRotationsBeforeHold = changed.idleRotationsBeforeHold
        missCountLimit = changed.missCountLimit
    }
}
