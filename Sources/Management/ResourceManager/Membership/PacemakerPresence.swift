import Basics
internal import Fencing

/// Tracks the nodes that share the Totem ring with this node but run Pacemaker instead of Lockstep, for example during
/// a node-by-node migration.
///
/// Such a node looks unclean to the scheduler, but it is healthy and may be running resources. While any such node
/// exists, no node is fenced and no resource is started. Pacemaker is similarly cautious about a Corosync member on
/// which its controller is not running.
struct PacemakerPresence: Sendable {
    /// How long a node still counts as running Pacemaker after Pacemaker has stopped on it. This covers a restart of
    /// Pacemaker, and the time between stopping Pacemaker and stopping Corosync.
    private static let grace = Duration.seconds(10)

    private var running: Set<NodeID> = []
    /// The nodes that are running Pacemaker or stopped running it within the last few seconds (`grace`), in ascending
    /// order.
    private(set) var nodes: [NodeID] = []

    mutating func runs(on current: [NodeID], in cluster: ClusterView) -> [ComponentEffect] {
        let hasStopped = !running.isSubset(of: current)
        running = Set(current)
        let effects = update(running.union(nodes).sorted(), in: cluster)
        return hasStopped ? [.emit(.arm(.pacemakerGrace, after: Self.grace))] + effects : effects
    }

    mutating func graceEnded(in cluster: ClusterView) -> [ComponentEffect] { update(running.sorted(), in: cluster) }

    private mutating func update(_ new: [NodeID], in cluster: ClusterView) -> [ComponentEffect] {
        guard new != nodes else { return [] }
        var effects: [ComponentEffect] = new.filter { !nodes.contains($0) }.map { node in
            let consequence = "no node will be fenced and no resource started until Pacemaker is stopped there"
            return .log(.error, "\(cluster.name(of: node)) is running Pacemaker: \(consequence)")
        }
        if new.isEmpty {
            effects = [.log(.info, "Pacemaker is no longer running on any node: fencing and resource starts resume")]
        }
        nodes = new
        return effects + [
            .fencer(.pacemakerNodesChanged(new.map { cluster.name(of: $0) })),
            .abortTransition("the nodes that run Pacemaker changed"),
        ]
    }

    /// Why the controller must neither start resources nor fence, if so.
    var restraint: String? { nodes.isEmpty ? nil : "a node is running Pacemaker" }
}
