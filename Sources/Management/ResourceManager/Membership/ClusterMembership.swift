internal import APIMessages
import CIB
import ClusterTypes
import Replication
import XMLTree

/// Tracks which nodes join and leave. On the DC it also records that in the `node_state` elements of the CIB.
///
/// A membership is *established* when all members have sent their `Hello`, and *settled* when they also have the same
/// CIB.
struct ClusterMembership: Sendable {
    /// The DC's wait for absent configured nodes after a cold start (`dc-deadtime`).
    private enum StartWait { case pending, armed, over }

    private var roster: DCElection
    private var nodesKnownDown = NodesKnownDown()
    private var startWait = StartWait.pending
    /// The nodes that have left the CPG group since all members last exchanged their `Hello` messages, even if they
    /// have rejoined.
    private var parted: [NodeID] = []
    /// For each node that requested a state on joining: `true` for standby, `false` for online.
    private var startStates: [NodeID: Bool] = [:]
    /// The changes that have not been published as events yet.
    private var unpublished = MembershipChanges()
    /// The membership changes that this node must still record in the CIB if it is or becomes the DC.
    private var unwritten = MembershipChanges()

    init(own: GroupMember) { roster = DCElection(own: own, incarnation: 0) }

    var members: [DCElection.Member] { roster.members }
    var controller: NodeID? { roster.controller }
    var isEstablished: Bool { roster.isEstablished }
    var isStartWaitOver: Bool { startWait == .over }
    var reportedFencingStates: [(name: String, said: DeferredFencing.Account)] { roster.reportedFencingStates }

    /// Whether all configured nodes outside the group are known to be down, so that none can act for the cluster.
    func othersAreOff(in cluster: ClusterView) -> Bool {
        nodesKnownDown.areAll(of: cluster.settings.nodes, except: cluster.groupMembers)
    }

    mutating func start(as own: GroupMember, incarnation: UInt64) {
        roster = DCElection(own: own, incarnation: incarnation)
    }

    mutating func nodeWasFenced(_ node: NodeID) { nodesKnownDown.fenced(node) }

    mutating func cibWasReplaced() { unwritten.documentWasReplaced = true }

    // MARK: - Joining

    /// Handles a change of the CPG group's membership. Returns the `Hello` message to send, to which the other
    /// components must still add their state, or `nil` if this node is not in the group.
    mutating func viewChanged(_ view: GroupView?, settings: ManagerSettings) -> Hello? {
        if let view {
            nodesKnownDown.viewChanged(view)
            parted += view.left.map(\.member.node)
        }
        guard case .say(var hello)? = roster.receive(.viewChanged(view)).first else { return nil }
        hello.name = settings.nodeName
        hello.processors = UInt16(clamping: settings.processors)
        hello.startsInStandby = settings.startsInStandby
        return hello
    }

    /// Whether this node's `Hello` must include its operation history, because the next DC may not have it.
    func needsHistories(in cluster: ClusterView) -> Bool {
        !unwritten.joined.isEmpty || cluster.groupMembers.contains { !cluster.isMember($0.node) }
    }

    /// Records a member's `Hello`. If it was the last one missing, returns the new membership, which the caller must
    /// pass to `record`; otherwise returns `nil`.
    mutating func helloDelivered(_ hello: Hello, from sender: GroupMember) -> DCElection.Establishment? {
        startStates[sender.node] = hello.startsInStandby
        guard case .established(let change)? = roster.receive(.helloDelivered(sender, hello)).first else { return nil }
        return change
    }

    /// Notes a membership change for publishing and for the CIB.
    ///
    /// - Parameter busy: The nodes that have actions in flight.
    /// - Returns: The nodes whose actions in flight will never be reported.
    mutating func record(_ change: DCElection.Establishment, busy: Set<NodeID>, own: NodeID) -> [NodeID] {
        unpublished.add(change)
        unwritten.add(change)
        unwritten.interrupted += change.lost.filter { busy.contains($0) && !change.joined.contains($0) }
        // A member that left and came back before a membership was established was never lost. It may have missed
        // action requests, though, so its resources are probed again.
        let changed = change.lost + change.joined + [own]
        let returned = members.map(\.node).filter { parted.contains($0) && !changed.contains($0) }
        for node in returned where !unwritten.joined.contains(node) { unwritten.joined.append(node) }
        parted = []
        return change.lost + returned
    }

    /// Chooses the DC and returns its node ID.
    ///
    /// - Parameter holders: The members whose copy of the CIB the cluster continues with. The DC is chosen from them.
    mutating func chooseDC(among holders: [GroupMember]) -> NodeID { roster.chooseDC(among: holders) }

