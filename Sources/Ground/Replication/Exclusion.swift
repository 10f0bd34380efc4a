package import ClusterTypes

/// A member was removed from the view although it is still in the process group.
package struct Exclusion: Sendable, Equatable {
    package enum Cause: Sendable, Equatable {
        /// It sent nothing for `ReplicationSettings.memberTimeout`.
        case silent
        /// Another member could not read one of its messages.
        case unreadable
        /// It is a newcomer, and could not read a message from a member that was there before it.
        case cannotRead
        /// It speaks none of the versions that the remaining members have in common.
        case incompatible(Greeting, others: ClosedRange<ProtocolVersion>)
    }

    package let member: GroupMember
    package let cause: Cause

    package init(_ member: GroupMember, _ cause: Cause) {
        self.member = member
        self.cause = cause
    }

    /// How the view reports it. A newcomer that was refused never changed anything, so it counts as having left cleanly.
    var change: GroupMembershipChange {
        switch cause {
        case .incompatible(let greeting, _) where !greeting.isServing: GroupMembershipChange(member, .left)
        case .cannotRead: GroupMembershipChange(member, .left)
        case .silent, .unreadable, .incompatible: GroupMembershipChange(member, .processDown)
        }
    }
}
