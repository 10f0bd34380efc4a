internal import Basics

// A timer may fire late or after it was cleared, so it is handled only if its deadline has passed.
extension RingProtocol {
    mutating func fire(_ timer: RingTimer, into effects: inout [Effect]) {
        guard let lateness = timers.expire(timer, now: now, into: &effects) else { return }
        if timer.declaresFailure, lateness > settings.timeouts.token / 2 {
            // Packets that arrived while this process was paused, possibly including the token, must be read first.
            return timers.set(timer, at: now + settings.timeouts.join, now: now, into: &effects)
        }
        token.kept = nil  // Several timers send a copy of the token.
        switch timer {
        case .tokenLoss: tokenLossTimerExpired(into: &effects)
        case .tokenRetransmit: repeatToken(into: &effects)
        case .tokenHold: if pausesToken { resendToken(into: &effects) }
        case .join: joinTimerExpired(into: &effects)
        case .consensus: consensusTimerExpired(into: &effects)
        case .mergeDetect: mergeDetectTimerExpired(into: &effects)
        case .silence: silenceTimerExpired(into: &effects)
        case .tokenOverdue: tokenOverdueTimerExpired(into: &effects)
        case .tokenWarning: tokenWarningTimerExpired(into: &effects)
        }
    }

    private mutating func tokenLossTimerExpired(into effects: inout [Effect]) {
        switch state {
        case .operational:
            let isEarly = now - token.lastSeenAt < settings.timeouts.token
            enterGather(isEarly ? .heartbeatMissed : .tokenLost, into: &effects)
        case .committing: enterGather(.tokenLostWhileCommitting, into: &effects)
        case .recovering: enterGather(.tokenLostInRecovery, into: &effects)
        case .gathering, .idle, .left: return
        }
    }

    /// Retransmits the token when the retransmit timer fires, and sets the timer again to a quarter of
    /// `token_retransmit`.
    ///
    /// The first retransmission thus happens after the same delay as in Corosync, but later ones follow faster.
    /// Otherwise a lossy network would get only three attempts before the token timeout.
    private mutating func repeatToken(into effects: inout [Effect]) {
        resendToken(into: &effects)
        guard !token.forwarded.isEmpty else { return }
        let interval = settings.timeouts.tokenRetransmit / 4
        timers.set(.tokenRetransmit, at: now + interval, now: now, into: &effects)
    }

    private mutating func tokenWarningTimerExpired(into effects: inout [Effect]) {
        guard state == .operational else { return }
        effects.append(.report(.tokenLate(by: now - token.lastSeenAt, limit: settings.timeouts.token)))
    }

    /// Restarts the timer that detects token loss. On an idle ring, the timeout is extended by the time for which the
    /// ring's representative may hold the token.
    mutating func expectToken(into effects: inout [Effect]) {
        let loss = state == .operational ? settings.timeouts.operationalTokenLoss : settings.timeouts.token
        timers.set(.tokenLoss, at: now + holdTime + loss, now: now, rearms: isResting, into: &effects)
        if state == .operational, let warning = settings.timeouts.tokenWarning {
            timers.set(.tokenWarning, at: now + warning, now: now, rearms: isResting, into: &effects)
        }
    }
}
