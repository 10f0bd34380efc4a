import Basics
import XMLTree

extension DecidingPhase {
    /// Adds to the score of a resource and its descendants on a node, or on all nodes if `node` is `nil`.
    mutating func addScore(_ index: ResourceIndex, on node: NodeIndex?, _ score: Score, because cause: ScoreCause) {
        if let node {
            addNodeScore(index, node, score, cause)
        } else {
            for node in state.nodeOrder { addNodeScore(index, node, score, cause) }
            if score.isMinusInfinite { unassignNode(index) }
        }
    }

    private mutating func addNodeScore(_ index: ResourceIndex, _ node: NodeIndex, _ score: Score, _ cause: ScoreCause) {
        if cause == .symmetricCluster,
            placement[index].flags.contains(.exclusiveProbes) || state.nodes[node].probeMode == .never
        {
            return
        }
        for child in children(of: index) { addNodeScore(child, node, score, cause) }
        if !placement[index, node].isCandidate {
            let own = state.nodes[node].score
            placement[index, node] = NodeScore(score: own, probeMode: state.nodes[node].probeMode, isCandidate: true)
            shared.ledger?.record(index, node, own, .nodeScore)
        }
        placement[index, node].score += score
        shared.ledger?.record(index, node, score, cause)
    }

    private mutating func unassignNode(_ index: ResourceIndex) { placement[index].assignedNode = nil }
}

extension SchedulerContext {
    /// Returns whether a location constraint applies only to a role other than the resource's next role.
    func isFilteredByRole(_ location: LocationConstraint, _ index: ResourceIndex) -> Bool {
        location.role != .unknown && location.role != placement[index].nextRole
    }

    /// Returns whether the node is available and the resource's score there is not negative.
    func isAllowed(_ index: ResourceIndex, _ node: NodeIndex) -> Bool {
        placement[index, node].isCandidate && placement[index, node].score >= .zero && placement.isAvailable(node)
    }

    /// Returns whether a resource with these node scores can run anywhere, meaning that an available node has a
    /// non-negative score.
    func anyAvailable(_ row: ScoreRow) -> Bool {
        state.nodeOrder.contains { row[$0.int].isCandidate && row[$0.int].score >= .zero && placement.isAvailable($0) }
    }
}
