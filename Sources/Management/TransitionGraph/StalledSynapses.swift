// Finds the synapses that can never fire because they are in a cycle, wait for a missing action, have an action on an
// unreachable node, or depend on such a synapse.

extension TransitionGraph {
    /// A reason why synapses can never fire.
    package enum Obstacle: Sendable, Equatable {
        /// A dependency cycle. Each action waits for the next, and the last waits for the first.
        case circle([ActionID])
        /// The action `neededBy` waits for an action that is not in any synapse.
        case absent(ActionID, neededBy: ActionID)
        /// An action whose node cannot be reached.
        case unreachable(ActionID)
    }

    /// Returns the indices of the synapses that have a guest or remote node action whose `router_node` is one of
    /// `nodes`.
    package func synapses(routedThrough nodes: Set<String>) -> Set<Int> {
        if nodes.isEmpty { return [] }
        let holders = holders()
        let actions = actions.filter { $0.routerNode.map(nodes.contains) ?? false }
        return Set(actions.compactMap { holders[$0.id] })
    }

    /// Returns the positions of the synapses that can never fire, in ascending order. The cost is linear in synapses
    /// plus inputs.
    ///
    /// - Parameter unreachable: The positions of synapses that are already known to be unable to fire.
    package func stalledSynapses(unreachable: Set<Int> = []) -> [Int] {
        let holders = holders()
        var open = synapses.map { $0.inputs.count }
        // The synapses that wait for each synapse form a linked list, newest first. All lists share one array.
        var waits: [(waiter: Int, next: Int?)] = []
        var newestWait = [Int?](repeating: nil, count: synapses.count)
        for (position, synapse) in synapses.enumerated() {
            for input in synapse.inputs {
                guard let holder = holders[input] else { continue }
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

    /// Returns the cycles, missing actions and unreachable actions that block the stalled synapses, without duplicates.
    ///
    /// - Parameters:
    ///   - stalled: The result of `stalledSynapses`.
    ///   - unreachable: The argument that was passed to it.
    package func obstacles(of stalled: [Int], unreachable: Set<Int> = []) -> [Obstacle] {
        let holders = holders()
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
                } else if let input = synapse.inputs.first(where: { holders[$0] == nil }) {
                    if let action = synapse.actions.first { result.append(.absent(input, neededBy: action)) }
                    next = nil
                } else {
                    next = synapse.inputs.lazy.compactMap { holders[$0] }.first(where: isStalled.contains)
                }
            }
            if let next, walked[next] == walk, let first = path.firstIndex(of: next) {
                result.append(.circle(path[first...].compactMap { synapses[$0].actions.first }))
            }
        }
        return result
    }

    /// Removes synapses with their actions, and renumbers the rest.
    ///
    /// - Parameter positions: The positions to remove, in ascending order.
    package mutating func removeSynapses(_ positions: [Int]) {
        if positions.isEmpty { return }
        let left = Set(positions)
        var gone: Set<ActionID> = []
        for position in positions { gone.formUnion(synapses[position].actions) }
        synapses = synapses.enumerated().filter { !left.contains($0.offset) }.map(\.element)
        for position in synapses.indices { synapses[position].id = position }
        actions.removeAll { gone.contains($0.id) }
    }

    /// Returns the position of the synapse that contains each action.
    private func holders() -> ActionPositions {
        var result = ActionPositions(count: actions.count)
        for (position, synapse) in synapses.enumerated() {
            for action in synapse.actions { result[action] = position }
        }
        return result
    }
}
