internal import Basics

/// Tracks signs of life from the members of the current ring: when the last packet from each member arrived.
///
/// While a new ring is forming, this distinguishes a dead node from a node that has not agreed on the membership yet. A
/// dead node can then be excluded without waiting for the consensus timeout.
struct FailureDetector: Sendable, Equatable {
    /// How long a live member may take to answer this node's first join message after the old ring has failed. Twice
    /// the measured token rotation time is added to this, to allow for network delay.
    static let answerTime: Duration = .milliseconds(60)

    private let members: NodeSet
    private var lastPacketAt: [Instant]

    /// Starts tracking the members of a ring that has just been installed. All of them count as seen at `now`.
    init(members: NodeSet = NodeSet(), at now: Instant = .origin) {
        self.members = members
        lastPacketAt = Array(repeating: now, count: members.count)
    }

    /// Records a packet that originated at a node. Non-members are ignored.
    mutating func recordPacket(_ node: NodeID, at now: Instant) {
        if let index = members.index(of: node) { lastPacketAt[index] = now }
    }

    /// Returns when the last packet from a member arrived; `nil` for non-members.
    func lastPacketTime(_ node: NodeID) -> Instant? { members.index(of: node).map { lastPacketAt[$0] } }

}
