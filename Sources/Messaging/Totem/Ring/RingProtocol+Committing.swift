internal import Basics

// The commit phase, between consensus on the membership and recovery.
extension RingProtocol {
    /// Creates the commit token of a new ring, with this node as the representative.
    mutating func createRing(_ members: NodeSet, into effects: inout [Effect]) {
        let ring = RingID(representative: settings.node, sequence: numbers.next(above: numbers.highest))
        enterCommit(CommitToken(ring: ring, members: members.nodes), into: &effects)
    }

    mutating func receive(_ commit: CommitToken, into effects: inout [Effect]) {
        switch state {
        case .gathering:
            guard NodeSet(commit.members) == gathering.candidates, commit.ring.sequence > currentRing.sequence,
                commit.ring.representative == commit.members.first,
                commit.writtenCount < commit.members.count, commit.members[commit.writtenCount] == settings.node
            else { return }
            enterCommit(commit, into: &effects)
        case .committing:
            guard commit.ring == currentRing, commit.writtenCount == commit.members.count,
                NodeSet(commit.members) == ringMembers
            else { return }
            enterRecovery(commit, into: &effects)
        case .recovering:
            guard commit.ring == currentRing, isRepresentative,
                let hasOldMessages = phase.withRecovery({ $0.originate() })
            else { return }
            originateToken(isRetransmitting: hasOldMessages, into: &effects)
        case .operational, .idle, .left:
            return  // The commit token is out of date.
        }
    }

    private mutating func enterCommit(_ commit: CommitToken, into effects: inout [Effect]) {
        RingInvariants.checkBeforeCommitting(self, to: commit)
        var commit = commit
        commit.writeEntry(for: installed)
        enter(.committing(interruptedAt: phase.interruptedAt))
        ringMembers = NodeSet(commit.members)
        currentRing = commit.ring
        numbers.note(commit.ring.sequence)
        budget.reset()
        endSuspicion(into: &effects)
        token.lastSeenAt = now
        timers.clear(.join)
        timers.clear(.consensus)
        timers.clear(.silence)
        timers.set(.tokenLoss, at: now + settings.timeouts.token, now: now, into: &effects)
        if let sequence = numbers.store(for: commit.ring.sequence) { effects.append(.storeRingSequence(sequence)) }
        forward(commit, into: &effects)
    }

    /// Sends the commit token to the next member.
    mutating func forward(_ commit: CommitToken, into effects: inout [Effect]) {
        var commit = commit
        commit.node = settings.node
        commit.visit &+= 1
        let next = ringMembers.successor(of: settings.node)
        token.forwarded = commit.packet(to: next)
        token.forwardedTo = next
        sendToNext(token.forwarded, next, into: &effects)
        timers.set(.tokenRetransmit, at: now + settings.timeouts.tokenRetransmit, now: now, into: &effects)
    }
}
