import Agents
import Basics
import CIB
import Fencing
import XMLTree

/// What a daemon does differently until it has joined, if its predecessor has crashed.
///
/// - It tells the members, which announce the crash.
/// - It clears the count of crashes unless the members have been waiting for it. If all daemons have crashed, no node is to
///   blame, and one that was declared lost has been dealt with.
/// - If its predecessor was the last member, it carries on without the others, although `wait_for_all` is set.
///
/// Invariant: the journal lists the other nodes as down only while none of them has compared its CIB with this node's.
/// With `wait_for_all`, they can run nothing before that (`InitialSyncGate`).
struct CrashRecovery: Sendable {
    /// Any daemon does this when another one crashes, because the cause is then unlikely to be its own node.
    static var clearCount: ComponentEffect { .emit(.noteInJournal(.remember(.crashes, ""))) }

    /// The path of the crash report, until this daemon has joined with quorum.
    private(set) var report: String?
    /// What the journal has as `downNodes`.
    private var noted = ""
    private var hasCheckedCount = false

    init() {}

    init(_ settings: ManagerSettings) { (report, noted) = (settings.crashReport, settings.memories[.downNodes] ?? "") }

    private static func otherNodes(in cluster: ClusterView) -> [NamedNode] {
        cluster.settings.nodes.filter { $0.id != cluster.settings.node }
    }

    private static func text(_ nodes: [NamedNode]) -> String { nodes.map(\.id.description).joined(separator: " ") }

    private mutating func note(_ text: String) -> [ComponentEffect] {
        exchange(&noted, with: text) == text ? [] : [.emit(.noteInJournal(.remember(.downNodes, text)))]
    }

    // MARK: - For the next daemon

    /// Call this before anything of the new view is sent.
    mutating func groupChanged(in cluster: ClusterView) -> [ComponentEffect] {
        cluster.groupMembers.count > 1 || report == nil ? note("") : []
    }

    /// Call this after every event while this node is the only member.
    mutating func noteDownNodes(in cluster: ClusterView) -> [ComponentEffect] {
        guard cluster.isSettled, cluster.isQuorate else { return [] }
        let others = Self.otherNodes(in: cluster)
        let areDown = others.allSatisfy {
            cluster.holdings[$0.name].map { $0.holdsNothing && $0.deleted.isEmpty } ?? false
        }
        return note(areDown ? Self.text(others) : "")
    }

    // MARK: - After a crash

    /// Returns the nodes that are still down as the predecessor knew them: all others, or none.
    func downNodes(ring: QuorumView?, in cluster: ClusterView) -> [NamedNode] {
        guard report != nil, let ring, ring.isOnlyWaitingForAll, ring.members.count == 1 else { return [] }
        let others = Self.otherNodes(in: cluster)
        return Self.text(others) == noted ? others : []
    }

    /// Call this when the members have the same CIB, before the DC records this daemon.
    mutating func membershipSettled(in cluster: ClusterView) -> [ComponentEffect] {
        guard report != nil, !hasCheckedCount else { return [] }
        // A daemon may be alone for a moment before it finds the others.
        guard cluster.members.count > 1 || !noted.isEmpty || cluster.settings.nodes.count == 1 else { return [] }
        hasCheckedCount = true
        let wasAwaited = cluster.document.nodeState(of: cluster.settings.node)?["in_ccm"] == "true"
        return wasAwaited ? [] : [Self.clearCount]
    }

    /// Notes an announcement of the DC, which makes none before it has recorded the members.
    mutating func controllerIsActive(in cluster: ClusterView) { if cluster.isQuorate { report = nil } }
}

extension QuorumView {
    /// Whether this partition has the votes for quorum, and lacks it only because of `wait_for_all`.
    var isOnlyWaitingForAll: Bool { isWaitingForAll && votes >= quorum && witness == nil }
}
