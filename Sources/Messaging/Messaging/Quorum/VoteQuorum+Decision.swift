package import Basics

// The quorum calculation.
extension VoteQuorum {
    /// The votes of all members, plus those of the quorum device if it votes for this partition.
    var totalVotes: UInt32 { sum(voters) }

    private func sum(_ voters: [Voter]) -> UInt32 { memberVotes(voters).addingSaturated(deviceVotes(among: voters)) }

    private func memberVotes(_ voters: [Voter]) -> UInt32 {
        voters.reduce(0) { $1.state == .member ? $0.addingSaturated($1.votes) : $0 }
    }

    /// Sets the expected votes of all members.
    mutating func expectAll(_ votes: UInt32) {
        expectedVotes = votes
        for index in voters.indices where voters[index].state == .member { voters[index].expectedVotes = votes }
    }

    /// Recalculates quorum.
    ///
    /// - Parameters:
    ///   - allowsDecrease: whether the number of votes needed may decrease.
    ///   - shrinks: whether to lower the expected votes to the votes present. With `allow_downscale`, they never fall
    ///     below the configured value.
    mutating func decide(allowsDecrease: Bool = false, shrinks: Bool = false) {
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
    mutating func rulesChanged(_ new: QuorumRules) -> [Effect] {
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
