/// Generates ring sequence numbers that are never reused, without making ring formation wait for the disk.
///
/// The low bits of each number identify the run of the daemon that generated it. At startup, the daemon stores a number
/// whose low bits differ from those of the previous run; this is the only write that it waits for. Its rings therefore
/// cannot collide with numbers that an earlier run used but failed to store. The low bits repeat after `startCount`
/// runs, but each run also begins `startCount * ringsAhead` higher than the stored number.
///
/// While the daemon runs, the number on disk is updated in the background to stay ahead of the numbers in use. After a
/// restart, the node thus advertises a higher number, from which the other nodes recognize the restart immediately.
struct RingSequenceGenerator: Sendable, Equatable {
    static let startCount: UInt64 = 1 << 12
    static let ringsAhead: UInt64 = 16

    /// The latest ring sequence number that this node has asked to have written to disk; the write may still be in
    /// progress. The initial value must be on disk before the node joins any ring.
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

    /// Returns the sequence number for a new ring that this node creates. It is the smallest number above `highest`
    /// whose low bits identify this run of the daemon.
    func next(above highest: UInt64) -> UInt64 {
        highest &+ 1 &+ (stored &- highest &- 1) % Self.startCount
    }

    /// Keeps the number on disk ahead of `sequence`, the sequence number of a new ring. Returns a higher number that
    /// the caller must write to disk in the background, or `nil` if the stored number is still far enough ahead.
    mutating func store(for sequence: UInt64) -> UInt64? {
        guard stored < sequence &+ Self.ringsAhead / 2 * Self.startCount else { return nil }
        stored = next(above: sequence &+ Self.ringsAhead * Self.startCount)
        return stored
    }

    /// Throws if a ring sequence number from another node is implausibly far ahead of the highest number that this node
    /// has seen. Accepting a number near the 64-bit limit would prevent this node from ever joining a ring again.
    ///
    /// Both numbers are divided by `ringSequenceBlock` before they are compared, so that nodes with slightly different
    /// numbers reject the same packets.
    func check(_ ringSequence: UInt64) throws(WireFailure) {
        let block = WireLimits.ringSequenceBlock
        guard ringSequence / block <= highest / block + 1 else {
            throw WireFailure(.limitExceeded, field: "the ring sequence", offset: PacketHeader.size)
        }
    }
}
