/// Limits the number of concurrent actions: `batch-limit` for the cluster, `node-action-limit` for each node, and
/// `migration-limit` for live migrations on each node. The limits are lower on heavily loaded nodes (see `LoadLevel`).
///
/// - Source: Pacemaker Explained, "Cluster Options". A `batch-limit` of 0 means no limit.
struct ActionLimits: Sendable {
    /// Returns the maximum number of concurrent actions on a node if `node-action-limit` is not set. This is twice the
    /// CPU count, as in Pacemaker. Unlike in Pacemaker, it is at least 16, because agents spend most of their time
    /// waiting.
    ///
    /// - Parameter processors: The node's CPU count, or `nil` if it is unknown, as for a remote node.
    static func defaultNodeLimit(processors: Int? = nil) -> Int { max(16, 2 * (processors ?? 1)) }

    private let batchLimit: Int
    private let nodeLimit: Int?
    private let loads: NodeLoads
    private let migrationLimit: Int

    init(run: TransitionRun, options: ClusterOptions, loads: NodeLoads, memberCount: Int) {
        let configured = run.setting("batch-limit") ?? 0
        let isAnyBusy = loads.levels.values.contains(.high)
        batchLimit = isAnyBusy ? min(configured > 0 ? configured : .max, max(1, memberCount / 2)) : configured
        self.loads = loads
        migrationLimit = run.setting("migration-limit") ?? -1
        nodeLimit = options.nodeActionLimit
    }

    /// Returns whether another operation may start on a node.
    ///
    /// - Parameters:
    ///   - load: The node's current operations.
    ///   - runningCount: The number of actions running on all nodes.
    func admitOperation(
        on node: String, isMigration: Bool, besides load: TransitionRun.Load, runningCount: Int
    ) -> Bool {
        if batchLimit > 0 && runningCount >= batchLimit || load.running >= limit(of: node) { return false }
        return !isMigration || migrationLimit < 0 || load.migrations < migrationLimit
    }

    private func limit(of node: String) -> Int {
        let nodeLimit = nodeLimit ?? Self.defaultNodeLimit(processors: loads.processors[node])
        return switch loads.levels[node] ?? .negligible {
        case .negligible: nodeLimit
        case .noticeable: max(1, nodeLimit / 2)
        case .moderate: max(1, nodeLimit / 4)
        case .high: 1
        }
    }
}
