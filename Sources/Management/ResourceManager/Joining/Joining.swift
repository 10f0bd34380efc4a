internal import APIMessages
internal import Basics
import CIB
import CIBReading
import Replication

/// The only way in which a member's state gets into the CIB after a boot, a crash, a pause or a partition.
///
/// 1. Once the members have the same CIB, the DC marks those whose state it may lack as `join="pending"`.
/// 2. A member that finds itself marked writes its `JoinReport`, which makes it `join="member"`.
/// 3. The DC schedules again when no member is pending.
///
/// Invariants:
///
/// - A member counts as recorded only while nothing suggests otherwise. Forgetting that costs a report, and no more.
/// - Steps 2 and 3 depend only on the CIB, so a membership change or a new DC can delay them, but not lose them.
/// - The report travels with the node's other CIB changes, so it cannot overwrite a later result or miss an earlier one.
/// - A member that does not report is excluded, and then fenced like any lost node.
///
/// - Source: docs/development/joining.md.
struct Joining: Sendable {
    /// The members whose state the CIB has, and has had without a gap since the DC recorded them.
    private var recorded: Set<GroupMember> = []
    /// Whether this node has done step 1 since the last membership change.
    private(set) var hasInvited = false
    /// Whether this node is the DC, and has not seen all reports yet.
    private(set) var isAwaitingReports = false
    /// Whether the CIB may lack this node's state, so that `memory` is the only copy.
    private(set) var owesReport = false
    private var isReporting = false
    private var hasInherited = false
    private var memory = JoinMemory()

    // MARK: - Every member

    /// Begins a membership change, before any other CIB can replace this node's.
    ///
    /// - Parameter remotes: The remote nodes that this node is connected to.
    mutating func viewChanged(_ view: GroupView?, remotes: [String], in cluster: ClusterView) {
        let left = view?.left.map(\.member) ?? []
        recorded = recorded.intersection(view?.members ?? []).subtracting(left)
        (hasInvited, isAwaitingReports, isReporting) = (false, false, false)
        if !owesReport { memory.save([cluster.settings.node.stateID] + remotes, from: cluster.document) }
        memory.separated(from: left.map(\.node))
    }

    /// Notes that another member's CIB has replaced this node's.
    mutating func cibWasReplaced() { (recorded, owesReport) = ([], true) }

    /// Notes that the members have the same CIB.
    ///
    /// - Parameters:
    ///   - holders: The members that had it already.
    ///   - haveAllCrashed: Whether every member follows a crash, so that the journals are all that is known.
    mutating func membershipSettled(
        holders: [GroupMember], controller: NodeID, haveAllCrashed: Bool, in cluster: ClusterView
    ) {
        recorded.formIntersection(holders)
        memory.merged(with: controller)
        // The invitation will replace the state of an earlier daemon, with all that has been set there since.
        let unknown =
            haveAllCrashed || memory.inherited == nil
            ? nil : RecordedNode(id: cluster.settings.node.stateID)
        guard hasInherited, let former = cluster.document.nodeState(of: cluster.settings.node) ?? unknown,
            !Self.describes(.init(node: cluster.settings.node, incarnation: cluster.incarnation), cluster.document)
        else { return }
        memory.applyChanges(in: former, followsCrash: cluster.settings.inheritance.crashReport != nil)
    }

    /// Returns whether the other side has fenced this daemon since it was unfenced, and if so forgets that it was. They refuse
    /// such a daemon themselves, unless they have all restarted, and have never met it.
    mutating func takeUnnoticedFencing(in cluster: ClusterView) -> Bool {
        let node = cluster.settings.node
        guard owesReport, memory.inherited == nil, cluster.document.nodeState(of: node)?.origin == .fenced else {
            return false
        }
        guard memory.own[node.stateID]?.attributes.contains(named: "#node-unfenced") == true else { return false }
        memory.forget(.init(node: cluster.settings.nodeName, name: "#node-unfenced", value: nil, lifetime: .reboot))
        return true
    }

    /// Takes the transient attributes of an earlier daemon, as a `node_state`, for this node's first report.
    mutating func inherit(_ state: RecordedNode) { (memory.inherited, hasInherited) = (state, true) }

    /// Notes an announcement of the DC, which makes none before step 1.
    mutating func controllerIsActive(in cluster: ClusterView) {
        recorded = Set(cluster.groupMembers)
        if !owesReport { memory.forgetSeparations(from: cluster.members.map(\.node)) }
    }

    /// Notes that a local client's change of an attribute has been applied to the winning CIB.
    mutating func attributeChanged(_ change: NodeAttributeChange) { if owesReport { memory.forget(change) } }

    /// Returns this node's state in the CIB, if that describes this daemon and lacks nothing.
    func completeState(in cluster: ClusterView) -> RecordedNode? {
        guard !owesReport, let state = cluster.document.nodeState(of: cluster.settings.node), state.join == .member,
            state.incarnation ?? cluster.incarnation == cluster.incarnation
        else { return nil }
        return state
    }

    /// The state that this node had before the membership change.
    var before: JoinMemory { memory }

