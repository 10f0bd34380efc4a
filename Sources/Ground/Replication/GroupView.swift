package import Basics

/// The members that replicate with each other: the process group, without any members that were excluded.
///
/// Every member sees the same sequence of views, between the same messages (virtual synchrony; Birman and Joseph 1987).
package struct GroupView: Sendable, Equatable {
    /// Identifies a view (one membership of the replicating group). Every member calculates the same ID for a view. A
    /// later view gets a different ID, even if it has the same members.
    package struct ID: Sendable, Hashable, CustomStringConvertible {
        package let rawValue: UInt64

        package init(_ rawValue: UInt64) { self.rawValue = rawValue }
        package var description: String { String(rawValue, radix: 16) }
    }

    package let id: ID
    /// The Totem ring that was current when the membership of the process group last changed.
    package let ring: RingID
    /// The members of the view, in ascending order.
    package let members: [GroupMember]
    /// The members of the previous view that are not in this one.
    package let left: [GroupMembershipChange]

    package init(id: ID, ring: RingID, members: [GroupMember], left: [GroupMembershipChange] = []) {
        self.id = id
        self.ring = ring
        self.members = members
        self.left = left
    }
}

/// Gives each view its ID without exchanging messages.
///
/// The calculation is part of the frame format and must never change: members with different view IDs ignore each
/// other's frames.
struct ViewSequence: Sendable {
    private var ring: RingID?
    /// How many views in the current ring have had each member list, keyed by a digest of that list. The count gives a
    /// repeated member list a new view ID. Every member of a list was in all of those views, so they all have the same
    /// count.
    private var installations: [UInt64: UInt32] = [:]

    mutating func next(ring: RingID, members: [GroupMember], left: [GroupMembershipChange]) -> GroupView {
        if ring != self.ring { installations = [:] }
        self.ring = ring
        let members = members.sorted()
        var digest = FNV1a()
        digest.add(ring.representative.rawValue)
        digest.add(ring.sequence)
        for member in members {
            digest.add(member.node.rawValue)
            digest.add(member.processID)
        }
        let repetition = installations[digest.value, default: 0]
        installations[digest.value] = repetition &+ 1
        digest.add(repetition)
        return GroupView(id: GroupView.ID(digest.value), ring: ring, members: members, left: left)
    }
}
