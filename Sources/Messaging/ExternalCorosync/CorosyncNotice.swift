internal import Basics

/// An event that libcpg or libquorum reported through a callback.
enum CorosyncNotice: Sendable, Equatable {
    /// libcpg reported a new ring (membership). The group changes that the new ring caused were reported before this
    /// notice.
    case ringEntered(RingID, members: [NodeID])
    case groupChanged(members: [GroupMember], joined: [GroupMembershipChange], left: [GroupMembershipChange])
    case delivered(GroupMember, [UInt8])
    /// The quorum service has decided whether this ring is quorate.
    case quorumDecided(isQuorate: Bool, RingID, members: [NodeID])
}
