internal import Basics

// Safe messages with as few token visits as possible. Their sender usually has a client that waits for the delivery.
extension RingProtocol {
    /// Raises `safeUpTo` at the start of a visit.
    ///
    /// - Returns: Whether the token acknowledges a safe message that this node has not delivered yet. The ring is not
    ///   idle then, because other members may need another visit to deliver it.
    mutating func noteSafety(of arrived: Token) -> Bool {
        // No member forwards the token with a higher number than its own, and once a member has lowered the number, no
        // other raises it. So all have the messages that it acknowledged both when it left here and when it returned.
        // In a pair, it comes straight from the only other member.
        let acknowledged = min(arrived.allReceivedUpTo, installed.allReceivedUpTo)
        safeUpTo = max(safeUpTo, ringMembers.count == 2 ? acknowledged : min(acknowledged, token.forwardedAllReceived))
        return installed.highestDelivered < acknowledged
    }

    /// Continues the last visit if the token has not left this node since, and returns whether it did.
    ///
    /// On an idle ring, only a safe message is sent like this. An agreed one would be delivered here at once, although
    /// this node may have been cut off for as long as it has held the token.
    mutating func sendWithKeptToken(into effects: inout [Effect]) -> Bool {
        guard ringMembers.count > 1, var kept = token.kept,
            token.lingering == .here || queues.first.flatMap({ try? RingMessage(packet: $0) })?.guarantee == .safe
        else { return false }
        token.endPause()
        timers.clear(.tokenHold)
        let allowance = budget.allowance(for: kept, backlog: backlog, windowBase: installed.window.base)
        let sent = sendQueued(limit: allowance, numbering: &kept, into: &effects)
        RingInvariants.checkBeforeForwarding(self, kept, sentCount: sent)
        budget.account(sent: sent, in: &kept)
        kept.lowerAllReceived(to: installed.allReceivedUpTo, by: settings.node)
        passOn(kept, into: &effects)
        deliverInOrder(into: &effects)
        return true
    }
}
