internal import ClusterTypes

// What arrives: decoding, and the rules by state for everything but token and commit token.
extension RingProtocol {
    mutating func process(
        _ packet: [UInt8], from source: NodeID?, isLoopback: Bool, into effects: inout [Effect]
    ) {
        do {
            var reader = PacketReader(packet)
            let header = try PacketHeader(from: &reader)
            if header.node == settings.node, !isLoopback, header.kind != .message { return }  // Our own, come back.
            if !isLoopback, header.node != NodeID(0) {
                hearing.heard(header.node, at: now)
                if state == .gathering { gathering.heard(header.node, at: now) }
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
                try check(join.ringSequence)
                receive(join, into: &effects)
            case .commitToken:
                let commit = try CommitToken(header: header, from: &reader)
                try check(commit.ring.sequence)
                receive(commit, into: &effects)
            case .tokenHoldCancel:
                receive(try TokenHoldCancel(header: header, from: &reader), into: &effects)
            }
        } catch {
            reject(packet, from: source, error, into: &effects)
        }
    }

    /// Rings are numbered one after the other. Whoever could make this node believe in a number near the end of 64 bits would keep
    /// it from ever taking part in a ring again; nobody gets so far ahead by forming rings. By whole blocks, so that nodes that know
    /// slightly different numbers refuse the same ones.
    private func check(_ ringSequence: UInt64) throws(WireFailure) {
        let block = WireLimits.ringSequenceBlock
        guard ringSequence / block <= highestSequence / block + 1 else {
            throw WireFailure(.limitExceeded, field: "the ring sequence", offset: PacketHeader.size)
        }
    }

    private mutating func reject(
        _ packet: [UInt8], from source: NodeID?, _ failure: WireFailure, into effects: inout [Effect]
    ) {
        guard nextRejectionReport <= now else { return }
        nextRejectionReport = now + .seconds(1)
        effects.append(.report(.packetRejected(from: source, failure)))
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
            if message.ring == currentRing { recovery.log.insert(packet, at: message.sequence) }
        case .gathering:
            if message.ring == installed.ring {
                installed.insert(packet, at: message.sequence)
            } else if isForeign(message.sender, ring: message.ring), !gathering.processors.contains(message.sender) {
                gathering.add(message.sender)
                enterGather(.foreignMessage(from: message.sender), into: &effects)
            }
        case .committing, .idle, .left:
            return  // The commit token already says what this node has.
        }
    }

    /// False for what a member of this ring sent in an older ring, and for nodes that could not hear an answer.
    private func isForeign(_ sender: NodeID, ring: RingID) -> Bool {
        guard sender != settings.node, sender != NodeID(0), canHear(sender) else { return false }
        if shunning.isShunned(sender, now: now) { return false }
        return !(ringMembers.contains(sender) && ring.sequence <= currentRing.sequence)
    }

    private func canHear(_ node: NodeID) -> Bool { !settings.reportsReachability || reachable.contains(node) }

    // MARK: Membership messages

    private mutating func receive(_ merge: MergeDetect, into effects: inout [Effect]) {
        guard merge.ring != currentRing, isForeign(merge.sender, ring: merge.ring) else { return }
        switch state {
        case .operational:
            if letsWait(merge.sender) { return }
            gathering.add(merge.sender)
            enterGather(.mergeDetected(from: merge.sender), into: &effects)
        case .gathering:
            guard !gathering.processors.contains(merge.sender) else { return }
            gathering.add(merge.sender)
            enterGather(.mergeDetected(from: merge.sender), into: &effects)
        case .committing, .recovering, .idle, .left:
            return  // First the ring that is being formed.
        }
    }

    private mutating func receive(_ join: JoinMessage, into effects: inout [Effect]) {
        guard join.sender != settings.node, join.sender != NodeID(0) else { return }
        guard join.isLeave || canHear(join.sender) else { return }  // It could not hear our answer.
        if join.isLeave { leftGracefully.insert(join.sender) }
        highestSequence = max(highestSequence, join.ringSequence)
        switch state {
        case .operational:
            if isAgainstRing(join) { return }
            if !join.isLeave, shunning.isShunned(join.sender, now: now) || letsWait(join.sender) { return }
            if installed.members.contains(join.sender), join.ringSequence < currentRing.sequence { return }
            merge(
                join, reason: join.isLeave ? .nodeLeft(join.sender) : .joinReceived(from: join.sender), into: &effects)
        case .gathering:
            merge(
                join, reason: join.isLeave ? .nodeLeft(join.sender) : .joinReceived(from: join.sender), into: &effects)
        case .committing:
            guard ringMembers.contains(join.sender) else { return }
            // A member that knows more than this ring's members agreed on will not accept the commit token.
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

    /// The sender has given up this node or, coming from elsewhere, any member: it has to form its own ring first, and may ask anew then.
    /// A node that was left alone gives up those who don't answer. Were it heard at that moment, it would be left alone again, and for longer.
    private func isAgainstRing(_ join: JoinMessage) -> Bool {
        installed.members.contains(join.sender)
            ? join.failed.contains(settings.node) : !join.failed.intersection(installed.members).isEmpty
    }

    /// A member that the commit token has not reached yet would else take this node's silence for its death, or never learn what was
    /// agreed on.
    private func answerWhileCommitting(_ join: JoinMessage, into effects: inout [Effect]) {
        guard !join.isLeave else { return }
        if join.processors == gathering.processors, join.failed == gathering.failed {
            let signOfLife = MergeDetect(sender: settings.node, ring: currentRing)
            effects.append(.send(signOfLife.packet(to: join.sender), to: join.sender))
        } else {
            // With the old ring's number: that of the new one would say that this node has given it up.
            let agreed = JoinMessage(
                sender: settings.node, processors: gathering.processors, failed: gathering.failed,
                ringSequence: installed.ring.sequence)
            effects.append(.send(agreed.packet(), to: join.sender))
        }
    }

    private mutating func apply(_ join: JoinMessage) -> Gathering.JoinOutcome {
        // Who accuses waits for the others to agree, and gives them up after the consensus timeout: most of that must be left.
        let listening = min(joinInterval * 3, settings.timeouts.consensus / 4)
        let hasListened = state == .gathering && now > gatheringSince + listening
        return gathering.apply(
            join, node: settings.node, members: installed.members, silentSince: hasListened ? silentSince : nil)
    }

    /// Who has not been heard since then says nothing: nodes that form a ring send a join message at least once in a join interval.
    var silentSince: Instant { now + (.zero - joinInterval * 3) }

    private mutating func merge(_ join: JoinMessage, reason: GatherReason, into effects: inout [Effect]) {
        switch apply(join) {
        case .changed:
            enterGather(reason, answering: join, into: &effects)
        case .agrees, .nothingNew:
            if state == .operational {
                enterGather(reason, answering: join, into: &effects)
            } else {
                formRingIfAgreed(into: &effects)
            }
        }
    }

    private mutating func receive(_ cancel: TokenHoldCancel, into effects: inout [Effect]) {
        guard cancel.ring == currentRing else { return }
        switch state {
        case .operational, .recovering:
            token.idleVisitCount = 0
            if isRepresentative, token.isHeld { releaseHeldToken(into: &effects) }
        case .committing, .gathering, .idle, .left:
            return
        }
    }
}
