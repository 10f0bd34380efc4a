package import Basics

/// The settings that a node needs to join a ring.
package struct RingSettings: Sendable, Equatable {
    package var node: NodeID
    /// The configured nodes other than this one. May be empty.
    package var peers: [NodeID]
    package var timeouts: TotemTimeouts
    /// The ring sequence number that this node last stored on disk. If it has never stored one, pass a random number
    /// from `newNodeSequences`.
    package var storedRingSequence: UInt64
    /// Whether the transport reports `reachabilityChanged`. If true, each peer counts as unreachable until the
    /// transport reports it. If false, peers always count as reachable, and failures are detected only by timeouts.
    package var reportsReachability: Bool
    /// The maximum number of messages that all nodes together send in one token rotation. `window_size`, default 50.
    package var windowSize: Int
    /// The maximum number of messages that one node sends each time that it has the token (`max_messages` in
    /// corosync.conf; default 17).
    package var messagesPerToken: Int
    /// How many times in a row the token may arrive while this node is still missing the same message, before this node
    /// considers itself unable to receive (`fail_recv_const` in corosync.conf; default 2500).
    package var failToReceiveLimit: Int
    /// The number of token rotations without a new message after which the ring's representative holds the token
    /// instead of forwarding it at once (`seqno_unchanged_const` in corosync.conf; default 30).
    package var idleRotationsBeforeHold: Int
    /// How many times the token must arrive while a message is missing before this node requests its retransmission
    /// (`miss_count_const` in corosync.conf; default 5).
    package var missCountLimit: Int
    /// Whether the ring counts as busy while the token carries retransmission requests, so that the representative does
    /// not hold the token (`cancel_token_hold_on_retransmit` in corosync.conf; default no).
    package var cancelsHoldOnRetransmit = false
    /// The maximum packet size in bytes, including the message header: 1000 to 65535. Kronosnet treats a packet of
    /// 65536 bytes as truncated.
    package var packetSizeLimit: Int
    /// The sequence number that precedes the first message of each ring. All nodes must use the same value. It is 0,
    /// except in tests of sequence number wrap-around.
    package var firstSequence: UInt32

    /// The range from which a node picks a random ring sequence number if it has none on disk.
    ///
    /// With a fixed starting number, a node whose disk was replaced would reuse the ID of its very first ring. A member
    /// that had been suspended since that first ring would then confuse the two rings.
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
