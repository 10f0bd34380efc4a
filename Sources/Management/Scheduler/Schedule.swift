import TransitionGraph

/// Decides where every resource should run and which actions get it there.
///
/// This is a pure function: the same CIB and time give the same graph on every node. It returns a result for any CIB,
/// and reports the parts that it cannot use in `notices`.
package func schedule(_ input: SchedulerInput) -> SchedulerOutput {
    var notes = SharedPhaseState(input)
    let cluster: ClusterState = readCluster(input, &notes)
    let constraints: ConstraintSet = readConstraints(cluster, &notes)
    let requiredPlan: ActionPlan = planRequiredActions(cluster, constraints, &notes)
    let placement: Placement = place(cluster, constraints, &notes)
    let plan: ActionPlan = planActions(cluster, placement, requiredPlan, &notes)
    let graph: TransitionGraph = buildGraph(cluster, plan, &notes)
    let ordered: TransitionGraph = orderAfterProbes(graph, input.options)
    return report(cluster, plan, ordered, notes)
}

/// Reads only the current state of a cluster, as the status commands show it.
package func readClusterStatus(_ input: SchedulerInput) -> ClusterStatus {
    var notes = SharedPhaseState(input)
    return clusterStatus(of: readCluster(input, &notes), notes)
}
