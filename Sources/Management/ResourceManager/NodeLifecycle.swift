internal import APIMessages
import Basics
import CIB
internal import Executor
import NetworkConditions

/// Tracks this node from startup to exit, and drives a clean shutdown.
///
/// In a clean shutdown the node sets its `shutdown` attribute, and the cluster moves its resources away. The DC then
/// permits the node to leave, and `ShutdownSequence` does the rest.
struct NodeLifecycle: Sendable {
    enum Phase: Sendable, Equatable {
        case unstarted
        /// The node is a cluster member or is joining the cluster.
        case running
        /// A shutdown was requested, and the cluster is moving resources away.
        case leaving
        /// The members know what the node leaves behind. It runs no more actions, and is leaving the group.
        case departing
        /// The daemon must exit. All further events are ignored.
        case ended
    }

    /// How long a shutdown waits for this node to finish joining the cluster. A node that is stopped while joining
    /// first tries to become a member, so that any resources on it can be moved away.
    private static let joinTimeout = Duration.seconds(10)

    private(set) var phase = Phase.unstarted
    /// A number that identifies this run of the daemon. It differs at every start.
    private(set) var incarnation: UInt64 = 0
    var shutdown = ShutdownSequence()
    /// The newest change of a client that was pending when the DC first permitted the shutdown.
    private(set) var lastOwedChange: CIBRequestID?
    /// Whether the CIB had this node's `shutdown` attribute after the last change.
    private var hadShutdownAttribute = false

    mutating func start(incarnation: UInt64) {
        phase = .running
        self.incarnation = incarnation
    }

    mutating func end() { phase = .ended }

    /// Starts a clean shutdown by asking the cluster to move resources off this node.
    ///
    /// - Parameters:
    ///   - isMember: Whether this node has finished joining. If not, it first waits up to `joinTimeout` to join.
    ///   - spareVotes: See `QuorumTracker.spareVotes`.
    ///   - network: The faults of the network, or `nil` if they are unknown.
    mutating func beginShutdown(isMember: Bool, spareVotes: Int?, network: NetworkCondition?, in cluster: ClusterView)
        -> [ComponentEffect]
    {
        if phase == .unstarted { return [.exit(.shutDown)] }
        guard phase == .running else { return [] }
        phase = .leaving
        var effects: [ComponentEffect] = [
            .publish(.shutdownRequested(node: cluster.settings.nodeName)),
            .emit(.arm(.shutdownEscalation, after: cluster.options.shutdownEscalation)),
        ]
        let staying = cluster.members.map(\.node).filter {
            $0 != cluster.settings.node && cluster.document.transientAttribute("shutdown", of: $0) == nil
        }
        if spareVotes == 0, !staying.isEmpty {
            let names = staying.map { cluster.name(of: $0) }.joined(separator: ", ")
            effects.append(.log(.warning, "without this node, the remaining nodes may lose quorum: \(names)"))
        }
        if let dependence = network?.dependence(
            of: staying.map { cluster.name(of: $0) }, on: [cluster.settings.nodeName])
        {
            effects.append(.log(.warning, "\(dependence); a node may be fenced, or quorum may be lost"))
        }
        if isMember {
            return effects + [.log(.info, "shutting down: moving resources off this node first")]
                + setShutdownAttribute(in: cluster)
        }
        // Resources may still be running after a crash of the daemon. Only the members know, and they would fence a
        // node that simply disappeared.
        return effects + [
            .log(.info, "shutting down: waiting to join the cluster so that resources can move off this node first"),
            .emit(.arm(.departure, after: Self.joinTimeout)),
        ]
    }

    /// Sets the `shutdown` attribute if this node is shutting down and the CIB does not have it yet.
    func setShutdownAttribute(in cluster: ClusterView) -> [ComponentEffect] {
        guard phase == .leaving else { return [] }
        let node = cluster.settings.node
        if cluster.document.transientAttribute("shutdown", of: node) != nil { return [.emit(.cancel(.departure))] }
        return [
            .emit(.cancel(.departure)),
            .change([NodeStates.setAttribute("shutdown", to: String(cluster.wallTime.seconds), of: node)]),
            .send(.reconsider(reason: "\(cluster.settings.nodeName) is shutting down")),
        ]
    }

    /// Sets this node's `shutdown` attribute again if a CIB change has erased it during a shutdown. This happens when
    /// the DC records the node as newly joined, which resets its transient attributes.
    mutating func cibChanged(in cluster: ClusterView) -> [ComponentEffect] {
        guard phase == .leaving else { return [] }
        let hasAttribute = cluster.document.transientAttribute("shutdown", of: cluster.settings.node) != nil
        defer { hadShutdownAttribute = hasAttribute }
        return hadShutdownAttribute && !hasAttribute ? setShutdownAttribute(in: cluster) : []
    }

    /// - Parameter limit: The cluster option `shutdown-escalation`.
    mutating func shutdownTimedOut(after limit: Duration) -> [ComponentEffect] {
        // A node that has finished must not be fenced because another one is slow.
        if shutdown.stopWaitingToLeaveLast() {
            return [
                .log(.warning, "other nodes are still shutting down after \(limit.timeText): leaving before them"),
                .emit(.arm(.shutdownEscalation, after: limit)),
            ]
        }
        return [
            .log(
                .error,
                "the clean shutdown did not finish within \(limit.timeText) (shutdown-escalation): exiting with resources "
                    + "or lock holders still active"),
            .exit(.failed("clean shutdown took longer than shutdown-escalation")),
        ]
    }

    /// Records the DC's permission to leave.
    ///
    /// - Parameter lastChange: The newest CIB change that this node has submitted.
    mutating func permitted(isRunningActions: Bool, lastChange: CIBRequestID) {
        shutdown.permitted(isRunningActions: isRunningActions)
        lastOwedChange = lastOwedChange ?? lastChange
    }

    /// Performs the last step of a clean shutdown: leaving the resource managers' CPG group.
    ///
    /// - Parameter ring: The current Totem ring.
    mutating func depart(ring: RingID?, in cluster: ClusterView) -> [ComponentEffect] {
        guard phase == .leaving else { return [] }
        phase = .departing
        var effects: [ComponentEffect] = [
            .controller(.deactivated), .executor(.stopped), .emit(.cancel(.shutdownEscalation)),
        ]
        if let ring, cluster.witness == .paired, cluster.isSettled, cluster.members.count == 2 {
            effects.append(.emit(.messaging(.witness(.readyToHandOver(ring)))))
        }
        return effects + [.emit(.messaging(.leave(.resourceManager))), .emit(.arm(.departure, after: .seconds(1)))]
    }
}
