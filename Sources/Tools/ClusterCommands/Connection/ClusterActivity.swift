package import ClusterClient
package import ClusterTypes

/// What a cluster does right now, as `GET /v1/status` tells it.
package struct ClusterActivity: Sendable, Equatable {
    package enum Work: Sendable, Equatable {
        /// The node that answered is on its way into the cluster: what it knows may be old.
        case joining
        /// The node that answered moves its services away, or has done so.
        case leaving
        case member(ControllerActivity)
    }

    /// The name of the node that answered.
    package var node: String
    /// The names of the members.
    package var members: [String]
    package var isQuorate: Bool
    /// Whether there is no quorum because the members have yet to see all nodes at once.
    package var isWaitingForAll: Bool
    /// Whether there is a quorum device that does not vote for this partition.
    package var lacksDeviceVotes = false
    /// Members that cannot write the CIB.
    package var failingDisks: [FailingDisk] = []
    /// Nodes that cannot become members: they send with another key.
    package var unreadableNodes: [String]
    /// The nodes that are running Pacemaker. While there are any, no node is fenced and no resource is started.
    package var pacemakerNodes: [String] = []
    /// By node name, why a reachable node was excluded from the cluster and what to do about it.
    package var excludedNodes: [String: String] = [:]
    /// By member, how many seconds its clock is ahead of that of the node that answered, where they differ.
    package var clockDifferences: [String: Int64] = [:]
    package var controller: String?
    package var work: Work
    package var pendingActions: [StatusReport.PendingAction]
    /// What is going on with nodes that are fenced, or cannot be fenced: a line each.
    package var fencing: [String]
    /// The version of the document on the node that answered.
    package var version: String

    package init(
        node: String, members: [String] = [], isQuorate: Bool = true, isWaitingForAll: Bool = false,
        unreadableNodes: [String] = [], controller: String? = nil, work: Work = .member(.idle),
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
