import Basics

/// What applying a colocation can change at the current stage of placement: the node of the dependent resource, only
/// its role (if it already has a node), or nothing.
private enum ColocationEffect { case nothing, role, location }

/// Options for `addColocatedScores`, which adds the node preferences of colocated resources to a resource's scores.
struct ScorePropagationOptions: OptionSet {
    let rawValue: UInt8
    /// Follow colocations from dependent (`rsc`) to primary (`with-rsc`). Without this option, they are followed from
    /// primary to dependent.
    static let thisWith = ScorePropagationOptions(rawValue: 1)
    static let nonNegative = ScorePropagationOptions(rawValue: 2)
    /// Discard the added scores if they would leave the resource with no node to run on.
    static let active = ScorePropagationOptions(rawValue: 4)
}

// MARK: - From the primary to the dependent

extension Placer {
    /// Applies a colocation to its dependent, based on where the primary was placed. This changes the dependent's node
    /// scores or, for a promotable instance that already has a node, its promotion priority.
    ///
    /// - Returns: The amount added to the dependent's priority.
    mutating func applyColocationScore(
        dependent: ResourceIndex, primary: ResourceIndex, _ colocation: Colocation, forDependent: Bool
    ) -> Score {
        if forDependent {
            switch state.resources[dependent].variant {
            case .primitive: break
            case .group(let traits): return colocateGroup(dependent, traits, with: primary, colocation)
            case .clone, .bundle:
                // Instances are colocated individually, so the clone or bundle itself needs no adjustment.
                return .zero
            }
        }
        switch state.resources[primary].variant {
        case .primitive: return colocate(dependent, withPrimitive: primary, colocation)
        case .group(let traits): return colocate(dependent, withGroup: primary, traits, colocation)
        case .clone: return colocate(dependent, withClone: primary, colocation)
        case .bundle: return colocate(dependent, withBundle: primary, colocation)
        }
    }

    private func effect(_ dependent: ResourceIndex, _ primary: ResourceIndex, _ colocation: Colocation, preview: Bool)
        -> ColocationEffect
    {
        if !preview, placement[primary].flags.contains(.unassigned) { return .nothing }
        let dependentForRole = state.resourceForRole(dependent)
        let primaryForRole = state.resourceForRole(primary)
        let subject = state.resources[dependentForRole]
        let working = placement[dependentForRole]
        if colocation.dependentRole >= .unpromoted, let parent = subject.parent,
            state.resources[parent].flags.contains(.promotable), !working.flags.contains(.unassigned)
        {
            return .role
        }
        if !preview, !placement[dependent].flags.contains(.unassigned) { return .nothing }
        if colocation.dependentRole != .unknown, colocation.dependentRole != working.nextRole { return .nothing }
        if colocation.primaryRole != .unknown, colocation.primaryRole != placement[primaryForRole].nextRole {
            return .nothing
        }
        return .location
    }

    func affectsLocation(_ dependent: ResourceIndex, _ primary: ResourceIndex, _ colocation: Colocation) -> Bool {
        effect(dependent, primary, colocation, preview: true) == .location
    }

    private mutating func colocate(
        _ dependent: ResourceIndex, withPrimitive primary: ResourceIndex, _ colocation: Colocation
    ) -> Score {
        switch effect(dependent, primary, colocation, preview: false) {
        case .nothing: return .zero
        case .role: return applyToPriority(dependent, primary, colocation)
        case .location:
            applyToScores(dependent, primary, colocation)
            return .zero
        }
    }

    private mutating func colocateGroup(
        _ group: ResourceIndex, _ traits: GroupTraits, with primary: ResourceIndex, _ colocation: Colocation
    ) -> Score {
        let members = children(of: group)
        guard let first = members.first else { return .zero }
        var delta = Score.zero
        if traits.isColocated {
            delta = applyColocationScore(dependent: first, primary: primary, colocation, forDependent: true)
        } else {
            if colocation.score.isInfinite { return .zero }
            for member in members {
                delta += applyColocationScore(dependent: member, primary: primary, colocation, forDependent: false)
            }
        }
        if delta != .zero { placement[group].priority += delta }
        return delta
    }

    private mutating func colocate(
        _ dependent: ResourceIndex, withGroup group: ResourceIndex, _ traits: GroupTraits, _ colocation: Colocation
    ) -> Score {
        let members = children(of: group)
        if placement[group].flags.contains(.unassigned) { return .zero }
        if traits.isColocated {
            guard let member = colocation.score.isInfinite ? members.last : members.first else { return .zero }
            return applyColocationScore(dependent: dependent, primary: member, colocation, forDependent: false)
        }
        if colocation.score.isInfinite { return .zero }
        var delta = Score.zero
        for member in members {
            delta += applyColocationScore(dependent: dependent, primary: member, colocation, forDependent: false)
        }
        return delta
    }

    private mutating func applyToScores(_ dependent: ResourceIndex, _ primary: ResourceIndex, _ colocation: Colocation)
    {
        let primaryNode = placement[primary].assignedNode
        if primaryNode == nil, colocation.score < .zero { return }
        let value = primaryNode.flatMap { colocationAttributeValue($0, colocation.nodeAttribute, primary) }
        var work = placement[row: dependent]
        for node in state.nodeOrder where work[node.int].isCandidate {
            if primaryNode == nil {
                work[node.int].score += -colocation.score
            } else if isSameLocation(colocationAttributeValue(node, colocation.nodeAttribute, dependent), value) {
                if !colocation.score.isInfinite { work[node.int].score += colocation.score }
            } else if colocation.score.isInfinite {
                work[node.int].score = .minusInfinity
            }
        }
        if colocation.isMandatory || anyAvailable(work) {
            if shared.ledger != nil { noteColocation(colocation, dependent, value, isPlaced: primaryNode != nil) }
            placement[row: dependent] = work
        }
    }

    private mutating func noteColocation(
        _ colocation: Colocation, _ dependent: ResourceIndex, _ place: String?, isPlaced: Bool
    ) {
        shared.ledger?.colocation = colocation
        for node in state.nodeOrder where placement[dependent, node].isCandidate {
            if !isPlaced {
                shared.ledger?.recordColocated(dependent, node, -colocation.score)
            } else if isSameLocation(colocationAttributeValue(node, colocation.nodeAttribute, dependent), place) {
                if !colocation.score.isInfinite { shared.ledger?.recordColocated(dependent, node, colocation.score) }
            } else if colocation.score.isInfinite {
                shared.ledger?.recordColocated(dependent, node, .minusInfinity)
            }
        }
    }

    private mutating func applyToPriority(
        _ dependent: ResourceIndex, _ primary: ResourceIndex, _ colocation: Colocation
    ) -> Score {
        guard let dependentNode = placement[dependent].assignedNode else { return .zero }
        let primaryNode = placement[primary].assignedNode
        if primaryNode != nil, colocation.primaryRole != .unknown,
            colocation.primaryRole != placement[state.resourceForRole(primary)].nextRole
        {
            return .zero
        }
        var isNegated = false
        let primaryValue = primaryNode.flatMap { colocationAttributeValue($0, colocation.nodeAttribute, primary) }
        if !isSameLocation(colocationAttributeValue(dependentNode, colocation.nodeAttribute, dependent), primaryValue) {
            guard colocation.score.isInfinite, colocation.dependentRole == .promoted else { return .zero }
            isNegated = true
        } else if colocation.dependentRole == .unpromoted {
            isNegated = true
        }
        let delta = isNegated ? -colocation.score : colocation.score
        placement[dependent].priority += delta
        return delta
    }
}
