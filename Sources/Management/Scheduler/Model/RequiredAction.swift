/// A request for an action that is needed wherever resources are placed, such as stopping a failed resource or fencing
/// a node. Requests are recorded while the CIB is unpacked, and the planner later turns them into actions.
enum RequiredAction: Sendable {
    case stop(ResourceIndex, on: NodeIndex)
    /// Withdraws an earlier `stop` request for the same resource and node.
    case stopIsOptional(ResourceIndex, on: NodeIndex)
    case demote(ResourceIndex, on: NodeIndex)
    /// A recurring operation is already active and need not be scheduled again.
    case keepRecurring(ResourceIndex, Task, interval: UInt32, on: NodeIndex)
    case fence(NodeIndex, because: String, isPrioritized: Bool)
    /// Clears a resource's fail count on a node. If `afterFencing` is set, that remote node must be fenced first.
    case clearFailCount(ResourceIndex, on: NodeIndex, because: RequiredActionReason, afterFencing: NodeIndex?)
    case clearHistory(ResourceIndex, on: NodeIndex)

    // Named actions that orderings refer to.

    /// A pseudo-action that becomes runnable once at least `minimum` of the actions ordered before it are runnable. The
    /// `Task` is its unique name. It implements `clone-min` and `require-all=false`.
    case minimumRunnableGate(Task, minimum: Int)
    case unfence(NodeIndex)
    /// The `load_stopped` pseudo-action of a node. It completes when all resources leaving the node have stopped and
    /// freed their capacity.
    case loadStopped(NodeIndex)

    static func fencingName(of node: String, _ operation: String) -> String { "stonith-\(node)-\(operation)" }
    static func loadStoppedName(of node: String) -> String { "load_stopped_\(node)" }
}

/// The requests for actions that do not depend on placement (see `RequiredAction`), in the order in which they were
/// made.
struct RequiredActions: Sendable {
    private struct Place: Hashable {
        var resource: ResourceIndex
        var node: NodeIndex
    }

    private(set) var all: [RequiredAction] = []
    private var stops: Set<Place> = []
    private var clearedFailCounts: Set<Place> = []
    private var namedActions: Set<Task> = []

    mutating func append(_ requiredAction: RequiredAction) {
        switch requiredAction {
        case .stop(let resource, let node): stops.insert(Place(resource: resource, node: node))
        case .clearFailCount(let resource, let node, _, _):
            clearedFailCounts.insert(Place(resource: resource, node: node))
        case .stopIsOptional(let resource, let node):
            if stops.isEmpty || !stops.contains(Place(resource: resource, node: node)) { return }
        case .demote, .keepRecurring, .fence, .clearHistory, .minimumRunnableGate, .unfence, .loadStopped: break
        }
        all.append(requiredAction)
    }

    /// Adds a request for an action that belongs to no resource and has the unique name `namedAction`. Further requests
    /// with the same name are ignored.
    mutating func append(_ requiredAction: RequiredAction, namedAction: Task) {
        if namedActions.insert(namedAction).inserted { append(requiredAction) }
    }

    func clearsFailCount(of resource: ResourceIndex, on node: NodeIndex) -> Bool {
        clearedFailCounts.contains(Place(resource: resource, node: node))
    }
}
