package import Basics

/// Decides from the votes of the ring's members whether this partition is quorate.
///
/// After a new ring forms, every member announces its votes. Quorum is decided only when all announcements have
/// arrived, so all members use the same numbers. Vote changes at runtime are multicast too, so all members apply them
/// in the same order.
///
/// - Source: votequorum(5) for the rules, corosync's votequorum.c for messages and flags.
/// - Deviation: unlike Corosync, this type
///   - never decides quorum from incomplete votes during a synchronization;
///   - breaks a tie using only the nodes that came from the quorate partition (see `TieBreaker`);
///   - counts votes rather than nodes when the expected votes shrink;
///   - never lowers the expected votes below the configured value when a node leaves.
package struct VoteQuorum: Sendable {
    package enum Effect: Equatable {
        case multicast(VoteQuorumMessage)
        case changed(QuorumView)
        /// Starts or restarts the last_man_standing timer. When it expires, the expected votes are lowered to the votes
        /// present.
        case armLastManStanding(after: Duration)
        case cancelLastManStanding
        /// Starts or restarts the timer that expires if the quorum device's client does not poll in time.
        case armDeviceTimeout(after: Duration)
        case cancelDeviceTimeout
        /// The quorum device has voted on the new ring, or has timed out.
        case deviceAnswered
        /// Stores the highest expected votes so far on disk.
        case storeExpectedVotes(UInt32)
        /// The ring has delivered this node's own message that it is leaving the cluster, so it can now leave the ring.
        case leavingAnnounced
        case report(MessagingReport)
    }

    struct Voter: Equatable {
        var node: NodeID
        var votes: UInt32
        var expectedVotes: UInt32
        var state: QuorumStatus.NodeState
        /// Whether the node reported that its partition is quorate.
        var isQuorate = false
        /// The quorum device status that the node reported.
        var device: QuorumDevice.StatusFlags = []
    }

    let localNode: NodeID
    var rules: QuorumRules
    package internal(set) var ring: RingID
    var members: [NodeID]
    /// All nodes ever seen, including this one, sorted by ID.
    var voters: [Voter]
    /// The total votes of all nodes, as far as this node knows.
    var expectedVotes: UInt32
    /// The lower limit for the expected votes when nodes leave with `allow_downscale`.
    var expectedVotesBarrier: UInt32
    var quorum: UInt32 = 0
    var isQuorate = false
    var isWaitingForAll: Bool
    var tieBreaker: TieBreaker
    package internal(set) var device: QuorumDevice
    /// The members that have stayed together with this node since the previous ring, if that ring was quorate;
    /// otherwise empty. Only they count when `auto_tie_breaker` decides an even split.
    var quorateSurvivors: [NodeID] = []
    var witness = WitnessVote()
    private var isFirst = true
    private var isLeaving = false
    private(set) var isSynchronizing = false
    /// Whether the number of votes needed for quorum may go down when quorum is decided for the new ring. Normally it
    /// can only go up. One exception is when this node has adopted the expected votes of a quorate partition.
    private var mayDecrease = false
    private var isShrinkDue = false
    var effects: [Effect] = []

    package init(localNode: NodeID, rules: QuorumRules, ring: RingID) {
        self.localNode = localNode
        self.rules = rules
        self.ring = ring
        expectedVotes = rules.initialExpectedVotes
        expectedVotesBarrier = rules.initialExpectedVotes
        isWaitingForAll = rules.waitsForAll
        tieBreaker = TieBreaker(rules.tieBreaker)
        device = QuorumDevice(votes: rules.device?.votes ?? 0)
        voters = [Voter(node: localNode, votes: rules.votes, expectedVotes: expectedVotes, state: .member)]
        members = [localNode]
        decide()
        effects = []
    }

    package mutating func synchronizationBegan(ring: RingID, members: [NodeID], together: [NodeID]) -> [Effect] {
        self.ring = ring
        // An interrupted synchronization decides nothing, so the nodes still come from the partition before it.
        quorateSurvivors = isQuorate ? together : []
        isSynchronizing = true
        witness.synchronizationBegan()
        mayDecrease = false
        if members.count > 1 { isFirst = false }
        let hasLost = self.members.contains { !members.contains($0) }
        self.members = members
        for index in voters.indices where !members.contains(voters[index].node) { voters[index].state = .dead }
        let awaited = awaitDevice()
        if let window = rules.lastManStandingWindow {
            let isLarge = members.count >= Int(quorum) && hasLost
            if isLarge || members.count <= Int(quorum) && tieBreaker.keepsQuorum(members) {
                return [.armLastManStanding(after: window)] + awaited
            }
        }
        return awaited
    }

    package func sendState() -> [Effect] {
        let own = [.nodeInfo(localInfo), deviceInfo, witness.state(of: localNode)].compactMap {
            $0.map(Effect.multicast)
        }
        return device.name.isEmpty ? own : own + [.multicast(.deviceRegistration(isOn: true, name: device.name))]
    }

    /// Decides quorum once all members have announced their votes. The caller reports the decision (`view`) once every
    /// service has finished synchronizing.
    package mutating func activate() -> [Effect] {
        decide(allowsDecrease: mayDecrease)
        isSynchronizing = false
        if isShrinkDue { shrink() }
        return takeEffects()
    }

    package mutating func delivered(_ message: VoteQuorumMessage, sender: NodeID) -> [Effect] {
        let before = view
        switch message {
        case .nodeInfo(let info) where info.node == 0:
            deviceVotesReceived(info.votes, by: sender)
            if device.votes > 0 { decideWhenComplete() }
        case .nodeInfo(let info): apply(info)
        case .reconfigure(VoteQuorumMessage.Parameter.expectedVotes, _, let value) where value > 0:
            expectedVotesBarrier = value
            expectAll(value)
            if rules.tracksExpectedVotes { expectedVotes = max(value, rules.trackedExpectedVotes) }
            decideWhenComplete(allowsDecrease: true)
        case .reconfigure(VoteQuorumMessage.Parameter.nodeVotes, let node, let value):
            guard let index = voters.firstIndex(where: { $0.node == node }) else { return [] }
            voters[index].votes = value
            decideWhenComplete(allowsDecrease: true)
        case .reconfigure(VoteQuorumMessage.Parameter.cancelWaitForAll, let node, _):
            if isWaitingForAll { effects.append(.report(.init(.notice, "node \(node) cancelled wait_for_all"))) }
            isWaitingForAll = false
            decideWhenComplete()
        case .reconfigure(let parameter, _, let value) where WitnessVote.handles(parameter):
            if let reply = witness.delivered(parameter, value, from: sender, on: localNode) {
                effects.append(.multicast(reply))
            }
        case .reconfigure: effects.append(.report(.init(.warning, "node \(sender) requested an unknown vote change")))
        case .deviceRegistration(let isOn, let name): deviceRegistrationReceived(isOn: isOn, name: name, by: sender)
        case .deviceRenaming(let name, let next): if device.name == name { device.name = next }
        }
        if !isSynchronizing, view != before { effects.append(.changed(view)) }
        return takeEffects()
    }

    /// Handles the end of a `last_man_standing_window` in which no node was lost.
    package mutating func lastManStandingTimerFired() -> [Effect] {
        let before = view
        if isSynchronizing { isShrinkDue = true } else { shrink() }
        if view != before { effects.append(.changed(view)) }
        return takeEffects()
    }

    /// Announces that this node is leaving, if `allow_downscale` requires that.
    ///
    /// - Returns: no effects if no announcement is needed. Otherwise, `leavingAnnounced` follows once the message has
    ///   been delivered locally.
    package mutating func leave() -> [Effect] {
        guard rules.isEnabled, rules.allowsDownscale, !isLeaving else { return [] }
        isLeaving = true
        return [.multicast(.nodeInfo(localInfo))]
    }

    mutating func takeEffects() -> [Effect] {
        defer { effects = [] }
        return effects
    }

    var localInfo: VoteQuorumMessage.NodeInfo {
        var flags: VoteQuorumMessage.Flags = []
        if isQuorate { flags.insert(.quorate) }
        if isLeaving { flags.insert(.leaving) }
        if isWaitingForAll { flags.insert(.waitsForAll) }
        if isFirst { flags.insert(.isFirst) }
        flags.insert(device.statusFlags)
        let votes = voters.first { $0.node == localNode }?.votes ?? rules.votes
        return .init(node: localNode.rawValue, votes: votes, expectedVotes: expectedVotes, flags: flags)
    }
}

