internal import Basics

/// The `totem` section of corosync.conf(5). The defaults are those of Corosync 3.1.7 unless noted.
package struct TotemSettings: Sendable, Equatable {
    /// The cluster's name (`cluster_name`); `nil` if it is not set.
    package var clusterName: String?
    package var configVersion: UInt64 = 0
    package var transport = Transport.knet
    /// The multicast or broadcast address that `transport: udp` uses to reach all nodes; `nil` with any other
    /// transport.
    package var multicastAddress: MulticastAddress?
    /// `clear_node_high_bit`: whether to clear the top bit of node IDs derived from IPv4 addresses.
    package var clearsHighBit = false
    package var addressFamily = AddressFamily.preferIPv6
    package var linkMode = LinkMode.passive
    package var crypto = CryptoSettings()

    /// The base token timeout, which applies as is to a cluster of up to two nodes; `nil` for the default of 3000 ms.
    package var token: Duration?
    /// The time added to the token timeout for each node beyond the second. Default 650 ms.
    package var tokenCoefficient: Duration = .milliseconds(650)
    /// The percentage of the token timeout after which a late token is logged; 0 disables the warning. Default 75.
    package var tokenWarningPercent = 75
    /// The time after which a token is retransmitted; derived from `token` if `nil`.
    package var tokenRetransmit: Duration?
    /// How long an idle ring delays the token on each rotation. The ring's representative (the node with the lowest ID)
    /// holds it for this long. If `nil`, the time is derived from `tokenRetransmit`.
    package var hold: Duration?
    /// The number of token retransmissions before the token is considered lost. Default 4.
    package var tokenRetransmitsBeforeLoss = 4
    /// The time between join messages. Default 50 ms.
    package var join: Duration = .milliseconds(50)
    /// The maximum random delay before sending a join message. Default 0 ms.
    package var sendJoin: Duration = .zero
    /// How long to wait for the nodes to agree on a new membership before starting another round. If `nil`, it is 1.2 ×
    /// the effective token timeout.
    package var consensus: Duration?
    /// The time between merge detection messages, which discover other rings. Default 200 ms.
    package var merge: Duration = .milliseconds(200)
    /// Time between checks of a failed network interface. Default 1000 ms.
    package var downcheck: Duration = .milliseconds(1000)
    /// `fail_recv_const`: a new ring is formed if a node still lacks an expected message after this many token
    /// rotations. Default 2500.
    package var failReceiveCount = 2500
    /// `seqno_unchanged_const`: the ring counts as idle after this many token rotations without a new message. The
    /// token is then slowed down (see `hold`). Default 30.
    package var sequenceUnchangedCount = 30
    /// The number of heartbeats that may be missed before a node is considered failed. The default of 0 disables
    /// heartbeat failure detection.
    package var heartbeatFailuresAllowed = 0
    /// The longest time that a packet is expected to take between nodes, which is added to the heartbeat timeout.
    /// Default 50 ms.
    package var maxNetworkDelay: Duration = .milliseconds(50)
    /// The maximum number of messages that all nodes together may send in one token rotation. Default 50.
    package var windowSize = 50
    /// The maximum number of messages that one node may send each time it has the token. Default 17.
    package var maxMessages = 17
    /// `miss_count_const`: a node requests retransmission of a message once it has been missing for this many token
    /// rotations. Default 5.
    package var missCount = 5
    package var cancelsTokenHoldOnRetransmit = false
    /// The maximum Totem packet size, in bytes; the transport's maximum if `nil`.
    package var netMTU: Int?
    /// Whether to drop packets from addresses that are not in the nodelist. Default yes.
    package var blocksUnlistedAddresses = true
    /// The time between path MTU discoveries. Default 30 s.
    package var pathMTUInterval: Duration = .seconds(30)
    /// A fixed MTU for knet, in bytes. The default of 0 enables path MTU discovery.
    package var knetMTU = 0
    /// Differentiated services code point of the packets, 0 to 63. Default 0.
    package var dscp = 0
    package var compression: CompressionSettings?
    /// The links that have an `interface` section, sorted by link number.
    package var links: [LinkSettings] = []

    package init() {}

    /// The network transport.
    package enum Transport: String, Sendable, CaseIterable {
        /// Kronosnet, which supports multiple links, encryption and early detection of failed nodes.
        case knet
        /// Plain UDP unicast to each node.
        case udpu
        /// Plain UDP multicast or broadcast.
        case udp
    }

    package enum AddressFamily: String, Sendable, CaseIterable {
        case ipv4, ipv6
        case preferIPv4 = "ipv4-6"
        case preferIPv6 = "ipv6-4"
    }

    /// How traffic is distributed over multiple links.
    package enum LinkMode: String, Sendable, CaseIterable {
        /// Packets use the connected link with the highest priority.
        case passive
        /// Every packet is sent over all links.
        case active
        /// Packets use each link in turn.
        case roundRobin = "rr"
    }

    /// The compression libraries that kronosnet can use.
    package enum CompressionModel: String, Sendable, CaseIterable {
        case none, zlib, lz4, lz4hc, lzo2, lzma, bzip2, zstd
    }

    package struct CompressionSettings: Sendable, Equatable {
        /// A compression library of kronosnet, such as `zlib`.
        package var model: String
        package var threshold: Int
        package var level: Int

        package init(model: String, threshold: Int, level: Int) {
            self.model = model
            self.threshold = threshold
            self.level = level
        }
    }
}

