internal import Basics
import Fencing
import Replication
import XMLTree

/// Chooses the DC (designated controller), and tracks the cluster members.
///
/// There is no voting. After every membership change, each member sends its state to all others in a `Hello` message.
/// Every member then has the same information and applies the same rules:
///
/// 1. If the members had different CIBs, only those that had the winning copy are candidates, because only they know
///   the history behind it.
/// 2. A candidate that is already the DC keeps its role.
/// 3. If several candidates are DCs because partitions have merged, or if none is, the longest-standing of them wins:
///    the one that joined in the oldest Totem ring.
/// 4. The lowest node ID breaks a tie.
///
/// A restarted daemon counts as a new member.
struct DCElection: Sendable {
    enum Event: Equatable {
        case viewChanged(GroupView?)
        case helloDelivered(GroupMember, Hello)
    }

    enum Effect: Equatable {
        case say(Hello)
        case established(Establishment)
        /// The membership cannot be established until these daemons have left.
        case refused([Refusal])
    }

    struct Refusal: Equatable {
        enum Reason {
            /// See `Holdings.isDuplicate`.
            case duplicateHost
            /// The host was cut off from storage, its resources were recovered elsewhere, and it has not rebooted since.
            /// As a member, it would be unfenced while its own copies of them are still running.
            case storageFenced
        }

        var member: GroupMember
        var reason: Reason
    }

    /// The outcome of a membership change: the new members, and the nodes that joined or left. It is known once every
    /// member has sent its `Hello` message, and all members agree on the new member list.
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
    /// The cluster members. After a membership change, this list is updated only once every member has sent its `Hello`
    /// message.
    private(set) var members: [Member] = []
    /// The most recently chosen DC, or `nil` before the first choice.
    private(set) var controller: NodeID?
    /// Whether every member has sent its state (a `Hello` message) since the last membership change.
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
        guard reports.add(hello, from: member) else { return [] }
        let records = hellos.flatMap(\.hello.fencing.holdings)
        let refusals = hellos.compactMap { member, hello -> Refusal? in
            if let host = hello.details?.host, Holdings.isDuplicate(hello.name, on: host, reported: records) {
                return Refusal(member: member, reason: .duplicateHost)
            }
            // A daemon that kept quorum in a partitioned pair has the newer record of itself, so its run is compared too.
            let own = records.filter { $0.node == hello.name }
            let newest = own.max { ($0.ring, $0.state) < ($1.ring, $1.state) }
            let isFenced = own.contains { record in
                let isSameBoot =
                    record == newest && record.host != nil && record.host?.boot == hello.details?.host?.boot
                return record.proof == .storageFenced && (isSameBoot || record.incarnation == hello.incarnation)
            }
            return isFenced ? Refusal(member: member, reason: .storageFenced) : nil
        }
        return [refusals.isEmpty ? .established(establish()) : .refused(refusals)]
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
        invariant(present.contains { $0.node == own.node }, "this node is missing from its own membership")
        invariant(
            zip(present, present.dropFirst()).allSatisfy { $0.node < $1.node },
            "the members are not distinct and sorted: \(present.map(\.node))")
        let former = members
        let establishment = Establishment(
            members: present,
            joined: present.filter { !former.contains($0) }.map(\.node),
            lost: former.filter { !present.contains($0) }.map(\.node))
        members = present
        isEstablished = true
        return establishment
    }

    /// Returns the `Hello` message of a member.
    func hello(of node: NodeID) -> Hello? {
        hellos.last { member, hello in
            member.node == node && members.contains(Member(node: node, incarnation: hello.incarnation))
        }?.hello
    }

    /// The fencing state that each member reported, in the same order on all members.
    var reportedFencingStates: [(name: String, state: DeferredFencing.Report)] {
        hellos.map { ($0.hello.name, $0.hello.fencing) }
    }

    /// Chooses the DC and returns its node ID. Call this only after every member has sent its `Hello` message.
    ///
    /// - Parameter holders: The candidates: the members that already had the winning copy of the CIB, which all other
    ///   members have adopted.
    @discardableResult
    mutating func chooseDC(among holders: [GroupMember]) -> NodeID {
        invariant(isEstablished, "the DC is chosen before every member has reported")
        let informed = hellos.filter { holders.contains($0.member) }
        let eligible = informed.isEmpty ? hellos : informed
        let previous = eligible.filter(\.hello.isController)
        let candidates = previous.isEmpty ? eligible : previous
        let chosen = candidates.min { ($0.hello.joined, $0.member) < ($1.hello.joined, $1.member) }
        let node = chosen?.member.node ?? own.node
        invariant(members.contains { $0.node == node }, "the DC, node \(node), is not a member")
        controller = node
        return node
    }
}
