import ClusterTypes

/// Starts the plan with the actions that the current state requires regardless of placement.
func planRequiredActions(_ state: ClusterState, _ constraints: ConstraintSet, _ notes: inout SharedPhaseState)
    -> ActionPlan
{
    var plan = ActionPlan()
    plan.orderings = constraints.orderings
    plan.delayedChecks = state.delayedChecks
    var planner = Planner(state: state, placement: constraints.outset, notes: notes, plan: plan)
    for requiredAction in state.requiredActions.all + constraints.requiredActions.all { planner.plan(requiredAction) }
    planner.planForChanges()
    notes = planner.notes
    return planner.plan
}

/// The scheduler's fourth phase: schedules the actions that move each resource to its assigned node and role, and
/// decides which of them are required.
///
/// - Parameter requiredPlan: The part of the plan that does not depend on placement.
func planActions(
    _ state: ClusterState, _ placement: Placement, _ requiredPlan: ActionPlan, _ notes: inout SharedPhaseState
) -> ActionPlan {
    var planner = Planner(state: state, placement: placement, notes: notes, plan: requiredPlan)
    planner.planActions()
    planner.orderActions()
    planner.selectActions()
    notes = planner.notes
    planner.plan.outcome = planner.placement
    return planner.plan
}

struct Planner: OrderingPhase {
    let state: ClusterState
    /// The assigned nodes and roles. Planning can still change them, because it finalizes each resource's role and may
    /// find that a resource cannot run after all.
    var placement: Placement
    var notes: SharedPhaseState
    var plan: ActionPlan
    /// The current recursion depth while action flags are propagated through the orderings.
    var propagationDepth = 0
    var postponedPropagation: [ActionIndex] = []
    var collectiveFlags = CollectiveFlags()
    /// The action that was used as the `first` action of the most recently applied edge.
    var edgeFirst = ActionIndex(0)

    var orderings: [Ordering] {
        _read { yield plan.orderings }
        _modify { yield &plan.orderings }
    }

    func end(_ action: ActionIndex) -> OrderingEnd {
        OrderingEnd(
            resource: plan.actions[action].resource, key: plan.actions[action].key, task: plan.actions[action].task,
            action: action)
    }
}
