import TransitionGraph

// Operations of a replaced transition keep running during the next one. The scheduler treats a resource that is
// starting as already started, so nothing in the new graph waits for that start. Without the orderings added here, the
// actions that the old graph ordered after the start would begin too early.

extension TransitionGraph {
    /// An operation that an earlier transition started and that is still running, together with the actions that must
    /// wait for it.
    struct RunningOperation {
        /// The ID of the action that represents the running operation in the new transition graph.
        var action: ActionID
        /// The actions that had to wait for the running operation in the previous transition graph.
        var later: [Action]
    }

    /// A key for recognizing the same action in two transition graphs. Pacemaker's operation key (such as
    /// `web:0_start_0`) is not suitable, because clone instance numbers can change between graphs.
    private struct ActionKey: Hashable {
        var resource: String?
        var operation: String
        var interval: String?
        var node: String?

        init(_ action: Action) {
            (resource, operation) = (action.resource?.id, action.operation)
            (interval, node) = (action["CRM_meta_interval"], action.node)
        }
    }

    /// Carries orderings over from the previous transition graph: an action that waited for a running operation there
    /// also waits for it in this graph.
    ///
    /// No ordering is added for an action if this graph already orders it before any of the running operations.
    mutating func keepOrder(after operations: [RunningOperation]) {
        var wanted: [ActionKey: [ActionID]] = [:]
        for operation in operations {
            for action in operation.later { wanted[ActionKey(action), default: []].append(operation.action) }
        }
        if wanted.isEmpty { return }
        let earlier = GraphAncestry(self).everything(before: operations.map(\.action))
        var awaited: [ActionID: [ActionID]] = [:]
        for action in actions where action.kind == .resource && !earlier.contains(action.id) {
            awaited[action.id] = wanted[ActionKey(action)]
        }
        addInputs(awaited)
    }
}
