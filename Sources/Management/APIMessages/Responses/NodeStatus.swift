package import CIB
package import ClusterTypes
package import Fencing

/// What a node knows of the cluster's doings right now, beyond the CIB: what `--wait` looks at.
package struct NodeStatus: Sendable, Equatable {
    /// Where this node stands.
    package enum Phase: String, Sendable {
        /// Not yet in the process group, or the replicas are being compared.
        case joining
        /// A member with the agreed document.
        case member
        /// Asked to stop; resources move away.
        case leaving
    }

    /// An action that runs on some node.
    package struct PendingAction: Sendable, Equatable {
        /// `web_start_0`.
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
    /// Whether it has no quorum because it has yet to see all nodes at once.
    package var isWaitingForAll: Bool
    /// Whether there is a quorum device whose votes this partition has not.
    package var lacksDeviceVotes = false
    /// By the names of members, how many seconds their clocks are ahead of this node's, where that is more than some.
    package var clockDifferences: [String: Int64] = [:]
    /// The members that cannot write the CIB at present.
    package var diskFailures: [DiskFailure] = []
    /// The names of nodes that send with another key, and so cannot become members.
    package var unreadableNodes: [String]
    /// The nodes that are running Pacemaker. While there are any, no node is fenced and no resource is started.
    package var pacemakerNodes: [String] = []
    /// By node name, why a reachable node was excluded from the cluster and what to do about it.
    package var excludedNodes: [String: String] = [:]
    /// The protocol version that the members have agreed on; `nil` while they are negotiating.
    package var protocolVersion: Int?
    /// The name of the designated controller.
    package var controller: String?
    /// As the designated controller last announced it; the same on every member.
    package var activity: ControllerActivity
    package var pendingActions: [PendingAction]
    /// Nodes that are being fenced, or could not be fenced yet.
    package var fencing: [FencingProgress]
    /// Of this node's document.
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
