import TransitionGraph

// Operations of a replaced transition keep running during the next one. The scheduler treats a resource that is
// starting as already started, so nothing in the new graph waits for that start. Without the orderings added here, the
// actions that the old graph ordered after the start would begin too early.

extension TransitionGraph {
    /// An operation of an earlier transition that is still running, with the actions that must keep waiting for it.
    struct Begun {
        /// The operation's ID in this graph.
        var action: ActionID
        /// The actions that the previous graph ordered after the operation.
        var later: [Action]
    }

    /// Identifies the same action in different graphs. The operation key cannot be used, because clone instance numbers
    /// can change.
    private struct Work: Hashable {
        var resource: String?
        var operation: String
        var interval: String?
        var node: String?

        init(_ action: Action) {
            (resource, operation) = (action.resource?.id, action.operation)
            (interval, node) = (action["CRM_meta_interval"], action.node)
        }
    }

    /// Adds orderings so that actions wait for running operations as they did in the previous graph. An action that
    /// this graph orders before any of those operations gets no new ordering.
    mutating func keepOrder(after operations: [Begun]) {
        var wanted: [Work: [ActionID]] = [:]
        for operation in operations {
            for action in operation.later { wanted[Work(action), default: []].append(operation.action) }
        }
        if wanted.isEmpty { return }
        let earlier = GraphAncestry(self).everything(before: operations.map(\.action))
        var awaited: [ActionID: [ActionID]] = [:]
        for action in actions where action.kind == .resource && !earlier.contains(action.id) {
            awaited[action.id] = wanted[Work(action)]
        }
        addInputs(awaited)
    }
}
