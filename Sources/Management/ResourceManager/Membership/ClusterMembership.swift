internal import APIMessages
import Basics
import CIB
import CIBReading
import Fencing
import Replication

/// Tracks which nodes join and leave the cluster. On the DC, it also records the departures in the CIB; `Joining`
/// records the arrivals.
///
/// A membership change completes in two steps. The new membership is *established* once every member has sent its state
/// to the others in a `Hello` message. It is *settled* once all members also have the same CIB.
struct ClusterMembership: Sendable {
    /// The DC's wait for absent configured nodes after a cold start (`dc-deadtime`).
    private enum StartWait { case pending, armed, over }

    var joining = Joining()
    var restarts = RestartWait()
    var crash = CrashRecovery()
    private var election: DCElection
    private var nodesKnownDown = NodesKnownDown()
    private var startWait = StartWait.pending
    /// The nodes that have left the resource managers' CPG group during the current membership change, including any
    /// that have already rejoined. The list is cleared once every member has sent its `Hello` message.
    private var leftNodes: [NodeID] = []
    /// When a second host last tried to join as each node.
    private var duplicates: [NodeID: Instant] = [:]
    /// The membership changes that have not been logged and published as cluster events yet.
    private var unpublished = MembershipChanges()

    init(own: GroupMember) { election = DCElection(own: own, incarnation: 0) }

    var members: [DCElection.Member] { election.members }
    var controller: NodeID? { election.controller }
    var isEstablished: Bool { election.isEstablished }
    var isStartWaitOver: Bool { startWait == .over }
    var reportedFencingStates: [(name: String, state: DeferredFencing.Report)] { election.reportedFencingStates }

    /// Returns whether every configured node that is not a member is known to be down. If so, no other partition can be
    /// changing the CIB.
    func othersAreDown(in cluster: ClusterView) -> Bool {
        nodesKnownDown.areAll(of: cluster.settings.nodes, except: cluster.groupMembers)
    }

    func fencingMembers(in cluster: ClusterView) -> [FencingMember] {
        members.map {
            FencingMember(
                cluster.name(of: $0.node), incarnation: $0.incarnation,
                details: election.hello(of: $0.node)?.details ?? .unknown)
        }
    }

    /// Returns the nodes as which a second host has tried to join within the last hour.
    func recentDuplicates(at now: Instant) -> [NodeID] {
        duplicates.filter { now - $0.value < .seconds(3600) }.keys.sorted()
    }

    mutating func start(as own: GroupMember, incarnation: UInt64) {
        election = DCElection(own: own, incarnation: incarnation)
    }

    mutating func nodeWasFenced(_ node: NodeID) { nodesKnownDown.fenced(node) }

    func hello(of node: NodeID) -> Hello? { election.hello(of: node) }

    /// The `Hello` messages of all members.
    var hellos: [Hello] { members.compactMap { hello(of: $0.node) } }

    var haveAllCrashed: Bool { hellos.allSatisfy { $0.crashReport != nil } }

    // MARK: - Membership changes

    /// Handles a change in the membership of the resource managers' CPG group.
    ///
    /// - Returns: The `Hello` message that this node must now send to all members, or `nil` if it is not in the group.
    ///   The caller must still add the attributes, fencing state and operation history to the message.
    mutating func viewChanged(_ view: GroupView?, settings: ManagerSettings) -> Hello? {
        if let view {
            nodesKnownDown.viewChanged(view)
            leftNodes += view.left.map(\.member.node)
        }
        guard case .say(var hello)? = election.receive(.viewChanged(view)).first else { return nil }
        hello.name = settings.nodeName
        hello.processors = UInt16(clamping: settings.processors)
        hello.startsInStandby = settings.startsInStandby
        (hello.crashReport, hello.downNodes) = (crash.report, crash.noted)
        return hello
    }

