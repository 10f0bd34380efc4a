import TransitionGraph

/// Decides where every resource should run and which actions get it there.
///
/// This is a pure function: the same CIB and time give the same graph on every node. It returns a result for any CIB,
/// and reports the parts that it cannot use in `notices`.
package func schedule(_ input: SchedulerInput) -> SchedulerOutput {
    var shared = SharedPhaseState(input)
    let cluster: ClusterState = readCluster(input, &shared)
    let constraints: ConstraintSet = readConstraints(cluster, &shared)
    let plan: ActionPlan = placeAndPlan(cluster, constraints, &shared)
    var graph: TransitionGraph = buildGraph(cluster, plan, &shared)
    graph.allowTimeoutsOfFormerAgents(cluster)
    let ordered: TransitionGraph = addSafetyOrderings(to: graph, cluster, plan)
    return report(cluster, plan, ordered, shared)
}

/// Reads only the current state of a cluster, as the status commands show it.
package func readClusterStatus(_ input: SchedulerInput) -> ClusterStatus {
    var shared = SharedPhaseState(input)
    return clusterStatus(of: readCluster(input, &shared), shared)
}

/// Returns the `unfenceable` nodes of `schedule`'s output. For a healthy cluster, that takes no placement or planning.
package func findUnfenceableNodes(_ input: SchedulerInput) -> [String] {
    var shared = SharedPhaseState(input)
    let cluster: ClusterState = readCluster(input, &shared)
    let constraints: ConstraintSet = readConstraints(cluster, &shared)
    let placement: Placement = constraints.initialPlacement
    // The later phases make only offline and remote nodes unclean.
    let isHealthy: Bool = cluster.nodeOrder.allSatisfy {
        !cluster.nodes[$0].isRemoteKind && placement[$0].flags.intersection([.online, .unclean]) == .online
    }
    return isHealthy ? [] : placeAndPlan(cluster, constraints, &shared).unfenceable.map { cluster.nodes[$0].name }
}

private func placeAndPlan(_ cluster: ClusterState, _ constraints: ConstraintSet, _ shared: inout SharedPhaseState)
    -> ActionPlan
{
    let requiredPlan: ActionPlan = planRequiredActions(cluster, constraints, &shared)
    let placement: Placement = place(cluster, constraints, &shared)
    return planActions(cluster, placement, requiredPlan, &shared)
}
