// The part of the messaging interface that concerns the witness of a two-node cluster. See docs/how-to/witness.md.

/// What a node of a cluster with a witness may do.
package enum WitnessStanding: String, Sendable, Hashable {
    /// Both nodes are in the ring.
    case paired
    /// This node is alone, and is waiting for the witness. It must leave its resources as they are.
    case undecided
    /// This node is alone and may continue, but its peer may still be running resources.
    case won
    /// This node is alone and may continue. Its peer cannot start resources on its own, and runs none, unless its daemon
    /// has left some running in a clean shutdown. Only the resource manager knows about those.
    case peerDown = "peer-down"
    /// This node is alone and may continue, because an administrator has confirmed that its peer is down. The witness
    /// has not recorded that yet, so the peer could still win if it started.
    case peerAssumedDown = "peer-assumed-down"
    /// This node is alone and must not run resources, so it has no quorum.
    case lost

    /// Whether this node is the only one that can act for the cluster.
    package var hasWon: Bool { self == .won || isPeerDown }

    /// Whether the peer runs no resources that its watchdog guarded.
    package var isPeerDown: Bool { self == .peerDown || self == .peerAssumedDown }
}

/// What the resource manager and the AIS services tell the messaging layer of a node that has a witness.
package enum WitnessHint: Sendable, Equatable {
    /// This node has the CIB of this ring on disk, with every change that either node has acknowledged as durable.
    case storedHere(RingID)
    /// The same is true of the other member of this ring.
    case storedByPeer(RingID)
    /// Whether this node should win a network partition, because it runs the more important resources.
    case preferred(Bool)
    /// This node has lost, and has stopped all its resources. It is the only member of this ring.
    case resourcesStopped(RingID)
    /// An administrator has confirmed that the peer is down. This node is the only member of this ring.
    case peerConfirmedDown(RingID)
    /// This node is shutting down. The other member of this ring has its CIB, and knows what it leaves running.
    case readyToHandOver(RingID)
    /// Applications have begun to use the AIS services. From now on, only a reset is certain to stop them.
    case applicationsConnected
}
