internal import Basics

/// What a node remembers about the token. Each arrival of the token at this node is called a visit.
struct TokenTracking: Sendable, Equatable {
    /// Where the token of a pair waits briefly after a safe message.
    enum Lingering: Sendable { case here, atPeer }

    /// The `Token.visit` number of the last accepted token. A token with this number or a lower one is a duplicate.
    var lastVisit = SequenceNumber(0)
    var lastSequence = SequenceNumber(0)
    var lastAllReceivedUpTo = SequenceNumber(0)
    var lastSeenAt = Instant.origin
    /// When the second most recent token arrived. Every member has forwarded the token since then.
    var previouslySeenAt = Instant.origin
    /// See `RingPairing.lastShared`. It outlives the ring.
    var lastShared: RingPairing.Visit?
    /// When this node last forwarded the token; `nil` once the token has returned, or while this node holds it.
    var forwardedAt: Instant?
    /// The shortest token rotation time measured in this ring, or `nil` before the first measurement. It serves as an
    /// estimate of how long a member needs to answer a packet.
    var shortestRotation: Duration?
    /// The last time that the token arrived so late that it must have been lost and retransmitted on the way; `nil` if
    /// that has not happened.
    var lateAt: Instant?
    /// Whether the representative was expected to hold the token when this node last forwarded it.
    var wasHeld = false
    /// How many times in a row the token has arrived without any new message having been sent.
    var idleVisitCount = 0
    /// How many of those visits in a row have also shown that all members have all messages.
    var settledVisitCount = 0
    /// The first message that this node retransmitted when it last retransmitted any.
    private var lastRetransmitted: SequenceNumber?
    /// How many times in a row the token has arrived while this node was still missing the same message, which keeps
    /// `Token.allReceivedUpTo` from advancing.
    var stuckVisitCount = 0
    /// Whether the ring is idle, so that its representative holds the token instead of forwarding it at once. The other
    /// members cannot observe this, and infer it from `idleVisitCount`.
    var isHeld = false
    /// The token or commit token as it was forwarded, kept for retransmission.
    var forwarded: [UInt8] = []
    var forwardedTo = NodeID(0)
    /// `Token.allReceivedUpTo` as this node forwarded it.
    var forwardedAllReceived = SequenceNumber(0)
    /// The token, as long as no copy of it has been sent. Only then may this node still add messages to it.
    var kept: Token?
    var lingering: Lingering?
    /// The total number of messages that this node has sent, in this and earlier rings. The count is written into the
    /// header of each message.
    var sentCount: UInt32 = 0

    /// How many times the token must arrive with no new or missing messages before the ring's representative starts
    /// holding it briefly (see `holdTime`). By then, every member knows that the ring is idle.
    private static let visitsBeforePause = 1
    /// The `settledVisitCount` from which the token is held for long, with `TotemTimeouts.holdsPromptly`. Every member
    /// has seen the ring settle by then, and so asks for the token when it has a message.
    private static let visitsBeforeRest = 3

    /// Records the time of a visit, and updates the shortest rotation time.
    mutating func arrived(at now: Instant) {
        (previouslySeenAt, lastSeenAt) = (lastSeenAt, now)
        guard let start = forwardedAt else { return }
        shortestRotation = min(shortestRotation ?? now - start, now - start)
        forwardedAt = nil
    }

    /// Updates `lateAt`. Call it before `arrived`.
    mutating func noteLateness(_ timeouts: TotemTimeouts, at now: Instant) {
        guard let forwardedAt else { return }
        let hold = wasHeld ? timeouts.idleHold : .zero
        // Uses nanoseconds, because multiplying and dividing a Duration would take a seventh of the time of a visit.
        if (now - forwardedAt - hold).nanoseconds > timeouts.tokenRetransmit.nanoseconds / 4 * 3 { lateAt = now }
    }

    /// Updates `idleVisitCount` and `isHeld`.
    ///
    /// - Parameter isQuiet: Whether the ring is operational and has finished synchronizing.
    mutating func noteIdleness(of visiting: Token, isQuiet: Bool, isRepresentative: Bool, _ settings: RingSettings) {
        let isIdle =
            visiting.sequence == lastSequence && !(settings.cancelsHoldOnRetransmit && !visiting.requests.isEmpty)
        idleVisitCount = isIdle ? idleVisitCount + 1 : 0
        lastSequence = visiting.sequence
        // While a message is missing, the token must keep rotating, because retransmission requests depend on the visit
        // count.
        let isSettled = isQuiet && visiting.allReceivedUpTo == visiting.sequence && visiting.requests.isEmpty
        settledVisitCount = isIdle && isSettled ? settledVisitCount + 1 : 0
        let longest = settings.idleRotationsBeforeHold
        let limit = isSettled ? min(Self.visitsBeforePause, longest) : longest
        isHeld = isRepresentative ? idleVisitCount > limit : idleVisitCount >= limit
    }

