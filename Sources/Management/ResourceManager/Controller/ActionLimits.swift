/// Limits the number of concurrent actions: `batch-limit` for the cluster, `node-action-limit` for each node, and
/// `migration-limit` for live migrations on each node. The limits are lower on heavily loaded nodes (see `LoadLevel`).
///
/// Invariant: every running operation counts, whichever transition has started it.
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
    private var earlierCount = 0
    private var earlier: [String: TransitionRun.Load] = [:]

    init(run: TransitionRun, options: ClusterOptions, loads: NodeLoads, memberCount: Int) {
        let configured = run.setting("batch-limit") ?? 0
        let isAnyBusy = loads.levels.values.contains(.high)
        batchLimit = isAnyBusy ? min(configured > 0 ? configured : .max, max(1, memberCount / 2)) : configured
        self.loads = loads
        migrationLimit = run.setting("migration-limit") ?? -1
        nodeLimit = options.nodeActionLimit
    }

    /// Counts an operation that an earlier transition has left running.
    ///
    /// - Parameter partner: For a step of a live migration, the node at its other end.
    mutating func countEarlierOperation(on node: String, partner: String?) {
        earlierCount += 1
        earlier[node, default: .init()].running += 1
        for end in partner.map({ [node, $0] }) ?? [] { earlier[end, default: .init()].migrations += 1 }
    }

    /// Returns whether another operation may start on a node.
    ///
    /// - Parameters:
    ///   - load: The node's operations in the current transition.
    ///   - runningCount: The number of its actions that are running on all nodes.
    func admitOperation(on node: String, besides load: TransitionRun.Load, runningCount: Int) -> Bool {
        (batchLimit <= 0 || runningCount + earlierCount < batchLimit)
            && load.running + (earlier[node]?.running ?? 0) < limit(of: node)
    }

    /// Returns whether a node may be an end of another live migration.
    func admitMigration(on node: String, besides load: TransitionRun.Load) -> Bool {
        migrationLimit < 0 || load.migrations + (earlier[node]?.migrations ?? 0) < migrationLimit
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
