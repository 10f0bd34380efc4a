package import Basics
package import CIB
package import Fencing
package import NetworkConditions

/// The live cluster state that is not in the CIB, as one node sees it: membership, quorum, the DC's activity and
/// pending fencing. Commands use it to implement `--wait`.
package struct NodeStatus: Sendable, Equatable {
    /// This node's membership state.
    package enum Phase: String, Sendable {
        /// The node has not joined the resource managers' CPG group yet, or the members are still comparing their CIBs.
        case joining
        /// The node has joined, and has the same CIB as the other members.
        case member
        /// The node is shutting down, and its resources are moving away.
        case leaving
    }

    /// A resource action that is in progress, and the node that runs it.
    package struct PendingAction: Sendable, Equatable {
        /// The operation key, such as `web_start_0`.
        package var operation: String
        package var node: String

        package init(operation: String, node: String) {
            self.operation = operation
            self.node = node
        }
    }

    /// The longest stall or silence of a node in the last 24 hours.
    package struct Pause: Sendable, Equatable {
        package var node: String
        package var kind: NodePause.Kind
        package var duration: Duration
        /// How long ago the pause ended.
        package var age: Duration

        package init(node: String, kind: NodePause.Kind, duration: Duration, age: Duration) {
            self.node = node
            self.kind = kind
            self.duration = duration
            self.age = age
        }
    }

    /// A start that is being delayed because the resource keeps failing on that node.
    package struct DelayedRestart: Sendable, Equatable {
        package var resource: String
        package var node: String
        /// How many times in a row the resource has failed soon after starting.
        package var failures: Int
        /// The time until the next attempt.
        package var wait: Duration

        package init(resource: String, node: String, failures: Int, wait: Duration) {
            self.resource = resource
            self.node = node
            self.failures = failures
            self.wait = wait
        }
    }

    /// A node that has been absent since a cold start or since quorum returned, and is not fenced yet.
    package struct LateNode: Sendable, Equatable {
        package var node: String
        /// The time that the node has left to join.
        package var wait: Duration

        package init(node: String, wait: Duration) {
            self.node = node
            self.wait = wait
        }
    }

    /// What is known about a service that should run, but works on no member.
    package enum OutageKind: String, Sendable {
        case down
        /// It may be running on a node that this one cannot reach.
        case unknown
        /// The cluster is starting or moving it as planned, or it is a fence device.
        case harmless
    }

    /// The node that reported this status.
    package let localNode: NamedNode
    package var phase: Phase
    /// The nodes whose resource manager has joined the cluster, sorted by node ID.
    package var memberNodes: [NamedNode]
    package var isQuorate: Bool
    /// Whether the node lacks quorum because it has not yet seen all nodes at the same time (`wait_for_all`).
    package var isWaitingForAll: Bool
    /// Whether a quorum device is configured but this partition does not have its votes.
    package var lacksDeviceVotes = false
    /// Whether the node's packets are neither authenticated nor encrypted with a cluster key.
    package var lacksKey = false
    /// What the scheduler needs in addition to the CIB. See `ClusterPicture`.
    package var facts = ControllerFacts()
    /// The effective token timeout, or `nil` if Corosync is the messaging layer.
    package var tokenTimeout: Duration?
    package var pauses: [Pause] = []
    package var delayedRestarts: [DelayedRestart] = []
    /// The time until the next attempt to start each resource that has failed on every node, by resource ID.
    package var retries: [String: Duration] = [:]
    /// The services that have an outage now, by the ID of their primitive or bundle.
    package var outages: [String: OutageKind] = [:]
    package var unreleasedWork: [UnreleasedWork] = []
    /// The nodes as which a second host has tried to join within the last hour.
    package var duplicateNodes: [String] = []
    package var lateNodes: [LateNode] = []
    package var shutdownObstacle: ShutdownObstacle?
    /// How many votes can leave before the others lose quorum. It is `nil` without quorum, or with a witness.
    package var spareVotes: Int?
    /// `nil` if the transport has no link matrix.
    package var network: NetworkCondition?
    /// `nil` if the cluster has no witness.
    package var witness: Witness?
    /// The members that cannot write the CIB at present.
    package var diskFailures: [DiskFailure] = []
    /// Whether a configuration change would be durable now. It is `nil` while that is unknown, as during a join.
    package var acceptsDurableChanges: Bool?
    /// The names of the nodes that cannot join because they use a different cluster key.
    package var nodesWithOtherKey: [String]
    /// The nodes that are running Pacemaker. While there are any, no node is fenced and no resource is started.
    package var pacemakerNodes: [String] = []
    /// The members on which systemd does not start the daemon at boot.
    package var disabledAtBoot: [String] = []
    /// The members that have crashed or violated an invariant, by node name.
    package var defects: [String: NodeDefects] = [:]
    /// What each member has found out about its resources and alerts, by node name.
    package var findings: [String: [NodeFinding]] = [:]
    /// The nodes that are reachable but were excluded from the cluster. Maps each node name to the reason and the
    /// remedy.
    package var excludedNodes: [String: String] = [:]
    /// The version of Lockstep's inter-node protocol that is in use, or `nil` while the members are still negotiating
    /// it.
    package var protocolVersion: Int?
    /// The name of the Designated Controller (DC), or `nil` if there is none.
    package var controller: String?
    /// The DC's current activity: idle, running the scheduler or running a transition. The DC reports it to all
    /// members, so it is the same on every node.
    package var activity: ControllerActivity
    package var pendingActions: [PendingAction]
    /// The nodes that are being fenced, or are waiting for another fencing attempt.
    package var fencing: [FencingProgress]
    /// The version of this node's CIB.
    package var cibVersion: CIBVersion

    /// The name of the node that reported this status.
    package var node: String { localNode.name }
    /// The names of the members.
    package var members: [String] { memberNodes.map(\.name) }

    /// How many seconds each member's clock is ahead of this node's, by node name. Small differences are omitted.
    package var clockDifferences: [String: Int64] {
        get { facts.clockDifferences }
        set { facts.clockDifferences = newValue }
    }

    /// Returns the services that have an outage of this kind, sorted.
    package func services(_ kind: OutageKind) -> [String] { outages.filter { $0.value == kind }.keys.sorted() }

    package init(
        node: NamedNode, phase: Phase, members: [NamedNode] = [], isQuorate: Bool = false,
        isWaitingForAll: Bool = false, nodesWithOtherKey: [String] = [], controller: String? = nil,
        activity: ControllerActivity = .computing, pendingActions: [PendingAction] = [],
        fencing: [FencingProgress] = [],
        cibVersion: CIBVersion = .initial
    ) {
        self.localNode = node
        self.phase = phase
        self.memberNodes = members
        self.isQuorate = isQuorate
        self.isWaitingForAll = isWaitingForAll
        self.nodesWithOtherKey = nodesWithOtherKey
        self.controller = controller
        self.activity = activity
        self.pendingActions = pendingActions
        self.fencing = fencing
        self.cibVersion = cibVersion
    }
}

extension NodeStatus {
    /// The state of a two-node cluster's witness.
    package struct Witness: Sendable, Equatable {
        package var standing: WitnessStanding
        /// Why members cannot rely on the witness, by node name. Each text can follow the word "because".
        package var problems: [String: String]

        package init(standing: WitnessStanding, problems: [String: String] = [:]) {
            self.standing = standing
            self.problems = problems
        }
    }
}
