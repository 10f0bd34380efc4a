import Basics
import TransitionGraph

/// The scheduler's fifth phase: builds the transition graph from the planned actions that are needed and can run.
func buildGraph(_ state: ClusterState, _ plan: ActionPlan, _ shared: inout SharedPhaseState) -> TransitionGraph {
    var reader = PlanReader(state: state, placement: plan.outcome, shared: shared, plan: plan)
    let graph = reader.buildGraph()
    shared = reader.shared
    return graph
}

/// Assembles the scheduler's output.
func report(
    _ state: ClusterState, _ plan: ActionPlan, _ graph: TransitionGraph, _ shared: SharedPhaseState
) -> SchedulerOutput {
    var reader = PlanReader(state: state, placement: plan.outcome, shared: shared, plan: plan)
    return reader.output(graph)
}

/// Reads a finished plan to produce the transition graph and the reports.
struct PlanReader: SchedulerContext {
    let state: ClusterState
    let placement: Placement
    var shared: SharedPhaseState
    var plan: ActionPlan
    var templates = GraphTemplates()
}
