internal import Basics

// Decodes incoming packets, and handles all types except the token and the commit token.
extension RingProtocol {
    mutating func process(
        _ packet: [UInt8], from source: NodeID?, isLoopback: Bool, into effects: inout [Effect]
    ) {
        do {
            var reader = PacketReader(packet)
            let header = try PacketHeader(from: &reader)
            if header.node == settings.node, !isLoopback, header.kind != .message { return }  // An echo of our packet.
            if !isLoopback, header.node != NodeID(0) {
                failureDetector.recordPacket(header.node, at: now)
                heard(from: header.node, into: &effects)
                if state == .gathering { gathering.recordPacket(header.node, at: now, silence: overdueSilence) }
            }
            switch header.kind {
            case .token:
                receive(try Token(header: header, from: &reader), into: &effects)
            case .message:
                receive(try RingMessage(header: header, from: &reader), packet, into: &effects)
            case .mergeDetect:
                receive(try MergeDetect(header: header, from: &reader), into: &effects)
            case .join:
                let join = try JoinMessage(header: header, from: &reader)
                try numbers.check(join.ringSequence)
                receive(join, into: &effects)
            case .commitToken:
                let commit = try CommitToken(header: header, from: &reader)
                try numbers.check(commit.ring.sequence)
                receive(commit, into: &effects)
            case .tokenHoldCancel:
                receive(try TokenHoldCancel(header: header, from: &reader), into: &effects)
            }
        } catch {
            reject(from: source, error, into: &effects)
        }
    }

    /// How long the ring has been interrupted, if every member that was reachable should have answered by now.
    private var overdueSilence: Duration? {
        guard let gatheringSince, now - gatheringSince > max(settings.joinInterval * 3, settings.timeouts.token / 4)
        else {
            return nil
        }
        return phase.interruptedAt.map { now - $0 }
    }

    // MARK: Messages

    private mutating func receive(_ message: RingMessage, _ packet: [UInt8], into effects: inout [Effect]) {
        guard packet.count <= WireLimits.packetSize else { return }
        switch state {
        case .operational:
            if message.ring == currentRing {
                installed.insert(packet, at: message.sequence)
                deliverInOrder(into: &effects)
            } else if isForeign(message.sender, ring: message.ring) {
                gathering.add(message.sender)
                enterGather(.foreignMessage(from: message.sender), into: &effects)
            }
        case .recovering:
            if message.ring == currentRing { _ = phase.withRecovery { $0.log.insert(packet, at: message.sequence) } }
        case .gathering:
            if message.ring == installed.ring {
                installed.insert(packet, at: message.sequence)
            } else if isForeign(message.sender, ring: message.ring), !gathering.processors.contains(message.sender) {
                gathering.add(message.sender)
                enterGather(.foreignMessage(from: message.sender), into: &effects)
            }
        case .committing, .idle, .left:
            return  // The commit token already records which messages this node has.
        }
    }

    /// Returns whether a packet from another ring should make this node try to merge with that ring. The result is
    /// false in these cases:
    ///
    /// - The sender is a member of this node's ring, and the packet is left over from an older ring.
    /// - The sender is unreachable.
    /// - A recent merge with the sender failed (see `MergeBackoff`), or the link matrix shows that one would fail.
    private func isForeign(_ sender: NodeID, ring: RingID) -> Bool {
        guard sender != settings.node, sender != NodeID(0), canHear(sender) else { return false }
        if mergeBackoff.isInBackoff(sender, now: now) || links.avoids(sender) { return false }
        return !(ringMembers.contains(sender) && ring.sequence <= currentRing.sequence)
    }

    private func canHear(_ node: NodeID) -> Bool { !settings.reportsReachability || links.reachable.contains(node) }

    // MARK: Membership messages

    private mutating func receive(_ merge: MergeDetect, into effects: inout [Effect]) {
        guard merge.ring != currentRing, isForeign(merge.sender, ring: merge.ring) else { return }
        switch state {
        case .operational:
            if defersJoin(merge.sender) { return }
            gathering.add(merge.sender)
            enterGather(.mergeDetected(from: merge.sender), into: &effects)
        case .gathering:
            guard !gathering.processors.contains(merge.sender) else { return }
            gathering.add(merge.sender)
            enterGather(.mergeDetected(from: merge.sender), into: &effects)
        case .committing, .recovering, .idle, .left:
            return  // The ring that is forming must be completed first.
        }
    }