    /// Serves the retransmission requests in the token. Each requested message that is in `log` is broadcast again, up to
    /// `limit` messages, and its request is removed from the token. Returns the number of retransmitted messages.
    mutating func serve(
        _ visiting: inout Token, from log: MessageLog, limit: Int, into effects: inout [RingProtocol.Effect]
    ) -> Int {
        let previous = lastRetransmitted
        var count = 0
        visiting.requests.removeAll { request in
            guard count < limit, request.ring == log.ring, let packet = log.window.packet(request.sequence) else {
                return false
            }
            effects.append(request.sequence == previous ? .rebroadcast(packet) : .broadcast(packet))
            if count == 0 { lastRetransmitted = request.sequence }
            count += 1
            return true
        }
        return count
    }

    /// Records that a member has asked for the token.
    mutating func endIdleness() { (idleVisitCount, settledVisitCount) = (0, 0) }

    /// Updates `lingering` at the end of a visit. Both members of a pair have delivered a safe message once the token is
    /// back at its sender, which is likely to send the next one too.
    ///
    /// - Parameter deliversSafely: Whether this member of a pair delivers a safe message now, and has sent nothing.
    mutating func linger(with visiting: Token, if deliversSafely: Bool, safeUpTo: SequenceNumber) {
        if !deliversSafely || safeUpTo != visiting.sequence {
            lingering = nil
        } else if forwardedAllReceived != visiting.sequence {
            lingering = .atPeer
        } else {
            lingering = visiting.backlog == 0 && visiting.requests.isEmpty ? .here : nil
        }
    }

    /// Records that the token must move on, because there is something to send or deliver.
    mutating func endPause() {
        (isHeld, lingering) = (false, nil)
        endIdleness()
    }

    /// How long the ring's representative holds the token before forwarding it; zero unless the ring is idle. The other
    /// members calculate the same value to know when to expect the token.
    ///
    /// When the ring first becomes idle, the token is held for at most 2 ms per rotation. After `seqno_unchanged_const`
    /// idle rotations, or after three with `TotemTimeouts.holdsPromptly`, it is held for `TotemTimeouts.idleHold`.
    ///
    /// The short holds save CPU time. Resource operations can complete every millisecond, and a token that rotated at
    /// full speed in between would take a significant share of the CPU from them. Corosync nodes do not expect the
    /// short holds, so their messages can be delayed by one such hold.
    func holdTime(_ settings: RingSettings) -> Duration {
        if lingering != nil { return min(.milliseconds(2), settings.timeouts.idleHold) }
        guard isHeld else { return .zero }
        let isLong =
            idleVisitCount >= settings.idleRotationsBeforeHold
            || settings.timeouts.holdsPromptly && settledVisitCount >= Self.visitsBeforeRest
        return isLong ? settings.timeouts.idleHold : min(.milliseconds(2), settings.timeouts.idleHold)
    }

    /// How long to wait before retransmitting a forwarded token. On a network that has recently lost tokens, the wait
    /// is close to the rotation time, so that several losses in one rotation do not use up the token timeout.
    func retransmitDelay(_ timeouts: TotemTimeouts, at now: Instant) -> Duration {
        let usual = timeouts.tokenRetransmit
        guard let lateAt, now - lateAt < .seconds(600), let rotation = shortestRotation else { return usual }
        let hold = isHeld && timeouts.holdsPromptly ? timeouts.idleHold : .zero
        return min(usual, max(usual / 4, rotation * 2) + hold)
    }

    /// Resets the state for a new ring. `first` is the `Token.visit` counter of that ring's first token.
    mutating func restart(before first: SequenceNumber, now: Instant) {
        self = TokenTracking(
            lastShared: lastShared, lateAt: lateAt, forwarded: forwarded, forwardedTo: forwardedTo, sentCount: sentCount
        )
        lastVisit = first.previous
        lastSequence = first
        lastAllReceivedUpTo = first
        forwardedAllReceived = first
        lastSeenAt = now
    }
}
