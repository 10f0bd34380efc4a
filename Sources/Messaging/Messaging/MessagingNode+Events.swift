package import Basics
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
        case connectivityChanged(Connectivity)
        /// The number of resources that would have to move if this node left has changed.
        case resourceCountChanged(Int)
        /// A node has answered a `probe`.
        case probeAnswered(NodeID)
        /// There is evidence that a suspected node is down.
        case failureProved(Suspicion, FailureEvidence)
        /// A client inside this daemon, such as the resource manager, connected. It is sent the current quorum state as
        /// soon as there is a ring, and then every change.
        case clientConnected(processID: UInt32)
        case clientDisconnected(processID: UInt32)
        /// A group request from an in-process client or a libcpg client.
        case groupRequested(GroupRequest, Guarantee = .agreed)
        /// A request to send a cfg service message, such as a reload or shutdown, to all nodes. Every node, including
        /// this one, delivers it as an `administration` effect.
        case administered(CfgMessage)
        /// The configuration was reloaded, with these ring settings and this `config_version`.
        case reconfigured(RingSettings, version: UInt64)
        /// Multicasts a message that no service reads, for tests that observe the ring.
        case probeRequested([UInt8], Guarantee)
        /// Forces a new ring to form even though the membership has not changed.
        case newRingRequested
        /// The ring sequence number from a `storeRingSequence` effect has been written to disk.
        case ringSequenceStored(UInt64)
        /// An administrator asked to change the votes or expected votes, or to cancel `wait_for_all`. Call
        /// `refusal(of:)` first to check that the change is allowed.
        case quorumChangeRequested(QuorumChange)
        /// A request from the quorum device's client, such as corosync-qdevice. Call `refusal(of:)` first to check that
        /// the request is allowed.
        case quorumDeviceRequested(QuorumDeviceRequest)
        /// The quorum settings were reloaded.
        case quorumRulesChanged(VoteQuorumSettings)
        case witnessUpdated(WitnessUpdate)
        /// Asks this node to leave the ring. It may first have to notify the other nodes; a second request skips that
        /// wait. Once `hasLeft` is true, nothing more is sent or delivered.
        case leaveRequested
    }

    package enum Effect: Sendable, Equatable {
        case send([UInt8], to: NodeID)
        /// Sends a packet to every other node.
        case broadcast([UInt8])
        /// The same for a packet that has been lost repeatedly, so that the transport tries another way.
        case rebroadcast([UInt8])
        /// Tells the transport what to say about this node in its link reports.
        case describeNode(isQuorate: Bool, resourceCount: Int)
        /// Asks the transport to ping a node at once. A transport that cannot do so ignores this.
        case probe(NodeID)
        /// Starts a timer, or restarts it if it is running.
        case arm(Timer, after: Duration)
        case cancel(Timer)
        case deliver(MessagingEvent, processID: UInt32)
        /// Delivers a batch of process group messages to the libcpg clients with these process IDs. Clients inside this
        /// daemon get `deliver` effects instead.
        case deliverMessages(GroupDelivery, processIDs: [UInt32])
        /// Delivers one fragment of a message that was too large for libcpg to send in one piece. The client
        /// reassembles the message.
        case deliverFragment(GroupMessageFragment, processID: UInt32)
        /// Every node of the ring has received all messages that were delivered so far, and will deliver them unless it
        /// fails. This follows a message with the guarantee `safe`, unless its ring ends first.
        case deliveriesSafe
        /// A new ring is ready for use: its members have exchanged the state of all services, and the resulting process
        /// group changes have been delivered.
        case synchronized(NodeMembership)
        /// The members of a new ring are exchanging votes and consulting the quorum device. `quorumChanged` follows.
        case votingBegan(RingID, members: [NodeID])
        /// The quorum state changed. This effect is meant for the services that notify IPC clients. Each client inside
        /// this daemon gets its own `deliver` effect.
        case quorumChanged(QuorumView)
        /// The send queue became full (`isBlocked` is true) or has room again. Each client inside this daemon also gets
        /// its own `deliver` effect.
        case flowControlChanged(isBlocked: Bool)
        /// Asks the caller to write this ring sequence number to disk, and then to send the event `ringSequenceStored`.
        /// A starting node waits for the first write.
        case storeRingSequence(UInt64)
        /// Stores these expected votes for the next start (`VoteQuorumSettings.trackedExpectedVotes`).
        case storeExpectedVotes(UInt32)
        /// Delivers a cfg service message, such as a reload or shutdown request, from the node `from`. All nodes
        /// deliver these messages in the same order.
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