    /// Records the `Hello` message (state report) that a member sends after a membership change.
    ///
    /// - Returns: The new membership if all members have now reported, or `nil` if some reports are still missing or a
    ///   member was refused. The caller must pass the new membership to `record`.
    mutating func helloDelivered(
        _ hello: Hello, from sender: GroupMember, in cluster: ClusterView
    ) -> (change: DCElection.Establishment?, effects: [ComponentEffect]) {
        switch election.receive(.helloDelivered(sender, hello)).first {
        case .established(let change): return (change, [])
        case .refused(let refused): return (nil, refused.flatMap { refuse($0, in: cluster) })
        case .say, nil: return (nil, [])
        }
    }

    mutating func refuse(_ refusal: DCElection.Refusal, in cluster: ClusterView) -> [ComponentEffect] {
        let (member, name) = (refusal.member, cluster.name(of: refusal.member.node))
        guard refusal.reason == .duplicateHost else {
            let text =
                "\(name) cannot rejoin: it was cut off from storage, and its resources may still be running. Reboot it, or "
                + "stop them by hand and run on another node: crm node clearstate \(name)"
            let exit = ComponentEffect.exit(
                .fenced(by: "another node", resetsMachine: cluster.options.panicsWhenFenced))
            return [.log(.error, text)] + (member == cluster.settings.member ? [exit] : [])
        }
        duplicates[member.node] = cluster.now
        guard member == cluster.settings.member else {
            return [.log(.error, "two hosts claim to be node \(name) (id \(member.node)): the new one was refused")]
        }
        return [
            .exit(
                .duplicateHost(
                    "another host has been running as node \(name) (id \(member.node)), and may still have its resources. "
                        + "If this host is a copy of it, run: crm cluster remove --force. If this host replaces it, power "
                        + "the other one off, run \"crm node clearstate \(name)\" on another node, and start lockstepd again."
                ))
        ]
    }

    /// Queues a membership change, to be published as cluster events.
    ///
    /// - Returns: The nodes whose running actions are unknown, so that nothing may wait for their results: those that
    ///   have left and are not back.
    mutating func record(_ change: DCElection.Establishment, in cluster: ClusterView) -> [NodeID] {
        unpublished.add(change)
        defer { leftNodes = [] }
        return (change.lost + leftNodes).filter { $0 != cluster.settings.node && hello(of: $0) == nil }
    }

    /// Chooses the DC and returns its node ID.
    ///
    /// - Parameter holders: The candidates: the members that already had the winning copy of the CIB, which all other
    ///   members have adopted.
    mutating func chooseDC(among holders: [GroupMember]) -> NodeID { election.chooseDC(among: holders) }

    /// Returns the events, log lines and alerts for the nodes that have joined or left, and for a change of DC, since
    /// the last call.
    ///
    /// - Parameter causes: How the failure of each node was detected, as far as that is known.
    mutating func publishChanges(controller: NodeID, causes: [NodeID: String], in cluster: ClusterView)
        -> [ComponentEffect]
    {
        let changes = unpublished
        let names = members.map { cluster.name(of: $0.node) }
        unpublished = MembershipChanges(previousDC: controller, formerMembers: names)
        var effects: [ComponentEffect] = []
        for node in changes.lost.map(cluster.named) {
            defer { effects.append(.alert(.membership(node, isMember: false))) }
            // Its next daemon has taken over, so its resources were never out of the cluster's reach.
            if hello(of: node.id)?.crashReport != nil { continue }
            let isClean =
                cluster.holdings[node.name]?.proof != nil
                || cluster.document.nodeState(of: node.id)?.expected == .down
            effects += [
                .publish(isClean ? .nodeLeft(node: node.name) : .nodeLost(node: node.name, evidence: causes[node.id])),
                .log(isClean ? .info : .warning, "node \(node.name) \(isClean ? "left the cluster" : "was lost")"),
            ]
        }
        for node in changes.joined.map(cluster.named) {
            if let report = hello(of: node.id)?.crashReport {
                effects += [
                    .publish(.daemonCrashed(node: node.name, report: report)),
                    .log(.warning, "lockstepd on \(node.name) has been restarted after a crash; see \(report) there"),
                ]
                if node.id != cluster.settings.node { effects.append(CrashRecovery.clearCount) }
            }
            effects.append(.publish(.nodeJoined(node: node.name)))
            // A node that has just joined sends no alerts about the members that were already there.
            if !changes.formerMembers.isEmpty { effects.append(.alert(.membership(node, isMember: true))) }
        }
        if names != changes.formerMembers { effects.append(.publish(.membershipChanged(members: names))) }
        if changes.previousDC != controller {
            let name = cluster.name(of: controller)
            effects += [.publish(.controllerChanged(node: name)), .log(.info, "\(name) is the designated controller")]
        }
        return effects
    }

