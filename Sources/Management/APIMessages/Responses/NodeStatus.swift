package import CIB
package import ClusterTypes
package import Fencing

/// A node's current view of the cluster's activity, beyond what is in the CIB. `--wait` is based on it.
package struct NodeStatus: Sendable, Equatable {
    /// This node's membership state.
    package enum Phase: String, Sendable {
        /// The node is not in the process group yet, or the members are comparing their CIBs.
        case joining
        /// The node is a member and has the agreed CIB.
        case member
        /// The node is shutting down, and its resources are moving away.
        case leaving
    }

    /// An action that runs on some node.
    package struct PendingAction: Sendable, Equatable {
        /// The operation key, such as `web_start_0`.
        package var operation: String
        package var node: String

        package init(operation: String, node: String) {
            self.operation = operation
            self.node = node
        }
    }

    /// The node that answered.
    package var localNode: NamedNode
    package var phase: Phase
    /// The members of the resource managers' group, ascending by id.
    package var memberNodes: [NamedNode]
    package var isQuorate: Bool
    /// Whether the node lacks quorum because it has not yet seen all nodes at the same time (`wait_for_all`).
    package var isWaitingForAll: Bool
    /// Whether a quorum device is configured but this partition does not have its votes.
    package var lacksDeviceVotes = false
    /// How many seconds each member's clock is ahead of this node's, by node name. Small differences are omitted.
    package var clockDifferences: [String: Int64] = [:]
    /// The members that cannot write the CIB at present.
    package var diskFailures: [DiskFailure] = []
    /// The nodes that use a different key and therefore cannot join.
    package var unreadableNodes: [String]
    /// The nodes that are running Pacemaker. While there are any, no node is fenced and no resource is started.
    package var pacemakerNodes: [String] = []
    /// By node name, why a reachable node was excluded from the cluster and what to do about it.
    package var excludedNodes: [String: String] = [:]
    /// The protocol version that the members have agreed on; `nil` while they are negotiating.
    package var protocolVersion: Int?
    /// The name of the designated controller.
    package var controller: String?
    /// The activity that the DC last announced. It is the same on every member.
    package var activity: ControllerActivity
    package var pendingActions: [PendingAction]
    /// Nodes that are being fenced, or could not be fenced yet.
    package var fencing: [FencingProgress]
    /// The version of this node's CIB.
    package var documentVersion: CIBVersion

    /// The name of the node that answered.
    package var node: String { localNode.name }
    /// The names of the members.
    package var members: [String] { memberNodes.map(\.name) }

    package init(
        node: NamedNode, phase: Phase, members: [NamedNode] = [], isQuorate: Bool = false,
        isWaitingForAll: Bool = false, unreadableNodes: [String] = [], controller: String? = nil,
        activity: ControllerActivity = .computing, pendingActions: [PendingAction] = [],
        fencing: [FencingProgress] = [],
        documentVersion: CIBVersion = .initial
    ) {
        self.localNode = node
        self.phase = phase
        self.memberNodes = members
        self.isQuorate = isQuorate
        self.isWaitingForAll = isWaitingForAll
        self.unreadableNodes = unreadableNodes
        self.controller = controller
        self.activity = activity
        self.pendingActions = pendingActions
        self.fencing = fencing
        self.documentVersion = documentVersion
    }
}
