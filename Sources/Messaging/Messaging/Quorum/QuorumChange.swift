package import Basics

/// A vote change that an administrator or a client requests at runtime.
///
/// - Source: votequorum_setvotes(3), votequorum_setexpected(3), `quorum.cancel_wait_for_all` of cmap_keys(7).
package enum QuorumChange: Sendable, Equatable {
    /// Sets the expected votes on all nodes of this partition.
    case expectedVotes(UInt32)
    case votes(NodeID, UInt32)
    /// Cancels wait_for_all in this partition.
    case cancelWaitForAll
}

/// The reason why a vote change is rejected.
package enum QuorumRefusal: Error, Sendable, Equatable, CustomStringConvertible {
    /// No quorum provider is configured.
    case noProvider
    case unknownNode(NodeID)
    /// The requested expected votes (the first value) are less than the votes present (`totalVotes`), or so high that
    /// this partition would lose quorum.
    case expectedVotesOutOfRange(UInt32, totalVotes: UInt32)
    /// The votes requested for a node (the first value) are not acceptable. With them, the partition would have
    /// `totalVotes` votes and would need `quorum` votes to be quorate.
    case votesOutOfRange(UInt32, totalVotes: UInt32, quorum: UInt32)

    package var description: String {
        switch self {
        case .noProvider: "no quorum provider is configured"
        case .unknownNode(let node): "node \(node) has never joined the cluster"
        case .expectedVotesOutOfRange(let votes, let total):
            "cannot set expected votes to \(votes): the value must be at least the \(total) votes present, and must not "
                + "make this partition lose quorum"
        case .votesOutOfRange(let votes, let total, let quorum):
            "cannot set the node's votes to \(votes): the partition would have \(total) votes, and quorum would be \(quorum)"
        }
    }
}
