import ClusterTypes
import Replication
import XMLTree

/// Chooses the DC (designated controller), and tracks the members that it is chosen from.
///
/// There is no voting. After every membership change each member sends a `Hello` message. Once all have, every member
/// has the same information and makes the same choice.
///
/// The current DC keeps its role. If there is none, or merging partitions have one each, the DC is chosen from the
/// members whose CIB the cluster continues with, because only they know the history behind it. Among those, the member
/// that joined in the oldest ring wins, and then the lowest node ID. A restarted daemon has a new incarnation number
/// and counts as a new member.
struct DCElection: Sendable {
    enum Event: Equatable {
        case viewChanged(GroupView?)
        case helloDelivered(GroupMember, Hello)
    }

    enum Effect: Equatable {
        case say(Hello)
        case established(Establishment)
    }

    /// The membership that all members agree on once each has sent its `Hello`.
    struct Establishment: Equatable {
        /// The members, sorted by node ID.
        var members: [Member]
        /// The nodes that have joined, including those whose daemon has restarted.
        var joined: [NodeID]
        /// The nodes that have left, including those whose daemon has restarted.
        var lost: [NodeID]
    }

    struct Member: Equatable, Sendable {
        var node: NodeID
        var incarnation: UInt64
    }

    private let own: GroupMember
    private let incarnation: UInt64
    /// The ring in which this daemon first joined the CPG group, or `nil` until it has joined.
    private var joinedRing: RingID?
    private var reports = MemberReports<Hello>()
    private var hellos: [(member: GroupMember, hello: Hello)] { reports.all.map { ($0.member, $0.report) } }
    /// The members, as of the last time that all of them had sent their `Hello` message.
    private(set) var members: [Member] = []
    /// The most recently chosen DC, or `nil` before the first choice.
    private(set) var controller: NodeID?
    /// Whether all members of the current group have sent their `Hello`.
    private(set) var isEstablished = false

    init(own: GroupMember, incarnation: UInt64) {
        self.own = own
        self.incarnation = incarnation
    }

    mutating func receive(_ event: Event) -> [Effect] {
        switch event {
        case .viewChanged(let view): viewChanged(view)
        case .helloDelivered(let member, let hello): helloDelivered(member, hello)
        }
    }

    private mutating func viewChanged(_ view: GroupView?) -> [Effect] {
        isEstablished = false
        reports = MemberReports(from: view?.members ?? [])
        guard let view else { return [] }
        let joined = joinedRing ?? view.ring
        joinedRing = joined
        return [
            .say(
                Hello(
                    incarnation: incarnation, joined: joined, isController: controller == own.node))
        ]
    }

    private mutating func helloDelivered(_ member: GroupMember, _ hello: Hello) -> [Effect] {
        reports.add(hello, from: member) ? [.established(establish())] : []
    }

    private mutating func establish() -> Establishment {
        // Two processes on one node mean that the daemon restarted and the group has not yet noticed that the old one
        // exited.
        var present: [Member] = []
        for (member, hello) in hellos {
            if let last = present.last, last.node == member.node {
                if last.incarnation > hello.incarnation { continue }
                present.removeLast()
            }
            present.append(Member(node: member.node, incarnation: hello.incarnation))
        }
        let former = members
        let establishment = Establishment(
            members: present,
            joined: present.filter { !former.contains($0) }.map(\.node),
            lost: former.filter { !present.contains($0) }.map(\.node))
        members = present
        isEstablished = true
        return establishment
    }

    /// Returns the operation history that a member reported for its node (see `LocalHistory`).
    func history(of node: NodeID) -> [XMLElement] {
        let hello = hellos.last { member, hello in
            member.node == node && members.contains(Member(node: node, incarnation: hello.incarnation))
        }
        return hello?.hello.history ?? []
    }

    /// The fencing state that each member reported, in the same order on all members.
    var reportedFencingStates: [(name: String, said: DeferredFencing.Account)] {
        hellos.map { ($0.hello.name, $0.hello.fencing) }
    }

    /// Chooses the DC of an established membership.
    ///
    /// - Parameter holders: The members whose CIB all members have now.
    @discardableResult
    mutating func chooseDC(among holders: [GroupMember]) -> NodeID {
        let informed = hellos.filter { holders.contains($0.member) }
        let eligible = informed.isEmpty ? hellos : informed
        let previous = eligible.filter(\.hello.isController)
        let candidates = previous.isEmpty ? eligible : previous
        let chosen = candidates.min { ($0.hello.joined, $0.member) < ($1.hello.joined, $1.member) }
        let node = chosen?.member.node ?? own.node
        controller = node
        return node
    }
}
