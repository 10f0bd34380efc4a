/// A model checker that visits every reachable state of a `MergeModel`.
struct MergeExploration: Sendable {
    /// The number of distinct states. If there is a counterexample, it counts only those visited so far.
    private(set) var stateCount = 0
    /// The shortest counterexample, as a list of steps, or `nil` if there is none. A counterexample ends with an
    /// acknowledged change being lost, or with a majority of nodes being unable to acknowledge a change.
    private(set) var fault: [String]?

    /// Explores the model breadth first, and stops at the first counterexample.
    ///
    /// - Parameter usesSymmetryReduction: merges states that differ only in node numbering. This is faster, but node
    ///   names in a trace may be inconsistent.
    init(of model: MergeModel, usesSymmetryReduction: Bool = true) {
        var states = [model.initialState]
        var origins: [(parent: UInt32, event: MergeEvent)] = [(0, .met(.none, winnerHasChange: nil))]
        var known: Set<MergeState> = [model.initialState]
        var next = 0
        while next < states.count {
            for (event, found) in model.steps(from: states[next]) {
                let state = usesSymmetryReduction ? found.canonical(nodeCount: model.nodeCount) : found
                if model.isOver(state) || !known.insert(state).inserted { continue }
                states.append(state)
                origins.append((UInt32(truncatingIfNeeded: next), event))
                if model.isLost(state) || model.cannotAcknowledge(state) {
                    stateCount = states.count
                    fault = Self.trace(to: states.count - 1, origins)
                    fault?.append(
                        model.isLost(state) ? "the change is lost" : "no node can acknowledge the change as durable")
                    return
                }
            }
            next += 1
        }
        stateCount = states.count
    }

    private static func trace(to state: Int, _ origins: [(parent: UInt32, event: MergeEvent)]) -> [String] {
        var trace: [String] = []
        var state = state
        while state != 0 {
            trace.append(origins[state].event.description)
            state = Int(origins[state].parent)
        }
        return trace.reversed()
    }
}
