package import APIMessages
internal import ClusterTypes
internal import CommandLineSupport
package import Scheduler

/// Returns a warning for each node that cannot finish its shutdown, because the cluster has nothing left to do and
/// resources are still active there.
package func shutdownWarnings(_ status: ClusterStatus, _ activity: NodeStatus, programName: String) -> [String] {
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
        let (state, remedy) =
            cause.hasFailed
            ? ("has failed and is blocked", "cleanup \(id)")
            : cause.isInMaintenance
                ? ("is in maintenance mode", "maintenance \(id) off") : ("is unmanaged", "manage \(id)")
        return "\(start). The cluster cannot stop \(id), which \(state), or anything that it depends on. "
            + "To continue, run: \(programName) resource \(remedy)"
    }
}
