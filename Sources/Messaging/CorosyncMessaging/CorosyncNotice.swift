internal import ClusterTypes

/// An event that libcpg or libquorum reported through a callback.
enum CorosyncNotice: Sendable, Equatable {
    /// CPG has entered a new ring. The resulting group changes were delivered before this.
    case ringEntered(RingID, members: [NodeID])
    case groupChanged(members: [GroupMember], joined: [GroupMembershipChange], left: [GroupMembershipChange])
    case delivered(GroupMember, [UInt8])
    /// The quorum service has decided whether this ring is quorate.
    case quorumDecided(isQuorate: Bool, RingID, members: [NodeID])
}
