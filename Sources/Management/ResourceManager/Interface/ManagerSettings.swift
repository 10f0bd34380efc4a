package import Agents
package import Basics
package import Executor
package import Fencing
package import Replication

/// The startup settings of a resource manager, including its own identity and the configured nodes.
package struct ManagerSettings: Sendable, Equatable {
    /// This daemon's node ID and process ID, which identify it in the resource managers' CPG group.
    package let member: GroupMember
    /// This node's name. It is one of `nodes`, unless the node list does not include this node.
    package var nodeName: String
    /// Every configured node, this one included, in ascending order of id.
    package var nodes: [NamedNode]
    /// `totem.cluster_name`. It becomes the `cluster-name` property if that is not set.
    package var clusterName: String?
    /// The seed for all random choices (fencing delays), so that a run can be repeated.
    package let seed: UInt64
    package var executor: ExecutorSettings
    package var fencer: FencerSettings
    package var replication = ReplicationSettings(versions: ClusterMessage.versions)
    /// How long the DC waits for absent configured nodes after a cold start, before it continues without them.
    ///
    /// The default is 1 s, and the cluster option `dc-deadtime` overrides it. There is no wait if all
    /// configured nodes are present.
    package var startWait: Duration
    /// How long absent nodes are spared from fencing after a cold start or after quorum has returned. The cluster option
    /// `dc-deadtime` overrides it.
    package var lateNodeGrace = Duration.seconds(20)
    /// How long a node that is in the ring may take to restart its daemon: as long as the ring waits for a silent node.
    package var restartWait = Duration.milliseconds(6600)
    package var inheritance = Inheritance()
    /// The number of the last scheduler run that this node saved to disk as DC. After a restart of the daemon,
    /// scheduler runs and transitions are numbered onward from this value.
    package var lastSchedule: UInt64
    /// This node's time zone, in seconds east of UTC; 0 by default. The resource manager uses it when it evaluates
    /// date-based rules itself, for example in cluster options or alerts, unless a rule specifies its own time zone.
    package var utcOffset: Int64 = 0
    /// The watchdog timeout and the minimum waits derived from it; `nil` if `watchdog_fencing` is not enabled in
    /// corosync.conf.
    package var watchdog: WatchdogLimits?
    /// Identifies this host and its boot, so that the members can tell a reboot from a second host with this node's ID.
    package var host: HostIdentity?
    /// Whether the host can be paused together with its watchdog.
    package var isVirtualMachine = false
    /// The number of CPUs, at least 1 (the default). It scales the load measurement and the number of concurrent
    /// actions.
    package var processors = 1
    /// Whether the node joins in standby or online after the daemon starts. `nil` keeps its previous state.
    package var startsInStandby: Bool?
    /// The port of remote nodes whose connection resource does not specify one.
    package var remotePort = RemoteAddress.standardPort
    /// The user that alert agents run as, or `nil` for the daemon's own user.
    package var alertAccount: AgentInvocation.Account?

    package init(
        member: GroupMember, nodeName: String, nodes: [NamedNode], clusterName: String? = nil, seed: UInt64 = 0,
        executor: ExecutorSettings? = nil, fencer: FencerSettings? = nil, startWait: Duration = .seconds(1),
        lastSchedule: UInt64 = 0
    ) {
        self.member = member
        self.nodeName = nodeName
        self.nodes = nodes
        self.clusterName = clusterName
        self.seed = seed
        self.executor = executor ?? ExecutorSettings(nodeName: nodeName)
        self.fencer = fencer ?? FencerSettings(nodeName: nodeName)
        self.startWait = startWait
        self.lastSchedule = lastSchedule
    }

    package var node: NodeID { member.node }

    /// Returns the configured name of a node.
    package func name(of node: NodeID) -> String? { nodes.first { $0.id == node }?.name }

    /// Returns the configured node with this name.
    package func node(named name: String) -> NodeID? { nodes.first { NodeName(name).matches($0.name) }?.id }
}
