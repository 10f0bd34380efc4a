internal import Basics
internal import Messaging
internal import Totem

/// Checks that the Totem ring protocol provides extended virtual synchrony: its guarantees about the order in which
/// nodes deliver messages and membership changes (configurations).
///
/// It is independent of the code under test: it sees only each node's sends and deliveries, in simulation order, and
/// nothing of the token. Messages are identified by sender and content. Identical messages from one sender are counted
/// once per send.
///
/// - Source: Moser, Amir, Melliar-Smith, Agarwal, "Extended Virtual Synchrony", 1994, section 3: specifications 1 to 7;
///   Amir, Moser, Melliar-Smith, Agarwal, Ciarfella, "The Totem Single-Ring Ordering and Membership Protocol", 1995,
///   section 3.
/// - Deviation: no Corosync service requests safe delivery, and libcpg guarantees only agreed delivery. Safe delivery
///   is therefore checked with probe messages that the simulator sends.
struct RingChecker {
    struct Message: Hashable {
        var digest: UInt64
        var sender: NodeID
    }

    /// A message that a service submitted to its node's ring.
    struct Sent {
        var lane: PackedRing.Lane
        var guarantee: Guarantee
        var time: Instant
        /// The ring that the sender was in when it sent the message. `position` is the number of messages that the
        /// sender had delivered in that ring by then. Causal order requires every node to deliver those messages before
        /// this one.
        var ring: RingID?
        var position: Int
    }

    /// What the checker has observed during one run of a node's daemon, from its start until its exit.
    struct Incarnation {
        var node: NodeID
        var sent: [Sent] = []
        var sentByDigest: [UInt64: [Int]] = [:]
        /// The indices of sent messages that have not been delivered locally yet.
        var awaited: Set<Int> = []
        /// The membership of the Totem ring that the node is in (its regular configuration).
        var configuration: RingConfiguration?
        /// While the node is moving to a new ring, the members that are moving with it (Totem's transitional
        /// configuration). `nil` at other times.
        var transitional: RingConfiguration?
        /// The number of messages that the node has delivered in its current ring. Messages delivered during the
        /// transition to the next ring are not counted here, but are listed in `tail`.
        var position = 0
        var tail: [Message] = []
        /// Whether this node has been found to deliver messages in a different order than other nodes in its current
        /// ring. The flag keeps that violation from being reported more than once per ring.
        var hasDiverged = false
        /// The last message that this node has delivered from each sender, as an index into the sender's `sent` array.
        /// Synchronization messages and ordinary messages are tracked separately, and so is each run of the sender's
        /// daemon.
        var lastOfSender: [SenderLane: Int] = [:]
    }

    struct SenderLane: Hashable {
        var incarnation: Int
        var isSynchronization: Bool
    }

    /// A ring as seen by the nodes that installed it.
    struct Ring {
        var members: [NodeID]
        /// The messages of this ring in delivery order, not counting those delivered during the transition to the next
        /// ring. Every member must deliver a prefix of this list.
        var order: [Message] = []
        var incarnations: [NodeID: Int] = [:]
        /// The indices in `order` of the messages that some node delivered with Totem's "safe" guarantee, which
        /// requires every member to deliver them too.
        var safe: [Int] = []
        /// The nodes that have moved to another ring, with their deliveries in this one.
        var departed: [Departed] = []
    }

    struct Departed {
        var node: NodeID
        var position: Int
        var tail: [Message]
    }

    struct Move: Hashable {
        var from: RingID
        var to: RingID
    }

    /// What a node had seen when it moved from one ring to the next: the nodes that moved with it, and the messages
    /// that it had delivered. These must be the same on all nodes that make the same move.
    struct Moved {
        var by: NodeID
        var transitional: [NodeID]
        var position: Int
        var tail: [Message]
    }

