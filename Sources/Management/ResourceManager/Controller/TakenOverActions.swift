import Executor
import TransitionGraph

/// Tracks the actions of the current transition that an earlier transition has already started. The current transition
/// takes these operations over: it uses their results instead of running them again.
///
/// As a result, a change in the middle of a large transition costs one scheduler run, not one for each running
/// operation.
struct TakenOverActions: Sendable {
    enum Status: Sendable { case isUnderWay, isDone }

    /// An operation that an earlier transition started, and that had not completed when the scheduler read the CIB for
    /// the new transition.
    struct EarlierOperation {
        /// The cluster node or remote node on which the operation runs.
        var node: String
        var request: OperationRequest
        var status: Status
    }

    private struct Place: Hashable {
        var node: String
        var resource: String
    }

    private var standings: [TransitionGraph.ActionID: Status] = [:]
    private var actions: [String: TransitionGraph.ActionID] = [:]

    init() {}

    /// Finds the actions in a new transition graph that earlier transitions have already started, so that they are not
    /// run twice.
    ///
    /// An action matches only if the graph's preceding actions for the same resource and node match too. For example,
    /// if the graph plans a stop and then a start, a start that is already running does not count as the planned start.
    init(_ earlier: [EarlierOperation], in graph: TransitionGraph) {
        if earlier.isEmpty { return }
        let places = Set(earlier.map { Place(node: $0.node, resource: $0.request.resource) })
        var planned: [Place: [TransitionGraph.Action]] = [:]
        for action in graph.actions where action.kind == .resource {
            guard let node = action.node, let resource = action.resource else { continue }
            for name in Set([resource.id, resource.longID ?? resource.id]) {
                let place = Place(node: node, resource: name)
                if places.contains(place) { planned[place, default: []].append(action) }
            }
        }
        for (place, actions) in planned {
            let ordered = earlier.filter { $0.node == place.node && $0.request.resource == place.resource }
            for action in actions.sorted(by: { Self.rank(of: $0) < Self.rank(of: $1) }) {
                guard Self.rank(of: action) > 0, let same = ordered.first(where: { $0.request.isSame(as: action) })
                else {
                    break
                }
                standings[action.id] = same.status
                self.actions[same.request.transitionKey] = action.id
            }
        }
    }

    /// Returns an action's position in the order in which operations run on one resource: demote (1), stop (2), probe
    /// (3), start (4), promote (5), recurring monitor (6).
    ///
    /// Returns 0 if an operation from an earlier transition can never stand in for the action. That includes all
    /// actions of promotable clones and of clones with notifications.
    private static func rank(of action: TransitionGraph.Action) -> Int {
        // Its notifications belong either to this transition or to the one that started it.
        if action["CRM_meta_notify"] == "true" { return 0 }
        // The agent sets promotion scores, which the scheduler must see before it plans further.
        if action["CRM_meta_master_max"] != nil || action["CRM_meta_promoted_max"] != nil { return 0 }
        switch action.operation {
        case "demote": return 1
        case "stop": return 2
        case "monitor": return action.isProbe ? 3 : 6
        case "start": return 4
        case "promote": return 5
        default: return 0
        }
    }

    /// Returns the current graph's ID for the operation that was started with this transition key.
    func action(_ transitionKey: String) -> TransitionGraph.ActionID? { actions[transitionKey] }

    /// Returns whether an earlier transition's operation that stands in for `action` is still running or is done.
    /// Returns `nil` if there is no such operation, so the action must be run normally.
    ///
    /// The result is always `nil` for a notification. A superseded transition still sends its own notifications, and
    /// their action IDs may denote unrelated actions in the current graph.
    func status(of action: TransitionGraph.Action) -> Status? {
        action.operation == "notify" ? nil : standings[action.id]
    }

    /// Records that an operation taken over from an earlier transition has completed as expected.
    mutating func end(_ transitionKey: String) {
        if let action = actions[transitionKey] { standings[action] = .isDone }
    }

    /// Removes an operation that was taken over from an earlier transition and then had an unexpected result. The
    /// current transition no longer relies on it.
    mutating func forget(_ transitionKey: String) {
        if let action = actions.removeValue(forKey: transitionKey) { standings[action] = nil }
    }
}

extension OperationRequest {
    /// Returns whether this request has the same operation and parameters as an action.
    fileprivate func isSame(as action: TransitionGraph.Action) -> Bool {
        operation == action.operation && attributes == action.parameters
    }
}