extension VoteQuorum {
    private mutating func apply(_ info: VoteQuorumMessage.NodeInfo) {
        let node = NodeID(info.node)
        let isFromQuorateSide = !isQuorate && info.flags.contains(.quorate)
        // Adopt a quorate node's expected votes, because they may have been changed at runtime.
        if isFromQuorateSide, info.expectedVotes > 0 { expectedVotes = info.expectedVotes }
        let isLeaving = info.flags.contains(.leaving)
        let isBetterInformed = info.flags.contains(.quorate) || rules.tracksExpectedVotes
        record(
            Voter(
                node: node, votes: info.votes, expectedVotes: isBetterInformed ? info.expectedVotes : expectedVotes,
                state: isLeaving ? .leaving : members.contains(node) ? .member : .dead,
                isQuorate: info.flags.contains(.quorate),
                device: node == localNode ? deviceStatusToRecord(own: info.flags.deviceStatus) : info.flags.deviceStatus
            ))
        if info.votes > 1 { endLastManStanding(because: node, votes: info.votes) }
        if rules.waitsForAll, info.flags.contains(.quorate), !info.flags.contains(.waitsForAll) {
            isWaitingForAll = false
        }
        if isLeaving, node == localNode { effects.append(.leavingAnnounced) }
        decideWhenComplete(
            allowsDecrease: isFromQuorateSide || isLeaving, shrinks: isLeaving && rules.allowsDownscale)
    }

    /// Recalculates quorum. If the members of a new ring are still exchanging their votes, the calculation is postponed
    /// until they have finished.
    private mutating func decideWhenComplete(allowsDecrease: Bool = false, shrinks: Bool = false) {
        if isSynchronizing {
            if allowsDecrease { mayDecrease = true }
        } else {
            decide(allowsDecrease: allowsDecrease, shrinks: shrinks)
        }
    }

    private mutating func record(_ voter: Voter) {
        let place = voters.firstIndex { $0.node >= voter.node } ?? voters.count
        if place < voters.count, voters[place].node == voter.node {
            voters[place] = voter
        } else {
            voters.insert(voter, at: place)
        }
    }

    private mutating func shrink() {
        isShrinkDue = false
        if isQuorate, rules.lastManStandingWindow != nil { decide(allowsDecrease: true, shrinks: true) }
    }

    /// Disables `last_man_standing` because `node` has more than one vote. That option is safe only if no node does.
    private mutating func endLastManStanding(because node: NodeID, votes: UInt32) {
        guard rules.lastManStandingWindow != nil else { return }
        rules.lastManStandingWindow = nil
        isShrinkDue = false
        effects.append(.cancelLastManStanding)
        effects.append(
            .report(
                .init(
                    .warning,
                    "last_man_standing is disabled until restart: it requires one vote per node, but node \(node) has \(votes)"
                )))
    }
}
