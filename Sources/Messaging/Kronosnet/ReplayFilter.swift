internal import ClusterTypes

/// Distinguishes a node's current data packets from recorded ones that an attacker replays.
///
/// knet sequence numbers cannot do this, because they have 16 bits and restart at 1 whenever the daemon starts.
/// Lockstep adds a 16-bit lap counter, which starts at a random value and is incremented whenever the sequence number
/// wraps. A node includes its lap in every pong. A pong cannot be replayed, because it must echo the timestamp of a
/// ping that is still unanswered. libknet sends no lap, so its packets are not filtered.
struct ReplayFilter {
    /// How far the lap counter in a data packet may be ahead of the one in the peer's last pong. A busy peer's sequence
    /// numbers can wrap between pongs.
    private static let lapsAhead: UInt16 = 3
    /// The number of unanswered pings remembered per peer. The lap counter in a pong for an older ping is ignored.
    private static let pingLimit = 32
    /// The minimum time between the extra pings that are sent when a data packet has an unexpected lap counter.
    private static let extraPingInterval: Duration = .milliseconds(20)

    /// The peer's lap counter (which counts wraps of its sequence number) from its last pong; `nil` if it has not sent
    /// one.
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

    /// Takes the peer's lap counter from a pong, if that pong answers an outstanding ping.
    ///
    /// - Returns: whether the counter shows that the peer has restarted.
    mutating func answered(pingSentAt moment: Instant, lap stated: UInt16?) -> Bool {
        guard let index = unansweredPings.firstIndex(of: moment) else { return false }
        unansweredPings.removeFirst(index + 1)
        defer { lap = stated }
        return lap != nil && !(stated.map(admits(lap:)) ?? false)
    }

    /// Returns whether to send an extra ping to a node that may have restarted.
    mutating func shouldSendExtraPing(at now: Instant) -> Bool {
        guard nextExtraPing ?? now <= now else { return false }
        // Limit extra pings, so that they do not evict pings whose pongs are still in flight.
        guard unansweredPings.count < Self.pingLimit / 2 else { return false }
        nextExtraPing = now + Self.extraPingInterval
        return true
    }
}

/// Hashes of the first bytes of recent packets. With them, a packet counts as a duplicate only if both its sequence
/// number and its content match an earlier one.
///
/// Otherwise, a replayed packet that gets past the ``ReplayFilter`` would block the real packet that later has the same
/// number.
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
