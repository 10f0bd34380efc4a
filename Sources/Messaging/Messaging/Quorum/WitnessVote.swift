package import Basics

/// A change that the witness service of a two-node cluster makes to the quorum service.
package enum WitnessUpdate: Sendable, Equatable {
    /// What this node may do while it is alone, or `nil` if it has no witness.
    case standing(WitnessStanding?)
    /// Announces a digest of this node's witness settings, or 0 if its peer must not rely on its watchdog.
    case digest(UInt32)
    /// Tells the peer that this node is shutting down and will not claim the witness, as of the ring with this number.
    case handOver(ring: UInt64)
    /// Announces the version of the record that this node has seen and trusts, or 0 if there is none.
    case recordVersion(UInt32)
}

/// The witness's part in the quorum decision, and what the two nodes have told each other about it.
///
/// The messages are votequorum `reconfigure` messages with parameters of our own. Only clusters with a witness send
/// them.
package struct WitnessVote: Sendable {
    private enum Parameter: UInt8 { case digest = 0x40, withdrawalSeen, handOver, recordVersion }

    private var standing: WitnessStanding?
    private var digest: UInt32 = 0
    /// The digest that the peer has announced in this ring, or 0 if it has announced none.
    private(set) var peerDigest: UInt32 = 0
    /// Whether the peer has confirmed that it no longer relies on this node's watchdog.
    package private(set) var isWithdrawalSeen = false
    /// Whether this node's own handover has been sent.
    package private(set) var hasHandedOver = false
    private var peerHandoverRing: UInt32?
    /// The version of the record that the peer has announced in this ring, or 0.
    package private(set) var peerRecordVersion: UInt32 = 0

    /// Returns whether the peer has handed over as of the ring with this sequence number.
    package func hasPeerHandedOver(in ring: UInt64) -> Bool { peerHandoverRing == UInt32(truncatingIfNeeded: ring) }

    /// Overrides the decision for a node that is alone. While the witness is undecided, the votes decide.
    func apply(to view: inout QuorumView) {
        guard let standing else { return }
        view.witness = view.members.count > 1 ? .paired : standing
        guard view.witness != .paired, standing != .undecided else { return }
        view.isQuorate = standing.hasWon
        view.isWaitingForAll = false
    }

    mutating func synchronizationBegan() { (peerDigest, peerRecordVersion) = (0, 0) }

    /// Returns the message that this node sends in every new ring, if any.
    func state(of node: NodeID) -> VoteQuorumMessage? { standing.map { _ in Self.message(.digest, node, digest) } }

    /// Applies an update, and returns the message to send, if any.
    mutating func apply(_ update: WitnessUpdate, on node: NodeID) -> VoteQuorumMessage? {
        switch update {
        case .standing(let new):
            standing = new
            return nil
        case .digest(let new):
            (digest, isWithdrawalSeen) = (new, false)
            return Self.message(.digest, node, new)
        case .recordVersion(let version): return Self.message(.recordVersion, node, version)
        case .handOver(let ring): return Self.message(.handOver, node, UInt32(truncatingIfNeeded: ring))
        }
    }

    static func handles(_ parameter: UInt8) -> Bool { Parameter(rawValue: parameter) != nil }

    /// Handles a delivered message, and returns the reply to send, if any.
    mutating func delivered(_ parameter: UInt8, _ value: UInt32, from sender: NodeID, on node: NodeID)
        -> VoteQuorumMessage?
    {
        switch (Parameter(rawValue: parameter), isOwn: sender == node) {
        case (.digest, isOwn: false):
            peerDigest = value
            if value == 0 { return Self.message(.withdrawalSeen, node, 0) }
        case (.withdrawalSeen, isOwn: false): isWithdrawalSeen = digest == 0
        case (.handOver, isOwn: false): peerHandoverRing = value
        case (.handOver, isOwn: true): hasHandedOver = true
        case (.recordVersion, isOwn: false): peerRecordVersion = value
        default: break
        }
        return nil
    }

    private static func message(_ parameter: Parameter, _ node: NodeID, _ value: UInt32) -> VoteQuorumMessage {
        .reconfigure(parameter: parameter.rawValue, node: node, value: value)
    }
}

extension VoteQuorum {
    mutating func witnessUpdated(_ update: WitnessUpdate) -> [Effect] {
        let before = view
        let message = witness.apply(update, on: localNode)
        return (message.map { [.multicast($0)] } ?? []) + (isSynchronizing || view == before ? [] : [.changed(view)])
    }
}

extension MessagingNode {
    package var witnessVote: WitnessVote { quorum.witness }

    /// Whether the cluster expects only one vote, and this node would have quorum without a witness.
    package var isQuorateAsOnlyNode: Bool { quorum.expectedVotes == 1 && quorum.isQuorate }

    /// The digest of the peer's witness settings, which is 0 if it has none. It is `nil` unless the two nodes are in one
    /// ring and have exchanged their votes.
    package var peerWitnessDigest: UInt32? {
        quorum.members.count > 1 && !quorum.isSynchronizing ? quorum.witness.peerDigest : nil
    }
}
