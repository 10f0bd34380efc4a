internal import AccessControl
import Agents
import Basics
import CIB
import CIBReading
import Fencing
import Replication
import XMLTree

/// A read-only snapshot of the cluster state. `ResourceManagerNode` passes one to each of its parts (membership,
/// fencing, alerts and so on) whenever it calls them.
struct ClusterView {
    let settings: ManagerSettings
    let document: CIBDocument
    let configuration: NormalizedConfiguration
    let options: ClusterOptions
    let secrets: SecretValues
    let phase: NodeLifecycle.Phase
    let incarnation: UInt64
    /// The processes in the CPG group that the resource managers of all nodes join. Unlike `members`, this includes
    /// newcomers that have not sent their state (`Hello` message) yet.
    let groupMembers: [GroupMember]
    /// The cluster members. After a membership change, this list is updated only once every member has sent its state
    /// to the others (in a `Hello` message).
    let members: [DCElection.Member]
    /// Whether the last membership change is complete: all members have exchanged their state and have the same CIB.
    let isSettled: Bool
    /// Whether this node is the DC, and all members have exchanged their state and have the same CIB.
    let isSettledDC: Bool
    /// Whether this node has started working as the DC. After a cold start, a newly elected DC first waits for absent
    /// nodes, and this is `false` during that wait.
    let isControllerActive: Bool
    let isQuorate: Bool
    /// The sequence number of the current Totem ring.
    let ring: UInt64
    /// What each node may still hold.
    let holdings: Holdings
    let clocks: MemberClocks
    /// Whether applications use the AIS services, and so may hold locks.
    let hasApplications: Bool
    /// What the witness allows this node to do, or `nil` if there is no witness.
    let witness: WitnessStanding?
    let now: Instant
    let wallTime: WallTime

    func isMember(_ node: NodeID) -> Bool { members.contains { $0.node == node } }

    func isMember(named name: String) -> Bool { members.contains { self.name(of: $0.node) == name } }

    /// The wall clock in this node's time zone.
    var clock: CivilClock { CivilClock(now: wallTime, offset: settings.utcOffset) }

    /// Returns what a member's wall clock shows now. The times in a node's history and fail counts are on that clock.
    func wallTime(on node: NodeID) -> WallTime {
        let difference = node == settings.node ? 0 : clocks.differences(from: wallTime, at: now)[node] ?? 0
        return WallTime(seconds: wallTime.seconds + difference, nanoseconds: wallTime.nanoseconds)
    }

    /// Reads the configuration as it is in effect now.
    var reader: ConfigurationReader {
        ConfigurationReader(configuration.plain.configuration, in: document.root, clock: clock, isExpanded: true)
    }

    func reader(of configuration: XMLElement) -> ConfigurationReader {
        ConfigurationReader(configuration, in: document.root, clock: clock)
    }

    /// Returns the empty histories of the resources that `shutdown-lock` has locked to a node.
    func lockedResources(of node: some NodeStateOwner) -> [RecordedResource] {
        options.locksAtShutdown ? document.shutdownLockedResources(of: node) : []
    }

    /// Whether a resource of the history or the inventory is configured. A bundle's containers, addresses and
    /// connections have no elements of their own, and are named after the bundle.
    func isConfigured(resource id: String) -> Bool {
        guard let resources = document.section(.resources) else { return false }
        return resources.firstDescendant(id: baseName(id)) != nil
            || resources.children("bundle").contains { id.hasPrefix("\($0.id ?? "")-") }
    }

    // MARK: - Node names

    /// Returns a node's name from corosync.conf or else from the CIB. Falls back to the node ID.
    func name(of node: NodeID) -> String {
        if node == settings.node { return settings.nodeName }
        return settings.name(of: node) ?? document.nodeEntry(of: node)?["uname"] ?? node.description
    }

    func name(of place: OperationTarget) -> String { place.remote ?? name(of: place.member) }

    func name(of node: NodeStateID) -> String { document.nodeState(of: node)?.name ?? node.stateID }

    func named(_ node: NodeID) -> NamedNode { NamedNode(id: node, name: name(of: node)) }

    /// Looks up a cluster node in corosync.conf and then in the CIB.
    func node(named name: String) -> NodeID? {
        if NodeName(name).matches(settings.nodeName) { return settings.node }
        if let node = settings.node(named: name) { return node }
        let entry = document.section(.nodes)?.children.first { NodeName(name).matches($0["uname"]) }
        return entry?.id.flatMap { UInt32($0) }.map { NodeID($0) }
    }

    /// Returns a node name with the capitalization that the cluster uses for the node. Node names are matched without
    /// regard to case. This works for both cluster nodes and remote nodes.
    func configuredName(_ name: NodeName) -> String {
        if let node = node(named: name.description) { return self.name(of: node) }
        return name.spelling(among: document.recordedNodes.compactMap(\.name))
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
