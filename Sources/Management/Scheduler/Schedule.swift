import TransitionGraph

/// Decides where every resource should be and what must be done to bring it there.
///
/// A pure function: the same document and time give the same graph, on every node. Total: whatever the document holds,
/// it returns, with `notices` for what could not be understood.
package func schedule(_ input: SchedulerInput) -> SchedulerOutput {
    var notes = Notes(input)
    let cluster: ClusterState = readCluster(input, &notes)
    let constraints: ConstraintSet = readConstraints(cluster, &notes)
    let chores: ActionPlan = planChores(cluster, constraints, &notes)
    let placement: Placement = place(cluster, constraints, &notes)
    let plan: ActionPlan = planActions(cluster, placement, chores, &notes)
    let graph: TransitionGraph = buildGraph(cluster, plan, &notes)
    let ordered: TransitionGraph = orderAfterProbes(graph, input.options)
    return report(cluster, plan, ordered, notes)
}

/// Reads only the present state of a cluster, as status commands show it.
package func readClusterStatus(_ input: SchedulerInput) -> ClusterStatus {
    var notes = Notes(input)
    return clusterStatus(of: readCluster(input, &notes), notes)
}
