import Basics

/// Finds members that are in the process group but have stopped sending.
///
/// It measures silence in heartbeat intervals. An interval counts only if this member's own heartbeat was delivered back
/// to it during that interval. So if the Totem ring or this member itself stalls, no other member is wrongly considered
/// silent.
struct SilenceDetector: Sendable {
    /// The number of members up to which heartbeats are frequent and not aligned.
    private static let smallGroup = 3

    private let timeout: Duration
    /// For each other member, the total length of the counted intervals since its last frame arrived.
    private var missed: [GroupMember: Duration] = [:]
    /// When this member's heartbeat was delivered back to it; `nil` if that has not happened in this interval.
    private var ownHeartbeatAt: Instant?

    /// - Parameter timeout: `ReplicationSettings.memberTimeout`.
    init(timeout: Duration) { self.timeout = timeout }

    /// The time between this member's heartbeats. Every member receives all of them, so it grows with the group.
    var interval: Duration { timeout / (missed.count < Self.smallGroup ? 10 : missed.count < 12 ? 5 : 3) }

    var isWatching: Bool { !missed.isEmpty }

    /// Sets the members to watch. Those that were already watched keep their time of silence, so that
    /// frequent membership changes cannot hide a silent member.
    mutating func watch(_ others: [GroupMember]) {
        missed = Dictionary(others.map { ($0, missed[$0] ?? .zero) }) { first, _ in first }
    }

    mutating func recordFrame(from member: GroupMember) { missed[member]? = .zero }

    mutating func ownHeartbeatDelivered(at now: Instant) { ownHeartbeatAt = now }

    /// Decides whether to answer another member's heartbeat with this member's own, ahead of time. All members thus come
    /// to send theirs at the same moment, which wakes an idle ring once instead of once for each member.
    ///
    /// - Returns: the length of the interval that ends early, or `nil` if it is too soon.
    /// - Source: pulse-coupled oscillators, as in Mirollo and Strogatz, SIAM J. Appl. Math. 50(6), 1990.
    func shortenedInterval(at now: Instant) -> Duration? {
        guard missed.count >= Self.smallGroup, let ownHeartbeatAt, now - ownHeartbeatAt > interval / 2 else {
            return nil
        }
        return min(interval, now - ownHeartbeatAt)
    }

    /// Ends a heartbeat interval of the given length, and returns the members that have been silent for the whole
    /// timeout, in ascending order.
    mutating func intervalEnded(after length: Duration) -> [GroupMember] {
        guard ownHeartbeatAt.take() != nil else { return [] }
        missed = missed.mapValues { $0 + length }
        return missed.filter { $0.value > timeout }.keys.sorted()
    }
}