/// The timeouts derived from the settings and the number of nodes.
extension TotemSettings {
    /// Returns the token timeout for `nodeCount` nodes: `token`, plus `tokenCoefficient` for each node beyond the
    /// second.
    package func effectiveToken(nodeCount: Int) -> Duration {
        (token ?? .milliseconds(3000)) + tokenExtension(nodeCount: nodeCount)
    }

    /// Returns the time from which the token retransmit timeout and the link timers are derived.
    ///
    /// This is the effective token timeout if `token` is set. The default token timeout is long so that nodes survive
    /// pauses, which is no reason to recover slowly from a lost packet or link. These timers then assume 1000 ms.
    package func timerBase(nodeCount: Int) -> Duration {
        (token ?? .milliseconds(1000)) + tokenExtension(nodeCount: nodeCount)
    }

    private func tokenExtension(nodeCount: Int) -> Duration {
        tokenCoefficient * max(0, min(nodeCount, ConfiguredNode.countLimit) - 2)
    }

    /// Returns the consensus timeout: `consensus` if it is set, or else 1.2 × the effective token timeout.
    package func effectiveConsensus(nodeCount: Int) -> Duration {
        consensus ?? .milliseconds(effectiveToken(nodeCount: nodeCount).milliseconds * 12 / 10)
    }

    /// Returns the token retransmit timeout: `tokenRetransmit` if it is set, or else `timerBase` ÷
    /// (`tokenRetransmitsBeforeLoss` + 0.2).
    package func effectiveTokenRetransmit(nodeCount: Int) -> Duration {
        let divisor = Int64(tokenRetransmitsBeforeLoss) * 10 + 2
        // The shorter base must not turn a valid Corosync configuration into one with too short an interval.
        let floor = min(effectiveToken(nodeCount: nodeCount).milliseconds * 10 / divisor, 30)
        return tokenRetransmit ?? .milliseconds(max(timerBase(nodeCount: nodeCount).milliseconds * 10 / divisor, floor))
    }

    /// Returns the token hold time: `hold` if it is set, or else 0.8 × the retransmit timeout, minus 10 ms.
    package func effectiveHold(nodeCount: Int) -> Duration {
        hold ?? .milliseconds(max(1, effectiveTokenRetransmit(nodeCount: nodeCount).milliseconds * 8 / 10 - 10))
    }
}
