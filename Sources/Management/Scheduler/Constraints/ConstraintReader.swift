import Basics
import XMLTree

/// The scheduler's second phase: reads the configured constraints, adds the implicit ones of groups, clones and
/// bundles, and computes the initial scores.
///
/// - Parameter section: A `constraints` element to read in place of the CIB's.
func readConstraints(_ state: ClusterState, _ shared: inout SharedPhaseState, in section: XMLElement? = nil)
    -> ConstraintSet
{
    var reader = ConstraintReader(state: state, placement: state.present, shared: shared)
    reader.readConstraints(in: section ?? state.input.cib.child("configuration")?.child("constraints"))
    reader.applyNodeCriteria()
    reader.addInternalConstraints()
    shared = reader.shared
    reader.constraints.initialPlacement = reader.placement
    return reader.constraints
}

struct ConstraintReader: OrderingPhase {
    let state: ClusterState
    var placement: Placement
    var shared: SharedPhaseState
    var constraints = ConstraintSet()

    var orderings: [Ordering] {
        _read { yield constraints.orderings }
        _modify { yield &constraints.orderings }
    }

    /// Marks a node unclean and requests its fencing.
    mutating func fence(_ node: NodeIndex, because reason: String) {
        if markUnclean(node) { constraints.requiredActions.append(.fence(node, because: reason, isPrioritized: false)) }
    }
}
