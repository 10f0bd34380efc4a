import Executor
import TransitionGraph

/// The operations that an earlier transition started and the current one also plans. They are taken over, whether
/// running or complete, instead of being started again. A change in the middle of a large transition therefore costs
/// one scheduler run, not one for each operation in flight.
struct TakenOverActions: Sendable {
    enum Standing: Sendable { case isUnderWay, isDone }

    /// An operation that had not completed when the scheduler's input was captured.
    struct Earlier {
        /// The cluster node or remote node on which the operation runs.
        var node: String
        var request: OperationRequest
        var standing: Standing
    }

    private struct Place: Hashable {
        var node: String
        var resource: String
    }

    private var standings: [TransitionGraph.ActionID: Standing] = [:]
    private var actions: [String: TransitionGraph.ActionID] = [:]

    init() {}

    /// Matches operations of earlier transitions to the actions of a new graph. An action is taken over only if all
    /// preceding actions for the same resource and node are too. For example, a start that is already running does not
    /// replace a start that the graph plans after a stop.
    init(_ earlier: [Earlier], in graph: TransitionGraph) {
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
            for action in actions.sorted(by: { Self.turn(of: $0) < Self.turn(of: $1) }) {
                guard Self.turn(of: action) > 0, let same = ordered.first(where: { $0.request.isSame(as: action) })
                else {
                    break
                }
                standings[action.id] = same.standing
                self.actions[same.request.transitionKey] = action.id
            }
        }
    }

    /// Returns an action's rank in the sequence demote, stop, probe, start, promote, recurring monitor. Returns 0 for
    /// an action that cannot be taken over, such as any action of a promotable clone or of a clone with notifications.
    private static func turn(of action: TransitionGraph.Action) -> Int {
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

    /// Returns whether an action taken over from an earlier transition is still running or done, or `nil` if it was not
    /// taken over. Notifications are never taken over: a replaced transition still sends its own, and their IDs may
    /// belong to other actions in the current graph.
    func standing(of action: TransitionGraph.Action) -> Standing? {
        action.operation == "notify" ? nil : standings[action.id]
    }

    /// Records that the operation completed as expected.
    mutating func end(_ transitionKey: String) {
        if let action = actions[transitionKey] { standings[action] = .isDone }
    }

    /// Removes an operation that had an unexpected result, so that the transition does not rely on it.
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
