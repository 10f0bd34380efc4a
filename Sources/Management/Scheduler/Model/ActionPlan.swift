import Basics

/// All actions considered by the scheduler, and the orderings between them. Memory use is linear in the number of
/// actions plus orderings.
struct ActionPlan: Sendable {
    var actions = ActionTable()
    var edges = Table<ActionEdge>()
    /// The most recently created action of each resource, by resource index. Follow `Action.nextOfResource` to reach
    /// the older ones.
    var newestOfResource: [ActionIndex?] = []
    /// Each resource's actions, grouped by key.
    var groups = Table<ActionGroup>()
    var firstGroupOfResource: [Index<ActionGroup>?] = []
    /// The actions that belong to no resource, such as fencing and shutdown. They are keyed by a unique name, such as
    /// `stonith-node1-reboot`.
    var singletons: [Task: ActionIndex] = [:]
    /// The orderings between resources, which are later turned into `edges` between their actions.
    var orderings: [Ordering] = []
    var delayedChecks: [DelayedCheck] = []
    /// The active resources whose agent (class, provider or type) has changed since they were started.
    var changedAgents: Set<ResourceIndex> = []
    var reloads: Set<ResourceIndex> = []
    /// The notification actions of each clone.
    var notifications: [ResourceIndex: CloneNotifications] = [:]
    /// Unclean nodes that cannot be fenced.
    var unfenceable: [NodeIndex] = []
    /// The actions that go into the transition graph, in the order in which they appear there.
    var selected: [ActionIndex] = []
    /// The scores, roles and node assignments as they are at the end of planning.
    var outcome = Placement()

    // MARK: - Actions

    mutating func append(_ action: Action) -> ActionIndex {
        let index = actions.append(action)
        guard let resource = action.resource else {
            singletons[action.key.task] = index
            return index
        }
        while newestOfResource.count <= resource.int { newestOfResource.append(nil) }
        actions[index].nextOfResource = newestOfResource[resource.int]
        newestOfResource[resource.int] = index
        addToGroup(index, of: resource)
        return index
    }

    /// Returns a resource's actions, newest first.
    func actions(of resource: ResourceIndex) -> [ActionIndex] {
        var result: [ActionIndex] = []
        var next = resource.int < newestOfResource.count ? newestOfResource[resource.int] : nil
        while let index = next {
            result.append(index)
            next = actions[index].nextOfResource
        }
        return result
    }

    // MARK: - Edges

    /// Orders `first` before `then`, and returns whether a new edge was added. No edge is added if one already connects
    /// the two actions with any of the flags in `relation`.
    ///
    /// The duplicate check searches whichever action has fewer edges, so it stays fast for actions with many edges,
    /// such as fencing or a clone's start.
    @discardableResult
    mutating func order(_ first: ActionIndex, _ then: ActionIndex, _ relation: Relation) -> Bool {
        if relation.isEmpty { return false }
        if actions[first].afterCount <= actions[then].beforeCount {
            var next = actions[first].firstAfter
            while let index = next {
                if edges[index].then == then, !edges[index].original.isDisjoint(with: relation) { return false }
                next = edges[index].nextAfter
            }
        } else {
            var next = actions[then].firstBefore
            while let index = next {
                if edges[index].first == first, !edges[index].original.isDisjoint(with: relation) { return false }
                next = edges[index].nextBefore
            }
        }
        let edge = edges.append(
            ActionEdge(
                first: first, then: then, relation: relation, original: relation, nextBefore: actions[then].firstBefore,
                nextAfter: actions[first].firstAfter))
        actions[then].firstBefore = edge
        actions[then].beforeCount += 1
        actions[first].firstAfter = edge
        actions[first].afterCount += 1
        return true
    }

    // New edges go to the front of a list, so a traversal in progress does not visit them.

    func firstEdge(before action: ActionIndex) -> EdgeIndex? { actions[action].firstBefore }

    func firstEdge(after action: ActionIndex) -> EdgeIndex? { actions[action].firstAfter }

    /// Returns the next edge that ends at the same action as `edge`, or `nil` after the last.
    func nextBefore(_ edge: EdgeIndex) -> EdgeIndex? { edges[edge].nextBefore }

    /// Returns the next edge that starts at the same action as `edge`, or `nil` after the last.
    func nextAfter(_ edge: EdgeIndex) -> EdgeIndex? { edges[edge].nextAfter }
}
