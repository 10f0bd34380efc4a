internal import APIMessages
import Agents
import Basics
import CIB
import CIBReading
import Fencing
import NetworkConditions
import XMLTree

/// The steps of a clean shutdown that follow once the DC has stopped this node's resources. They are the same whatever
/// triggered the shutdown:
///
/// 1. Stop the lock holders. They come after the resources, whose stop actions may need locks.
/// 2. If resources stay active and the watchdog will be disarmed, note that in the CIB on the members' disks.
/// 3. Wait for other nodes that are shutting down, if they would otherwise lose quorum and be reset, or lose their relay,
///    or if a client waits for all of them through this node.
/// 4. Tell the members what is left. This is the proof on which they release everything else.
///
/// The daemon then leaves the group, hands over at the witness, and finally disarms its watchdog.
///
/// - Source: docs/development/holdings.md.
struct ShutdownSequence: Sendable {
    /// What the other components know.
    struct Facts {
        /// Whether an action or a fence agent is running on this node. Another node would repeat the fencing.
        var isBusy: Bool
        /// Whether a client still waits for the change that has let the shutdown continue.
        var owesResponse: Bool
        /// A node that has never had quorum has taken over nothing, so what the others know about it is still true.
        var hasHadQuorum: Bool
        /// The members that cannot write the CIB.
        var failingDisks: [NodeID]
        /// What this host's daemons have seen running, whatever the operation history says.
        var resourcesThatMayRun: [String]
        /// The faults of the network, or `nil` if they are unknown.
        var network: NetworkCondition?
    }

    private enum LockHolders { case running, stopping, stopped }
    private enum Note { case missing, writing, refused, written, durable }
    private enum Permission {
        case missing, granted
        /// An action has run since the DC gave it. Its result may call for more, so the DC must decide again.
        case outdated
    }

    private var lockHolders = LockHolders.running
    private var note = Note.missing
    private var leavesLast = false
    // The remaining state is valid for one membership.
    private var permission = Permission.missing
    private var hasAskedForProbes = false
    private var sent: DepartureNotice.Stage?
    private var readyMembers: Set<NodeID> = []

    /// What the shutdown is waiting for, if that can take long and is not a resource.
    private(set) var obstacle: NodeStatus.ShutdownObstacle?

    /// Whether the DC has let this node go, and nothing has happened since to make it reconsider.
    var isPermitted: Bool { permission == .granted }

    // MARK: - Events. The caller must call `advance` after each of them.

    mutating func groupChanged() { (permission, hasAskedForProbes, sent, readyMembers) = (.missing, false, nil, []) }

    mutating func permitted(isRunningActions: Bool) {
        permission = isRunningActions ? .outdated : .granted
        // Trying again only now keeps a change that is always refused from running in a loop.
        if note == .refused { note = .missing }
    }

    mutating func actionBegan() {
        if permission == .granted { permission = .outdated }
        if sent == .final { sent = .ready }
    }

    mutating func leaveLast() { leavesLast = true }

    /// Returns whether this node had finished its own part, and was waiting to leave last.
    mutating func stopWaitingToLeaveLast() -> Bool {
        defer { leavesLast = false }
        return leavesLast && lockHolders == .stopped
    }

    mutating func lockHoldersStopped() { lockHolders = .stopped }

    mutating func noteAcknowledged(_ outcome: CIBOutcome) {
        if case .refused = outcome { note = .refused } else { note = .written }
    }

    mutating func memberIsReady(_ node: NodeID) { readyMembers.insert(node) }

    // MARK: - Steps

