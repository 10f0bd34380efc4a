import Basics

// The current and next locations and roles of resources. For groups, clones and bundles, these are derived from their
// children.

/// Where a resource is active. `node` is the node on which it is considered to run. `all` counts the nodes on which it
/// is active, and `clean` counts only those that are online and not unclean.
struct Activity {
    var node: NodeIndex?
    var all = 0
    var clean = 0
}

/// Which of a resource's nodes to look up: where it is active, where it is assigned, or where it is active or has a
/// pending operation.
enum LocationKind { case current, assigned, currentOrPending }

extension SchedulerContext {
    /// Returns a group's members, or a clone's instances in placement order.
    func children(of index: ResourceIndex) -> [ResourceIndex] {
        placement.instances(of: index) ?? state.resources[index].children
    }

    /// Returns whether `flag` is set on the resource or any of its descendants.
    func anyHas(_ flag: ResourceWorkingState.Flags, in index: ResourceIndex) -> Bool {
        if placement[index].flags.contains(flag) { return true }
        for child in state.resources[index].children where anyHas(flag, in: child) { return true }
        return false
    }

    /// Returns the node on which a resource is considered to run, or `nil` if it is inactive.
    ///
    /// For a resource that is active on several nodes, the source of an unfinished live migration is chosen. Failing
    /// that, a resource that does not require fencing uses the first node that is online and not unclean. Otherwise,
    /// the first active node is chosen.
    func currentNode(of resource: ResourceIndex) -> NodeIndex? { activity(of: resource).node }

    func activity(of index: ResourceIndex) -> Activity {
        var result = Activity()
        let source = placement[index].migrationSource
        for node in state.resources[index].activeNodes {
            let isClean = isClean(node)
            result.all += 1
            if isClean { result.clean += 1 }
            if let source {
                if node == source { result.node = node }
            } else if !state.resources[index].flags.contains(.needsFencing) {
                if isClean, result.node.map({ self.isClean($0) }) != true { result.node = node }
            }
            if result.node == nil { result.node = node }
        }
        return result
    }

    private func isClean(_ node: NodeIndex) -> Bool {
        placement[node].flags.contains(.online) && !placement[node].flags.contains(.unclean)
    }

    /// Returns a resource's current role or, if `current` is false, the role that it will have after the transition.
    /// For a group or clone, this is the highest role of its children.
    func role(of index: ResourceIndex, current: Bool) -> Role {
        switch state.resources[index].variant {
        case .primitive: return current ? placement[index].currentRole : placement[index].nextRole
        case .bundle: return .unknown
        case .group, .clone:
            var highest = Role.unknown
            for child in state.resources[index].children { highest = max(highest, role(of: child, current: current)) }
            return highest
        }
    }

    /// Returns the distinct nodes on which a resource or its descendants run or will run.
    func locations(of index: ResourceIndex, _ place: LocationKind) -> [NodeIndex] {
        var result: [NodeIndex] = []
        collectLocations(of: index, place, into: &result)
        return result
    }

    private func collectLocations(of index: ResourceIndex, _ place: LocationKind, into result: inout [NodeIndex]) {
        let children = children(of: index)
        guard children.isEmpty else {
            for child in children { collectLocations(of: child, place, into: &result) }
            return
        }
        func add(_ node: NodeIndex) { if !result.contains(node) { result.append(node) } }
        switch place {
        case .current: state.resources[index].activeNodes.forEach(add)
        case .assigned: placement[index].assignedNode.map(add)
        case .currentOrPending:
            state.resources[index].activeNodes.forEach(add)
            state.resources[index].pendingNode.map(add)
        }
    }

    /// Returns the resource's current or assigned node, or `nil` if it has no such node or more than one.
    func location(of index: ResourceIndex, _ place: LocationKind) -> NodeIndex? {
        if state.resources[index].isPrimitive {
            if place == .assigned { return placement[index].assignedNode }
            if place == .current, state.resources[index].activeNodes.count < 2 {
                return state.resources[index].activeNodes.first
            }
        }
        let all = locations(of: index, place)
        return all.count == 1 ? all[0] : nil
    }

    /// Returns whether the resource is active anywhere. If `all` is true, every member or instance must be active.
    func isActive(_ index: ResourceIndex, all: Bool) -> Bool {
        let resource = state.resources[index]
        switch resource.variant {
        case .primitive:
            return resource.activeNodes.contains {
                !placement[$0].flags.isDisjoint(with: [.unclean, .online]) || !placement[index].isManaged
            }
        case .bundle(let traits):
            for replica in traits.replicas {
                for part in [replica.ip, replica.child, replica.container, replica.remote] {
                    if let part, isActive(part, all: all) != all { return !all }
                }
            }
            return all
        case .group, .clone:
            return all
                ? resource.children.allSatisfy { isActive($0, all: all) }
                : resource.children.contains { isActive($0, all: all) }
        }
    }
}
