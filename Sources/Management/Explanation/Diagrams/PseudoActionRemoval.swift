/// Removes pseudo-actions from a graph and connects their predecessors directly to their successors.
///
/// A pseudo-action with many predecessors and many successors is kept, because removing it would add edges.
struct PseudoActionRemoval {
    /// The indices of the actions that were not removed, in ascending order.
    private(set) var kept: [Int]
    /// For each action, by its original index, the actions that it waits for once the pseudo-actions have been removed.
    private(set) var inputs: [[Int]]

    /// Computes the graph that remains once pseudo-actions are removed.
    ///
    /// - Parameters:
    ///   - inputs: For each action, the indices of the actions that it waits for.
    ///   - isRemovable: For each action, whether it is a pseudo-action that may be removed.
    init(inputs: [[Int]], isRemovable: [Bool]) {
        let count = inputs.count
        var before = inputs.map { Set($0.filter { $0 >= 0 && $0 < count }) }
        var after = [Set<Int>](repeating: [], count: count)
        for vertex in 0..<count {
            before[vertex].remove(vertex)
            for input in before[vertex] { after[input].insert(vertex) }
        }
        var isGone = [Bool](repeating: false, count: count)
        for vertex in 0..<count where isRemovable[vertex] {
            let (from, to) = (before[vertex], after[vertex])
            guard from.isEmpty || to.isEmpty || from.count * to.count <= max(6, from.count + to.count) else { continue }
            isGone[vertex] = true
            for input in from {
                after[input].remove(vertex)
                after[input].formUnion(to.subtracting([input]))
            }
            for output in to {
                before[output].remove(vertex)
                before[output].formUnion(from.subtracting([output]))
            }
        }
        kept = (0..<count).filter { !isGone[$0] }
        self.inputs = before.map { $0.sorted() }
    }
}
