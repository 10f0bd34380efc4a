import Agents
import Basics
import Executor
import TransitionGraph
import XMLTree

/// The actions that earlier transitions, of any DC, have left running, and what must wait for each of them.
///
/// An action waits for a running one only if it *conflicts* with that, or the configuration *orders* it after that. The
/// graph cannot be trusted with either, because the scheduler sees a resource as it was before the running action, or as
/// it will be after it. What follows a waiting action in the graph waits by itself.
///
/// - Source: docs/explanation/recovery.md, "What a recovery waits for".
struct EarlierActions: Sendable {
    private typealias Change = ActionOrder.Change
    private typealias Step = ActionOrder.Step

    private struct Running {
        let entry: InFlightActions.Entry
        /// The cluster node or remote node on which it runs, and the cluster node that has been asked to run it.
        let node: String
        let member: String
        let primitive: String
        let changes: [Change]
        /// The steps of other primitives that are ordered after it.
        let later: [Step: ActionOrder.Scope]
    }

    /// It is read when the first running action needs it, which in most transitions never happens.
    private var order: ActionOrder?
    private var running: [Running] = []

    /// Replaces the running actions. Recurring monitors do not count, because whatever changes a resource cancels them.
    mutating func update(_ entries: [InFlightActions.Entry], in context: Controller.Context) {
        let entries = entries.filter { !$0.recurs }
        if entries.isEmpty { return running = [] }
        let order = order ?? ActionOrder(configuration: context.configuration)
        self.order = order
        let known = Dictionary(running.map { ($0.entry.transitionKey, $0) }) { first, _ in first }
        running = entries.map { entry in
            if let action = known[entry.transitionKey] { return action }
            let member = context.settings.name(of: entry.node) ?? ""
            let primitive = order.primitive(of: entry.resource)
            return Running(
                entry: entry, node: entry.remote ?? member, member: member, primitive: primitive,
                changes: Self.changes(by: entry.request.operation) { entry.request[$0] },
                later: Self.steps(after: entry.request, of: primitive, in: order))
        }
    }

    func contains(_ transitionKey: String) -> Bool { running.contains { $0.entry.transitionKey == transitionKey } }

    /// Returns a running action for which `action` must wait, or `nil` if it may start.
    func awaited(by action: TransitionGraph.Action, _ takenOver: TakenOverActions) -> InFlightActions.Entry? {
        guard let order, !running.isEmpty, takenOver.status(of: action) == nil else { return nil }
        guard action.kind != .pseudo, let resource = action.resource else {
            // What needs a node's capacity is ordered after this pseudo-action.
            guard action.operationKey.hasPrefix("load_stopped_") else { return nil }
            return running.first { $0.changes.contains(.stop) && action.operationKey == "load_stopped_" + $0.node }?
                .entry
        }
        let primitive = order.primitive(of: resource.id)
        let changes = Self.changes(by: action.operation) { action[$0] }
        return running.first { other in
            let isOrdered = changes.contains { change in
                other.later[Step(resource: primitive, change: change)].map {
                    $0 == .anyNode || action.node == other.node
                } ?? false
            }
            let isPlanned = takenOver.action(other.entry.transitionKey) != nil
            return isOrdered || conflicts(action, of: primitive, changes, with: other, isPlanned: isPlanned, order)
        }?.entry
    }

    // MARK: - Order

    /// Returns how an operation changes its resource. A notification belongs to the change that it announces.
    private static func changes(by operation: String, attribute: (String) -> String?) -> [Change] {
        switch operation {
        case "migrate_to", "migrate_from": [.stop, .start]
        case "reload", "reload-agent": [.start]
        case "notify": Change(rawValue: attribute("CRM_meta_notify_operation") ?? "").map { [$0] } ?? []
        default: Change(rawValue: operation).map { [$0] } ?? []
        }
    }

    private static func steps(after request: OperationRequest, of primitive: String, in order: ActionOrder)
        -> [Step: ActionOrder.Scope]
    {
        var later: [Step: ActionOrder.Scope] = [:]
        let changes = changes(by: request.operation) { request[$0] }
        for change in changes {
            later.merge(order.steps(after: Step(resource: primitive, change: change)), uniquingKeysWith: max)
            // What requires the opposite state must wait too: until the resource has started, nothing can have stopped it.
            let opposite = order.steps(after: Step(resource: primitive, change: change.inverse), onlyMandatory: true)
            for (step, scope) in opposite {
                // On other nodes, other instances of a clone stand in.
                let isLocal = [change, step.change].allSatisfy { $0 == .start || $0 == .stop }
                let isOfClone = request["CRM_meta_clone_max"] != nil || order.isCloned(step.resource)
                later[step] = max(later[step] ?? .sameNode, isLocal && isOfClone ? .sameNode : scope)
            }
        }
        // The scheduler plans for the failure of a migration that is under way, with a restart of all that depends on it.
        for dependent in request.isMigration ? order.dependents(of: primitive) : [] {
            for change in [Change.stop, .demote] { later[Step(resource: dependent, change: change)] = .anyNode }
        }
        return later
    }

    // MARK: - Conflicts

    /// Returns whether two actions work on the same thing.
    ///
    /// - Parameter isPlanned: Whether the present graph has the running action too, and so has counted its instance.
    private func conflicts(
        _ action: TransitionGraph.Action, of primitive: String, _ changes: [Change], with other: Running,
        isPlanned: Bool, _ order: ActionOrder
    ) -> Bool {
        let request = other.entry.request
        let hasSameName = [action.resource?.id, action.resource?.longID].contains(request.resource)
        // A stop need not wait for a health check: it makes the node give up the start.
        if hasSameName, action.node == other.node { return !(action.operation == "stop" && request.isCheckedStart) }
        if request.isProbe { return primitive == other.primitive && changes.contains(where: \.isRising) }
        if request.isMigration, hasSameName { return true }
        // A remote node has the name of its connection.
        if action.routerNode != nil, action.node == request.resource { return true }
        if changes.isEmpty { return false }
        if action.resource?.id == other.entry.remote { return true }
        if let bundle = order.bundles[primitive], bundle == order.bundles[other.primitive],
            [action.node, action.routerNode].contains(other.member) || action.node == other.node
        {
            return true
        }
        if let clone = order.concertedClones[primitive], clone == order.concertedClones[other.primitive] { return true }
        let isAnonymous = action["CRM_meta_clone_max"] != nil && action["CRM_meta_globally_unique"] != "true"
        if hasSameName, !isAnonymous { return true }
        // An instance may be on its way from the one node to the other.
        return primitive == other.primitive && action.operation == "start"
            && (other.changes.contains(.stop) || request.operation == "start" && !isPlanned)
    }
}

extension OperationRequest {
    fileprivate var isMigration: Bool { operation == "migrate_to" || operation == "migrate_from" }
}
