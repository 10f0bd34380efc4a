internal import ClusterTypes

// The recovery phase: old messages are exchanged in the new ring, which is then installed.
extension RingProtocol {
    mutating func enterRecovery(_ commit: CommitToken, into effects: inout [Effect]) {
        let first = SequenceNumber(settings.firstSequence)
        let origins = transitionalEntries(of: commit)
        let members = NodeSet(origins.map(\.node))
        let delivered = origins.map(\.entry.highestDelivered).filter { installed.window.covers($0) }.max()
        var recovery = Recovery(
            log: MessageLog(ring: commit.ring, members: ringMembers, first: first), transitional: members,
            highestDeliveredByAny: delivered ?? installed.highestDelivered)
        queueOldMessages(for: origins, in: &recovery.queue)
        enter(.recovering(recovery, interruptedAt: phase.interruptedAt))
        token.restart(before: first, now: now)
        forward(commit, into: &effects)
        expectToken(into: &effects)
    }

    private func transitionalEntries(of commit: CommitToken) -> [(node: NodeID, entry: CommitToken.Entry)] {
        zip(commit.members, commit.entries).filter { node, entry in
            entry.oldRing == installed.ring && installed.members.contains(node)
        }.map { (node: $0, entry: $1) }
    }

    /// Queues the messages of the old ring that this node must retransmit because another member is missing them.
    /// `origins` are the members that come from the same old ring.
    ///
    /// Each member has received all messages up to some sequence number (`allReceivedUpTo`). Up to the highest of these
    /// numbers, only one member retransmits: the first one that has that number. Beyond it, every member retransmits
    /// whatever messages it has.
    private func queueOldMessages(for origins: [(node: NodeID, entry: CommitToken.Entry)], in queue: inout FrameQueue) {
        guard origins.contains(where: { !$0.entry.hasReceivedAll }) else { return }
        let base = installed.window.base
        let plausible = origins.filter { base <= $0.entry.allReceivedUpTo }
        guard let low = plausible.map(\.entry.allReceivedUpTo).min(),
            let high = plausible.map(\.entry.allReceivedUpTo).max()
        else { return }
        let speaker = plausible.first { $0.entry.allReceivedUpTo == high }?.node
        var sequence = low
        while sequence < installed.highestReceived {
            sequence = sequence.next
            guard high < sequence || speaker == settings.node else { continue }
            guard let packet = installed.window.packet(sequence), !RingMessage.isEncapsulated(packet) else { continue }
            var carrier = RingMessage.packet(
                from: settings.node, encapsulation: .encapsulated, guarantee: .agreed, payloadCapacity: packet.count)
            carrier.append(contentsOf: packet)
            queue.append(carrier)
        }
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
        takeRecoveredMessages(from: recovery.log)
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
        settings.timeouts = timing.timeouts(for: installed.members, node: settings.node)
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

    /// Extracts the old ring's messages that were encapsulated in messages of the new ring.
    private mutating func takeRecoveredMessages(from log: MessageLog) {
        var sequence = SequenceNumber(settings.firstSequence)
        while sequence < log.allReceivedUpTo {
            sequence = sequence.next
            guard let packet = log.window.packet(sequence), RingMessage.isEncapsulated(packet),
                let inner = try? RingMessage(packet: packet, at: RingMessage.headerSize),
                inner.ring == installed.ring, !installed.window.contains(inner.sequence)
            else { continue }
            installed.insert(Array(packet[RingMessage.headerSize...]), at: inner.sequence)
        }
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
