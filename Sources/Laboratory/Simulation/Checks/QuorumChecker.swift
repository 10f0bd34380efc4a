internal import Basics

/// Checks the quorum state reported to nodes: two partitions are never quorate at once, and a ring ID is never reused.
struct QuorumChecker {
    /// The quorum options of the simulated cluster, which determine what counts as a violation.
    struct Promise {
        var votes: [NodeID: UInt32]
        /// Both nodes of a two-node cluster may be quorate at once. Fencing decides between them.
        var allowsPairs = false
        /// A partition with exactly half of the votes may be quorate.
        var breaksTies = false
    }

    private let promise: Promise
    private let totalVotes: UInt32
    private var views: [NodeID: QuorumView] = [:]
    private var ringsFormedAt: [NodeID: Instant] = [:]
    private var rings: [RingID: [NodeID]] = [:]
    /// The ring on whose quorum each node last began to decide. Its view follows only when all members have reported.
    private var latestRings: [NodeID: RingID] = [:]
    /// Until when each node may still count a vote that the quorum device's server has withdrawn without telling it.
    private var staleVoteEnds: [NodeID: Instant] = [:]
    private(set) var violations: [Violation] = []

    init(_ promise: Promise) {
        self.promise = promise
        totalVotes = promise.votes.values.reduce(0, +)
    }

    /// Creates a checker for nodes with one vote each.
    init(nodes: [NodeID], allowsPairs: Bool) {
        self.init(Promise(votes: Dictionary(uniqueKeysWithValues: nodes.map { ($0, 1) }), allowsPairs: allowsPairs))
    }

    mutating func nodeStopped(_ node: NodeID) {
        (views[node], latestRings[node], staleVoteEnds[node]) = (nil, nil, nil)
    }

    /// Records that a node has entered a new ring. It delivers no messages until it has a view of that ring.
    mutating func entered(_ ring: RingID, on node: NodeID) { latestRings[node] = ring }

    /// Records that the quorum device's server has timed out a running node. The node's partition may then be quorate
    /// alongside another one, but only until `end`, when the node must have noticed that it has lost the vote.
    mutating func allowStaleVote(on node: NodeID, until end: Instant) { staleVoteEnds[node] = end }

    mutating func changed(_ view: QuorumView, on node: NodeID, at time: Instant) {
        if let known = rings.updateValue(view.members, forKey: view.ring), known != view.members {
            violations.append(
                .init(
                    .uniqueRings, at: time,
                    "ring \(view.ring) has two different memberships: \(known) and \(view.members)"
                ))
        }
        if !view.members.contains(node) {
            violations.append(.init(.uniqueRings, at: time, "\(node) is not in its own ring of \(view.members)"))
        }
        if views[node]?.ring != view.ring { ringsFormedAt[node] = time }
        views[node] = view
        guard view.isQuorate, !promise.allowsPairs else { return }
        let votes = view.members.reduce(0) { $0 + (promise.votes[$1] ?? 0) }
        if promise.breaksTies ? votes * 2 < totalVotes : votes * 2 <= totalVotes {
            violations.append(
                .init(.oneQuorum, at: time, "\(node) is quorate with \(votes) of \(totalVotes) votes"))
        }
        for (other, otherView) in views.sorted(by: { $0.key < $1.key }) where other != node && otherView.isQuorate {
            if !otherView.members.contains(where: { view.members.contains($0) }), !isOutdated(otherView),
                !otherView.members.contains(where: { staleVoteEnds[$0].map { time < $0 } ?? false })
            {
                violations.append(
                    .init(
                        .oneQuorum, at: time,
                        "\(node) is quorate with \(view.members) while \(other) is quorate with \(otherView.members)"))
            }
        }
    }

    /// Returns whether a node's quorum state is out of date, because a member of its ring has already moved to a newer
    /// ring.
    ///
    /// Always returns `false` without a tie breaker. With one, a suspended node can still appear quorate in a partition
    /// that no longer exists, and that must not count as a second quorate partition.
    private func isOutdated(_ view: QuorumView) -> Bool {
        promise.breaksTies
            && view.members.contains { node in
                [views[node]?.ring, latestRings[node]].contains { ($0?.sequence ?? 0) > view.ring.sequence }
            }
    }

    /// Records that the node's disk was replaced, so its ring sequence numbers start over.
    mutating func nodeForgotten(_ node: NodeID) { rings = rings.filter { $0.key.representative != node } }

    /// Returns how long the node has been in its current ring.
    func ringAge(of node: NodeID, at time: Instant) -> Duration { time - (ringsFormedAt[node] ?? time) }

    /// Returns the node's quorum view, or `nil` if the node is down.
    func view(of node: NodeID) -> QuorumView? { views[node] }
}
