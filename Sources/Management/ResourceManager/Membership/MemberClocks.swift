import Basics

/// Tracks the differences between the members' wall clocks. Membership and recovery do not depend on synchronized
/// clocks (see `HistoryClocks`), but log timestamps, the event timeline and time-based rules do.
///
/// Each member reports its time once after a membership change, and again whenever its clock is set.
struct MemberClocks: Sendable {
    /// The largest difference, in seconds, that is ignored because message delay could explain it.
    static let tolerance: Int64 = 10

    /// The offset of each member's wall clock from this node's monotonic clock, in seconds.
    private var offsets: [NodeID: Int64] = [:]
    private var reportedOffset: Int64?

    /// Discards the clock reports after a membership change. Every member then reports again at once, because new
    /// members have missed the earlier reports.
    mutating func groupChanged() {
        offsets = [:]
        reportedOffset = nil
    }

    /// Takes a reading of this node's wall clock. Returns whether it must be sent to the other members, because it has
    /// not been sent yet or the clock has been set since.
    mutating func read(_ time: WallTime, at now: Instant) -> Bool {
        let offset = Self.offset(time, now)
        if let reportedOffset, abs(offset - reportedOffset) < Self.tolerance / 2 { return false }
        reportedOffset = offset
        return true
    }

    mutating func record(_ time: WallTime, of node: NodeID, at now: Instant) { offsets[node] = Self.offset(time, now) }

    /// Returns whether this node's own report took so long to arrive that the members would take the delay for a wrong
    /// clock, as happens when the ring stalls.
    static func isOutdated(_ reported: WallTime, at time: WallTime) -> Bool {
        reported.seconds < time.seconds - tolerance / 2
    }

    /// Returns how many seconds each member's clock is ahead of this node's, if the difference exceeds the tolerance.
    func differences(from time: WallTime, at now: Instant) -> [NodeID: Int64] {
        offsets.mapValues { $0 - Self.offset(time, now) }.filter { abs($0.value) > Self.tolerance }
    }

    private static func offset(_ time: WallTime, _ now: Instant) -> Int64 {
        // The limit keeps sums of times from overflowing.
        min(max(time.seconds, 0), 1 << 40) - now.nanoseconds / 1_000_000_000
    }
}
