internal import Basics

// A token visit: retransmit, request missing messages, send, forward the token, and deliver.
extension RingProtocol {
    mutating func receive(_ arrived: Token, into effects: inout [Effect]) {
        switch state {
        case .operational, .recovering:
            guard arrived.ring == currentRing, token.lastVisit < arrived.visit else { return }
            visit(arrived, into: &effects)
        case .committing, .gathering, .idle, .left:
            return  // The token belongs to a ring that this node has left or not yet entered.
        }
    }

    private mutating func visit(_ arrived: Token, into effects: inout [Effect]) {
        var visiting = arrived
        tokenReturned(into: &effects)
        if state == .operational { token.noteLateness(settings.timeouts, at: now) }
        let isQuiet = state == .operational && !queues.isSynchronizing
        let hasSafeMessage = state == .operational && noteSafety(of: arrived)
        token.noteIdleness(of: visiting, isQuiet: isQuiet, isRepresentative: isRepresentative, settings)
        if hasSafeMessage { token.endPause() }
        if !token.isHeld { timers.clear(.tokenHold) }
        token.arrived(at: now)
        if ringMembers.count > 1 { token.lastShared = .init(ring: currentRing.sequence, at: now) }
        let previousAllReceived = token.lastAllReceivedUpTo
        token.lastAllReceivedUpTo = visiting.allReceivedUpTo
        if state == .operational { installed.release(upTo: min(visiting.allReceivedUpTo, previousAllReceived)) }
        var allowance = budget.allowance(for: visiting, backlog: backlog, windowBase: log.window.base)
        let repeated =
            visiting.requests.isEmpty ? 0 : token.serve(&visiting, from: log, limit: allowance, into: &effects)
        statistics.retransmittedMessages &+= UInt64(repeated)
        allowance -= repeated
        requestMissing(in: &visiting, into: &effects)
        let sent = sendQueued(limit: allowance, numbering: &visiting, into: &effects)
        RingInvariants.checkBeforeForwarding(self, visiting, sentCount: sent + repeated)
        if sent > 0 { token.isHeld = false }
        budget.account(sent: sent + repeated, in: &visiting)
        visiting.lowerAllReceived(to: log.allReceivedUpTo, by: settings.node)
        token.stuckVisitCount =
            visiting.allReceivedUpTo == previousAllReceived && visiting.allReceivedNode == settings.node
            ? token.stuckVisitCount + 1 : 0
        if token.stuckVisitCount > settings.failToReceiveLimit {
            gathering.failSelf(settings.node)
            enterGather(.failedToReceive, into: &effects)
            return
        }
        token.linger(with: visiting, if: hasSafeMessage && sent == 0 && ringMembers.count == 2, safeUpTo: safeUpTo)
        token.lastVisit = arrived.visit
        visiting.visit = arrived.visit.next
        if phase.withRecovery({ $0.visit(&visiting) }) == true { install(into: &effects) }
        passOn(visiting, into: &effects)
        if state == .operational { deliverInOrder(into: &effects) }
    }

    /// Returns the latest time at which all members were certainly still in `ring`. Returns `nil` if that ring is not
    /// operational on this node.
    ///
    /// Each member has forwarded the token during the last full rotation, so the result is the start of that rotation.
    /// Its end would not be safe, because the token may have waited in a socket buffer.
    func lastConfirmed(_ ring: RingID, at now: Instant) -> Instant? {
        guard state == .operational, currentRing == ring else { return nil }
        return ringMembers.count == 1 ? now : token.previouslySeenAt
    }

    /// The message log of the ring that the token belongs to: the new ring during recovery, and otherwise the installed
    /// ring.
    private var log: MessageLog { if case .recovering(let recovery, _) = phase { recovery.log } else { installed } }

    var backlog: Int {
        switch phase {
        case .recovering(let recovery, _): recovery.queue.count
        case .operational: queues.count
        case .idle, .gathering, .committing, .left: 0
        }
    }

    /// How long the representative holds the token before forwarding it; zero unless the ring is idle.
    var holdTime: Duration { state == .operational ? token.holdTime(settings) : .zero }

    /// Whether the token is held for so long that moving a real timer is cheaper than the wakeup that an outdated one
    /// would cause.
    var isResting: Bool { settings.timeouts.holdsPromptly && holdTime >= TotemTimeouts.usualIdleHold }

    /// Whether the token waits at this node, rather than at another one or not at all.
    var pausesToken: Bool { isRepresentative && token.isHeld || token.lingering == .here }

    /// Adds retransmission requests to the token for the messages that this node is missing. A message is requested
    /// only after the token has arrived `miss_count_const` times without it.
    private mutating func requestMissing(in visiting: inout Token, into effects: inout [Effect]) {
        var sequence = log.allReceivedUpTo
        guard sequence < visiting.sequence else { return }
        let before = visiting.requests.count
        while sequence < visiting.sequence, visiting.requests.count < WireLimits.retransmitRequests {
            sequence = sequence.next
            guard log.window.covers(sequence) else { break }
            if log.window.contains(sequence) { continue }
            let missed = phase.withRecovery { $0.log.countMiss(sequence) } ?? installed.countMiss(sequence)
            if missed < settings.missCountLimit { continue }
            if visiting.requests.contains(where: { $0.sequence == sequence && $0.ring == currentRing }) { continue }
            visiting.requests.append(Token.Request(ring: currentRing, sequence: sequence))
        }
        let added = visiting.requests.count - before
        if added > 0 { effects.append(.report(.retransmitRequested(count: added))) }
    }

