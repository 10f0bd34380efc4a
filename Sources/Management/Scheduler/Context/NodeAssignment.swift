import Basics

extension DecidingPhase {
    /// Assigns a resource to the node `wanted`, or to no node if that is `nil`. Returns whether the assignment changed.
    ///
    /// - Parameters:
    ///   - force: Whether to use the node even if it is unavailable or has a negative score.
    ///   - stopIfFailed: Whether to set the resource's next role to Stopped if it gets no node.
    @discardableResult
    mutating func setNode(_ index: ResourceIndex, _ wanted: NodeIndex?, force: Bool, stopIfFailed: Bool) -> Bool {
        guard children(of: index).isEmpty else {
            var changed = false
            for child in children(of: index) {
                if setNode(child, wanted, force: force, stopIfFailed: stopIfFailed) { changed = true }
            }
            return changed
        }
        var node = wanted
        if !force, let candidate = wanted {
            let score = placement[index, candidate].score
            if score < .zero || (!placement.isAvailable(candidate) && !state.isGuest(candidate)) {
                if stopIfFailed { placement[index].nextRole = .stopped }
                node = nil
            }
        }
        let changed = placement[index].assignedNode != node
        unassign(index)
        placement[index].flags.remove(.unassigned)
        guard let node else {
            if stopIfFailed {
                placement[index].nextRole = .stopped
                placement[index].flags.insert(.unplaced)
            }
            return changed
        }
        placement[index].assignedNode = node
        placement[index].assignedScore = force ? state.nodes[node].score : placement[index, node].score
        placement[node].assignedCount += 1
        placement[index, node].count += 1
        consumeCapacity(of: node, by: index)
        showUtilization(of: index, on: node)
        return changed
    }

    mutating func unassign(_ index: ResourceIndex) {
        placement[index].flags.insert(.unassigned)
        guard children(of: index).isEmpty else {
            for child in children(of: index) { unassign(child) }
            return
        }
        guard let old = placement[index].assignedNode else { return }
        placement[index].assignedNode = nil
        placement[old].assignedCount -= 1
        releaseCapacity(of: old, by: index)
    }

    mutating func consumeCapacity(of node: NodeIndex, by index: ResourceIndex) {
        for (name, amount) in state.resources[index].utilization {
            placement[node].utilization[name] = Int(
                Int32(clamping: (placement[node].utilization[name] ?? 0).subtractingSaturating(amount)))
        }
    }

    mutating func releaseCapacity(of node: NodeIndex, by index: ResourceIndex) {
        for (name, amount) in state.resources[index].utilization {
            placement[node].utilization[name] = Int(
                Int32(clamping: (placement[node].utilization[name] ?? 0).addingSaturating(amount)))
        }
    }
}
