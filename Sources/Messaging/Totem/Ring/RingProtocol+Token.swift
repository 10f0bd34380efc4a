internal import ClusterTypes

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
        noteLateness()
        noteIdleness(of: visiting)
        token.previouslySeenAt = token.lastSeenAt
        token.lastSeenAt = now
        token.measureRotation(until: now)
        let previousAllReceived = token.lastAllReceivedUpTo
        token.lastAllReceivedUpTo = visiting.allReceivedUpTo
        if state == .operational {
            // A message that the token acknowledged in two consecutive visits is safe: all members know that all have
            // it.
            let everywhere = min(visiting.allReceivedUpTo, previousAllReceived)
            safeUpTo = max(safeUpTo, min(everywhere, installed.allReceivedUpTo))
            installed.release(upTo: everywhere)
        }
        var allowance = budget.allowance(for: visiting, backlog: backlog, windowBase: log.window.base)
        let repeated = retransmitRequestedMessages(in: &visiting, limit: allowance, into: &effects)
        allowance -= repeated
        requestMissing(in: &visiting, into: &effects)
        let sent = sendQueued(limit: allowance, numbering: &visiting, into: &effects)
        if sent > 0 { token.isHeld = false }
        budget.account(sent: sent + repeated, in: &visiting)
        lowerAllReceived(in: &visiting)
        token.stuckVisitCount =
            visiting.allReceivedUpTo == previousAllReceived && visiting.allReceivedNode == settings.node
            ? token.stuckVisitCount + 1 : 0
        if token.stuckVisitCount > settings.failToReceiveLimit {
            gathering.failSelf(settings.node)
            enterGather(.failedToReceive, into: &effects)
            return
        }
        token.lastVisit = arrived.visit
        visiting.visit = arrived.visit.next
        if phase.withRecovery({ $0.visit(&visiting) }) == true { install(into: &effects) }
        passOn(visiting, into: &effects)
        if state == .operational { deliverInOrder(into: &effects) }
    }

    /// Returns the latest time at which all members were certainly still in `ring`; `nil` unless that ring is
    /// operational on this node.
    ///
    /// This is the start of the last full token rotation, not its end, because the token may have waited in a socket
    /// buffer.
    func lastConfirmed(_ ring: RingID, at now: Instant) -> Instant? {
        guard state == .operational, currentRing == ring else { return nil }
        return ringMembers.count == 1 ? now : token.previouslySeenAt
    }

    /// The message log of the ring that the token belongs to: the new ring during recovery, and otherwise the installed
    /// ring.
    private var log: MessageLog { if case .recovering(let recovery, _) = phase { recovery.log } else { installed } }

    private var backlog: Int {
        switch phase {
        case .recovering(let recovery, _): recovery.queue.count
        case .operational: queues.count
        case .idle, .gathering, .committing, .left: 0
        }
    }

    private mutating func noteLateness() {
        guard state == .operational, let forwardedAt = token.forwardedAt else { return }
        let hold = token.wasHeld ? settings.timeouts.idleHold : .zero
        // Uses nanoseconds, because multiplying and dividing a Duration would take a seventh of the time of a visit.
        let patience = settings.timeouts.tokenRetransmit.nanoseconds / 4 * 3
        if (now - forwardedAt - hold).nanoseconds > patience { token.lateAt = now }
    }

    private mutating func noteIdleness(of visiting: Token) {
        let isIdle =
            visiting.sequence == token.lastSequence
            && !(settings.cancelsHoldOnRetransmit && !visiting.requests.isEmpty)
        token.idleVisitCount = isIdle ? token.idleVisitCount + 1 : 0
        token.lastSequence = visiting.sequence
        // While a message is missing, the token must keep rotating, because retransmission requests depend on the visit
        // count.
        let isSettled =
            state == .operational && !queues.isSynchronising && visiting.allReceivedUpTo == visiting.sequence
            && visiting.requests.isEmpty
        let longest = settings.idleRotationsBeforeHold
        let limit = isSettled ? min(Self.visitsBeforePause, longest) : longest
        token.isHeld = isRepresentative ? token.idleVisitCount > limit : token.idleVisitCount >= limit
        if !token.isHeld { timers.clear(.tokenHold) }
    }

    /// How long the representative is holding the token, or is assumed to be.
    ///
    /// The first holds are short pauses. A token that rotates at full speed takes a significant share of CPU time from
    /// the resources, whose operations can complete every millisecond. A node that does not know about these pauses,
    /// such as Corosync, has its messages delayed by at most one pause.
    var holdTime: Duration {
        guard state == .operational, token.isHeld else { return .zero }
        let isLong = token.idleVisitCount >= settings.idleRotationsBeforeHold
        return isLong ? settings.timeouts.idleHold : min(.milliseconds(2), settings.timeouts.idleHold)
    }

    /// How often the token must arrive without new or missing messages before the representative starts pausing it. By
    /// then, every member knows that the ring is idle.
    private static let visitsBeforePause = 1

    /// Retransmits the requested messages that this node has, removes their requests, and returns their number.
    private mutating func retransmitRequestedMessages(
        in visiting: inout Token, limit: Int, into effects: inout [Effect]
    ) -> Int {
        if visiting.requests.isEmpty { return 0 }
        var count = 0
        let ring = currentRing
        let window = log.window
        visiting.requests.removeAll { request in
            guard count < limit, request.ring == ring, let packet = window.packet(request.sequence) else {
                return false
            }
            effects.append(.broadcast(packet))
            count += 1
            return true
        }
        statistics.retransmittedMessages &+= UInt64(count)
        return count
    }

    /// Requests the messages that have been missing for `miss_count_const` visits.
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

    private mutating func sendQueued(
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

    /// Updates the token's all-received-up-to (aru) number, which is the minimum over all members. Only the node that
    /// lowered it may raise it.
    private func lowerAllReceived(in visiting: inout Token) {
        let mine = log.allReceivedUpTo
        guard
            mine < visiting.allReceivedUpTo || visiting.allReceivedNode == settings.node
                || visiting.allReceivedNode == NodeID(0)
        else { return }
        visiting.allReceivedUpTo = mine
        visiting.allReceivedNode = mine == visiting.sequence ? NodeID(0) : settings.node
    }

    // MARK: Forwarding

    /// Sends the token to the next member, or holds it while the ring is idle.
    private mutating func passOn(_ visiting: Token, into effects: inout [Effect]) {
        if state == .operational, ringMembers.count == 1 {
            token.isHeld = backlog == 0 && visiting.sequence <= safeUpTo
        }
        let keeps = isRepresentative && token.isHeld && state != .gathering
        forward(visiting, keeping: keeps, into: &effects)
        guard ringMembers.count > 1 else {
            for timer in [RingTimer.tokenLoss, .tokenRetransmit, .tokenHold, .tokenWarning] { timers.clear(timer) }
            return
        }
        expectToken(into: &effects)
        if keeps {
            timers.set(.tokenHold, at: now + holdTime, now: now, into: &effects)
        } else if token.isHeld, token.forwardedTo == currentRing.representative {
            timers.set(.tokenHold, at: now + overdueTime, now: now, into: &effects)
        }
        watchForOtherRings(into: &effects)
    }

    /// The time after which the representative's predecessor resends a token that should have been released.
    ///
    /// An idle token is almost always at the representative. If that daemon dies, no node sends it a packet until the
    /// next ping, and only a packet triggers a refusal. A live representative ignores the duplicate token.
    private var overdueTime: Duration {
        settings.timeouts.idleHold + .milliseconds(10) + (token.shortestRotation ?? .zero) * 2
    }

    mutating func forward(_ visiting: Token, keeping: Bool = false, into effects: inout [Effect]) {
        var visiting = visiting
        visiting.node = settings.node
        let next = successor(in: ringMembers)
        token.forwarded = visiting.packet(to: next)
        token.forwardedTo = next
        token.forwardedAt = keeping ? nil : now
        token.wasHeld = token.isHeld
        if !keeping { sendToNext(token.forwarded, next, into: &effects) }
        timers.set(.tokenRetransmit, at: now + retransmitDelay, now: now, into: &effects)
    }

    /// How long to wait before retransmitting a forwarded token. On a network that has recently lost tokens, the wait
    /// is close to the rotation time, so that several losses in one rotation do not use up the token timeout.
    private var retransmitDelay: Duration {
        let usual = settings.timeouts.tokenRetransmit
        guard let lateAt = token.lateAt, now - lateAt < .seconds(600), let rotation = token.shortestRotation else {
            return usual
        }
        return min(usual, max(usual / 4, rotation * 2))
    }

    mutating func resendToken(into effects: inout [Effect]) {
        guard !token.forwarded.isEmpty else { return }
        switch state {
        case .committing, .recovering, .operational:
            sendToNext(token.forwarded, token.forwardedTo, into: &effects)
            timers.set(.tokenRetransmit, at: now + retransmitDelay, now: now, into: &effects)
        case .idle, .gathering, .left:
            return
        }
    }

    mutating func releaseHeldToken(into effects: inout [Effect]) {
        token.isHeld = false
        token.idleVisitCount = 0
        timers.clear(.tokenHold)
        token.forwardedAt = now
        resendToken(into: &effects)
    }

    // MARK: Sending and delivering

    /// Queues a complete frame that begins with `framePrefix`. The caller must then send `framesQueued`.
    ///
    /// The frame is not part of an event, because it is numbered in place and a second reference would force a copy.
    mutating func enqueue(_ frame: consuming [UInt8], in lane: PackedRing.Lane) {
        if state != .left { queues.append(frame, to: lane) }
    }

    mutating func synchronisationCompleted(_ ring: RingID, into effects: inout [Effect]) {
        guard ring == installed.ring, queues.isSynchronising else { return }
        queues.isSynchronising = false
        wakeToken(into: &effects)
    }

    /// Gets an idle ring's token moving again if this node has frames to send. The representative releases the token;
    /// any other node asks it to.
    mutating func wakeToken(into effects: inout [Effect]) {
        guard state == .operational, token.isHeld, backlog > 0 else { return }
        if isRepresentative {
            releaseHeldToken(into: &effects)
        } else {
            token.isHeld = false
            effects.append(.broadcast(TokenHoldCancel(sender: settings.node, ring: currentRing).packet()))
        }
    }

    mutating func deliverInOrder(into effects: inout [Effect]) {
        while let (message, packet) = installed.nextDeliverable(safeUpTo: safeUpTo) {
            deliver(message, packet, into: &effects)
        }
    }

    /// Passes a message to the upper layers, unless it only encapsulates a message of an old ring.
    func deliver(_ message: RingMessage, _ packet: [UInt8], into effects: inout [Effect]) {
        if message.encapsulation == .encapsulated { return }
        effects.append(.deliver(from: message.sender, packet[RingMessage.headerSize...], message.order))
    }
}