    /// Returns the events, log lines and alerts for the nodes that have joined or left, and for a change of DC, since
    /// the last call.
    mutating func publishChanges(controller: NodeID, in cluster: ClusterView) -> [ComponentEffect] {
        let changes = unpublished
        let names = members.map { cluster.name(of: $0.node) }
        unpublished = MembershipChanges(previousDC: controller, formerMembers: names)
        var effects: [ComponentEffect] = []
        for node in changes.lost.map(cluster.named) {
            let isClean = cluster.document.nodeState(of: node.id)?["expected"] == "down"
            effects += [
                .publish(isClean ? .nodeLeft(node: node.name) : .nodeLost(node: node.name)),
                .log(isClean ? .info : .warning, "node \(node.name) \(isClean ? "left the cluster" : "was lost")"),
                .alert(.membership(node, isMember: false)),
            ]
        }
        for node in changes.joined.map(cluster.named) {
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
        // The joined nodes are kept because the DC may fail before it has recorded them. A restarted node would then
        // keep the operation history of its previous incarnation.
        unwritten = MembershipChanges(
            joined: unwritten.joined, interrupted: unwritten.interrupted, previousDC: controller)
        guard startWait == .armed else { return [.controller(.deactivated)] }
        startWait = .pending
        return [.controller(.deactivated), .emit(.cancel(.startWait))]
    }

    /// Notes that the DC has recorded the joined nodes and started its work.
    mutating func controllerBecameActive(isOwn: Bool) {
        if !isOwn { unwritten.joined = [] }
        startWait = .over
    }

    /// Starts the wait for absent configured nodes, or ends it if all of them have joined.
    mutating func awaitConfiguredNodes(in cluster: ClusterView) -> [ComponentEffect] {
        if startWait != .over, cluster.settings.nodes.allSatisfy({ cluster.isMember($0.id) }) {
            startWait = .over
            return [.emit(.cancel(.startWait))]
        }
        guard startWait == .pending else { return [] }
        startWait = .armed
        return [.emit(.arm(.startWait, after: cluster.options.startWait ?? cluster.settings.startWait))]
    }

    mutating func endStartWait() { startWait = .over }

    /// Brings the `node_state` of members and absent nodes up to date.
    ///
    /// - Parameter fenced: The names of the nodes that have been fenced and have not rejoined.
    /// - Returns: The CIB changes, and the members whose transient attributes those changes erase.
    mutating func recordNodeStates(
        fenced: Set<String>, in cluster: ClusterView
    ) -> (effects: [ComponentEffect], renewed: [NodeID]) {
        let (changes, document) = (unwritten, cluster.document)
        // The interrupted nodes are kept because their state may have to be written again.
        unwritten = MembershipChanges(interrupted: changes.interrupted, previousDC: cluster.settings.node)
        let isNewDC = changes.previousDC != cluster.settings.node
        var operations: [CIBOperation] = []
        for node in members.map({ cluster.named($0.node) }) {
            // The previous DC may have failed before it recorded the node.
            let isUnknown = isNewDC && document.nodeState(of: node.id)?["crmd"] != "online"
            guard changes.joined.contains(node.id) || changes.documentWasReplaced || isUnknown else { continue }
            operations += NodeStates.member(
                node, told: roster.history(of: node.id), reserved: cluster.lockedResources(of: node.id),
                origin: "member_joined")
            if let isStandby = startStates.removeValue(forKey: node.id) {
                let change = NodeAttributeChange(
                    node: node.name, name: "standby", value: isStandby ? "on" : "off", lifetime: .forever)
                operations.append(NodeAttributeEdits(document: document).permanent(change, id: node.id.description))
            }
        }
        return (
            [.change(operations, for: .controller), recordAbsentNodes(fenced: fenced, in: cluster)],
            changes.documentWasReplaced ? members.map(\.node) : changes.joined
        )
    }

    /// On the DC, records as absent any node that the CIB still shows as a member. This happens when the update for a
    /// node's join is applied only after the node has left again.
    func recordLateDepartures(fenced: Set<String>, in cluster: ClusterView) -> [ComponentEffect] {
        guard cluster.isControllerActive, cluster.isSettledDC, !Self.staleMembers(in: cluster).isEmpty else {
            return []
        }
        return [recordAbsentNodes(fenced: fenced, in: cluster), .abortTransition("the membership changed")]
    }

    private func recordAbsentNodes(fenced: Set<String>, in cluster: ClusterView) -> ComponentEffect {
        // A fencing result is missing from the CIB if the previous DC was lost, or was itself the target.
        let unrecorded = fenced.compactMap { cluster.node(named: $0) }.sorted().filter { node in
            let state = cluster.document.nodeState(of: node)
            return state?["expected"] != "down" || state?["in_ccm"] == "true" || state?.child("lrm") != nil
        }
        var operations = Self.shutdownRetractions(in: cluster)
        operations += unrecorded.flatMap { NodeStates.fenced(cluster.named($0)) }
        for (id, state) in Self.staleMembers(in: cluster) where !unrecorded.contains(id) {
            // A node that was permitted to leave but still had actions in flight may have left them half done.
            let isClean = state["expected"] == "down" && !unwritten.interrupted.contains(id)
            operations += isClean ? NodeStates.departed(cluster.named(id)) : NodeStates.lost(cluster.named(id))
        }
        return .change(operations, for: .verdict)
    }

    /// Returns the nodes that the CIB still shows as members although they are not, with their `node_state`.
    private static func staleMembers(in cluster: ClusterView) -> [(id: NodeID, state: XMLElement)] {
        cluster.document.status.children("node_state").compactMap { state in
            guard state["in_ccm"] == "true", state["remote_node"] != "true", let id = state.id.flatMap({ UInt32($0) }),
                !cluster.isMember(NodeID(id))
            else { return nil }
            return (NodeID(id), state)
        }
    }

    /// Removes the `shutdown` attribute of nodes that left before any DC recorded them as members. With the attribute,
    /// the scheduler would consider them cleanly stopped and not fence them, although they were never probed.
    private static func shutdownRetractions(in cluster: ClusterView) -> [CIBOperation] {
        cluster.settings.nodes.filter { node in
            !cluster.isMember(node.id) && cluster.document.nodeState(of: node.id)?["in_ccm"] != "true"
                && cluster.document.transientAttribute("shutdown", of: node.id) != nil
        }.map { NodeStates.removeAttribute("shutdown", of: $0.id) }
    }
}
