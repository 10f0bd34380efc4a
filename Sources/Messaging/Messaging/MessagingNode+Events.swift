package import ClusterTypes
package import Totem

// The events that a node receives and the effects that it returns.
extension MessagingNode {
    package enum Event: Sendable, Equatable {
        /// The first event: the node starts looking for other nodes.
        case started
        /// A Totem packet arrived. `from` is the sender if the transport authenticated it, and otherwise `nil`.
        case packetReceived([UInt8], from: NodeID?)
        case timerFired(Timer)
        /// A node's reachability changed. It is reachable if at least one link is up.
        case reachabilityChanged(NodeID, isReachable: Bool)
        /// A node's host reported that no daemon is listening.
        case daemonMissing(NodeID)
        /// An in-process client connected. It receives the current quorum state, once there is a ring, and every
        /// change.
        case clientConnected(processID: UInt32)
        case clientDisconnected(processID: UInt32)
        /// A group request from an in-process client or a libcpg client.
        case groupRequested(GroupRequest)
        /// An administrative message to send to all nodes. It is delivered as `administration` on every node, including
        /// this one.
        case administered(CfgMessage)
        /// The configuration was reloaded, with these ring settings and this `config_version`.
        case reconfigured(RingSettings, version: UInt64)
        /// Multicasts a test message that no service reads, for tests that observe the ring. This is the only way to
        /// request Totem's safe delivery, which Corosync's services never use.
        case probeRequested([UInt8], Guarantee)
        /// Forces a new ring to form even though the membership has not changed.
        case newRingRequested
        /// The sequence number from `storeRingSequence` is now on stable storage.
        case ringSequenceStored(UInt64)
        /// An administrator changes votes for this whole partition. Check `refusal(of:)` first.
        case quorumChangeRequested(QuorumChange)
        /// A request from the quorum device's client. Check `refusal(of:)` first.
        case quorumDeviceRequested(QuorumDeviceRequest)
        /// The quorum settings were reloaded.
        case quorumRulesChanged(QuorumRules)
        /// Leaves the ring after notifying the other nodes. Nothing is sent or delivered once `hasLeft` is true. A
        /// second request leaves immediately.
        case leaveRequested
    }

    package enum Effect: Sendable, Equatable {
        case send([UInt8], to: NodeID)
        /// Sends a packet to every other node.
        case broadcast([UInt8])
        /// Starts a timer, or restarts it if it is running.
        case arm(Timer, after: Duration)
        case cancel(Timer)
        case deliver(MessagingEvent, processID: UInt32)
        /// Delivers messages to local processes other than in-process clients.
        case deliverMessages(GroupDelivery, processIDs: [UInt32])
        /// Delivers a fragment of a message that exceeds the atomic size limit. The client reassembles it.
        case deliverFragment(GroupMessageFragment, processID: UInt32)
        /// All services have synchronised the new ring, and the resulting group changes have been delivered.
        case synchronised(NodeMembership)
        /// The members of a new ring are exchanging votes and consulting the quorum device. `quorumChanged` follows.
        case votingBegan(RingID, members: [NodeID])
        /// The quorum state changed. This effect is for external clients; each in-process client gets its own `deliver`
        /// effect.
        case quorumChanged(QuorumView)
        /// The send queue became full or has room again. In-process clients also get their own event.
        case flowControlChanged(isBlocked: Bool)
        /// Writes this number to stable storage and then reports `ringSequenceStored`. A starting node waits for the
        /// first write.
        case storeRingSequence(UInt64)
        /// Stores these expected votes for the next start (`QuorumRules.trackedExpectedVotes`).
        case storeExpectedVotes(UInt32)
        /// An administrative message from node `from`, in agreed order.
        case administration(CfgMessage, from: NodeID)
        /// A node announced its `config_version`.
        case configurationVersion(UInt64, of: NodeID)
        /// Other nodes have a newer configuration, so this node must not join the cluster.
        case configurationOutdated(own: UInt64, newest: UInt64)
        case report(MessagingReport)
    }

    /// A node's timers. Each can be running only once, so arming a running timer restarts it.
    package enum Timer: Hashable, Sendable {
        case ring(RingTimer)
        /// Expires after `last_man_standing_window`, when the expected votes may be lowered.
        case lastManStanding
        /// Expires if the quorum device's client has not polled within `quorum.device.timeout`, or within
        /// `sync_timeout` while a new ring is waiting for its vote.
        case quorumDevice
    }
}
