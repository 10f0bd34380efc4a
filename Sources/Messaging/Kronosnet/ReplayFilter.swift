internal import Basics

/// Distinguishes a node's current data packets from recorded ones that an attacker replays.
///
/// knet sequence numbers cannot do this, because they have 16 bits and restart at 1 whenever the daemon starts.
/// Lockstep adds a 16-bit lap counter, which starts at a random value and is incremented whenever the sequence number
/// wraps. A node includes its lap in every pong. A pong cannot be replayed, because it must echo the timestamp of a
/// ping that is still unanswered. libknet sends no lap, so its packets are not filtered.
struct ReplayFilter {
    /// The tolerance for the anti-replay counter (lap), which a peer increments whenever its sequence number wraps. A
    /// data packet is accepted if its lap is at most this far ahead of the lap in the peer's last pong. A busy peer can
    /// wrap between two pongs.
    private static let lapsAhead: UInt16 = 3
    /// The number of unanswered pings remembered per peer. A pong for an older ping is not trusted to update the peer's
    /// anti-replay counter (`lap`).
    private static let pingLimit = 32
    /// The minimum time between extra pings. An extra ping fetches the peer's current anti-replay counter (`lap`) after
    /// a data packet arrived with an unexpected one.
    private static let extraPingInterval: Duration = .milliseconds(20)

    /// The peer's anti-replay counter, as stated in its last pong. The peer increments it whenever its sequence number
    /// wraps. It is `nil` if the peer has not sent a counter.
    private(set) var lap: UInt16?
    /// The send times of the unanswered pings, oldest first.
    private var unansweredPings: [Instant] = []
    private var nextExtraPing: Instant?

    func admits(lap other: UInt16) -> Bool { lap.map { other &- $0 <= Self.lapsAhead } ?? true }

    mutating func pinged(at now: Instant) {
        guard unansweredPings.last != now else { return }
        if unansweredPings.count == Self.pingLimit { unansweredPings.removeFirst() }
        unansweredPings.append(now)
    }

    /// Returns whether a ping that was sent at `moment` is unanswered, so that a pong for it cannot be a replay.
    func awaits(pingSentAt moment: Instant) -> Bool { unansweredPings.contains(moment) }

    /// Records a pong and adopts the anti-replay counter (`lap`) that the peer stated in it. The pong is ignored unless
    /// it answers an outstanding ping.
    ///
    /// - Returns: whether the counter shows that the peer has restarted.
    mutating func answered(pingSentAt moment: Instant, lap stated: UInt16?) -> Bool {
        guard let index = unansweredPings.firstIndex(of: moment) else { return false }
        unansweredPings.removeFirst(index + 1)
        defer { lap = stated }
        return lap != nil && !(stated.map(admits(lap:)) ?? false)
    }

    /// Returns whether an extra ping may be sent now, to find out whether the peer has restarted. Extra pings are
    /// rate-limited, and a result of true counts toward that limit.
    mutating func shouldSendExtraPing(at now: Instant) -> Bool {
        guard nextExtraPing ?? now <= now else { return false }
        // Limit extra pings, so that they do not evict pings whose pongs are still in flight.
        guard unansweredPings.count < Self.pingLimit / 2 else { return false }
        nextExtraPing = now + Self.extraPingInterval
        return true
    }
}

/// Hashes of the first bytes of recently received packets, for duplicate detection. A packet counts as a duplicate only
/// if both its sequence number and its hash match an earlier packet.
///
/// Without the hash, a replayed packet that gets past the ``ReplayFilter`` would block a later, real packet with the
/// same sequence number.
struct PacketFingerprints {
    /// The number of bytes hashed per packet. They cover the Totem headers, including the ring ID and the message or
    /// token sequence number.
    private static let prefixLength = 64

    private var prints = [UInt32](repeating: 0, count: SequenceWindow.length)

    /// Records the hash of a complete packet or its first fragment.
    ///
    /// - Returns: whether the previous packet with this number had different content.
    mutating func replace(_ number: UInt16, with content: UnsafeRawBufferPointer) -> Bool {
        let multiplier: UInt64 = 0x9E37_79B9_7F4A_7C15
        let end = min(content.count, Self.prefixLength)
        var (hash, offset) = (UInt64(content.count) << 16 | UInt64(number), 0)
        while offset < end {
            let isWord = offset + 8 <= end
            let part = isWord ? content.loadUnaligned(fromByteOffset: offset, as: UInt64.self) : UInt64(content[offset])
            hash = (hash &* multiplier ^ part) &* multiplier
            hash ^= hash >> 32
            offset += isWord ? 8 : 1
        }
        let (slot, print) = (Int(number) % SequenceWindow.length, UInt32(truncatingIfNeeded: hash))
        defer { prints[slot] = print }
        return prints[slot] != print
    }
}
