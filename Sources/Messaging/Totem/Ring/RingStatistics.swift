package import Basics

/// The Totem counters of one node since it started or since they were last reset.
///
/// - Source: Corosync's `totemsrp_stats_t`, which it exposes as `stats.srp.…`.
package struct RingStatistics: Sendable, Equatable {
    /// The counters for one packet type.
    package struct Packets: Sendable, Equatable {
        package var sent: UInt64 = 0
        package var received: UInt64 = 0
    }

    /// The counters for each packet type, indexed by the raw value of `PacketKind`.
    private var packets = Array(repeating: Packets(), count: 6)

    package var tokens: Packets { self[.token] }
    package var messages: Packets { self[.message] }
    package var mergeDetections: Packets { self[.mergeDetect] }
    package var joins: Packets { self[.join] }
    package var commitTokens: Packets { self[.commitToken] }
    package var holdCancels: Packets { self[.tokenHoldCancel] }

    private subscript(kind: PacketKind) -> Packets { packets[Int(kind.rawValue)] }

    /// The number of retransmitted messages. They also count as sent.
    package var retransmittedMessages: UInt64 = 0
    package var rejectedPackets: UInt64 = 0

    package var gatherings: UInt64 = 0
    package var commits: UInt64 = 0
    package var recoveries: UInt64 = 0
    /// The number of rings installed.
    package var installations: UInt64 = 0
    package var tokensLostInOperation: UInt64 = 0
    package var tokensLostInCommit: UInt64 = 0
    package var tokensLostInRecovery: UInt64 = 0
    package var consensusTimeouts: UInt64 = 0
    /// The number of times that the gather phase was entered since the last ring was installed.
    package var continuousGatherings: UInt32 = 0

    /// When the last token arrived; `nil` before the first one.
    package var lastTokenAt: Instant?
    /// The moving average of the time between tokens, over roughly the last 100 tokens.
    package var meanTokenInterval: Duration { .nanoseconds(meanNanoseconds) }
    /// `meanTokenInterval` in nanoseconds. It is an integer, because dividing a `Duration` would need 128-bit
    /// arithmetic for every token.
    private var meanNanoseconds: Int64 = 0
    private var intervalCount: Int64 = 0

    package init() {}

    /// Whether this node has failed to reach consensus so often that its packets are probably being blocked.
    ///
    /// - Source: Corosync's `MAX_NO_CONT_GATHER`, which is 3.
    package var isCutOff: Bool { continuousGatherings > 3 }

    mutating func entered(_ state: RingProtocol.State) {
        switch state {
        case .gathering:
            gatherings += 1
            continuousGatherings &+= 1
        case .committing: commits += 1
        case .recovering: recoveries += 1
        case .operational:
            installations += 1
            continuousGatherings = 0
        case .idle, .left: break
        }
    }

    mutating func gathered(because reason: GatherReason) {
        switch reason {
        case .tokenLost, .heartbeatMissed, .nodesUnreachable, .failureProved: tokensLostInOperation += 1
        case .tokenLostWhileCommitting: tokensLostInCommit += 1
        case .tokenLostInRecovery: tokensLostInRecovery += 1
        case .consensusTimedOut: consensusTimeouts += 1
        case .started, .failedToReceive, .foreignMessage, .mergeDetected, .joinReceived, .joinReceivedWhileCommitting,
            .joinReceivedInRecovery, .nodeLeft, .nodesSilent, .requested:
            break
        }
    }

    mutating func sent(_ packet: [UInt8]) {
        if let index = Self.index(of: packet) { packets[index].sent &+= 1 }
    }

    mutating func received(_ packet: [UInt8], at now: Instant) {
        guard let index = Self.index(of: packet) else { return }
        packets[index].received &+= 1
        if RingProtocol.isToken(packet) { tokenSeen(at: now) }
    }

    private mutating func tokenSeen(at now: Instant) {
        if let lastTokenAt {
            intervalCount = min(intervalCount + 1, 100)
            let interval = now.nanoseconds - lastTokenAt.nanoseconds
            meanNanoseconds += (interval - meanNanoseconds) / intervalCount
        }
        lastTokenAt = now
    }

    /// Returns the index of a packet's counters; `nil` if its type is unknown.
    private static func index(of packet: [UInt8]) -> Int? {
        guard packet.count > 3 else { return nil }
        return PacketKind(rawValue: packet[3]).map { Int($0.rawValue) }
    }
}