    /// Returns whether this node must write its report now. If so, `reportEnded` must follow.
    mutating func beginReport(in cluster: ClusterView) -> Bool {
        guard cluster.isSettled, !isReporting else { return false }
        let own = DCElection.Member(node: cluster.settings.node, incarnation: cluster.incarnation)
        isReporting = Self.isPending(own.node, in: cluster) && Self.describes(own, cluster.document)
        if isReporting { owesReport = true }
        return isReporting
    }

    /// Notes that the CIB has this node's report.
    mutating func reportEnded(in cluster: ClusterView) {
        invariant(isReporting, "a report was applied that this node had not begun")
        (isReporting, owesReport, memory.inherited) = (false, false, nil)
        memory.save([], from: cluster.document)
        memory.forgetSeparations(from: cluster.members.map(\.node))
    }

    // MARK: - The DC

    /// Returns the members that must join, and marks step 1 as done.
    mutating func invite(in cluster: ClusterView) -> [DCElection.Member] {
        invariant(cluster.isSettledDC, "members are invited before they have the same CIB")
        guard !hasInvited else { return [] }
        hasInvited = true
        let invited = cluster.members.filter { member in
            cluster.document.nodeState(of: member.node)?.join != .member
                || !recorded.contains { $0.node == member.node }
        }
        isAwaitingReports = !invited.isEmpty
        return invited
    }

    /// Returns whether this node, as DC, may act on the CIB: step 3.
    ///
    /// - Parameter hasPendingChanges: Whether changes of the DC are on their way, which may include step 1.
    mutating func isComplete(hasPendingChanges: Bool, in cluster: ClusterView) -> Bool {
        if isAwaitingReports, !hasPendingChanges { isAwaitingReports = !Self.pendingMembers(in: cluster).isEmpty }
        return hasInvited && !isAwaitingReports
    }

    /// Returns the CIB operations of step 1 for a member that has sent `hello`.
    static func invitation(of member: DCElection.Member, _ hello: Hello?, in cluster: ClusterView) -> [CIBOperation] {
        let (node, document) = (cluster.named(member.node), cluster.document)
        var operations = NodeStates.deleteFormerStates(of: node, in: document)
        // What others have set while the same daemon was away is newer than its own values.
        if describes(member, document) {
            operations += NodeStates.returned(node)
        } else {
            operations += NodeStates.invited(
                node, incarnation: member.incarnation, reserved: cluster.lockedResources(of: node.id))
        }
        guard let isStandby = hello?.startsInStandby else { return operations }
        let change = NodeAttributeChange(
            node: node.name, name: "standby", value: isStandby ? "on" : "off", lifetime: .forever)
        return operations + [NodeAttributeEdits(document: document).permanent(change, id: node.id.description)]
    }

    /// Returns the members whose reports the DC is waiting for.
    static func pendingMembers(in cluster: ClusterView) -> [GroupMember] {
        cluster.groupMembers.filter { isPending($0.node, in: cluster) }
    }

    private static func isPending(_ node: NodeID, in cluster: ClusterView) -> Bool {
        cluster.document.nodeState(of: node)?.join == .pending
    }

    private static func describes(_ member: DCElection.Member, _ document: CIBDocument) -> Bool {
        document.nodeState(of: member.node)?.incarnation == member.incarnation
    }
}

/// The `node_state` elements of this node and of its remote nodes, as its own CIB had them. A merge compares them with
/// the winning CIB, to find out which side has changed what.
struct JoinMemory: Sendable {
    /// Those from before the current membership change, by ID.
    private(set) var own: [String: RecordedNode] = [:]
    /// Those from the time when this node lost contact with the side whose CIB has won.
    private(set) var common: [String: RecordedNode] = [:]
    /// The attributes of an earlier daemon, which stand in for this node's state until its first report.
    fileprivate var inherited: RecordedNode?
    private var separations: [NodeID: [String: RecordedNode]] = [:]

    fileprivate mutating func save(_ ids: [String], from document: CIBDocument) {
        (own, common) = ([:], [:])
        for id in ids { own[id] = id == inherited?.id ? inherited : document.nodeState(of: NodeStateID(id)) }
    }

    /// Takes over what others have set or deleted in the `node_state` of this node's earlier daemon.
    fileprivate mutating func applyChanges(in former: RecordedNode, followsCrash: Bool) {
        guard let id = former.id, let state = own[id] else { return }
        own[id] = InheritedAttributes.applying(changesIn: former, to: state, followsCrash: followsCrash)
        if inherited != nil { inherited = own[id] }
    }

    /// Drops an attribute that a local client has set or deleted since, so that a report does not change it.
    mutating func forget(_ change: NodeAttributeChange) {
        func remove(from state: RecordedNode) -> RecordedNode {
            guard state.name == change.node, change.lifetime == .reboot else { return state }
            var state = state
            state.attributes.removeAll { $0.name == change.name }
            return state
        }
        (own, common, inherited) = (own.mapValues(remove), common.mapValues(remove), inherited.map(remove))
    }

    fileprivate mutating func separated(from nodes: [NodeID]) {
        for node in nodes where separations[node] == nil { separations[node] = own }
    }

    fileprivate mutating func merged(with controller: NodeID) { common = separations[controller] ?? common }

    fileprivate mutating func forgetSeparations(from nodes: [NodeID]) {
        guard !separations.isEmpty else { return }
        for node in nodes { separations[node] = nil }
    }
}
