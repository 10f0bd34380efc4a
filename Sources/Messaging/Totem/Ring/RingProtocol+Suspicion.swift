internal import Basics

// Suspicion of the successor, evidence of its failure, and pauses. Suspicion alone never changes the membership.
extension RingProtocol {
    /// Stalls and silences shorter than this are not reported.
    private static let shortestReportedPause: Duration = .milliseconds(200)

    /// The maximum time by which the token may be late before the successor is probed.
    private var overdueLimit: Duration {
        let rotation = token.shortestRotation ?? .zero
        return max(settings.timeouts.tokenRetransmit, rotation + rotation)
    }

    /// Sets the timer that starts probing the successor if the token does not return in time.
    mutating func watchSuccessor(into effects: inout [Effect]) {
        guard state == .operational else { return }
        // Only the representative knows exactly how long it will hold the token.
        let hold = isRepresentative || !token.isHeld ? holdTime : settings.timeouts.idleHold
        let deadline = successorMonitor.tokenPassed(hold: hold, limit: overdueLimit, at: now)
        // On an idle ring, moving the real timer is cheaper than the wakeup that an outdated one would cause.
        timers.set(.tokenOverdue, at: deadline, now: now, rearms: hold >= settings.timeouts.idleHold, into: &effects)
    }

    mutating func tokenReturned(into effects: inout [Effect]) {
        successorMonitor.tokenReturned(limit: overdueLimit, at: now)
        if let probed = successorMonitor.probed { heard(from: probed, into: &effects) }
        if let (pause, ring) = successorMonitor.endedSilence.take(), ring == currentRing {
            effects.append(.detected(.paused(pause)))
        }
    }

    /// Probes the successor with a ping and a copy of the token. The copy replaces a lost token.
    mutating func tokenOverdueTimerExpired(into effects: inout [Effect]) {
        guard state == .operational, !token.forwarded.isEmpty else { return }
        let previous = successorMonitor.suspicion
        let wait = successorMonitor.probe(token.forwardedTo, limit: overdueLimit)
        effects += [.send(token.forwarded, to: token.forwardedTo), .probe(token.forwardedTo)]
        timers.set(.tokenOverdue, at: now + wait, now: now, into: &effects)
        if successorMonitor.suspicion != previous {
            effects.append(.detected(.suspicionChanged(successorMonitor.suspicion)))
        }
    }

    /// Handles a sign of life from a node.
    mutating func heard(from node: NodeID, into effects: inout [Effect]) {
        guard node == successorMonitor.probed else { return }
        let wasSuspected = successorMonitor.suspicion != nil
        let silence = endSuspicion(into: &effects)
        if wasSuspected, silence >= Self.shortestReportedPause {
            successorMonitor.endedSilence = (NodePause(node, .silence, silence), currentRing)
        }
        // A suspect may have answered on a new route, which the token has yet to take. Otherwise the token is delayed
        // elsewhere in the ring, so there is no hurry to probe again.
        let wait = wasSuspected && settings.timeouts.holdsPromptly ? .zero : overdueLimit / 2
        if state == .operational { timers.set(.tokenOverdue, at: now + wait, now: now, into: &effects) }
    }

    /// Stops probing and suspecting the successor, and returns how long it was silent.
    @discardableResult mutating func endSuspicion(into effects: inout [Effect]) -> Duration {
        if successorMonitor.suspicion != nil { effects.append(.detected(.suspicionChanged(nil))) }
        return successorMonitor.reset(at: now)
    }

    /// Marks a suspected node as failed without waiting for the token timeout. The evidence is ignored if the node has
    /// shown any sign of life since it became suspected. The other members accept this node's report only if they
    /// receive nothing from that node either (see `Gathering`).
    mutating func failureProved(_ suspicion: Suspicion, by evidence: FailureEvidence, into effects: inout [Effect]) {
        guard suspicion == successorMonitor.suspicion, state == .operational || state == .gathering else { return }
        endSuspicion(into: &effects)
        gathering.fail(NodeSet([suspicion.node]), .proved(evidence))
        enterGather(.failureProved(suspicion.node), into: &effects)
    }

    /// Reports a stall of this process, which shows as an overdue timer.
    ///
    /// - Parameter previous: The time of the previous event.
    mutating func detectStall(since previous: Instant, into effects: inout [Effect]) {
        guard now.nanoseconds - previous.nanoseconds >= Self.shortestReportedPause.nanoseconds,
            let deadline = timers.earliestDeadline, case let stall = now - max(deadline, previous),
            stall >= Self.shortestReportedPause
        else { return }
        if stall > settings.timeouts.token / 2 { effects.append(.report(.processPaused(stall))) }
        effects.append(.detected(.paused(NodePause(settings.node, .stall, stall))))
        // The successor's answers may be waiting to be read.
        endSuspicion(into: &effects)
    }

    func announceSuccessor(into effects: inout [Effect]) {
        let next = installed.members.count > 1 ? installed.members.successor(of: settings.node) : nil
        effects.append(.detected(.watching(successor: next, tokenTimeout: settings.timeouts.token)))
    }
}
