import CIB
import ClusterTypes
import Scheduler
import XMLTree

/// The read-only input of `ResourceManagerNode`'s components: the state of the cluster at the time of a call.
struct ClusterView {
    let settings: ManagerSettings
    let document: CIBDocument
    let configuration: NormalizedConfiguration
    let options: ClusterOptions
    let phase: NodeLifecycle.Phase
    let incarnation: UInt64
    /// The members of the resource managers' CPG group, including those that have not sent their `Hello` message yet.
    let groupMembers: [GroupMember]
    /// The cluster members, as of the last time that all group members had exchanged their state (`Hello` messages).
    let members: [DCElection.Member]
    /// Whether all members have exchanged their state and have the same CIB.
    let isSettled: Bool
    /// Whether this node is the DC, and all members have exchanged their state and have the same CIB.
    let isSettledDC: Bool
    /// Whether this node's controller is running transitions. A new DC may first wait for absent nodes.
    let isControllerActive: Bool
    let isQuorate: Bool
    let now: Instant
    let wallTime: WallTime

    func isMember(_ node: NodeID) -> Bool { members.contains { $0.node == node } }

    func isMember(named name: String) -> Bool { members.contains { self.name(of: $0.node) == name } }

    /// The wall clock in this node's time zone.
    var clock: CivilClock { CivilClock(now: wallTime, offset: settings.utcOffset) }

    var schedulerInput: SchedulerInput {
        var input = SchedulerInput(cib: configuration.snapshot(of: document), now: wallTime)
        input.utcOffset = settings.utcOffset
        return input
    }

    /// The resources that are running, such as `web on n1` and `db promoted on n2`.
    var activeResources: [String] {
        readClusterStatus(schedulerInput).instances.filter { $0.role > .stopped }.flatMap { resource in
            let role = resource.role == .promoted ? " promoted" : ""
            return resource.places.map { "\(resource.name)\(role) on \($0.node)" }
        }
    }

    /// Returns the `lrm_resource` elements of the resources that `shutdown-lock` has locked to a node.
    func lockedResources(of node: some NodeStateOwner) -> [XMLElement] {
        options.locksAtShutdown ? document.shutdownLockedResources(of: node) : []
    }

    // MARK: - Node names

    /// Returns a node's name from corosync.conf or else from the CIB. Falls back to the node ID.
    func name(of node: NodeID) -> String {
        if node == settings.node { return settings.nodeName }
        return settings.name(of: node) ?? document.nodeEntry(of: node)?["uname"] ?? node.description
    }

    func name(of place: OperationTarget) -> String { place.remote ?? name(of: place.member) }

    func named(_ node: NodeID) -> NamedNode { NamedNode(id: node, name: name(of: node)) }

    /// Looks up a cluster node in corosync.conf and then in the CIB.
    func node(named name: String) -> NodeID? {
        if NodeName(name).matches(settings.nodeName) { return settings.node }
        if let node = settings.node(named: name) { return node }
        let entry = document.section(.nodes)?.children.first { NodeName(name).matches($0["uname"]) }
        return entry?.id.flatMap { UInt32($0) }.map { NodeID($0) }
    }

    /// Returns a node name in the spelling (upper or lower case) that the cluster uses for that cluster node or remote
    /// node.
    func configuredName(_ name: NodeName) -> String {
        if let node = node(named: name.description) { return self.name(of: node) }
        return name.spelling(among: document.status.children.compactMap { $0["uname"] })
    }

    /// Returns the `node_state` ID of the named cluster node or remote node, or `nil` if there is no such node.
    func stateOwner(named name: String) -> NodeStateID? {
        if let node = node(named: name) { return NodeStateID(node) }
        return document.knowsRemoteNode(name) || isConfiguredRemote(name) ? NodeStateID(name) : nil
    }

    /// Whether a remote node or a guest node with this name is configured.
    private func isConfiguredRemote(_ name: String) -> Bool {
        let resources = configuration.plain.section(.resources)
        if resources?.firstDescendant(id: name)?["type"]?.lowercased() == "remote" { return true }
        var isGuest = false
        resources?.forEachDescendant { if $0["name"] == "remote-node", $0["value"] == name { isGuest = true } }
        return isGuest
    }
}
