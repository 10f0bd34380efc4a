/// Generates ring sequence numbers that are never reused, without making ring formation wait for the disk.
///
/// At startup, the daemon stores a number whose low bits differ from those of the previous start. This is the only
/// write that it waits for. All rings that it creates afterwards have the same low bits, so they cannot collide with
/// numbers that an earlier incarnation used but failed to store. The low bits repeat after `startCount` starts, each of
/// which begins `startCount` times `ringsAhead` higher.
///
/// The stored number is also kept ahead of the numbers in use, asynchronously. This lets other nodes recognise a
/// restart immediately.
struct RingSequenceGenerator: Sendable, Equatable {
    static let startCount: UInt64 = 1 << 12
    static let ringsAhead: UInt64 = 16

    /// The last number that was sent to be written to disk. The initial value must be on disk before the node joins any
    /// ring.
    private(set) var stored: UInt64
    /// The highest ring sequence number that this node has seen.
    private(set) var highest: UInt64

    /// Creates the generator for one run of the daemon.
    ///
    /// - Parameter stored: The number that the previous run left on disk; 0 on a new node.
    init(after stored: UInt64) {
        // The number comes from a file, so limit it to prevent an overflow.
        self.stored = min(stored, UInt64.max / 2) + Self.ringsAhead * Self.startCount + 1
        highest = self.stored - Self.ringsAhead * Self.startCount
    }

    mutating func note(_ sequence: UInt64) { highest = max(highest, sequence) }

    /// The sequence number that the node advertises before its first ring. It is higher than the number that was on
    /// disk.
    var first: UInt64 { stored - Self.ringsAhead * Self.startCount }

    /// Returns the sequence number for a new ring that this node creates, given the highest number that it knows.
    func next(above highest: UInt64) -> UInt64 {
        highest &+ 1 &+ (stored &- highest &- 1) % Self.startCount
    }

    /// Returns the number to store asynchronously now that a ring uses `sequence`; `nil` if the stored number is far
    /// enough ahead.
    mutating func store(for sequence: UInt64) -> UInt64? {
        guard stored < sequence &+ Self.ringsAhead / 2 * Self.startCount else { return nil }
        stored = next(above: sequence &+ Self.ringsAhead * Self.startCount)
        return stored
    }
}