    mutating func sendQueued(
        limit: Int, numbering visiting: inout Token, into effects: inout [Effect]
    ) -> Int {
        var count = 0
        let hasReceivers = !isAlone
        while count < limit, let packet = popQueued(numbered: visiting.sequence.next) {
            visiting.sequence = visiting.sequence.next
            token.sentCount &+= 1
            if state == .recovering {
                _ = phase.withRecovery { $0.log.insert(packet, at: visiting.sequence) }
            } else {
                installed.insert(packet, at: visiting.sequence)
            }
            if hasReceivers { effects.append(.broadcast(packet)) } else { statistics.sent(packet) }
            count += 1
        }
        return count
    }

    private mutating func popQueued(numbered sequence: SequenceNumber) -> [UInt8]? {
        let (ring, count) = (currentRing, token.sentCount &+ 1)
        func number(_ packet: inout [UInt8]) {
            RingMessage.number(&packet, sequence: sequence, count: count, ring: ring)
        }
        if state == .operational { return queues.popFirst(number) }
        guard var packet = phase.withRecovery({ $0.queue.popFirst() }) else { return nil }
        number(&packet)
        return packet
    }

    // MARK: Forwarding

    /// Sends the token to the next member, or holds it while the ring is idle.
    mutating func passOn(_ visiting: Token, into effects: inout [Effect]) {
        if state == .operational, ringMembers.count == 1 {
            token.isHeld = backlog == 0 && visiting.sequence <= safeUpTo
        }
        let keeps = pausesToken && state != .gathering
        forward(visiting, keeping: keeps, into: &effects)
        guard ringMembers.count > 1 else {
            for timer in RingTimer.needingRing where timer != .mergeDetect { timers.clear(timer) }
            return
        }
        expectToken(into: &effects)
        watchSuccessor(into: &effects)
        if keeps { timers.set(.tokenHold, at: now + holdTime, now: now, into: &effects) }
        watchForOtherRings(into: &effects)
    }

    mutating func forward(_ visiting: Token, keeping: Bool = false, into effects: inout [Effect]) {
        var visiting = visiting
        visiting.node = settings.node
        let next = ringMembers.successor(of: settings.node)
        token.forwarded = visiting.packet(to: next)
        token.forwardedTo = next
        token.forwardedAllReceived = visiting.allReceivedUpTo
        token.kept = keeping ? visiting : nil
        token.forwardedAt = keeping ? nil : now
        token.wasHeld = token.isHeld
        if !keeping { sendToNext(token.forwarded, next, into: &effects) }
        let deadline = now + token.retransmitDelay(settings.timeouts, at: now)
        timers.set(.tokenRetransmit, at: deadline, now: now, rearms: isResting, into: &effects)
    }

    mutating func resendToken(into effects: inout [Effect]) {
        guard !token.forwarded.isEmpty else { return }
        token.kept = nil
        switch state {
        case .committing, .recovering, .operational:
            sendToNext(token.forwarded, token.forwardedTo, into: &effects)
            timers.set(
                .tokenRetransmit, at: now + token.retransmitDelay(settings.timeouts, at: now), now: now, into: &effects)
        case .idle, .gathering, .left:
            return
        }
    }

    mutating func releaseHeldToken(into effects: inout [Effect]) {
        token.endPause()
        timers.clear(.tokenHold)
        token.forwardedAt = now
        resendToken(into: &effects)
    }

    // MARK: Sending and delivering

    /// Queues a complete frame for sending. The frame must begin with the header from `framePrefix`. Afterwards, the
    /// caller must pass the `framesQueued` event to `receive`.
    ///
    /// The frame is passed here rather than in that event to avoid a copy: its sequence number is later written in
    /// place, which is possible only if the queue holds the only reference.
    mutating func enqueue(_ frame: consuming [UInt8], in lane: PackedRing.Lane) {
        if state != .left { queues.append(frame, to: lane) }
    }

    mutating func synchronizationCompleted(_ ring: RingID, into effects: inout [Effect]) {
        guard ring == installed.ring, queues.isSynchronizing else { return }
        queues.isSynchronizing = false
        wakeToken(into: &effects)
    }

    /// Makes the token of an idle ring rotate again if this node has frames to send. The idle token is held by the
    /// ring's representative. If that is this node, it forwards the token; otherwise it asks the representative to do
    /// so.
    mutating func wakeToken(into effects: inout [Effect]) {
        guard isTokenHeld, backlog > 0 else { return }
        if pausesToken {
            if !sendWithKeptToken(into: &effects) { releaseHeldToken(into: &effects) }
        } else {
            token.isHeld = false
            token.lingering = nil
            let cancel = TokenHoldCancel(sender: settings.node, ring: currentRing).packet()
            // In a pair, the token may also be waiting at the other member.
            let isForOne = settings.timeouts.holdsPromptly && ringMembers.count > 2
            effects.append(isForOne ? .send(cancel, to: currentRing.representative) : .broadcast(cancel))
        }
    }

    mutating func deliverInOrder(into effects: inout [Effect]) {
        while let (message, packet) = installed.nextDeliverable(safeUpTo: safeUpTo) {
            deliver(message, packet, into: &effects)
            if message.guarantee == .safe { effects.append(.deliveriesSafe) }
        }
    }

    /// Delivers a message to the layer above. Messages that wrap a retransmitted message of an old ring are skipped,
    /// because the recovery phase has already handled their content.
    func deliver(_ message: RingMessage, _ packet: [UInt8], into effects: inout [Effect]) {
        if message.encapsulation == .encapsulated { return }
        effects.append(.deliver(from: message.sender, packet[RingMessage.headerSize...], message.order))
    }
}
