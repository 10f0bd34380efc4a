/// The actions of one resource that have the same task and interval, such as its probes on all nodes. They form a
/// linked list, oldest first. This is unrelated to resource groups.
///
/// Actions are looked up by resource, key and often node, so this index avoids scanning unrelated actions.
struct ActionGroup: Sendable {
    let key: ActionKey
    let oldest: ActionIndex
    var newest: ActionIndex
    var count = 0
    /// The number of actions that have no node yet.
    var nodelessCount = 0
    /// The first action created for each node, by node index. This index stays empty until the group has `indexedCount`
    /// actions. Nodes beyond the end of the array have no action.
    private(set) var byNode: [ActionIndex?] = []
    /// The next action group of the same resource, or `nil` if this is the last.
    var next: Index<ActionGroup>?

    /// Whether every action in the group is certain to have `key.task` as its task. This is false for notifications,
    /// whose task is `notify` or `notified`, and for recurring operations, whose task may have been changed to
    /// `cancel`.
    var isUniform: Bool { key.interval == 0 && key.notification == .none }

    /// Whether the per-node index `byNode` has been built.
    var isIndexed: Bool { !byNode.isEmpty }

    /// The group size at which the per-node index `byNode` becomes faster than a linear search.
    static let indexedCount = 5

    func oldest(on node: NodeIndex) -> ActionIndex? { node.int < byNode.count ? byNode[node.int] : nil }

    mutating func note(_ action: ActionIndex, on node: NodeIndex) {
        while byNode.count <= node.int { byNode.append(nil) }
        if byNode[node.int].map({ action < $0 }) ?? true { byNode[node.int] = action }
    }
}

extension ActionPlan {
    private func group(_ resource: ResourceIndex, _ key: ActionKey) -> Index<ActionGroup>? {
        var next = firstGroup(of: resource)
        while let index = next {
            if groups[index].key == key { return index }
            next = groups[index].next
        }
        return nil
    }

    private func firstGroup(of resource: ResourceIndex) -> Index<ActionGroup>? {
        resource.int < firstGroupOfResource.count ? firstGroupOfResource[resource.int] : nil
    }

    mutating func addToGroup(_ action: ActionIndex, of resource: ResourceIndex) {
        let key = actions[action].key
        let group: Index<ActionGroup>
        if let known = self.group(resource, key) {
            actions[groups[known].newest].nextOfGroup = action
            groups[known].newest = action
            group = known
        } else {
            while firstGroupOfResource.count <= resource.int { firstGroupOfResource.append(nil) }
            group = groups.append(
                ActionGroup(key: key, oldest: action, newest: action, next: firstGroupOfResource[resource.int]))
            firstGroupOfResource[resource.int] = group
        }
        groups[group].count += 1
        if actions[action].node == nil { groups[group].nodelessCount += 1 }
        if groups[group].count == ActionGroup.indexedCount {
            fillIndex(group)
        } else if groups[group].count > ActionGroup.indexedCount, let node = actions[action].node {
            groups[group].note(action, on: node)
        }
    }

    private mutating func fillIndex(_ group: Index<ActionGroup>) {
        var next: ActionIndex? = groups[group].oldest
        while let index = next {
            if let node = actions[index].node { groups[group].note(index, on: node) }
            next = actions[index].nextOfGroup
        }
    }

    /// Assigns `node` to every action in the group that has no node yet.
    private mutating func assignNodeless(_ group: Index<ActionGroup>, on node: NodeIndex) {
        guard groups[group].nodelessCount > 0 else { return }
        var next: ActionIndex? = groups[group].oldest
        while let index = next {
            if actions[index].node == nil {
                actions[index].node = node
                if groups[group].count >= ActionGroup.indexedCount { groups[group].note(index, on: node) }
            }
            next = actions[index].nextOfGroup
        }
        groups[group].nodelessCount = 0
    }

    // MARK: - Finding

    /// Returns a resource's oldest action with the given key, or `nil` if there is none. If `node` is given, only that
    /// node is searched, and matching actions that have no node yet are assigned to it as a side effect.
    mutating func findOne(_ resource: ResourceIndex, _ key: ActionKey, on node: NodeIndex? = nil) -> ActionIndex? {
        guard let group = group(resource, key) else { return nil }
        guard let node else { return groups[group].oldest }
        assignNodeless(group, on: node)
        var next = firstCandidate(group, on: node)
        while let index = next {
            if actions[index].node == node { return index }
            next = actions[index].nextOfGroup
        }
        return nil
    }

    /// Returns the action at which to begin searching the group for actions on `node`. This is the group's oldest
    /// action, unless the per-node index allows skipping ahead.
    private func firstCandidate(_ group: Index<ActionGroup>, on node: NodeIndex?) -> ActionIndex? {
        guard let node, groups[group].isIndexed else { return groups[group].oldest }
        return groups[group].oldest(on: node)
    }

    /// Returns the first action that was created for a resource with the given key, or `nil` if there is none. Follow
    /// `Action.nextOfGroup` to reach the later ones.
    func oldest(_ resource: ResourceIndex, _ key: ActionKey) -> ActionIndex? {
        group(resource, key).map { groups[$0].oldest }
    }

    /// Returns a resource's actions with the given key, oldest first. If `node` is given, only that node is searched,
    /// and matching actions that have no node yet are assigned to it as a side effect.
    mutating func find(_ resource: ResourceIndex, _ key: ActionKey, on node: NodeIndex? = nil) -> [ActionIndex] {
        guard let group = group(resource, key) else { return [] }
        if let node { assignNodeless(group, on: node) }
        return collect(group, on: node)
    }

    /// Returns a resource's actions with the given key on `node`. Unlike `find`, it ignores actions that have no node
    /// yet.
    func findExact(_ resource: ResourceIndex, _ key: ActionKey, on node: NodeIndex?) -> [ActionIndex] {
        guard let node, let group = group(resource, key) else { return [] }
        return collect(group, on: node)
    }

    private func collect(_ group: Index<ActionGroup>, on node: NodeIndex?) -> [ActionIndex] {
        var result: [ActionIndex] = []
        var next = firstCandidate(group, on: node)
        while let index = next {
            if node == nil || actions[index].node == node { result.append(index) }
            next = actions[index].nextOfGroup
        }
        return result
    }

    /// Returns the newest action for a task, optionally on one node only.
    func newest(_ resource: ResourceIndex, _ task: Task, on node: NodeIndex? = nil) -> ActionIndex? {
        var result: ActionIndex?
        var nextGroup = firstGroup(of: resource)
        while let group = nextGroup {
            nextGroup = groups[group].next
            if groups[group].isUniform, groups[group].key.task != task { continue }
            if groups[group].isUniform, node == nil {
                result = max(result ?? groups[group].newest, groups[group].newest)
                continue
            }
            var next = firstCandidate(group, on: node)
            while let index = next {
                next = actions[index].nextOfGroup
                guard actions[index].task == task, node == nil || actions[index].node == node else { continue }
                result = max(result ?? index, index)
            }
        }
        return result
    }

    func newest(_ resource: ResourceIndex, key: ActionKey) -> ActionIndex? {
        group(resource, key).map { groups[$0].newest }
    }
}
