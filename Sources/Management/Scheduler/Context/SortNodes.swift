import Basics
import CIBReading

// Sorts nodes by preference. This runs for every resource, so each node's sort keys are looked up only once.

/// A node's sort keys.
private struct Candidate {
    let node: NodeIndex
    /// The node's score, or `-INFINITY` if the node is unavailable.
    let score: Score
    /// The node's free capacity. Empty unless `placement-strategy` is `balanced`.
    let capacity: [String: Int]
    /// The number of resources already assigned to the node. This and `isActive` are ignored if `placement-strategy` is
    /// `minimal`.
    let load: Int
    let isActive: Bool
    let nameRank: Int32

    /// Returns a negative number if `left` is the better node for the resource. In order of importance, the better node
    /// has the higher score, more free capacity, fewer assigned resources, the resource already running, or the earlier
    /// name.
    static func compare(_ left: Candidate, _ right: Candidate) -> Int {
        if left.score != right.score { return left.score > right.score ? -1 : 1 }
        let order = compareAmounts(left.capacity, right.capacity)
        if order != 0 { return order }
        if left.load != right.load { return left.load < right.load ? -1 : 1 }
        if left.isActive { return -1 }
        if right.isActive { return 1 }
        return Int(left.nameRank) - Int(right.nameRank)
    }
}

/// Compares two sets of utilization values, such as `cpu` and `memory`, by counting the attributes in which each set
/// has the larger value. The result is negative if `left` wins more attributes, positive if `right` does, and 0 for a
/// tie.
func compareAmounts(_ left: [String: Int], _ right: [String: Int]) -> Int {
    if left.isEmpty, right.isEmpty { return 0 }
    var result = 0
    for name in Set(left.keys).union(right.keys) {
        let (x, y) = (left[name] ?? 0, right[name] ?? 0)
        result += x > y ? -1 : x < y ? 1 : 0
    }
    return result
}

extension SchedulerContext {
    /// Returns the candidate nodes in a resource's row of scores, best first.
    ///
    /// - Parameter active: The node on which the resource is running.
    func sortedNodes(_ row: ScoreRow, active: NodeIndex?) -> [NodeIndex] {
        let present = state.nodeOrder.filter { row[$0.int].isCandidate }
        // A list built from a hash table is in reverse table order.
        let list = state.options.placementStrategy == .balanced ? inTableOrder(present).reversed() : present
        return sortedNodes(list, row, active: active)
    }

    func inTableOrder(_ nodes: [NodeIndex]) -> [NodeIndex] {
        NodeTableOrder.of(nodes) { state.nodes[$0].tableHash }
    }

    /// Sorts `nodes` by how well they suit a resource with the scores in `row`, best first. With
    /// `placement-strategy=balanced`, the result can depend on the input order, because comparing capacities that have
    /// several attributes is not transitive.
    func sortedNodes(_ nodes: [NodeIndex], _ row: ScoreRow, active: NodeIndex?) -> [NodeIndex] {
        let strategy = state.options.placementStrategy
        var candidates: [Candidate] = []
        candidates.reserveCapacity(nodes.count)
        for node in nodes {
            candidates.append(
                Candidate(
                    node: node, score: placement.isAvailable(node) ? row[node.int].score : .minusInfinity,
                    capacity: strategy == .balanced ? placement[node].utilization : [:],
                    load: strategy == .minimal ? 0 : placement[node].assignedCount,
                    isActive: strategy != .minimal && node == active, nameRank: state.nodes[node].nameRank))
        }
        if strategy == .balanced { return candidates.mergeSorted(by: Candidate.compare).map { $0.node } }
        candidates.sort { left, right in
            let order = Candidate.compare(left, right)
            return order == 0 ? left.node < right.node : order < 0
        }
        return candidates.map { $0.node }
    }
}
