// Finds the synapses that can never fire because they are in a cycle, wait for a missing action, have an action on an
// unreachable node, or depend on such a synapse.

extension TransitionGraph {
    /// A reason why some actions of a transition graph can never be executed.
    package enum Obstacle: Sendable, Equatable {
        /// A dependency cycle. Each action waits for the next, and the last waits for the first.
        case cycle([ActionID])
        /// The action `neededBy` waits for another action (the first value) that is missing from the graph.
        case absent(ActionID, neededBy: ActionID)
        /// An action whose node cannot be reached.
        case unreachable(ActionID)
    }

    /// Returns the indices of the synapses with an action that would be sent to a guest or remote node through one of
    /// the cluster nodes in `nodes` (the action's `router_node`).
    package func synapses(routedThrough nodes: Set<String>) -> Set<Int> {
        if nodes.isEmpty { return [] }
        let synapseIndices = synapseIndices()
        let actions = actions.filter { $0.routerNode.map(nodes.contains) ?? false }
        return Set(actions.compactMap { synapseIndices[$0.id] })
    }

    /// Returns the indices of the synapses whose actions can never be executed, in ascending order. The running time is
    /// linear in the number of synapses plus inputs.
    ///
    /// - Parameter unreachable: The indices of the synapses whose actions cannot be delivered to their node.
    package func stalledSynapses(unreachable: Set<Int> = []) -> [Int] {
        let synapseIndices = synapseIndices()
        var open = synapses.map { $0.inputs.count }
        // The synapses that wait for each synapse form a linked list, newest first. All lists share one array.
        var waits: [(waiter: Int, next: Int?)] = []
        var newestWait = [Int?](repeating: nil, count: synapses.count)
        for (position, synapse) in synapses.enumerated() {
            for input in synapse.inputs {
                guard let holder = synapseIndices[input] else { continue }
                waits.append((position, newestWait[holder]))
                newestWait[holder] = waits.count - 1
            }
        }
        for position in unreachable { open[position] += 1 }
        var ready = open.indices.filter { open[$0] == 0 }
        while let position = ready.popLast() {
            var next = newestWait[position]
            while let wait = next {
                next = waits[wait].next
                let waiter = waits[wait].waiter
                open[waiter] -= 1
                if open[waiter] == 0 { ready.append(waiter) }
            }
        }
        return open.indices.filter { open[$0] > 0 }
    }

    /// Returns the root causes that keep synapses from being executed, without duplicates: cycles, missing actions, and
    /// actions on unreachable nodes.
    ///
    /// - Parameters:
    ///   - stalled: The result of `stalledSynapses(unreachable:)`.
    ///   - unreachable: The same set that was passed to `stalledSynapses(unreachable:)`.
    package func obstacles(of stalled: [Int], unreachable: Set<Int> = []) -> [Obstacle] {
        let synapseIndices = synapseIndices()
        let isStalled = Set(stalled)
        var walked: [Int: Int] = [:]  // The number of the walk that visited each synapse.
        var result: [Obstacle] = []
        for (walk, start) in stalled.enumerated() {
            var path: [Int] = []
            var next: Int? = start
            while let position = next, walked[position] == nil {
                walked[position] = walk
                path.append(position)
                let synapse = synapses[position]
                if unreachable.contains(position) {
                    if let action = synapse.actions.first { result.append(.unreachable(action)) }
                    next = nil
                } else if let input = synapse.inputs.first(where: { synapseIndices[$0] == nil }) {
                    if let action = synapse.actions.first { result.append(.absent(input, neededBy: action)) }
                    next = nil
                } else {
                    next = synapse.inputs.lazy.compactMap { synapseIndices[$0] }.first(where: isStalled.contains)
                }
            }
            if let next, walked[next] == walk, let first = path.firstIndex(of: next) {
                result.append(.cycle(path[first...].compactMap { synapses[$0].actions.first }))
            }
        }
        return result
    }

    /// Removes synapses and their actions from the graph, and renumbers the remaining synapses.
    ///
    /// - Parameter positions: The indices of the synapses to remove, in ascending order.
    package mutating func removeSynapses(_ positions: [Int]) {
        if positions.isEmpty { return }
        let left = Set(positions)
        var gone: Set<ActionID> = []
        for position in positions { gone.formUnion(synapses[position].actions) }
        synapses = synapses.enumerated().filter { !left.contains($0.offset) }.map(\.element)
        for position in synapses.indices { synapses[position].id = position }
        actions.removeAll { gone.contains($0.id) }
    }

    /// Returns a map from each action's ID to the index of the synapse that contains the action.
    private func synapseIndices() -> ActionPositions {
        var result = ActionPositions(count: actions.count)
        for (position, synapse) in synapses.enumerated() {
            for action in synapse.actions { result[action] = position }
        }
        return result
    }
}
