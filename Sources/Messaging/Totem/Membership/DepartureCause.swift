package import Basics

/// The reason why a member of the old ring is not in the new one, as far as this node knows.
package enum DepartureCause: Sendable, Equatable, CustomStringConvertible {
    /// The node sent a leave message.
    case leftCleanly
    /// All links to the node are down.
    case unreachable
    /// The node was suspected, and a fence device confirmed that it is down.
    case proved(FailureEvidence)
    /// No packet has arrived from the node since the token was lost.
    case silent
    /// The node is running, but the link matrix shows that it cannot exchange packets with all other members.
    case poorlyConnected
    /// The node did not agree on the membership within the consensus timeout.
    case disagreed
    /// The departed node listed the local node as failed in its join message.
    case rejectsThisNode
    /// The node is a member of the new ring, but did not come directly from the local node's old ring: it restarted, or
    /// was in another ring in between. It therefore counts as having left and joined again.
    case restartedOrMerged
    /// Another member reports the node as failed.
    case reported(by: NodeID)

    package var description: String {
        switch self {
        case .leftCleanly: "it left cleanly"
        case .unreachable: "all links to it are down"
        case .proved(let evidence): evidence.description
        case .silent: "it did not respond"
        case .poorlyConnected: "it cannot exchange packets with all other members, even through a relay"
        case .disagreed: "it did not agree on the membership within the consensus timeout"
        case .rejectsThisNode: "it considers this node failed"
        case .restartedOrMerged: "it restarted or was in another ring"
        case .reported(let node): "node \(node) reported it as failed"
        }
    }
}

/// A member of the old ring that is not in the new one.
package struct Departure: Sendable, Equatable, CustomStringConvertible {
    package var node: NodeID
    package var cause: DepartureCause

    package init(_ node: NodeID, _ cause: DepartureCause) {
        self.node = node
        self.cause = cause
    }

    package var description: String { "\(node) (\(cause))" }
}
