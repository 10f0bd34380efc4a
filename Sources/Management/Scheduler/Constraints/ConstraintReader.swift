import ClusterTypes

/// The scheduler's second phase: reads the configured constraints, adds the implicit ones of groups, clones and
/// bundles, and computes the initial scores.
func readConstraints(_ state: ClusterState, _ notes: inout SharedPhaseState) -> ConstraintSet {
    var reader = ConstraintReader(state: state, placement: state.present, notes: notes)
    reader.readConstraints()
    reader.applyNodeCriteria()
    reader.addInternalConstraints()
    notes = reader.notes
    reader.constraints.outset = reader.placement
    return reader.constraints
}

struct ConstraintReader: OrderingPhase {
    let state: ClusterState
    var placement: Placement
    var notes: SharedPhaseState
    var constraints = ConstraintSet()

    var orderings: [Ordering] {
        _read { yield constraints.orderings }
        _modify { yield &constraints.orderings }
    }

    /// Marks a node unclean and requests its fencing.
    mutating func fence(_ node: NodeIndex, because reason: String) {
        if markUnclean(node) { constraints.requiredActions.append(.fence(node, because: reason, isPrioritised: false)) }
    }
}
