import Agents
import Basics
import CIB
import CIBReading
import Executor
import Fencing
import XMLTree

/// What a daemon does differently until it has joined, if its predecessor has crashed.
///
/// - It tells the members, which announce the crash.
/// - It clears the count of crashes unless the members have been waiting for it. If all daemons have crashed, no node is to
///   blame, and one that was declared lost has been dealt with.
/// - If all members have crashed, they recall which nodes were down. They neither fence those, nor wait for them.
///
/// Invariant: the journal lists a node as down only while it has not been in the process group since. If all other nodes list
/// it, it has therefore met none of them, and can have started nothing without fencing them first.
struct CrashRecovery: Sendable {
    /// Any daemon does this when another one crashes, because the cause is then unlikely to be its own node.
    static var clearCount: ComponentEffect { .emit(.noteInJournal(.remember(.crashes, ""))) }

    /// The path of the crash report, until this daemon has joined with quorum.
    private(set) var report: String?
    /// What the journal has as `downNodes`.
    private(set) var noted = ""
    private var hasCheckedCount = false

    init() {}

    init(_ inheritance: Inheritance) {
        report = inheritance.crashReport
        noted = inheritance.downNodes
    }

    private static func absentNodes(in cluster: ClusterView) -> [NamedNode] {
        cluster.settings.nodes.filter { !cluster.isMember($0.id) }
    }

    private static func text(_ nodes: [NamedNode]) -> String { nodes.map(\.id.description).joined(separator: " ") }

    private mutating func note(_ text: String) -> [ComponentEffect] {
        exchange(&noted, with: text) == text ? [] : [.emit(.noteInJournal(.remember(.downNodes, text)))]
    }

    // MARK: - For the next daemon

    /// Call this before anything of the new view is sent.
    mutating func groupChanged(in cluster: ClusterView) -> [ComponentEffect] {
        let isBack = noted.split(separator: " ").contains { id in
            cluster.groupMembers.contains { $0.node.description == id }
        }
        // What a daemon that has exited normally has noted may be old.
        return isBack || report == nil && cluster.members.isEmpty ? note("") : []
    }

    /// Call this after every event while a node is absent.
    mutating func noteDownNodes(in cluster: ClusterView) -> [ComponentEffect] {
        guard cluster.isSettled, cluster.isQuorate, report == nil else { return [] }
        let others = Self.absentNodes(in: cluster)
        let areDown = others.allSatisfy {
            cluster.holdings[$0.name].map { $0.holdsNothing && $0.deleted.isEmpty } ?? false
        }
        return note(areDown ? Self.text(others) : "")
    }

    // MARK: - After a crash

    /// Returns what becomes of the actions that a crash has interrupted. A node that is alone has no member to fence it, and nodes
    /// that have all crashed must not fence each other.
    static func interruptionPolicy(haveAllCrashed: Bool, in cluster: ClusterView) -> InterruptionPolicy {
        guard cluster.options.isFencingEnabled, cluster.settings.nodes.count > 1 else { return .trust }
        let waits = cluster.members.count < 2 || cluster.settings.inheritance.crashReport != nil && haveAllCrashed
        // The DC allows an action `cluster-delay` beyond its timeout.
        return waits ? .wait(round: max(.seconds(1), cluster.options.clusterDelay / 2)) : .fail
    }

    /// Returns the nodes that are still down as the members' predecessors knew them: all absent ones, or none.
    static func downNodes(hellos: [Hello], in cluster: ClusterView) -> [NamedNode] {
        let absent = absentNodes(in: cluster)
        return hellos.allSatisfy { $0.crashReport != nil && $0.downNodes == text(absent) } ? absent : []
    }

    /// Call this when the members have the same CIB, before the DC records this daemon.
    mutating func membershipSettled(in cluster: ClusterView) -> [ComponentEffect] {
        guard report != nil, !hasCheckedCount else { return [] }
        // A daemon may be alone for a moment before it finds the others.
        guard cluster.members.count > 1 || noted == Self.text(Self.absentNodes(in: cluster)) else { return [] }
        hasCheckedCount = true
        let wasAwaited = cluster.document.nodeState(of: cluster.settings.node)?.isMember == true
        return wasAwaited ? [] : [Self.clearCount]
    }

    /// Notes an announcement of the DC, which makes none before it has recorded the members.
    mutating func controllerIsActive(in cluster: ClusterView) { if cluster.isQuorate { report = nil } }
}

extension QuorumView {
    /// Whether this partition has the votes for quorum, and lacks it only because of `wait_for_all`.
    var isOnlyWaitingForAll: Bool { isWaitingForAll && votes >= quorum && witness == nil }
}
