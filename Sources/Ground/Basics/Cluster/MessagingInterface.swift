// The interface between the messaging layer and the resource manager. The built-in messaging layer,
// the simulator and Corosync each implement it. It is the resource manager's only view of the network.

/// An event that the messaging layer reports to the resource manager. All nodes receive messages and membership changes
/// in the same order.
package enum MessagingEvent: Sendable, Equatable {
    case groupChanged(GroupConfiguration)
    case quorumChanged(QuorumView)
    case messageDelivered(GroupMessage)
    /// The send queue has become full (`isBlocked`) or has room again. While it is full, the messaging layer still
    /// accepts multicasts, but the resource manager should stop sending.
    case flowControlChanged(isBlocked: Bool)
    /// Packets from a cluster node cannot be decrypted because it uses a different key. Repeated once a minute while
    /// this lasts.
    case packetsUnreadable(from: NodeID)
    /// The set of cluster members that run Pacemaker has changed. The payload lists them in ascending order. A node
    /// counts as running Pacemaker if it has a process in one of the `GroupName.pacemaker` groups.
    ///
    /// If a new membership includes such a node, this event arrives before the `quorumChanged` event for that
    /// membership.
    case pacemakerNodesChanged([NodeID])
    /// Only the built-in messaging layer reports this; Corosync does not.
    case failureDetection(FailureDetectionEvent)
}

/// A request from the resource manager to the messaging layer.
package enum MessagingRequest: Sendable, Equatable {
    case join(GroupName)
    case leave(GroupName)
    /// Sends a message of at most `MessageLimits.payload` bytes to all members of a process group, including the
    /// sender. All members receive it in the same order.
    case multicast(GroupName, [UInt8])
    /// Reports that a suspected node is down. This has no effect if the suspicion has ended in the meantime.
    case reportFailure(Suspicion, FailureEvidence)
    /// Ignored unless the cluster has a witness.
    case witness(WitnessHint)
    /// The number of resources that would have to move if this node left. Corosync ignores it.
    case resourceCount(Int)
    /// Ends `wait_for_all`, because the absent nodes are known to be down. Corosync ignores it.
    case cancelWaitForAll
}

package enum MessageLimits {
    /// The largest payload of one multicast, in bytes. It is the largest message that cpg_mcast_joined(3) sends in one
    /// piece.
    package static let payload = 1_000_000
}

/// The members of a process group after a change. Every member sees the same changes at the same points in the message
/// stream.
package struct GroupConfiguration: Sendable, Equatable {
    package var group: GroupName
    package var ring: RingID
    /// All members of the group after the change, in ascending order.
    package var members: [GroupMember]
    package var joined: [GroupMembershipChange]
    package var left: [GroupMembershipChange]

    package init(
        group: GroupName, ring: RingID, members: [GroupMember], joined: [GroupMembershipChange],
        left: [GroupMembershipChange]
    ) {
        self.group = group
        self.ring = ring
        self.members = members
        self.joined = joined
        self.left = left
    }
}

package struct GroupMembershipChange: Sendable, Equatable {
    package var member: GroupMember
    package var reason: GroupChangeReason

    package init(_ member: GroupMember, _ reason: GroupChangeReason) {
        self.member = member
        self.reason = reason
    }
}

package struct GroupMessage: Sendable, Equatable {
    package var group: GroupName
    package var sender: GroupMember
    package var payload: [UInt8]

    package init(group: GroupName, sender: GroupMember, payload: [UInt8]) {
        self.group = group
        self.sender = sender
        self.payload = payload
    }
}

/// The members of this partition, and whether it has quorum.
package struct QuorumView: Sendable, Equatable {
    package var isQuorate: Bool
    package var ring: RingID
    /// The nodes of the ring, in ascending order.
    package var members: [NodeID]
    package var votes: Int
    package var expectedVotes: Int
    /// The votes needed to be quorate.
    package var quorum: Int
    /// The votes that the quorum device contributes to `votes`; `expectedDeviceVotes` is its part of `expectedVotes`.
    /// The device votes for only one partition at a time.
    package var deviceVotes = 0
    package var expectedDeviceVotes = 0
    /// Whether quorum is withheld until all nodes have been seen at the same time (`wait_for_all`).
    package var isWaitingForAll: Bool
    /// What the witness allows this node to do, or `nil` if the cluster has no witness.
    package var witness: WitnessStanding?

    package init(
        isQuorate: Bool, ring: RingID, members: [NodeID], votes: Int, expectedVotes: Int, quorum: Int,
        isWaitingForAll: Bool = false
    ) {
        self.isWaitingForAll = isWaitingForAll
        self.isQuorate = isQuorate
        self.ring = ring
        self.members = members
        self.votes = votes
        self.expectedVotes = expectedVotes
        self.quorum = quorum
    }
}
