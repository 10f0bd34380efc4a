import ClusterTypes

/// The scheduler's third phase: assigns every resource a role and, if it can run, a node.
func place(_ state: ClusterState, _ constraints: ConstraintSet, _ notes: inout SharedPhaseState) -> Placement {
    var placer = Placer(state: state, constraints: constraints, placement: constraints.outset, notes: notes)
    placer.place()
    notes = placer.notes
    return placer.placement
}

struct Placer: DecidingPhase {
    let state: ClusterState
    let constraints: ConstraintSet
    var placement: Placement
    var notes: SharedPhaseState
    var scoreSums = DependentScoreSums()
    /// The current recursion depth of `assignBundle`, which calls itself indirectly if colocations form a loop.
    var bundleDepth = 0
}
