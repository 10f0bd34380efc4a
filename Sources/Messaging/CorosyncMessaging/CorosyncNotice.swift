internal import ClusterTypes

/// A callback from Corosync's client libraries, as a value.
enum CorosyncNotice: Sendable, Equatable {
    /// CPG has entered a new ring. The resulting group changes were delivered before this.
    case ringEntered(RingID, members: [NodeID])
    case groupChanged(members: [GroupMember], joined: [GroupMembershipChange], left: [GroupMembershipChange])
    case delivered(GroupMember, [UInt8])
    /// The quorum service has decided whether this ring is quorate.
    case quorumDecided(isQuorate: Bool, RingID, members: [NodeID])
}
