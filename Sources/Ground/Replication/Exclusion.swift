package import ClusterTypes

/// The removal of a member from replication (from the ``GroupView``), although it is still in the process group.
package struct Exclusion: Sendable, Equatable {
    package enum Cause: Sendable, Equatable {
        /// The member sent nothing for `ReplicationSettings.memberTimeout`.
        case silent
        /// Another member could not decode one of this member's messages.
        case unreadable
        /// The member had just joined, and could not decode a message from an established member.
        case cannotRead
        /// The member supports none of the protocol versions that the other members have in common (`others`).
        case incompatible(Greeting, others: ClosedRange<ProtocolVersion>)
    }

    package let member: GroupMember
    package let cause: Cause

    package init(_ member: GroupMember, _ cause: Cause) {
        self.member = member
        self.cause = cause
    }

    /// The exclusion as an entry of `GroupView.left`. A joining member that was refused has not changed any state, so
    /// it counts as having left cleanly.
    var change: GroupMembershipChange {
        switch cause {
        case .incompatible(let greeting, _) where !greeting.isServing: GroupMembershipChange(member, .left)
        case .cannotRead: GroupMembershipChange(member, .left)
        case .silent, .unreadable, .incompatible: GroupMembershipChange(member, .processDown)
        }
    }
}