    // MARK: - The DC

    /// Records that another node is the DC, and deactivates this node's controller.
    mutating func follow(controller: NodeID) -> [ComponentEffect] {
        guard startWait == .armed else { return [.controller(.deactivated)] }
        startWait = .pending
        return [.controller(.deactivated), .emit(.cancel(.startWait))]
    }

    /// After a cold start, starts the timer for which the DC waits for absent nodes (`dc-deadtime`). Cancels the timer
    /// once all configured nodes have joined.
    mutating func awaitConfiguredNodes(in cluster: ClusterView) -> [ComponentEffect] {
        if startWait != .over, cluster.settings.nodes.allSatisfy({ cluster.isMember($0.id) }) {
            startWait = .over
            return [.emit(.cancel(.startWait))]
        }
        guard startWait == .pending else { return [] }
        startWait = .armed
        // The other daemons may have crashed too. Without them, this node would stop its resources for lack of quorum.
        let least = crash.report == nil || othersAreDown(in: cluster) ? .zero : cluster.settings.restartWait
        return [.emit(.arm(.startWait, after: max(least, cluster.options.deadTime ?? cluster.settings.startWait)))]
    }

    mutating func endStartWait() { startWait = .over }

    /// On the DC, corrects the `node_state` of any node that has left but that the CIB still shows as a member. This
    /// can happen if a node joins and leaves again before the CIB update for its join has been applied.
    func recordLateDepartures(in cluster: ClusterView) -> [ComponentEffect] {
        guard cluster.isControllerActive, cluster.isSettledDC, !Self.staleMembers(in: cluster).isEmpty else {
            return []
        }
        return [recordAbsentNodes(in: cluster), .abortTransition("the membership changed")]
    }

    /// On the DC, brings the `node_state` of absent nodes up to date.
    func recordAbsentNodes(in cluster: ClusterView) -> ComponentEffect {
        // A fencing result is missing from the CIB if the previous DC was lost, or was itself the target.
        let unrecorded = cluster.holdings.fenced.compactMap { cluster.node(named: $0) }.sorted().filter { node in
            let state = cluster.document.nodeState(of: node)
            return state?.expected != .down || state?.isMember == true || state?.hasHistory == true
        }
        var operations = Self.shutdownRetractions(in: cluster)
        operations += unrecorded.flatMap { NodeStates.fenced(cluster.named($0)) }
        for id in Self.staleMembers(in: cluster) where !unrecorded.contains(id) {
            let isClean = cluster.holdings[cluster.name(of: id)]?.proof == .stopped
            operations += isClean ? NodeStates.departed(cluster.named(id)) : NodeStates.lost(cluster.named(id))
        }
        return .change(operations, for: .verdict)
    }

    /// Returns the nodes that the CIB still shows as members although they are not.
    private static func staleMembers(in cluster: ClusterView) -> [NodeID] {
        let recorded = cluster.document.recordedNodes.filter { $0.isMember && !$0.isRemote }
        return recorded.compactMap(\.nodeID).filter { !cluster.isMember($0) }
    }

    /// Returns the CIB operations that delete the `shutdown` attribute of nodes that left before a DC had recorded them
    /// as members.
    ///
    /// Such a node was never probed and may be running resources. If the attribute remained, the scheduler would assume
    /// a clean shutdown and would not fence the node.
    private static func shutdownRetractions(in cluster: ClusterView) -> [CIBOperation] {
        cluster.settings.nodes.filter { node in
            !cluster.isMember(node.id) && cluster.document.nodeState(of: node.id)?.isMember != true
                && cluster.document.transientAttribute("shutdown", of: node.id) != nil
        }.map { NodeStates.removeAttribute("shutdown", of: $0.id) }
    }
}
