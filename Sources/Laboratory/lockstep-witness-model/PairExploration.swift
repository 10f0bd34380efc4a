/// Visits every reachable state of a `PairModel`, breadth first, and stops at the first counterexample.
///
/// Visited states are remembered by a 64-bit hash, as in TLC, because the states themselves would not fit into memory.
/// With 30 million states, the chance that any is skipped is 1 in 40,000, and each run uses another hash function.
struct PairExploration {
    /// The number of distinct states. If there is a counterexample, it counts only those visited so far.
    private(set) var stateCount = 0
    /// The steps of the shortest counterexample, followed by the property that it violates.
    private(set) var counterexample: [String]?

    init(of model: PairModel) {
        let initial = model.initialState
        var origins: [(parent: UInt32, event: PairEvent)] = [(0, .strayRequestArrives)]
        var (known, knownCalm): (Set<Int>, Set<Int>) = ([initial.hashValue], [])
        var (level, parent) = ([initial], UInt32(0))
        // Time adds no states of the arbiters, which are all that liveness depends on.
        let checksLiveness = !model.hasTime && model.removedRule == nil
        defer { stateCount = origins.count }
        while !level.isEmpty {
            var next: [PairState] = []
            for old in level {
                for event in model.events(in: old) {
                    var state = old
                    model.apply(event, to: &state)
                    guard known.insert(state.hashValue).inserted else { continue }
                    origins.append((parent, event))
                    next.append(state)
                    var violation = model.violation(in: state)
                    if violation == nil, checksLiveness {
                        let calm = model.calmed(state)
                        if knownCalm.insert(calm.hashValue).inserted { violation = model.deadlock(in: calm) }
                    }
                    guard let violation else { continue }
                    counterexample = Self.trace(origins, in: model) + [violation]
                    return
                }
                parent += 1
            }
            level = next
        }
    }

    /// Describes the steps that lead to the last state.
    private static func trace(_ origins: [(parent: UInt32, event: PairEvent)], in model: PairModel) -> [String] {
        let path = sequence(first: origins.count - 1) { Int(origins[$0].parent) }.prefix { $0 != 0 }
        return model.trace(of: path.reversed().map { origins[$0].event })
    }
}
