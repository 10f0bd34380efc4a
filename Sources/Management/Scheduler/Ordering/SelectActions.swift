import Basics

// Selects the required, runnable actions for the graph, and the inputs that each one waits for.

extension Planner {
    mutating func selectActions() {
        markActiveAsStarted()
        for resource in placement.topLevel { selectActions(of: resource) }
        addMaintenanceUpdate()
        for action in plan.actions.indices.reversed() { select(action) }
    }

    /// Changes the current role from Stopped to Started for each primitive that is active on some node, so that
    /// notifications and the transition summary treat it as running. After a failed live migration, a resource can be
    /// recorded as stopped on one node but be active on another.
    private mutating func markActiveAsStarted() {
        for index in state.resources.indices
        where placement[index].currentRole == .stopped && state.resources[index].isPrimitive
            && !state.resources[index].activeNodes.isEmpty
        {
            placement[index].currentRole = .started
        }
    }

    private mutating func selectActions(of index: ResourceIndex) {
        switch state.resources[index].variant {
        case .primitive, .group: selectOwnActions(of: index)
        case .clone:
            for action in plan.actions(of: index) { _ = actionFlags(action, nil) }
            planNotifications(index)
            for child in children(of: index) { selectActions(of: child) }
            selectOwnActions(of: index)
        case .bundle: selectBundleActions(of: index)
        }
    }

    private mutating func selectOwnActions(of index: ResourceIndex) {
        for action in plan.actions(of: index) { select(action) }
        for child in children(of: index) { selectActions(of: child) }
    }

    private mutating func selectBundleActions(of index: ResourceIndex) {
        let traits = state.bundleTraits(index)
        if let child = traits.child { selectActions(of: child) }
        for replica in traits.replicas {
            for part in [replica.ip, replica.container, replica.remote] {
                if let part { selectActions(of: part) }
            }
        }
    }

    /// Adds the action that notifies remote nodes' executors when maintenance mode begins or ends.
    private mutating func addMaintenanceUpdate() {
        if state.nodesWithChangedMaintenance().isEmpty { return }
        let update = pseudoAction(named: "maintenance_nodes")
        plan.actions[update].flags.insert(.alwaysInGraph)
    }

    // MARK: - Actions

    private mutating func select(_ action: ActionIndex) {
        if !plan.actions[action].flags.contains(.deduplicated) {
            mergeInputs(of: action)
            plan.actions[action].flags.insert(.deduplicated)
        }
        if plan.actions[action].flags.contains(.inGraph) || !belongsInGraph(action) { return }
        plan.actions[action].flags.insert(.inGraph)
        var next = plan.firstEdge(before: action)
        while let edge = next {
            next = plan.nextBefore(edge)
            if isInputOfGraph(edge, of: action) { plan.edges[edge].isGraphed = true }
        }
        plan.selected.append(action)
    }

    /// Sorts the edges that end at `action`, and merges the edges that come from the same preceding action into one.
    private mutating func mergeInputs(of action: ActionIndex) {
        guard let newest = plan.firstEdge(before: action) else { return }
        if plan.nextBefore(newest) == nil {
            plan.edges[newest].isGraphed = false
            return
        }
        var edges: [EdgeIndex] = []
        edges.reserveCapacity(Int(plan.actions[action].beforeCount))
        var next: EdgeIndex? = newest
        while let edge = next {
            edges.append(edge)
            next = plan.nextBefore(edge)
        }
        edges.sort { (plan.edges[$0].first, $0) < (plan.edges[$1].first, $1) }
        var kept: [EdgeIndex] = []
        for edge in edges {
            if let last = kept.last, plan.edges[last].first == plan.edges[edge].first {
                plan.edges[last].relation.formUnion(plan.edges[edge].relation)
            } else {
                kept.append(edge)
            }
        }
        plan.actions[action].firstBefore = kept.first
        plan.actions[action].beforeCount = Int32(kept.count)
        for (position, edge) in kept.enumerated() {
            plan.edges[edge].nextBefore = position + 1 < kept.count ? kept[position + 1] : nil
            plan.edges[edge].isGraphed = false
        }
    }

    func belongsInGraph(_ index: ActionIndex) -> Bool {
        let (actionFlags, task) = (plan.actions[index].flags, plan.actions[index].task)
        guard actionFlags.contains(.runnable) else { return false }
        if actionFlags.contains(.optional), !actionFlags.contains(.alwaysInGraph) { return false }
        if let resource = plan.actions[index].resource, !placement[resource].isManaged, task != .monitor,
            !plan.actions[index].isRecurring
        {
            return false
        }
        if actionFlags.contains(.pseudo) || task == .fence || task == .shutdown { return true }
        guard let node = plan.actions[index].node else { return false }
        if actionFlags.contains(.onController) { return true }
        let flags = placement[node].flags
        if state.isGuest(node), !flags.contains(.remoteReset) { return true }
        return flags.contains(.online) && !flags.contains(.unclean)
    }

    // MARK: - Inputs

    /// Returns whether the transition graph must make `action` wait for the "first" action of `edge`. An edge that
    /// turns out not to apply is disabled as a side effect.
    mutating func isInputOfGraph(_ edge: EdgeIndex, of action: ActionIndex) -> Bool {
        if plan.edges[edge].isGraphed { return true }
        let relation = plan.edges[edge].relation
        let first = plan.edges[edge].first
        if relation.isEmpty { return false }
        let (inputFlags, inputNode) = (plan.actions[first].flags, plan.actions[first].node)
        let isRunnable = inputFlags.contains(.runnable)
        let isStop = plan.actions[first].key == ActionKey(.stop)
        let onlyOrders = relation.isSubset(of: [.thenImpliesFirstGraphed, .firstImpliesThenGraphed, .ordered])
        if !isRunnable, onlyOrders || relation.contains(.minimumRunnable) || relation.contains(.unmigratableThenBlocks)
        {
            return false
        }
        if relation.contains(.ifFirstUnmigratable), inputFlags.contains(.migratable) { return false }
        if relation == .ordered, inputFlags.contains(.migratable), isStop { return false }
        if relation == .ifSameNodeOrTarget {
            let target: NodeIndex?
            if let resource = plan.actions[action].resource, plan.actions[action].task == .migrateTo {
                target = placement[resource].assignedNode
                if inputNode == nil || inputNode != target { return drop(edge) }
                return true
            }
            if inputNode == nil || inputNode != plan.actions[action].node { return drop(edge) }
            if inputFlags.contains(.optional) { return drop(edge) }
            return true
        }
        if relation == .ifRequiredOnSameNode {
            if let a = inputNode, let b = plan.actions[action].node, a != b { return drop(edge) }
            if inputFlags.contains(.optional) { return drop(edge) }
            return true
        }
        if let inputResource = plan.actions[first].resource, inputResource != plan.actions[action].resource,
            placement[inputResource].flags.contains(.failed), !placement[inputResource].isManaged, isStop,
            let resource = plan.actions[action].resource, state.resources[resource].isClone
        {
            return false
        }
        if inputFlags.contains(.optional), inputFlags.isDisjoint(with: [.alwaysInGraph, .inGraph]),
            !belongsInGraph(first)
        {
            return false
        }
        return true
    }

    private mutating func drop(_ edge: EdgeIndex) -> Bool {
        plan.edges[edge].relation = []
        return false
    }
}
