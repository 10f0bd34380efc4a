import Basics
import Fencing

/// On the DC, waits for the watchdog of a lost node so that its locks can pass on, when the scheduler has no reason to
/// fence it: in maintenance mode, or in a cluster without managed resources.
///
/// Waiting does nothing to the node, so it keeps the promise of maintenance mode. No fence device is run.
struct LockFencing: Sendable {
    private static let retryInterval = Duration.seconds(10)

    private var lastRequests: [NodeID: Instant] = [:]
    private var count = 0

    /// Returns the requests that are due. Call it when the DC is idle.
    ///
    /// - Parameter ring: The nodes in the Totem ring. Their daemons are running.
    mutating func requests(ring: [NodeID], fencer: Fencer, in cluster: ClusterView) -> [FencingRequest] {
        guard cluster.isQuorate, cluster.options.isFencingEnabled else { return [] }
        return cluster.settings.nodes.compactMap { node in
            guard !ring.contains(node.id), !cluster.isMember(node.id), cluster.holdings.mayHoldLocks(node.name),
                !fencer.isFencing(node.name), fencer.canRelyOnWatchdog(of: node.name),
                lastRequests[node.id].map({ cluster.now - $0 >= Self.retryInterval }) ?? true
            else { return nil }
            lastRequests[node.id] = cluster.now
            count += 1
            return FencingRequest(
                id: .init("locks.\(cluster.settings.nodeName).\(cluster.incarnation).\(count)"), target: node.name,
                action: .reboot, origin: cluster.settings.nodeName, client: FencingRequest.lockService)
        }
    }
}
