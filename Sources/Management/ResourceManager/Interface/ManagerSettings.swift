package import Agents
package import ClusterTypes
package import Executor
package import Fencing
internal import RemoteExecution
package import Replication

/// What a resource manager knows from the start: who it is and who its peers may be.
package struct ManagerSettings: Sendable, Equatable {
    /// This node and its process, as the process group knows it.
    package var member: GroupMember
    /// This node's name; one of `nodes` unless the node list does not mention it.
    package var nodeName: String
    /// Every configured node, this one included, in ascending order of id.
    package var nodes: [NamedNode]
    /// `totem.cluster_name`; becomes the `cluster-name` property when that is absent.
    package var clusterName: String?
    /// The seed of every random choice made here (fencing delays), so that a run can be repeated.
    package var seed: UInt64
    package var executor: ExecutorSettings
    package var fencer: FencerSettings
    package var replication = ReplicationSettings(versions: ClusterMessage.versions)
    /// How long a cold start waits for configured nodes that are not yet members before it acts without them.
    ///
    /// Default 1 s; the cluster option `dc-deadtime` counts before it. Raising it avoids fencing of nodes that start late; lowering it speeds up a start without the peer.
    /// No wait when all configured nodes are present.
    package var startWait: Duration
    /// The number of the last schedule that this node recorded as controller; its next ones count on from there.
    package var lastSchedule: UInt64
    /// Seconds east of UTC where a time in a rule names no zone, for what this node decides without a schedule. Default 0.
    package var utcOffset: Int64 = 0
    /// `nil` without `watchdog_fencing`.
    package var watchdog: WatchdogLimits?
    /// How many this machine has; at least 1, the default. Its load is measured by them, and how many actions it gets at a time.
    package var processors = 1
    /// Whether the node joins in standby after its daemon has started, or out of it; `nil`: as it was.
    package var startsInStandby: Bool?
    /// Where the daemons of remote nodes listen, unless their resource says it.
    package var remotePort = RemoteAddress.standardPort
    /// As whom the programs of alerts run; `nil` for the daemon's own user.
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

    /// The id of this node.
    package var node: NodeID { member.node }

    /// The configured name of a node.
    package func name(of node: NodeID) -> String? { nodes.first { $0.id == node }?.name }

    /// The node of that name.
    package func node(named name: String) -> NodeID? { nodes.first { NodeName(name).matches($0.name) }?.id }
}
