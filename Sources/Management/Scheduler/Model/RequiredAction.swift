/// An action that the current state requires regardless of placement. It is recorded while the CIB is unpacked, and
/// created later by the planner.
enum RequiredAction: Sendable {
    case stop(ResourceIndex, on: NodeIndex)
    /// A previously requested stop is not needed.
    case stopIsOptional(ResourceIndex, on: NodeIndex)
    case demote(ResourceIndex, on: NodeIndex)
    /// A recurring operation is already active and need not be scheduled again.
    case keepRecurring(ResourceIndex, Task, interval: UInt32, on: NodeIndex)
    case fence(NodeIndex, because: String, isPrioritised: Bool)
    /// Clears a resource's fail count on a node. If `afterFencing` is set, that remote node must be fenced first.
    case clearFailCount(ResourceIndex, on: NodeIndex, because: RequiredActionReason, afterFencing: NodeIndex?)
    case clearHistory(ResourceIndex, on: NodeIndex)

    // Named actions that orderings refer to.

    /// A named pseudo-action that is runnable once at least `minimum` of the actions ordered before it are runnable.
    case reachPoint(Task, minimum: Int)
    case unfence(NodeIndex)
    /// The pseudo-action that marks the point when all resources leaving a node have stopped (`load_stopped`).
    case relieve(NodeIndex)

    static func fencingName(of node: String, _ operation: String) -> String { "stonith-\(node)-\(operation)" }
    static func loadStoppedName(of node: String) -> String { "load_stopped_\(node)" }
}

/// The required actions, in the order in which they were found.
struct RequiredActions: Sendable {
    private struct Place: Hashable {
        var resource: ResourceIndex
        var node: NodeIndex
    }

    private(set) var all: [RequiredAction] = []
    private var stops: Set<Place> = []
    private var clearedFailCounts: Set<Place> = []
    private var points: Set<Task> = []

    mutating func append(_ requiredAction: RequiredAction) {
        switch requiredAction {
        case .stop(let resource, let node): stops.insert(Place(resource: resource, node: node))
        case .clearFailCount(let resource, let node, _, _):
            clearedFailCounts.insert(Place(resource: resource, node: node))
        case .stopIsOptional(let resource, let node):
            if stops.isEmpty || !stops.contains(Place(resource: resource, node: node)) { return }
        case .demote, .keepRecurring, .fence, .clearHistory, .reachPoint, .unfence, .relieve: break
        }
        all.append(requiredAction)
    }

    /// Adds a required action that creates the cluster-wide action named `point`, unless that name has already been
    /// added.
    mutating func append(_ requiredAction: RequiredAction, point: Task) {
        if points.insert(point).inserted { append(requiredAction) }
    }

    func clearsFailCount(of resource: ResourceIndex, on node: NodeIndex) -> Bool {
        clearedFailCounts.contains(Place(resource: resource, node: node))
    }
}
