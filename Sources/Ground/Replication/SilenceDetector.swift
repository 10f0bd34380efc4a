import ClusterTypes

/// Finds members that are in the process group but have stopped sending.
///
/// It measures silence in heartbeat intervals rather than in time. An interval counts only if this member's own
/// heartbeat was delivered back to it during that interval. So if the Totem ring or this member itself stalls, no other
/// member is wrongly considered silent.
struct SilenceDetector: Sendable {
    /// The number of heartbeat intervals in one `ReplicationSettings.memberTimeout`.
    static let intervalsPerTimeout = 10

    /// For each other member, the number of heartbeat intervals since its last frame arrived. Only intervals in which
    /// this member received its own heartbeat are counted.
    private var missed: [GroupMember: Int] = [:]
    private var receivedOwnHeartbeat = false

    var isWatching: Bool { !missed.isEmpty }

    /// Sets the members to watch. Those that were already watched keep their count of missed intervals, so that
    /// frequent membership changes cannot hide a silent member.
    mutating func watch(_ others: [GroupMember]) {
        missed = Dictionary(others.map { ($0, missed[$0] ?? 0) }) { first, _ in first }
    }

    mutating func recordFrame(from member: GroupMember) { missed[member]? = 0 }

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
