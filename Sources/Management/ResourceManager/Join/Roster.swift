import ClusterTypes
import Replication
import XMLTree

/// Who is in the group, in which life, and which member is the designated controller.
///
/// Needs no election: after every change of the group each member says hello, and once all have, every member knows the
/// same facts at the same place of the agreed order. The designated controller stays what it was. Where partitions merge that
/// have one each, and where there is none, it is one of those whose copy of the document the members go on with, since only
/// they know what the document tells of: a node that comes with less leads nothing. Among these it is the member that joined
/// in the oldest ring, the smallest id between equals. A daemon that restarted has another incarnation and so counts as a
/// new member.
struct Roster: Sendable {
    enum Event: Equatable {
        case viewChanged(GroupView?)
        case helloDelivered(GroupMember, Hello)
    }

    enum Effect: Equatable {
        case say(Hello)
        case established(Establishment)
    }

    /// What the members have in common after they all said hello.
    struct Establishment: Equatable {
        /// Ascending by node.
        var members: [Member]
        /// Members that were none before, or have another incarnation now.
        var joined: [NodeID]
        /// Former members that are none now, or that came back in another incarnation.
        var lost: [NodeID]
    }

    struct Member: Equatable, Sendable {
        var node: NodeID
        var incarnation: UInt64
    }

    private let own: GroupMember
    private let incarnation: UInt64
    /// The ring in which this incarnation joined; `nil` before it did.
    private var joinedRing: RingID?
    private var reports = MemberReports<Hello>()
    private var hellos: [(member: GroupMember, hello: Hello)] { reports.all.map { ($0.member, $0.report) } }
    /// As of the last establishment.
    private(set) var members: [Member] = []
    /// As of the last choice; `nil` before the first.
    private(set) var controller: NodeID?
    /// Whether all members of the present group have said hello.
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
        // Two processes of one node are a daemon that restarted: the group still has to notice the end of the older.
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

    /// What a member said that its node has done (see `OwnHistory`).
    func history(of node: NodeID) -> [XMLElement] {
        let hello = hellos.last { member, hello in
            member.node == node && members.contains(Member(node: node, incarnation: hello.incarnation))
        }
        return hello?.hello.history ?? []
    }

    /// What each member said of the fencing under way, in the same order at all of them.
    var fencingAccounts: [(name: String, said: UnsettledFencing.Account)] {
        hellos.map { ($0.hello.name, $0.hello.fencing) }
    }

    /// Chooses the designated controller of an established membership.
    ///
    /// - Parameter holders: the members whose copy of the document all have now.
    mutating func chooseController(among holders: [GroupMember]) {
        let informed = hellos.filter { holders.contains($0.member) }
        let eligible = informed.isEmpty ? hellos : informed
        let incumbents = eligible.filter(\.hello.isController)
        let candidates = incumbents.isEmpty ? eligible : incumbents
        let chosen = candidates.min { ($0.hello.joined, $0.member) < ($1.hello.joined, $1.member) }
        controller = chosen?.member.node ?? own.node
    }
}
