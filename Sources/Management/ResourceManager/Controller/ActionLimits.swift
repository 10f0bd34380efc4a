/// How many actions may run at once: `batch-limit` in the cluster, `node-action-limit` on a node, `migration-limit`
/// live migrations on a node; fewer on machines that are busy (see `LoadLevel`).
///
/// - Source: Pacemaker Explained, "Cluster Options". A `batch-limit` of 0 is none.
struct ActionLimits: Sendable {
    /// Where `node-action-limit` is not set: as in Pacemaker, but no fewer than 16, since agents mostly wait.
    ///
    /// - Parameter processors: `nil` for a machine that has not told: a small or a remote one.
    static func usualNodeLimit(processors: Int? = nil) -> Int { max(16, 2 * (processors ?? 1)) }

    private let batchLimit: Int
    private let nodeLimit: Int?
    private let loads: MachineLoads
    private let migrationLimit: Int

    init(run: TransitionRun, options: ClusterOptions, loads: MachineLoads, memberCount: Int) {
        let configured = run.setting("batch-limit") ?? 0
        let isAnyBusy = loads.levels.values.contains(.high)
        batchLimit = isAnyBusy ? min(configured > 0 ? configured : .max, max(1, memberCount / 2)) : configured
        self.loads = loads
        migrationLimit = run.setting("migration-limit") ?? -1
        nodeLimit = options.nodeActionLimit
    }

    /// Whether a node may have one more operation.
    ///
    /// - Parameters:
    ///   - load: what it has to do.
    ///   - runningCount: the actions that run on all nodes.
    func admitOperation(
        on node: String, isMigration: Bool, besides load: TransitionRun.Load, runningCount: Int
    ) -> Bool {
        if batchLimit > 0 && runningCount >= batchLimit || load.running >= limit(of: node) { return false }
        return !isMigration || migrationLimit < 0 || load.migrations < migrationLimit
    }

    private func limit(of node: String) -> Int {
        let nodeLimit = nodeLimit ?? Self.usualNodeLimit(processors: loads.processors[node])
        return switch loads.levels[node] ?? .negligible {
        case .negligible: nodeLimit
        case .noticeable: max(1, nodeLimit / 2)
        case .moderate: max(1, nodeLimit / 4)
        case .high: 1
        }
    }
}
