import Basics
import CIBReading

extension Placer {
    mutating func colocate(_ dependent: ResourceIndex, withClone clone: ResourceIndex, _ colocation: Colocation)
        -> Score
    {
        if placement[clone].flags.contains(.unassigned) { return .zero }
        if state.resources[clone].flags.contains(.promotable), colocation.primaryRole != .unknown {
            if placement[dependent].flags.contains(.unassigned) {
                colocate(dependent, withRoleOf: clone, colocation)
                return .zero
            }
            if colocation.dependentRole == .promoted { return colocatePromotion(dependent, clone, colocation) }
        }
        if canInterleave(colocation) {
            if let instance = compatibleInstance(of: clone, for: dependent, role: .unknown, current: false) {
                return applyColocationScore(dependent: dependent, primary: instance, colocation, forDependent: true)
            }
            if colocation.score.isInfinite { setNode(dependent, nil, force: true, stopIfFailed: true) }
            return .zero
        }
        if colocation.score.isInfinite {
            var nodes: [NodeIndex] = []
            for instance in children(of: clone) {
                if let node = location(of: instance, .assigned), !anyHas(.blocked, in: instance) {
                    nodes.append(node)
                }
            }
            restrict(dependent, to: nodes, mergingScoresOf: nil)
            return .zero
        }
        var delta = Score.zero
        for instance in children(of: clone) {
            delta += applyColocationScore(dependent: dependent, primary: instance, colocation, forDependent: false)
        }
        return delta
    }

    private func canInterleave(_ colocation: Colocation) -> Bool {
        let dependent = state.resources[colocation.dependent]
        guard dependent.variantRank > 1, TextValue.isTrue(dependent.meta["interleave"]) else { return false }
        return maximumPerNode(colocation.dependent) == maximumPerNode(colocation.primary)
    }

    func maximumPerNode(_ index: ResourceIndex) -> Int {
        switch state.resources[index].variant {
        case .primitive, .group: 1
        case .clone(let traits): traits.maximumPerNode
        case .bundle(let traits): traits.replicasPerHost
        }
    }

    /// Bans `dependent` from all nodes except `nodes`. On each of those nodes, the score that `source` lists for it, if
    /// any, is added to the dependent's score.
    mutating func restrict(
        _ dependent: ResourceIndex, to nodes: [NodeIndex], mergingScoresOf source: [NodeIndex: Score]?
    ) {
        for node in state.nodeOrder where placement[dependent, node].isCandidate {
            if !nodes.contains(node) {
                placement[dependent, node].score = .minusInfinity
                shared.ledger?.recordColocated(dependent, node, .minusInfinity)
            } else if let added = source?[node] {
                placement[dependent, node].score += added
                shared.ledger?.recordColocated(dependent, node, added)
            }
        }
    }

    /// Applies a colocation whose primary is the promotable `clone` in a specific role. Only the nodes of the instances
    /// that will have that role (`with-rsc-role`) count as the primary's location.
    private mutating func colocate(
        _ dependent: ResourceIndex, withRoleOf clone: ResourceIndex, _ colocation: Colocation
    ) {
        var affected: [NodeIndex] = []
        var scores: [NodeIndex: Score] = [:]
        for instance in children(of: clone) {
            guard let node = location(of: instance, .assigned),
                role(of: instance, current: false) == colocation.primaryRole
            else { continue }
            if !colocation.score.isInfinite {
                let value = colocationAttributeValue(node, colocation.nodeAttribute, clone)
                for other in state.nodeOrder where placement[dependent, other].isCandidate {
                    if isSameLocation(value, colocationAttributeValue(other, colocation.nodeAttribute, dependent)) {
                        placement[dependent, other].score += colocation.score
                        shared.ledger?.recordColocated(dependent, other, colocation.score)
                    }
                }
            }
            affected.insert(node, at: 0)
            scores[node] = assignedScore(of: instance)
        }
        if colocation.score.isInfinite, colocation.dependentRole != .promoted || colocation.primaryRole != .promoted {
            restrict(dependent, to: affected, mergingScoresOf: scores)
        }
    }

    private func assignedScore(of instance: ResourceIndex) -> Score {
        var current = instance
        while let first = children(of: current).first { current = first }
        return placement[current].assignedScore
    }

    private mutating func colocatePromotion(
        _ dependent: ResourceIndex, _ clone: ResourceIndex, _ colocation: Colocation
    ) -> Score {
        if compatibleInstance(
            of: clone, for: dependent, role: colocation.primaryRole, current: false, attribute: colocation.nodeAttribute
        )
            != nil
        {
            placement[dependent].priority += colocation.score
            return colocation.score
        }
        guard colocation.score.isInfinite else { return .zero }
        placement[dependent].priority = .minusInfinity
        return .minusInfinity
    }
}
