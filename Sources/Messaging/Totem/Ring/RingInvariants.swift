internal import Basics

/// What must hold for a `RingProtocol` at each step, whatever packets it has received.
///
/// - Source: Amir et al. 1995, sections 4 to 6.
enum RingInvariants {
    /// This runs for every packet, so it only compares numbers.
    static func checkAfterEvent(_ node: borrowing RingProtocol) {
        let (current, installed) = (node.currentRing, node.installed.ring)
        let (delivered, received) = (node.installed.highestDelivered, node.installed.allReceivedUpTo)
        let (isOperational, highestSeen) = (node.state == .operational, node.numbers.highest)
        invariant(
            installed.sequence <= current.sequence, "ring \(current) is older than the installed ring \(installed)")
        invariant(current.sequence <= highestSeen, "the number of ring \(current) could be used again")
        invariant(delivered <= received, "message \(delivered) was delivered, but the one after \(received) is missing")
        invariant(
            !isOperational || installed == current,
            "ring \(current) is operational with the messages of ring \(installed)")
    }

    /// A ring forms in a fixed order of phases, and may be abandoned at any time.
    static func checkTransition(from old: RingProtocol.State, to new: RingProtocol.State) {
        let isAllowed =
            switch new {
            case .idle: false
            case .gathering, .left: old != .left
            case .committing: old == .gathering
            case .recovering: old == .committing
            case .operational: old == .recovering
            }
        invariant(isAllowed, "the ring protocol went from \(old) to \(new)")
    }

    static func checkBeforeCommitting(_ node: RingProtocol, to commit: CommitToken) {
        invariant(
            commit.ring.sequence > node.currentRing.sequence,
            "ring \(commit.ring) follows the newer ring \(node.currentRing)")
        invariant(commit.members.contains(node.settings.node), "this node is not a member of ring \(commit.ring)")
        invariant(
            commit.members.first == commit.ring.representative,
            "the representative of ring \(commit.ring) is not its lowest member")
    }

    /// Call this once the last messages of the old ring have been delivered.
    static func checkBeforeInstalling(_ node: RingProtocol, _ recovery: Recovery) {
        let (old, new) = (node.installed, recovery.log)
        invariant(
            new.ring == node.currentRing && new.members == node.ringMembers,
            "ring \(node.currentRing) is installed with the log of ring \(new.ring)")
        invariant(
            recovery.transitional.isSubset(of: old.members.intersection(new.members)),
            "the transitional members \(recovery.transitional) are not all in the old and the new ring")
        invariant(
            old.highestDelivered == old.highestReceived,
            "ring \(old.ring) ended with undelivered messages after \(old.highestDelivered)")
        invariant(
            node.numbers.stored > new.ring.sequence,
            "the stored ring number \(node.numbers.stored) is not ahead of ring \(new.ring)")
    }

    /// - Parameter sentCount: How many messages this node has sent or retransmitted with the token.
    static func checkBeforeForwarding(_ node: borrowing RingProtocol, _ token: Token, sentCount: Int) {
        let (current, limit) = (node.currentRing, max(1, node.settings.messagesPerToken))
        invariant(token.ring == current, "a token of ring \(token.ring) is forwarded in ring \(current)")
        invariant(sentCount <= limit, "\(sentCount) messages were sent with one token, but the limit is \(limit)")
        invariant(
            token.requests.count <= WireLimits.retransmitRequests,
            "the token has \(token.requests.count) retransmission requests")
    }
}
