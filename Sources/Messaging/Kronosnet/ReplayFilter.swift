internal import ClusterTypes

/// Tells the data packets that a node sends now from recorded ones that an attacker sends again in its name.
///
/// Kronosnet's numbers have 16 bits and start at 1 with every run of a daemon, so they cannot tell. Lockstep adds 16 bits, the
/// lap, which starts at a random value and grows whenever the numbers wrap. A node states its lap in every pong. A pong cannot be
/// replayed, because it must echo the time of a ping that is still unanswered. Libknet states no lap and is not filtered.
struct ReplayFilter {
    /// A busy node may be so many laps ahead of its last pong.
    private static let lapsAhead: UInt16 = 3
    /// Pings to one node that are remembered; the answer to an older one says nothing about the lap.
    private static let pingLimit = 32
    /// The least time between pings that are sent because a packet did not fit.
    private static let questionInterval: Duration = .milliseconds(20)

    /// `nil` until the node has stated one.
    private(set) var lap: UInt16?
    /// Ascending.
    private var unansweredPings: [Instant] = []
    private var nextQuestion: Instant?

    func admits(lap other: UInt16) -> Bool { lap.map { other &- $0 <= Self.lapsAhead } ?? true }

    mutating func pinged(at now: Instant) {
        guard unansweredPings.last != now else { return }
        if unansweredPings.count == Self.pingLimit { unansweredPings.removeFirst() }
        unansweredPings.append(now)
    }

    /// Takes a pong.
    ///
    /// - Returns: whether it shows that the node has restarted.
    mutating func answered(pingSentAt moment: Instant, lap stated: UInt16?) -> Bool {
        guard let index = unansweredPings.firstIndex(of: moment) else { return false }
        unansweredPings.removeFirst(index + 1)
        defer { lap = stated }
        return lap != nil && !(stated.map(admits(lap:)) ?? false)
    }

    /// The node may have restarted: whether to ping it out of turn.
    mutating func shouldAsk(at now: Instant) -> Bool {
        guard nextQuestion ?? now <= now else { return false }
        // Not so often that the pings whose answers are on their way are forgotten.
        guard unansweredPings.count < Self.pingLimit / 2 else { return false }
        nextQuestion = now + Self.questionInterval
        return true
    }
}

/// What the packets with the latest numbers began with, so that a packet is a duplicate only if its content is the same too.
///
/// Otherwise a replayed packet that no ``ReplayFilter`` stops would shut out the real packet that later has its number.
struct PacketFingerprints {
    /// Covers Totem's headers, with the ring and the number of the message or token.
    private static let prefixLength = 64

    private var prints = [UInt32](repeating: 0, count: SequenceWindow.length)

    /// Remembers a whole packet, or its first fragment.
    ///
    /// - Returns: whether the last packet with that number was another one.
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
