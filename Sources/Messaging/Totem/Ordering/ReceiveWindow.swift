/// The packets that may still have to be retransmitted, in a ring buffer indexed by sequence number.
///
/// The window covers the `capacity` numbers after `base`. All members have the packets up to `base`, so those have been
/// discarded.
///
/// - Complexity: Amortized O(1), except that `release` is linear in the number of released packets.
struct ReceiveWindow: Sendable, Equatable {
    static let capacity = WireLimits.windowSize

    /// The sequence number of the last packet that was discarded. The window starts after it.
    private(set) var base: SequenceNumber
    /// The sequence number that corresponds to index 0 of the `packets` ring buffer.
    private let origin: SequenceNumber
    /// The stored packets; an empty array marks a missing one. Slots are allocated on demand, because membership
    /// changes create many short-lived rings that carry only a few messages.
    private var packets: [[UInt8]] = []
    private var missCounts: [UInt8] = []

    init(after base: SequenceNumber) {
        self.base = base
        origin = base
    }

    func covers(_ sequence: SequenceNumber) -> Bool {
        let distance = base.distance(to: sequence)
        return distance > 0 && distance <= Self.capacity
    }

    func contains(_ sequence: SequenceNumber) -> Bool {
        covers(sequence) && slot(sequence) < packets.count && !packets[slot(sequence)].isEmpty
    }

    /// Returns the packet with a sequence number; `nil` if it is missing, released or outside the window.
    func packet(_ sequence: SequenceNumber) -> [UInt8]? { contains(sequence) ? packets[slot(sequence)] : nil }

    /// Stores a packet. Returns false if it is a duplicate or is outside the window.
    mutating func insert(_ packet: [UInt8], at sequence: SequenceNumber) -> Bool {
        guard !packet.isEmpty, covers(sequence) else { return false }
        let slot = makeSlot(sequence)
        guard packets[slot].isEmpty else { return false }
        packets[slot] = packet
        missCounts[slot] = 0
        return true
    }

    /// Records that the token has arrived while the packet with this sequence number was still missing. Returns how
    /// many times that has happened for this packet.
    mutating func countMiss(_ sequence: SequenceNumber) -> Int {
        guard covers(sequence) else { return 0 }
        let slot = makeSlot(sequence)
        if missCounts[slot] < .max { missCounts[slot] += 1 }
        return Int(missCounts[slot])
    }

    /// Discards the packets up to and including `sequence`. A number outside the window has no effect.
    mutating func release(upTo sequence: SequenceNumber) {
        guard covers(sequence) else { return }
        while base != sequence {
            base = base.next
            let slot = makeSlot(base)
            packets[slot] = []
            missCounts[slot] = 0
        }
    }

    private func slot(_ sequence: SequenceNumber) -> Int {
        Int(sequence.rawValue &- origin.rawValue) & (Self.capacity - 1)
    }

    private mutating func makeSlot(_ sequence: SequenceNumber) -> Int {
        let slot = slot(sequence)
        while packets.count <= slot {
            packets.append([])
            missCounts.append(0)
        }
        return slot
    }
}
