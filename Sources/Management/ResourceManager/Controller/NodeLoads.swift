/// A node's load relative to the cluster option `load-threshold`. The higher the load, the fewer actions run at once.
///
/// - Source: Pacemaker Explained, "Cluster Options"; behavior of Pacemaker 2.1.5.
enum LoadLevel: UInt8, Sendable {
    case negligible, noticeable, moderate, high

    /// Classifies a node's load average relative to its CPU count and `load-threshold`.
    ///
    /// - Parameters:
    ///   - average: The one-minute load average.
    ///   - threshold: `load-threshold`, as a fraction of the CPU capacity.
    init(average: Double, processors: Int, threshold: Double) {
        // A single CPU is already saturated when one process is always runnable.
        let capacity = processors > 1 ? Double(processors) : 0.6
        switch average / (threshold * capacity) {
        case ...1.2: self = .negligible
        case ...1.6: self = .noticeable
        case ...2: self = .moderate
        default: self = .high
        }
    }
}

/// The CPU counts and load levels that the nodes have reported, by node name.
struct NodeLoads: Sendable {
    var processors: [String: Int] = [:]
    var levels: [String: LoadLevel] = [:]
    private var lastSent = LoadLevel.negligible

    /// Resets the load levels after a membership change, because new members have not received the earlier reports.
    mutating func groupChanged() {
        levels = [:]
        lastSent = .negligible
    }

    /// Records this node's current load level.
    ///
    /// - Returns: The level to send to the other nodes, or `nil` if it has not changed since it was last sent.
    mutating func measured(_ level: LoadLevel) -> LoadLevel? {
        if level == lastSent { return nil }
        lastSent = level
        return level
    }
}
