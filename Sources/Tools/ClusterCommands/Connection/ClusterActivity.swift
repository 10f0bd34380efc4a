package import ClusterClient

/// The cluster's current activity, as reported by `GET /v1/status`.
package struct ClusterActivity: Sendable, Equatable {
    package enum Work: Sendable, Equatable {
        /// The responding node is still joining the cluster, so its information may be out of date.
        case joining
        /// The responding node is shutting down: it is moving its resources away, or has done so.
        case leaving
        /// No actions are pending, and the last scheduler run used the current CIB.
        case idle
        case computing
        case transition(id: Int, completed: Int, actions: Int)
    }

    /// The name of the responding node.
    package var node: String
    /// The names of the members.
    package var members: [String]
    package var isQuorate: Bool
    /// Whether quorum is withheld by `wait_for_all` until all nodes have been seen at once.
    package var isWaitingForAll: Bool
    /// Whether a quorum device is configured but is not voting for this partition.
    package var lacksDeviceVotes = false
    /// Members that cannot write the CIB.
    package var failingDisks: [FailingDisk] = []
    /// The nodes that cannot join because they use a different cluster key.
    package var unreadableNodes: [String]
    /// The nodes that are running Pacemaker. While there are any, no node is fenced and no resource is started.
    package var pacemakerNodes: [String] = []
    /// By node name, why a reachable node was excluded from the cluster and what to do about it.
    package var excludedNodes: [String: String] = [:]
    /// The seconds by which each member's clock is ahead of the responding node's, for clocks that differ.
    package var clockDifferences: [String: Int64] = [:]
    package var controller: String?
    package var work: Work
    package var pendingActions: [StatusReport.PendingAction]
    /// One line of text for each fencing action that is in progress or impossible.
    package var fencing: [String]
    /// The CIB version on the responding node.
    package var version: String

    package init(
        node: String, members: [String] = [], isQuorate: Bool = true, isWaitingForAll: Bool = false,
        unreadableNodes: [String] = [], controller: String? = nil, work: Work = .idle,
        pendingActions: [StatusReport.PendingAction] = [], fencing: [String] = [], version: String = ""
    ) {
        self.node = node
        self.members = members
        self.isQuorate = isQuorate
        self.isWaitingForAll = isWaitingForAll
        self.unreadableNodes = unreadableNodes
        self.controller = controller
        self.work = work
        self.pendingActions = pendingActions
        self.fencing = fencing
        self.version = version
    }
}
