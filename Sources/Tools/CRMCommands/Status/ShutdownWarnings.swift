package import APIMessages
internal import Basics
package import Scheduler
internal import ToolSupport

/// Why the cluster may not stop a resource.
package enum StopObstacle {
    case failure, maintenance, unmanaged

    /// A phrase that follows the resource's name.
    package var state: String {
        switch self {
        case .failure: "has failed and is blocked"
        case .maintenance: "is in maintenance mode"
        case .unmanaged: "is unmanaged"
        }
    }

    /// Returns the command that removes the obstacle, without the program's name.
    package func remedy(for id: String) -> String {
        switch self {
        case .failure: "resource cleanup \(id)"
        case .maintenance: "resource maintenance \(id) off"
        case .unmanaged: "resource manage \(id)"
        }
    }
}

/// Returns a warning for each node that cannot finish its shutdown, because the cluster has nothing left to do and
/// resources are still active there.
package func shutdownWarnings(_ status: ClusterStatus, _ activity: NodeStatus, programName: String) -> [String] {
    if let obstacle = activity.shutdownObstacle {
        return ["\(activity.node) is shutting down, but is waiting \(obstacle.explanation(programName: programName))"]
    }
    guard activity.activity == .idle, activity.pendingActions.isEmpty else { return [] }
    return status.nodes.filter { $0.isOnline && $0.isShuttingDown }.compactMap { node in
        let waiting = node.running.filter { $0.isManaged || $0.isBlocked }.map(\.name).uniqued
        guard !waiting.isEmpty else { return nil }
        let start = "\(node.name) is shutting down, but is waiting for \(list(waiting, last: "and")) to stop"
        // An ordering can also make a stop wait for a resource on another node.
        let candidates = (node.running + status.instances).filter { $0.isPartlyActive && !$0.isManaged }
        guard let cause = candidates.first(where: \.isBlocked) ?? candidates.first else {
            return "\(start). To find the cause, run: \(programName) explain \(waiting[0])"
        }
        let id = cause.configuredID
        let obstacle: StopObstacle = cause.hasFailed ? .failure : cause.isInMaintenance ? .maintenance : .unmanaged
        return "\(start). The cluster cannot stop \(id), which \(obstacle.state), or anything that it depends on. "
            + "To continue, run: \(programName) \(obstacle.remedy(for: id))"
    }
}

extension NodeStatus.ShutdownObstacle {
    fileprivate func explanation(programName: String) -> String {
        switch self {
        case .lockHolders:
            "for commands under \"lockstep lock\" to exit, because their locks would pass to other nodes. If one does not "
                + "stop by itself, kill it. To find it, run: lockstep ais locks"
        case .leftRunningNote:
            "until the other nodes have on disk that it leaves resources running. That needs quorum and working disks. "
                + "Otherwise, let the cluster stop the resources: \(programName) maintenance off"
        case .otherNodes:
            "for the other nodes that are shutting down. This node leaves after them."
        }
    }
}
