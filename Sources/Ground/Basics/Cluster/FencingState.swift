/// What this node's resource manager knows about the nodes of the cluster.
package struct FencingState: Sendable, Equatable {
    /// The Totem ring that this state describes.
    package var ring: RingID
    /// Whether the resource manager acts as part of a quorate partition.
    package var isQuorate: Bool
    /// The value of `stonith-enabled`.
    package var isFencingEnabled: Bool
    /// The members that the CIB records as such. Only these may use the AIS services, because any other node could be lost
    /// while the CIB still says that it is down.
    package var members: Set<NodeID>
    /// The absent nodes whose lock holders are known to have stopped. Storage fencing is not enough for that.
    package var down: Set<NodeID>
    /// All nodes that the CIB has a state for. A node that was removed from corosync.conf may still have to be fenced.
    package var recorded: Set<NodeID> = []

    package init(ring: RingID, isQuorate: Bool, isFencingEnabled: Bool, members: Set<NodeID>, down: Set<NodeID>) {
        self.ring = ring
        self.isQuorate = isQuorate
        self.isFencingEnabled = isFencingEnabled
        self.members = members
        self.down = down
    }
}