    /// Takes the next step, if one is possible.
    mutating func advance(_ facts: Facts, in cluster: ClusterView) -> [ComponentEffect] {
        obstacle = lockHolders == .stopping ? .lockHolders : nil
        guard cluster.isSettled, !facts.isBusy else { return [] }
        if permission == .granted, !hasAskedForProbes, !Self.whatIsLeft(facts, in: cluster).forgotten.isEmpty {
            (permission, hasAskedForProbes) = (.outdated, true)
        }
        if permission == .outdated {
            permission = .missing
            return [.send(.reconsider(reason: "\(cluster.settings.nodeName) is shutting down"))]
        }
        guard permission == .granted, sent != .final, lockHolders != .stopping else { return [] }
        if lockHolders == .running {
            lockHolders = .stopping
            return [.emit(.stopLockHolders)]
        }
        let (recorded, forgotten) = Self.whatIsLeft(facts, in: cluster)
        let left = recorded + forgotten
        if !left.isEmpty, cluster.settings.watchdog != nil, facts.hasHadQuorum,
            let effects = writeNote(of: left, facts, in: cluster)
        {
            return effects
        }
        if leavesLast && !unfinishedMembers(in: cluster).isEmpty || isNeededForQuorum(in: cluster)
            || isNeededAsRelay(facts.network, in: cluster)
        {
            obstacle = .otherNodes
            defer { sent = .ready }
            return sent == nil ? [.send(.departing(DepartureNotice(stage: .ready)))] : []
        }
        guard !facts.owesResponse else { return [] }
        sent = .final
        let names = resourceSummary(left)
        let unrecorded = Set(facts.resourcesThatMayRun).subtracting(left).sorted()
        let notice = DepartureNotice(stage: .final, leftRunning: left, unrecorded: unrecorded)
        return (left.isEmpty ? [] : [.log(.warning, "exiting without stopping \(names)")])
            + [.send(.departing(notice))]
    }

    /// Returns the resources that may be active according to the CIB, and the configured ones that only the inventory
    /// has, because a refresh has erased their history.
    private static func whatIsLeft(_ facts: Facts, in cluster: ClusterView) -> (recorded: [String], forgotten: [String])
    {
        let recorded = cluster.document.nodeState(of: cluster.settings.node)?.resourcesThatMayBeActive ?? []
        let forgotten = Set(facts.resourcesThatMayRun).subtracting(recorded).filter(cluster.isConfigured)
        return (recorded, forgotten.sorted())
    }

    /// Returns `nil` once the note is durable.
    private mutating func writeNote(of left: [String], _ facts: Facts, in cluster: ClusterView) -> [ComponentEffect]? {
        let own = cluster.named(cluster.settings.node)
        let isPresent = LeftRunningNote(of: own.id, in: cluster.document)?.incarnation == cluster.incarnation
        if note == .written || note == .durable, !isPresent { note = .missing }
        let mayChangeCIB = cluster.isQuorate && cluster.witness != .undecided
        // This node's own disk does not matter: it may be the reason for the shutdown.
        if note == .written, mayChangeCIB, facts.failingDisks.allSatisfy({ $0 == own.id }) { note = .durable }
        if note == .durable { return nil }
        obstacle = .leftRunningNote
        guard note == .missing, mayChangeCIB else { return [] }
        note = .writing
        let content = LeftRunningNote(incarnation: cluster.incarnation, ring: cluster.ring, resources: left)
        return [.change([content.operation(for: own, in: cluster.document)], for: .leftRunningNote)]
    }

    /// Returns the other members that are shutting down, and are not ready to leave yet.
    private func unfinishedMembers(in cluster: ClusterView) -> [NodeID] {
        cluster.members.map(\.node).filter {
            $0 != cluster.settings.node && !readyMembers.contains($0)
                && cluster.document.transientAttribute("shutdown", of: $0) != nil
        }
    }

    /// Whether another member is still shutting down, and would be reset by its watchdog if the ready ones left.
    private func isNeededForQuorum(in cluster: ClusterView) -> Bool {
        guard cluster.settings.watchdog?.hasWitness == false, cluster.isQuorate else { return false }
        let busy = cluster.members.map(\.node).filter { $0 != cluster.settings.node && !readyMembers.contains($0) }
        let leaving = unfinishedMembers(in: cluster).count
        return leaving > 0 && (busy.count - leaving) * 2 <= cluster.settings.nodes.count
    }

    /// Whether another member is still shutting down, and would lose contact with a third one without this node.
    private func isNeededAsRelay(_ network: NetworkCondition?, in cluster: ClusterView) -> Bool {
        let members = cluster.members.map(\.node)
        let separation = network?.separation(
            of: members.map { cluster.name(of: $0) }, without: [cluster.settings.nodeName])
        guard let stranded = separation?.pairs.joined() else { return false }
        return unfinishedMembers(in: cluster).contains { stranded.contains(cluster.name(of: $0)) }
    }
}
