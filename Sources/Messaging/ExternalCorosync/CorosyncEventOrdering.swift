package import Basics
internal import DequeModule

/// Merges the events of libcpg and libquorum into one ordered stream.
///
/// Each library has its own connection, so one may already report a new ring (membership) while the other is several
/// rings behind. For every new ring, the output is: the messages of the old ring, the quorum of the new ring, the group
/// changes, and then the messages of the new ring.
///
/// - Source: corosync's cpg.c: when a ring is synchronized, every group's changes come first, then the ring itself.
struct CorosyncEventOrdering: Sendable {
    private let group: GroupName
    /// The configured votes. They are used only to display vote counts, because Corosync itself decides quorum.
    private let votes: VoteTable
    private var ring: RingID?
    /// The CPG events that have not been passed on yet.
    private var waiting = Deque<CorosyncNotice>()
    /// The quorum decisions that libquorum has reported for rings that libcpg has not reported yet, oldest first.
    private var ahead: [QuorumView] = []
    /// Whether corosync has a quorum provider. If not, every partition is quorate, and no event waits for a quorum
    /// decision.
    private let hasQuorum: Bool

    init(group: GroupName, votes: VoteTable, hasQuorum: Bool) {
        self.group = group
        self.votes = votes
        self.hasQuorum = hasQuorum
    }

    /// Accepts one library event and returns the events that can now be delivered, in order.
    mutating func receive(_ notice: CorosyncNotice) -> [MessagingEvent] {
        switch notice {
        case .quorumDecided(let isQuorate, let decided, let members):
            let view = votes.view(isQuorate: isQuorate, ring: decided, members: members)
            if decided == ring { return [.quorumChanged(view)] }
            if let ring, decided.sequence < ring.sequence { return [] }
            ahead.append(view)
        case .ringEntered, .groupChanged, .delivered: waiting.append(notice)
        }
        return pass()
    }

    private mutating func pass() -> [MessagingEvent] {
        var events: [MessagingEvent] = []
        while !waiting.isEmpty, let passed = passNext() { events += passed }
        return events
    }

    /// Processes the oldest queued libcpg notification and returns the events to deliver. Returns `nil` if the
    /// notification belongs to a new ring, and either that ring or its quorum decision has not been reported yet.
    private mutating func passNext() -> [MessagingEvent]? {
        if let ring, !waiting[0].isOfNewRing {
            return event(waiting.removeFirst(), in: ring).map { [$0] } ?? []
        }
        var end = 0
        while end < waiting.count {
            if case .ringEntered(let next, let members) = waiting[end] {
                guard let quorum = quorum(of: next, members: members) else { return nil }
                ring = next
                let changes = waiting[..<end].compactMap { event($0, in: next) }
                waiting.removeFirst(end + 1)
                return quorum + changes
            }
            end += 1
        }
        return nil
    }

    /// Returns the quorum events that must be delivered before any other event of the ring `next`.
    ///
    /// - Returns: an empty array if they were already delivered; `nil` if corosync has not decided quorum for that ring
    ///   yet.
    private mutating func quorum(of next: RingID, members: [NodeID]) -> [MessagingEvent]? {
        if next == ring { return [] }
        guard hasQuorum else {
            return [.quorumChanged(votes.view(isQuorate: true, ring: next, members: members))]
        }
        ahead.removeAll { $0.ring.sequence < next.sequence }
        guard let first = ahead.first else { return nil }
        guard first.ring == next else {
            // A later ring formed before quorum was decided for this one. Report no quorum, so that nothing is started
            // in it.
            return [.quorumChanged(votes.view(isQuorate: false, ring: next, members: members))]
        }
        let known = ahead.prefix { $0.ring == next }
        ahead.removeFirst(known.count)
        return known.map { .quorumChanged($0) }
    }

    private func event(_ notice: CorosyncNotice, in ring: RingID) -> MessagingEvent? {
        switch notice {
        case .groupChanged(let members, let joined, let left):
            .groupChanged(
                GroupConfiguration(group: group, ring: ring, members: members.sorted(), joined: joined, left: left))
        case .delivered(let sender, let payload):
            .messageDelivered(GroupMessage(group: group, sender: sender, payload: payload))
        case .ringEntered, .quorumDecided: nil
        }
    }
}

extension CorosyncNotice {
    /// Whether this notification announces a new ring, or a group change caused by a node joining or leaving the ring.
    fileprivate var isOfNewRing: Bool {
        switch self {
        case .ringEntered: true
        case .groupChanged(_, let joined, let left):
            joined.contains { $0.reason == .nodeUp } || left.contains { $0.reason == .nodeDown }
        case .delivered, .quorumDecided: false
        }
    }
}

/// The configured votes, which are displayed alongside Corosync's quorum decision.
package struct VoteTable: Sendable, Equatable {
    private let votes: [NodeID: Int]
    private let expected: Int
    private let isTwoNode: Bool

    package init(votes: [NodeID: Int], expected: Int, isTwoNode: Bool) {
        self.votes = votes
        self.expected = expected
        self.isTwoNode = isTwoNode
    }

    func view(isQuorate: Bool, ring: RingID, members: [NodeID]) -> QuorumView {
        let present = members.reduce(0) { $0 + (votes[$1] ?? 1) }
        let expected = max(expected, present)
        return QuorumView(
            isQuorate: isQuorate, ring: ring, members: members.sorted(), votes: present, expectedVotes: expected,
            quorum: isTwoNode ? 1 : expected / 2 + 1)
    }
}
