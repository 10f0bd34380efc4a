import Basics

/// The scheduler's third phase: assigns every resource a role and, if it can run, a node.
func place(_ state: ClusterState, _ constraints: ConstraintSet, _ shared: inout SharedPhaseState) -> Placement {
    var placer = Placer(state: state, constraints: constraints, placement: constraints.initialPlacement, shared: shared)
    placer.placement.colocations.isSorted = false
    placer.place()
    shared = placer.shared
    return placer.placement
}

struct Placer: DecidingPhase {
    let state: ClusterState
    let constraints: ConstraintSet
    var placement: Placement
    var shared: SharedPhaseState
    var scoreSums = DependentScoreSums()
    /// The current recursion depth of `assignBundle`, which calls itself indirectly if colocations form a loop.
    var bundleDepth = 0
    /// How many dependents `addColocatedScores` has passed through.
    var dependentDepth = 0
}
