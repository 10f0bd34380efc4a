package import Basics

/// The removal of a faulty or incompatible member from replication. The member is left out of the ``GroupView`` from
/// then on, although it is still in the process group.
package struct Exclusion: Sendable, Equatable {
    package enum Cause: Sendable, Equatable {
        /// The member sent nothing for `ReplicationSettings.memberTimeout`.
        case silent
        /// Another member could not decode a message that the excluded member had sent.
        case unreadable
        /// The excluded member was still joining, and could not decode a message from a member that had finished
        /// joining.
        case cannotRead
        /// The excluded member supports none of the protocol versions that the other members have in common (`others`).
        /// The `Greeting` contains the versions that it does support.
        case incompatible(Greeting, others: ClosedRange<ProtocolVersion>)
    }

    package let member: GroupMember
    package let cause: Cause

    package init(_ member: GroupMember, _ cause: Cause) {
        self.member = member
        self.cause = cause
    }

    /// This exclusion as an entry of `GroupView.left`. An excluded member normally counts as having failed. A member
    /// that was refused while still joining has not changed any replicated state, so it counts as having left cleanly.
    var change: GroupMembershipChange {
        switch cause {
        case .incompatible(let greeting, _) where !greeting.isServing: GroupMembershipChange(member, .left)
        case .cannotRead: GroupMembershipChange(member, .left)
        case .silent, .unreadable, .incompatible: GroupMembershipChange(member, .processDown)
        }
    }
}
