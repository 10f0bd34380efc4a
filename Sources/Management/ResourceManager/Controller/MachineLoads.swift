/// How busy a machine is, measured by the cluster option `load-threshold`: the busier, the fewer actions at a time.
///
/// - Source: Pacemaker Explained, "Cluster Options"; behaviour of Pacemaker 2.1.5.
enum LoadLevel: UInt8, Sendable {
    case negligible, noticeable, moderate, high

    /// - Parameters:
    ///   - average: the processes that wanted to run in the last minute, on average.
    ///   - threshold: as a part of what the processors can do.
    init(average: Double, processors: Int, threshold: Double) {
        // One processor is busy already when somebody always waits for it.
        let capacity = processors > 1 ? Double(processors) : 0.6
        switch average / (threshold * capacity) {
        case ...1.2: self = .negligible
        case ...1.6: self = .noticeable
        case ...2: self = .moderate
        default: self = .high
        }
    }
}

/// What the members say of their machines: how much they can do, and how busy they are. By the names of the nodes.
struct MachineLoads: Sendable {
    var processors: [String: Int] = [:]
    var levels: [String: LoadLevel] = [:]
    private var said = LoadLevel.negligible

    /// All begin anew: who is new has heard nothing.
    mutating func groupChanged() {
        levels = [:]
        said = .negligible
    }

    /// - Returns: what the others must be told, if anything.
    mutating func measured(_ level: LoadLevel) -> LoadLevel? {
        if level == said { return nil }
        said = level
        return level
    }
}