    var incarnations: [Incarnation] = []
    var incarnationOfNode: [NodeID: Int] = [:]
    var rings: [RingID: Ring] = [:]
    var moves: [Move: Moved] = [:]
    /// The ring that each node came from, keyed first by the new ring and then by the node. `reporter` is the node
    /// whose membership change provided this information.
    var origins: [RingID: [NodeID: (ring: RingID, reporter: NodeID)]] = [:]
    /// The highest ring sequence number of each node since it started.
    var highestSequence: [NodeID: UInt64] = [:]
    var violations: [Violation] = []

    mutating func nodeStarted(_ node: NodeID) {
        incarnations.append(Incarnation(node: node))
        incarnationOfNode[node] = incarnations.count - 1
        highestSequence[node] = nil
    }

    /// Records that the node is down. Messages that it sent but no other node received are lost.
    mutating func nodeStopped(_ node: NodeID) { incarnationOfNode[node] = nil }

    /// Records that the node's disk was replaced, so its ring sequence numbers start over and old ring IDs may be
    /// reused. Forgets the rings that this node was the representative of, except those that other nodes are still in.
    mutating func nodeForgotten(_ node: NodeID) {
        let present = Set(incarnationOfNode.values.compactMap { incarnations[$0].configuration?.ring })
        func isKept(_ ring: RingID) -> Bool { ring.representative != node || present.contains(ring) }
        rings = rings.filter { isKept($0.key) }
        origins = origins.filter { isKept($0.key) }
        moves = moves.filter { isKept($0.key.from) && isKept($0.key.to) }
    }

    mutating func observed(_ observation: RingObservation, on node: NodeID, at time: Instant) {
        guard let incarnation = incarnationOfNode[node] else { return }
        switch observation {
        case .sent(let digest, let guarantee, let lane):
            let count = incarnations[incarnation].sent.count
            incarnations[incarnation].sent.append(
                Sent(
                    lane: lane, guarantee: guarantee, time: time, ring: incarnations[incarnation].configuration?.ring,
                    position: incarnations[incarnation].position + incarnations[incarnation].tail.count))
            incarnations[incarnation].sentByDigest[digest, default: []].append(count)
            incarnations[incarnation].awaited.insert(count)
        case .delivered(let digest, let sender):
            delivered(Message(digest: digest, sender: sender), to: incarnation, at: time)
        case .configurationChanged(let change):
            switch change.kind {
            case .transitional: enterTransitional(change, incarnation, at: time)
            case .regular: enterRegular(change, incarnation, at: time)
            }
        }
    }

    mutating func report(_ promise: Violation.Promise, at time: Instant, _ text: String) {
        violations.append(.init(promise, at: time, text))
    }

    // MARK: Messages

    private mutating func delivered(_ message: Message, to incarnation: Int, at time: Instant) {
        let node = incarnations[incarnation].node
        guard let ring = incarnations[incarnation].configuration?.ring else {
            return report(
                .configurationChanges, at: time, "\(node) received a message from \(message.sender) outside any ring")
        }
        guard let origin = origin(of: message, for: incarnation, in: ring, at: time) else { return }
        if origin.incarnation == incarnation { incarnations[incarnation].awaited.remove(origin.index) }
        let sent = incarnations[origin.incarnation].sent[origin.index]
        let count = incarnations[incarnation].position + incarnations[incarnation].tail.count
        if sent.ring == ring, count < sent.position {
            report(
                .causalOrder, at: time,
                "\(node) received a message from \(message.sender) in ring \(ring) after only \(count) messages, but it "
                    + "may depend on the first \(sent.position)")
        }
        if incarnations[incarnation].transitional == nil {
            place(message, incarnation, ring, isSafe: sent.guarantee == .safe, at: time)
        } else {
            incarnations[incarnation].tail.append(message)
        }
    }

    /// Decides which send a delivered message corresponds to, when a node has sent the same bytes several times.
    /// Returns the candidates in the order in which to try them.
    ///
    /// Messages sent while synchronizing after a ring change come first, because ordinary messages are held back until
    /// the synchronization has finished.
    private func inOrder(_ candidates: [Int], of sender: Int, in ring: RingID) -> [Int] {
        let overtaking = candidates.filter { index in
            let sent = incarnations[sender].sent[index]
            return sent.lane == .synchronization && (sent.ring?.sequence ?? 0) <= ring.sequence
        }
        return overtaking.count < candidates.count ? overtaking + candidates : candidates
    }

