internal import ClusterTypes

/// Tracks when the last packet from each member of the installed ring arrived, and which members have refused packets.
///
/// This lets the gather phase distinguish a dead node from one that has not agreed yet, so that a dead node does not
/// cost a consensus timeout.
struct FailureDetector: Sendable, Equatable {
    /// How long a live member may take to answer the first join message. The time of two token rotations is added to
    /// this.
    static let answerTime: Duration = .milliseconds(60)

    private let members: NodeSet
    private var heardAt: [Instant]
    private var refusedAt: [Instant?]

    /// Starts tracking the members of a ring that has just been installed. All of them count as seen at `now`.
    init(members: NodeSet = NodeSet(), at now: Instant = .origin) {
        self.members = members
        heardAt = Array(repeating: now, count: members.count)
        refusedAt = Array(repeating: nil, count: members.count)
    }

    /// Records a packet that originated at a node. Non-members are ignored.
    mutating func heard(_ node: NodeID, at now: Instant) {
        if let index = members.index(of: node) { heardAt[index] = now }
    }

    /// Records that a packet to a node was refused, which suggests that its daemon is not running. Refusals are not
    /// authenticated, so this is only a reason to check the node.
    mutating func refused(_ node: NodeID, at now: Instant) {
        if let index = members.index(of: node) { refusedAt[index] = now }
    }

    /// Returns when the last packet from a member arrived; `nil` for non-members.
    func lastHeard(_ node: NodeID) -> Instant? { members.index(of: node).map { heardAt[$0] } }

    /// Returns whether a member has refused a packet at or after `start`.
    func isRefused(_ node: NodeID, since start: Instant) -> Bool {
        members.index(of: node).flatMap { refusedAt[$0] }.map { start <= $0 } ?? false
    }
}
