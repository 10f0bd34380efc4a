import Agents
import Basics

extension ConstraintReader {
    /// Makes a start that awaits its health check begin again after whatever it is ordered after, if that must be started or
    /// promoted. The check could not pass meanwhile, and its failure would be blamed on the wrong resource.
    ///
    /// A mandatory, symmetrical ordering does that anyway. The others spare only a resource that has come up.
    ///
    /// - Parameter positions: The orderings of one constraint.
    mutating func restartCheckedStarts(orderedBy positions: Range<Int>) {
        if state.input.options.matchesPacemaker { return }
        for position in positions {
            let ordering = orderings[position]
            guard ordering.first.key.task.isUp, ordering.then.key.task == .start,
                ordering.relation.subtracting(.asymmetric) == .ordered, let need = ordering.first.resource,
                let then = ordering.then.resource
            else { continue }
            // While the need cannot run, an optional ordering would only start the resource again.
            let blocks: Relation = ordering.relation.contains(.asymmetric) ? .unrunnableFirstBlocks : []
            // With `ordered` too, the plan would take it for a repetition of the constraint's own ordering.
            for index in checkedStarts(in: then) {
                order(need, ordering.first.key.task, index, .start, blocks.union(.firstImpliesThen))
            }
        }
    }

    private func checkedStarts(in index: ResourceIndex) -> [ResourceIndex] {
        let resource = state.resources[index]
        guard resource.isPrimitive else { return children(of: index).flatMap(checkedStarts) }
        return resource.pendingAction == "start" && HealthCheck(meta: resource.meta) != nil ? [index] : []
    }
}
