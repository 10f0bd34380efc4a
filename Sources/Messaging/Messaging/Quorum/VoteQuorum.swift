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
    var rules: VoteQuorumSettings
    package internal(set) var ring: RingID
    var members: [NodeID]
    /// All nodes ever seen, including this one, sorted by ID.
    private var voters: [Voter]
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
    private var quorateSurvivors: [NodeID] = []
    var witness = WitnessVote()
    private var isFirst = true
    private var isLeaving = false
    private(set) var isSynchronizing = false
    /// Whether the number of votes needed for quorum may go down when quorum is decided for the new ring. Normally it
    /// can only go up. One exception is when this node has adopted the expected votes of a quorate partition.
    private var mayDecrease = false
    private var isShrinkDue = false
    var effects: [Effect] = []

    package init(localNode: NodeID, rules: VoteQuorumSettings, ring: RingID) {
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

    private mutating func takeEffects() -> [Effect] {
        defer { effects = [] }
        return effects
    }

    private var localInfo: VoteQuorumMessage.NodeInfo {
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

// MARK: - Decision

// The quorum calculation.
extension VoteQuorum {
    /// The votes of all members, plus those of the quorum device if it votes for this partition.
    var totalVotes: UInt32 { sum(voters) }

    private func sum(_ voters: [Voter]) -> UInt32 { memberVotes(voters).addingSaturated(deviceVotes(among: voters)) }

    private func memberVotes(_ voters: [Voter]) -> UInt32 {
        voters.reduce(0) { $1.state == .member ? $0.addingSaturated($1.votes) : $0 }
    }

    /// Sets the expected votes of all members.
    private mutating func expectAll(_ votes: UInt32) {
        expectedVotes = votes
        for index in voters.indices where voters[index].state == .member { voters[index].expectedVotes = votes }
    }

    /// Recalculates quorum.
    ///
    /// - Parameters:
    ///   - allowsDecrease: whether the number of votes needed may decrease.
    ///   - shrinks: whether to lower the expected votes to the votes present. With `allow_downscale`, they never fall
    ///     below the configured value.
    private mutating func decide(allowsDecrease: Bool = false, shrinks: Bool = false) {
        let total = totalVotes
        expectedVotes = max(expectedVotes, memberVotes(voters).addingSaturated(device.votes))
        if shrinks { expectAll(rules.allowsDownscale ? max(expectedVotesBarrier, total) : total) }
        if rules.tracksExpectedVotes, expectedVotes > rules.trackedExpectedVotes {
            rules.trackedExpectedVotes = expectedVotes
            effects.append(.storeExpectedVotes(expectedVotes))
        }
        if let own = voters.firstIndex(where: { $0.node == localNode }) { voters[own].expectedVotes = expectedVotes }
        let needed = votesNeeded(of: voters, expected: nil)
        quorum = allowsDecrease ? needed : max(quorum, needed)
        if hasTwoNodes { quorum = 1 }
        if rules.waitsForAll, isWaitingForAll {
            guard total == expectedVotes else {
                isQuorate = false
                return
            }
            isWaitingForAll = false
        }
        isQuorate = total >= quorum || winsTie(total) || deviceWins
        if isQuorate { tieBreaker.becameQuorate(members: voters.filter { $0.state == .member }.map(\.node)) }
        if rules.waitsForAll { isWaitingForAll = !isQuorate }
    }

    private var hasTwoNodes: Bool { rules.isTwoNode && voters.count { $0.state == .member } <= 2 }

    /// Returns the votes needed for quorum: a majority of the expected votes or of the votes present, whichever is
    /// greater. If `expected` is `nil`, the highest expected votes of any member are used.
    private func votesNeeded(of voters: [Voter], expected: UInt32?) -> UInt32 {
        let highest = expected ?? voters.reduce(0) { $1.state == .member ? max($0, $1.expectedVotes) : $0 }
        return max(highest.addingSaturated(2) / 2, sum(voters).addingSaturated(2) / 2)
    }

    /// Returns whether `auto_tie_breaker` keeps this partition quorate although its votes (`total`) are exactly half of
    /// the expected votes. The partition must include the tie-breaker node, and the lost nodes must have too few votes
    /// to be quorate on their own.
    private func winsTie(_ total: UInt32) -> Bool {
        guard tieBreaker.isOn, total == expectedVotes / 2, tieBreaker.keepsQuorum(quorateSurvivors) else {
            return false
        }
        let inherited = voters.filter { $0.state == .member && quorateSurvivors.contains($0.node) }
        let lost = voters.filter { $0.state != .member && tieBreaker.quorateMembers.contains($0.node) }
        return sum(inherited) == total && lost.reduce(0) { $0.addingSaturated($1.votes) } < quorum
    }
}

// Queries and administrative changes.
extension VoteQuorum {
    /// The current quorum decision.
    package var view: QuorumView {
        guard rules.isEnabled else {
            return QuorumView(
                isQuorate: true, ring: ring, members: members, votes: members.count, expectedVotes: members.count,
                quorum: 1)
        }
        var view = QuorumView(
            isQuorate: isQuorate, ring: ring, members: members, votes: Int(totalVotes),
            expectedVotes: Int(expectedVotes), quorum: Int(quorum), isWaitingForAll: isWaitingForAll && !isQuorate)
        view.deviceVotes = Int(deviceVotes(among: voters))
        view.expectedDeviceVotes = Int(device.votes)
        witness.apply(to: &view)
        return view
    }

    /// Returns the log message for gaining or losing quorum.
    func report(of view: QuorumView) -> MessagingReport {
        let votes = "\(view.votes) of \(view.expectedVotes) votes, \(view.quorum) needed"
        return if view.witness == .undecided {
            .init(.notice, "this node is waiting for the other node or the witness")
        } else if view.witness != nil, view.witness != .paired {
            .init(.notice, "this node is alone, and has \(view.isQuorate ? "quorum" : "no quorum")")
        } else if view.isQuorate {
            .init(.notice, "this partition has quorum: \(votes)")
        } else if isWaitingForAll {
            .init(
                .notice,
                "this partition has no quorum yet: waiting for all nodes to join (wait_for_all; \(votes)). If a node "
                    + "is permanently down, run: corosync-cmapctl -s quorum.cancel_wait_for_all u8 1")
        } else {
            .init(.warning, "this partition has no quorum: \(votes)")
        }
    }

    package var status: QuorumStatus {
        QuorumStatus(
            view: view,
            nodes: voters.map {
                .init(
                    id: $0.node, state: $0.state, votes: $0.votes, expectedVotes: $0.expectedVotes,
                    device: $0.node == localNode ? device.statusFlags : $0.device)
            },
            highestExpectedVotes: voters.reduce(0) { $1.state == .member ? max($0, $1.expectedVotes) : $0 },
            memberVotes: memberVotes(voters), quorum: quorum, isTwoNode: rules.isTwoNode,
            waitsForAll: rules.waitsForAll, isWaitingForAll: isWaitingForAll,
            isLastManStanding: rules.lastManStandingWindow != nil,
            tieBreaker: rules.tieBreaker, allowsDownscale: rules.allowsDownscale,
            expectedVotesBarrier: expectedVotesBarrier,
            trackedExpectedVotes: rules.tracksExpectedVotes ? rules.trackedExpectedVotes : 0,
            lowestNode: tieBreaker.quorateMembers.first, highestNode: tieBreaker.quorateMembers.last,
            deviceName: device.name, deviceVotes: device.votes, allowsDevice: rules.allowsDevice)
    }

    /// Returns the reason why a change would be rejected, or `nil` if it is allowed.
    ///
    /// - Source: the checks of votequorum_setexpected(3) and votequorum_setvotes(3) in corosync.
    package func refusal(of change: QuorumChange) -> QuorumRefusal? {
        guard rules.isEnabled else { return .noProvider }
        switch change {
        case .cancelWaitForAll: return nil
        case .expectedVotes(let votes):
            let total = totalVotes
            let needed = hasTwoNodes ? 1 : votesNeeded(of: voters, expected: votes)
            let fits = votes >= total && votes > 0 && votes <= VoteQuorumMessage.voteLimit
            if fits, !isQuorate || needed <= total { return nil }
            return .expectedVotesOutOfRange(votes, totalVotes: total)
        case .votes(let node, let votes):
            guard let index = voters.firstIndex(where: { $0.node == node }) else { return .unknownNode(node) }
            var changed = voters
            changed[index].votes = votes
            let total = sum(changed)
            let needed = hasTwoNodes ? 1 : votesNeeded(of: changed, expected: nil)
            if votes <= VoteQuorumMessage.voteLimit, needed >= total / 2, needed <= total { return nil }
            return .votesOutOfRange(votes, totalVotes: total, quorum: needed)
        }
    }

    /// Returns the multicasts that apply a change on all nodes. The change must have passed `refusal(of:)`.
    package func request(_ change: QuorumChange) -> [Effect] {
        switch change {
        case .expectedVotes(let votes):
            [
                .multicast(
                    .reconfigure(
                        parameter: VoteQuorumMessage.Parameter.expectedVotes, node: localNode, value: votes))
            ]
        case .votes(let node, let votes):
            [
                .multicast(
                    .reconfigure(parameter: VoteQuorumMessage.Parameter.nodeVotes, node: node, value: votes))
            ]
        case .cancelWaitForAll:
            [
                .multicast(
                    .reconfigure(parameter: VoteQuorumMessage.Parameter.cancelWaitForAll, node: localNode, value: 0))
            ]
        }
    }

    /// Applies the reloaded settings that can change at runtime, and announces them to the other nodes.
    mutating func rulesChanged(_ new: VoteQuorumSettings) -> [Effect] {
        guard rules.isEnabled else { return [] }
        let fixed = rules.fixedSettings(thatDifferFrom: new)
        let own = voters.first { $0.node == localNode }
        rules.isTwoNode = new.isTwoNode
        let hadDevice = rules.device != nil
        rules.device = new.device
        device.votes = new.device?.votes ?? 0
        if rules.waitForAllFollowsTwoNode {
            rules.waitsForAll = new.isTwoNode
            if !rules.waitsForAll { isWaitingForAll = false }
        }
        let expected =
            rules.tracksExpectedVotes ? max(new.expectedVotes, rules.trackedExpectedVotes) : new.expectedVotes
        let (isChanged, before) = (expected != expectedVotes, view)
        // Removing the peer of a two-node cluster also removes `two_node`. The remaining node must not lose quorum
        // while it waits for its own message to be delivered.
        if voters.count(where: { $0.state == .member }) == 1 { expectAll(expected) }
        var info = localInfo
        info.votes = new.votes
        var told: [Effect] = isSynchronizing || view == before ? [] : [.changed(view)]
        told.append(.multicast(.nodeInfo(info)))
        if hadDevice || new.device != nil { told.append(.multicast(deviceInfo)) }
        if new.votes != own?.votes { told += request(.votes(localNode, new.votes)) }
        if isChanged { told += request(.expectedVotes(expected)) }
        if !fixed.isEmpty {
            told.append(
                .report(
                    .init(.warning, "these changes take effect only after a restart: \(fixed.joined(separator: ", "))"))
            )
        }
        return told
    }
}

extension UInt32 {
    fileprivate func addingSaturated(_ other: UInt32) -> UInt32 {
        let (sum, overflowed) = addingReportingOverflow(other)
        return overflowed ? .max : sum
    }
}

// MARK: - Device

// The quorum device's votes, which count for the partition that an external arbitrator chooses.
//
// The device's client reports its vote on each node, and the nodes exchange these reports so that all members of a
// partition reach the same decision. The votes count if the device grants them on at least one node and denies them on
// none. A denial takes precedence because the device may have switched to another partition after the node that had its
// vote died, and before this partition noticed. A new ring decides quorum only after every live client has reported.
//
// - Deviation: Corosync counts the device's votes only on the nodes whose own client casts them, so nodes in the same
//   ring can disagree about quorum.
extension VoteQuorum {
    /// The quorum device's configured votes and timeouts. If none is configured, a client can still register a device,
    /// which gets 0 votes and the default timeouts.
    private var deviceRules: QuorumDevice.Rules { rules.device ?? QuorumDevice.Rules(votes: 0) }

    /// Returns the votes that the device contributes to this partition.
    func deviceVotes(among voters: [Voter]) -> UInt32 {
        var isCast = false
        for voter in voters where voter.state == .member {
            if voter.device.denies { return 0 }
            if voter.device.contains(.castsVote) { isCast = true }
        }
        return isCast ? device.votes : 0
    }

    /// Whether the device votes for this partition and `master_wins` makes that sufficient for quorum.
    var deviceWins: Bool {
        deviceVotes(among: voters) > 0 && voters.contains { $0.state == .member && $0.device.contains(.wins) }
    }

    /// Returns the reason why a device request would be rejected, or `nil` if it is allowed.
    ///
    /// - Source: the order of the checks in corosync's votequorum.c.
    package func refusal(of request: QuorumDeviceRequest) -> QuorumDeviceRefusal? {
        let isRegistered = device.statusFlags.contains(.isRegistered)
        func unlessNamed(_ name: String) -> QuorumDeviceRefusal? {
            isRegistered ? (name == device.name ? nil : .otherDevice(device.name)) : .notRegistered
        }
        switch request {
        case .register(let name):
            if !rules.allowsDevice { return .notWithTheseRules }
            return device.name.isEmpty || device.name == name ? nil : .otherDevice(device.name)
        case .unregister(let name), .rename(let name, _): return unlessNamed(name)
        case .poll(let name, _, let ring):
            if !rules.allowsDevice { return .notWithTheseRules }
            if isRegistered, ring != self.ring { return .otherRing }
            return unlessNamed(name)
        case .setWins(let name, _): return rules.allowsDevice ? unlessNamed(name) : .notWithTheseRules
        }
    }

    /// Applies a device request that has passed `refusal(of:)`.
    package mutating func deviceRequested(_ request: QuorumDeviceRequest) -> [Effect] {
        let before = device.statusFlags
        switch request {
        case .register(let name):
            if before.contains(.isRegistered) { return [] }
            device.name = name
            device.statusFlags = .isRegistered
            return [
                .multicast(.deviceRegistration(isOn: true, name: name)), .multicast(deviceInfo), announceDeviceStatus(),
            ]
        case .unregister(let name):
            device.statusFlags = []
            return [
                announceDeviceStatus(), .multicast(.deviceRegistration(isOn: false, name: name)), .cancelDeviceTimeout,
            ]
                + endWaiting()
        case .rename(let name, let next): return [.multicast(.deviceRenaming(name, to: next))]
        case .poll(_, let castsVote, _):
            device.statusFlags.formUnion(.isAlive)
            if castsVote { device.statusFlags.insert(.castsVote) } else { device.statusFlags.remove(.castsVote) }
            let news = device.statusFlags == before ? [] : applyDeviceDenial() + [announceDeviceStatus()]
            return news + [.armDeviceTimeout(after: deviceRules.timeout)] + endWaiting()
        case .setWins(_, let wins):
            if wins { device.statusFlags.insert(.wins) } else { device.statusFlags.remove(.wins) }
            return device.statusFlags == before ? [] : [announceDeviceStatus()]
        }
    }

    /// Handles the device timeout: its client has not polled in time.
    package mutating func deviceTimerFired() -> [Effect] {
        guard device.statusFlags.contains(.isAlive) else { return endWaiting() }
        device.statusFlags.subtract([.isAlive, .castsVote])
        let report = MessagingReport(
            .warning,
            "lost contact with the quorum device \(device.name); its votes count only while it grants them to another node"
        )
        return [.report(report), announceDeviceStatus()] + endWaiting()
    }

    /// Starts waiting for the quorum device to vote on a newly formed ring. Does nothing unless the device is
    /// registered and alive on this node.
    private mutating func awaitDevice() -> [Effect] {
        device.isAwaited = device.statusFlags.isSuperset(of: [.isRegistered, .isAlive])
        guard device.isAwaited else { return [] }
        return [.armDeviceTimeout(after: deviceRules.synchronizationTimeout)]
    }

    /// Stops counting the quorum device's votes at once if the device now denies them to this partition.
    ///
    /// Other status changes take effect when this node's announcement comes back through the ring. That would be unsafe
    /// for a denial: the announcement is delivered only while all members are alive, and the device may already be
    /// voting for another partition.
    private mutating func applyDeviceDenial() -> [Effect] {
        guard !isSynchronizing, device.statusFlags.denies,
            let own = voters.firstIndex(where: { $0.node == localNode })
        else { return [] }
        let before = view
        voters[own].device = device.statusFlags
        decide()
        if view != before { effects.append(.changed(view)) }
        return takeEffects()
    }

    /// Returns the quorum device status to record for the local node, when the ring delivers a status that this node
    /// multicast earlier (`statusFlags`).
    ///
    /// The delivered status may be outdated, for example after a ring change. In that case, the current status is
    /// multicast again. If the device currently denies its votes, the result is the current status. Otherwise, it
    /// contains only the flags that are set in both the delivered and the current status.
    private mutating func deviceStatusToRecord(own statusFlags: QuorumDevice.StatusFlags) -> QuorumDevice.StatusFlags {
        if statusFlags != device.statusFlags, !isSynchronizing { effects.append(announceDeviceStatus()) }
        return device.statusFlags.denies ? device.statusFlags : statusFlags.intersection(device.statusFlags)
    }

    private mutating func endWaiting() -> [Effect] {
        defer { device.isAwaited = false }
        return device.isAwaited ? [.deviceAnswered] : []
    }

    private func announceDeviceStatus() -> Effect { .multicast(.nodeInfo(localInfo)) }

    private var deviceInfo: VoteQuorumMessage {
        .nodeInfo(.init(node: 0, votes: device.votes, expectedVotes: 0, flags: []))
    }

    /// Handles a message in which `sender` states how many votes the quorum device has. If this node is inquorate and
    /// the sender is quorate, the sender's number is adopted. Otherwise, the higher number wins.
    private mutating func deviceVotesReceived(_ votes: UInt32, by sender: NodeID) {
        let isBetterInformed = !isQuorate && voters.contains { $0.node == sender && $0.isQuorate }
        device.votes = isBetterInformed ? votes : max(device.votes, votes)
    }

    private mutating func deviceRegistrationReceived(isOn: Bool, name: String, by sender: NodeID) {
        if !isOn {
            if !voters.contains(where: { $0.state == .member && $0.device.contains(.isRegistered) }) {
                device.name = ""
            }
        } else if device.name.isEmpty {
            device.name = name
        } else if device.name != name, sender != localNode {
            effects.append(
                .report(
                    .init(
                        .warning,
                        "node \(sender) registered the quorum device '\(name)', but this node has '\(device.name)'"
                    )))
        }
    }
}

extension VoteQuorumMessage.Flags {
    /// Each quorum device status flag, paired with the flag that represents it in a votequorum message.
    private static let words: [(QuorumDevice.StatusFlags, Self)] = [
        (.isRegistered, .deviceIsRegistered), (.isAlive, .deviceIsAlive), (.castsVote, .deviceCastsVote),
        (.wins, .deviceWins),
    ]

    mutating func insert(_ statusFlags: QuorumDevice.StatusFlags) {
        for (part, flag) in Self.words where statusFlags.contains(part) { insert(flag) }
    }

    var deviceStatus: QuorumDevice.StatusFlags {
        Self.words.reduce(into: []) { statusFlags, pair in if contains(pair.1) { statusFlags.insert(pair.0) } }
    }
}