    /// Finds the record of the send that a delivered message came from. Reports a violation and returns `nil` if the
    /// message was never sent, or was delivered twice or out of order.
    private mutating func origin(
        of message: Message, for incarnation: Int, in ring: RingID, at time: Instant
    ) -> (incarnation: Int, index: Int)? {
        let node = incarnations[incarnation].node
        guard let sender = rings[ring]?.incarnations[message.sender] else {
            report(
                .basicDelivery, at: time,
                "\(node) received a message from \(message.sender), which is not in ring \(ring)")
            return nil
        }
        let candidates = incarnations[sender].sentByDigest[message.digest] ?? []
        for index in candidates.count > 1 ? inOrder(candidates, of: sender, in: ring) : candidates {
            let key = SenderLane(
                incarnation: sender, isSynchronization: incarnations[sender].sent[index].lane == .synchronization)
            if incarnations[incarnation].lastOfSender[key] ?? -1 < index {
                incarnations[incarnation].lastOfSender[key] = index
                return (sender, index)
            }
        }
        let fault =
            candidates.isEmpty ? "that was never sent" : "twice or out of order"
        report(.basicDelivery, at: time, "\(node) received a message from \(message.sender) in ring \(ring) \(fault)")
        return nil
    }

    /// Records that a node has delivered its next message in a ring, and checks that other nodes delivered the same
    /// message at that position.
    private mutating func place(_ message: Message, _ incarnation: Int, _ ring: RingID, isSafe: Bool, at time: Instant)
    {
        let place = incarnations[incarnation].position
        incarnations[incarnation].position += 1
        guard let known = rings[ring]?.order.count else { return }
        if place == known {
            rings[ring]?.order.append(message)
        } else if place > known || rings[ring]?.order[place] != message {
            if incarnations[incarnation].hasDiverged { return }
            incarnations[incarnation].hasDiverged = true
            report(
                .agreedOrder, at: time,
                "message \(place + 1) of ring \(ring) on \(incarnations[incarnation].node), sent by \(message.sender), differs on other nodes"
            )
            return
        }
        guard isSafe, rings[ring]?.safe.contains(place) == false else { return }
        rings[ring]?.safe.append(place)
        for departed in rings[ring]?.departed ?? [] {
            checkSafety(of: place, message, departed, ring, at: time)
        }
    }

    mutating func checkSafety(
        of place: Int, _ message: Message, _ departed: Departed, _ ring: RingID, at time: Instant
    ) {
        if place < departed.position || departed.tail.contains(message) { return }
        report(
            .safeDelivery, at: time,
            "a safe message from \(message.sender) was delivered in ring \(ring), but \(departed.node) left without it")
    }

    // MARK: Final checks

    /// Runs the final checks at the end of a simulation.
    ///
    /// - Parameters:
    ///   - calm: Messages sent before this time must have been delivered to their sender by now.
    ///   - isStill: Whether all nodes have stopped sending. If so, they must all have delivered the same number of
    ///     messages.
    mutating func finish(at time: Instant, calmSince calm: Instant, isStill: Bool) {
        for (node, incarnation) in incarnationOfNode.sorted(by: { $0.key < $1.key }) {
            let lost = incarnations[incarnation].awaited.filter { incarnations[incarnation].sent[$0].time < calm }
            if !lost.isEmpty {
                report(.selfDelivery, at: time, "\(node) never received \(lost.count) of its own messages")
            }
            if let transitional = incarnations[incarnation].transitional {
                report(.configurationChanges, at: time, "\(node) never completed its move to ring \(transitional.ring)")
            }
            guard isStill, let ring = incarnations[incarnation].configuration?.ring,
                let known = rings[ring]?.order.count
            else {
                continue
            }
            if incarnations[incarnation].position != known {
                report(
                    .virtualSynchrony, at: time,
                    "\(node) received \(incarnations[incarnation].position) messages in ring \(ring), but other nodes received \(known)"
                )
            }
        }
    }
}
