package import Basics

/// The members of a new ring, and the nodes that joined or left since the previous ring. Only rings whose members
/// finished exchanging their state (synchronization) are reported.
///
/// A node that left and returned between the two rings appears in both `left` and `joined`.
package struct NodeMembership: Sendable, Equatable {
    package var ring: RingID
    /// The ring's members. This list, `joined` and `left` are all sorted by node ID.
    package var members: [NodeID]
    package var joined: [NodeID]
    package var left: [NodeID]

    package init(ring: RingID, members: [NodeID], joined: [NodeID], left: [NodeID]) {
        self.ring = ring
        self.members = members
        self.joined = joined
        self.left = left
    }
}
