/// Read access to the cluster state and the placement, shared by all scheduler phases.
protocol SchedulerContext {
    var state: ClusterState { get }
    var placement: Placement { get }
    var notes: SharedPhaseState { get set }
}

/// A scheduler phase that can modify the placement.
protocol DecidingPhase: SchedulerContext {
    var placement: Placement { get set }
}

/// A scheduler phase that can add orderings between actions.
protocol OrderingPhase: DecidingPhase {
    var orderings: [Ordering] { get set }
}
