internal import Basics

// The recovery phase: old messages are exchanged in the new ring, which is then installed.
extension RingProtocol {
    mutating func enterRecovery(_ commit: CommitToken, into effects: inout [Effect]) {
        let first = SequenceNumber(settings.firstSequence)
        let recovery = Recovery(commit, after: installed, node: settings.node, first: first)
        enter(.recovering(recovery, interruptedAt: phase.interruptedAt))
        token.restart(before: first, now: now)
        forward(commit, into: &effects)
        expectToken(into: &effects)
    }

    /// Creates and sends the first token of a new ring. Only the ring's representative, which is the member with the
    /// lowest node ID, does this. `isRetransmitting` tells the members that this node has messages of its old ring to
    /// retransmit.
    mutating func originateToken(isRetransmitting: Bool, into effects: inout [Effect]) {
        let first = SequenceNumber(settings.firstSequence)
        let initial = Token(
            node: settings.node, sequence: first, visit: first, allReceivedUpTo: first.previous,
            allReceivedNode: settings.node, ring: currentRing, isRetransmitting: isRetransmitting)
        forward(initial, into: &effects)
        token.lastSeenAt = now
        timers.set(.tokenLoss, at: now + settings.timeouts.token, now: now, into: &effects)
    }

    // MARK: Installation

    /// Delivers the remaining messages of the old ring and installs the new ring.
    mutating func install(into effects: inout [Effect]) {
        guard case .recovering(let recovery, let interruptedAt) = phase else { return }
        recovery.completeOldRing(&installed, first: SequenceNumber(settings.firstSequence))
        let safe = max(safeUpTo, recovery.highestDeliveredByAny)
        while let (message, packet) = installed.nextDeliverable(safeUpTo: safe) {
            deliver(message, packet, into: &effects)
        }
        let transitional = recovery.transitional
        let left = installed.members.subtracting(transitional)
        effects.append(
            .configurationChanged(
                RingConfiguration(
                    kind: .transitional, ring: currentRing, members: transitional.nodes, left: left.nodes, joined: [])))
        while let (message, packet) = installed.nextRemaining() {
            let isBehindGap = installed.allReceivedUpTo < message.sequence
            if isBehindGap, !transitional.contains(message.sender) { continue }
            deliver(message, packet, into: &effects)
        }
        RingInvariants.checkBeforeInstalling(self, recovery)
        let regular = RingConfiguration(
            kind: .regular, ring: currentRing, members: ringMembers.nodes, left: [],
            joined: ringMembers.subtracting(transitional).nodes)
        effects.append(.configurationChanged(regular))
        if !regular.joined.isEmpty {
            queues.restartFragmentedMessages(prefix: framePrefix(.agreed, payloadCapacity: 64))
        }
        effects += gathering.silences.filter { transitional.contains($0.node) }.map { .detected(.paused($0)) }
        let departures = causes(of: left)
        becomeOperational(with: recovery.log)
        leftGracefully = NodeSet()
        var summary = regular
        summary.left = left.nodes
        let interruption = now - (interruptedAt ?? now)
        effects.append(.report(.ringInstalled(summary, departures: departures, interruption: interruption)))
        effects += departures.map { .detected(.departed($0.node, cause: $0.cause.description)) }
        updateTimeouts()
        announceSuccessor(into: &effects)
        watchForOtherRings(into: &effects)
        announceToOutsiders(into: &effects)
    }

    private func causes(of left: NodeSet) -> [Departure] {
        left.nodes.map { node in
            if leftGracefully.contains(node) { return Departure(node, .leftCleanly) }
            if ringMembers.contains(node) { return Departure(node, .restartedOrMerged) }
            return gathering.departures.first { $0.node == node } ?? Departure(node, .disagreed)
        }
    }

    private mutating func becomeOperational(with log: MessageLog) {
        installed = log
        safeUpTo = SequenceNumber(settings.firstSequence)
        token.lastAllReceivedUpTo = safeUpTo
        // A silent node may itself be backing off from this one. Backing off in return could make the two alternate
        // forever.
        let excluded = gathering.failed.intersection(links.reachable).intersection(gathering.joinSenders).subtracting(
            ringMembers)
        mergeBackoff.ringInstalled(
            without: excluded, members: ringMembers, base: settings.timeouts.merge, now: now)
        gathering = Gathering(processors: ringMembers)
        failureDetector = FailureDetector(members: ringMembers, at: now)
        timers.clear(.silence)
        queues.isSynchronizing = true
        enter(.operational(since: now))
    }

    /// Announces the new ring immediately to the nodes that became reachable while it was forming.
    private mutating func announceToOutsiders(into effects: inout [Effect]) {
        guard settings.reportsReachability else { return }
        let outsiders = links.reachable.subtracting(ringMembers).filter { !links.avoids($0) }
        for node in outsiders.nodes where !mergeBackoff.isInBackoff(node, now: now) {
            effects.append(.send(MergeDetect(sender: settings.node, ring: currentRing).packet(to: node), to: node))
        }
    }
}
