/// What every scheduler phase can read: the unpacked CIB (`state`), the scores and node assignments so far
/// (`placement`), and the caches and messages that are passed from phase to phase.
protocol SchedulerContext {
    var state: ClusterState { get }
    var placement: Placement { get }
    var shared: SharedPhaseState { get set }
}

/// A scheduler phase that can change scores, roles and node assignments.
protocol DecidingPhase: SchedulerContext {
    var placement: Placement { get set }
}

/// A scheduler phase that can add orderings between actions.
protocol OrderingPhase: DecidingPhase {
    var orderings: [Ordering] { get set }
}
