import ClusterTypes

/// Finds members that are in the process group but have stopped sending.
///
/// It counts heartbeat intervals rather than time, and only those in which this member's own heartbeat came back. So a stalled ring,
/// or a stall of this member itself, never makes another member look silent.
struct SilenceDetector: Sendable {
    /// The number of heartbeat intervals in one `ReplicationSettings.memberTimeout`.
    static let intervalsPerTimeout = 10

    /// For each other member of the view, the number of counted intervals since its last frame.
    private var missed: [GroupMember: Int] = [:]
    private var receivedOwnHeartbeat = false

    var isWatching: Bool { !missed.isEmpty }

    /// Sets the members to watch. Those that were already watched keep their count of missed intervals, so that
    /// frequent membership changes cannot hide a silent member.
    mutating func watch(_ others: [GroupMember]) {
        missed = Dictionary(others.map { ($0, missed[$0] ?? 0) }) { first, _ in first }
    }

    mutating func heard(from member: GroupMember) { missed[member]? = 0 }

    mutating func ownHeartbeatDelivered() { receivedOwnHeartbeat = true }

    /// Ends a heartbeat interval, and returns the members that have been silent for the whole timeout, in ascending
    /// order.
    mutating func intervalEnded() -> [GroupMember] {
        guard receivedOwnHeartbeat else { return [] }
        receivedOwnHeartbeat = false
        missed = missed.mapValues { $0 + 1 }
        return missed.filter { $0.value > Self.intervalsPerTimeout }.keys.sorted()
    }
}