    private mutating func receive(_ join: JoinMessage, into effects: inout [Effect]) {
        guard join.sender != settings.node, join.sender != NodeID(0) else { return }
        guard join.isLeave || canHear(join.sender) else { return }  // Our answer could not reach the sender.
        if links.avoids(join.sender), !gathering.processors.contains(join.sender) { return }  // The merge would fail.
        if join.isLeave { leftGracefully.insert(join.sender) }
        numbers.note(join.ringSequence)
        switch state {
        case .operational:
            if conflictsWithRing(join) { return }
            if !join.isLeave, mergeBackoff.isInBackoff(join.sender, now: now) || defersJoin(join.sender) { return }
            if installed.members.contains(join.sender), join.ringSequence < currentRing.sequence { return }
            merge(join, into: &effects)
        case .gathering:
            merge(join, into: &effects)
        case .committing:
            guard ringMembers.contains(join.sender) else { return }
            // A member that knows more than the agreed lists will not accept the commit token.
            guard join.ringSequence >= currentRing.sequence || !gathering.knows(join) else {
                answerWhileCommitting(join, into: &effects)
                return
            }
            _ = apply(join)
            enterGather(.joinReceivedWhileCommitting(from: join.sender), answering: join, into: &effects)
        case .recovering:
            guard ringMembers.contains(join.sender), join.ringSequence >= currentRing.sequence else { return }
            _ = apply(join)
            enterGather(.joinReceivedInRecovery(from: join.sender), answering: join, into: &effects)
        case .idle, .left:
            return
        }
    }

    /// Returns whether a join message must be ignored because it conflicts with the current ring. There are two kinds
    /// of conflict: a member lists this node as failed, or a non-member lists any member as failed. The sender must
    /// then form a ring of its own before it can merge with this one.
    ///
    /// This matters during a merge backoff (see `MergeBackoff`). The members ignore the affected node, so that node
    /// lists them as failed. If they accepted such a join message, they would exclude the node again, with a longer
    /// backoff.
    private func conflictsWithRing(_ join: JoinMessage) -> Bool {
        installed.members.contains(join.sender)
            ? join.failed.contains(settings.node) : !join.failed.intersection(installed.members).isEmpty
    }

    /// Answers a join message from a member of the new ring that has not received the commit token yet. Without an
    /// answer, that member would consider this node dead, or would never learn which membership the others agreed on.
    private func answerWhileCommitting(_ join: JoinMessage, into effects: inout [Effect]) {
        guard !join.isLeave else { return }
        if join.processors == gathering.processors, join.failed == gathering.failed {
            let signOfLife = MergeDetect(sender: settings.node, ring: currentRing)
            effects.append(.send(signOfLife.packet(to: join.sender), to: join.sender))
        } else {
            // Use the old ring's number, because the new number would mean that this node has abandoned the new ring.
            let agreed = JoinMessage(
                sender: settings.node, processors: gathering.processors, failed: gathering.failed,
                ringSequence: installed.ring.sequence)
            effects.append(.send(agreed.packet(), to: join.sender))
        }
    }

    private mutating func apply(_ join: JoinMessage) -> Gathering.JoinOutcome {
        // A node that reports a failure waits only until the consensus timeout, so most of that time must remain.
        let listening = min(settings.joinInterval * 3, settings.timeouts.consensus / 4)
        // All nodes stop waiting for each other at the same moment, so the first report must not decide alone.
        if !join.failed.isEmpty, gathering.firstReportAt == nil { gathering.firstReportAt = now }
        let hasListened = gatheringSince.map { now > max($0, gathering.firstReportAt ?? $0) + listening } ?? false
        return gathering.apply(
            join, node: settings.node, members: installed.members, silentSince: hasListened ? silentSince : nil,
            avoided: links.avoided)
    }

    /// The cutoff for deciding that a node is silent: three join intervals before now. A node in the gather phase sends
    /// a join message in every interval, so a node with no packet since this time counts as silent.
    var silentSince: Instant { now + (.zero - settings.joinInterval * 3) }

    private mutating func merge(_ join: JoinMessage, into effects: inout [Effect]) {
        guard apply(join) == .changed || state == .operational else { return formRingIfAgreed(into: &effects) }
        let reason: GatherReason = join.isLeave ? .nodeLeft(join.sender) : .joinReceived(from: join.sender)
        enterGather(reason, answering: join, into: &effects)
    }

    private mutating func receive(_ cancel: TokenHoldCancel, into effects: inout [Effect]) {
        guard cancel.ring == currentRing else { return }
        switch state {
        case .operational, .recovering:
            token.endIdleness()
            if pausesToken { releaseHeldToken(into: &effects) }
        case .committing, .gathering, .idle, .left:
            return
        }
    }
}
