internal import TransitionGraph

/// Checks that a transition is safe. For example, it must not start a resource on a banned node, without quorum, or
/// before the resource has stopped elsewhere. The checks use only what the CIB states unambiguously (see
/// ``UnambiguousFacts``).
struct SafetyChecks {
    let graph: TransitionGraph
    let facts: UnambiguousFacts
    private let synapses: [TransitionGraph.ActionID: Int]
    private let operations: [Operation: TransitionGraph.ActionID]
    /// The fencing action for each node that the transition fences.
    private let fencings: [String: TransitionGraph.ActionID]

    private struct Operation: Hashable {
        var resource: String
        var name: String
        var node: String
    }

    init(_ graph: TransitionGraph, _ facts: UnambiguousFacts) {
        self.graph = graph
        self.facts = facts
        var synapses: [TransitionGraph.ActionID: Int] = [:]
        for (position, synapse) in graph.synapses.enumerated() {
            for action in synapse.actions { synapses[action] = position }
        }
        self.synapses = synapses
        var operations: [Operation: TransitionGraph.ActionID] = [:]
        for action in graph.actions where action.kind == .resource {
            guard let resource = action.resource?.id, let node = action.node else { continue }
            operations[Operation(resource: resource, name: action.operation, node: node)] = action.id
        }
        self.operations = operations
        let fencings = graph.actions.filter {
            $0.kind == .cluster && $0.operation == "stonith" && $0["stonith_action"] != "on"
        }
        self.fencings = Dictionary(fencings.map { ($0.node ?? "", $0.id) }) { first, _ in first }
    }

    /// One message per violation.
    var violations: [String] {
        startsOfBanned + startsWithoutQuorum + startsBeforeStops + startsOutOfOrder
            + excessPromotions + actionsInMaintenance
    }

    private var starts: [(resource: String, node: String, action: TransitionGraph.ActionID)] {
        graph.actions.compactMap { action in
            guard action.kind == .resource, action.operation == "start", let node = action.node,
                let resource = action.resource?.id, facts.singles.contains(resource)
            else { return nil }
            return (resource, node, action.id)
        }
    }

    // MARK: - Placement

    private var startsOfBanned: [String] {
        starts.filter { facts.banned[$0.resource]?.contains($0.node) ?? false }
            .map { "banned: \($0.resource) is started on \($0.node), where a constraint forbids it" }
    }

    private var startsWithoutQuorum: [String] {
        guard !facts.hasQuorum, let options = facts.options, options["no-quorum-policy"] ?? "stop" == "stop",
            !facts.mentionsRequires
        else { return [] }
        return starts.map { "quorum: \($0.resource) is started on \($0.node) by a partition without quorum" }
    }

    private var excessPromotions: [String] {
        var promoted: [String: Set<String>] = [:]
        for action in graph.actions where action.kind == .resource && action.operation == "promote" {
            guard let resource = action.resource, let node = action.node else { continue }
            let name = String(resource.id.prefix { $0 != ":" })
            promoted[name, default: []].insert(node)
        }
        return promoted.compactMap { name, nodes in
            guard let limit = facts.promotionLimits[name], nodes.count > limit else { return nil }
            return "promotions: \(name) is promoted on \(nodes.count) nodes, but the limit is \(limit)"
        }
    }

    private var actionsInMaintenance: [String] {
        guard let options = facts.options, options["maintenance-mode"] == "true" else { return [] }
        return graph.actions.compactMap { action in
            guard action.kind == .resource, ["start", "stop", "promote", "demote"].contains(action.operation),
                let resource = action.resource?.id, facts.singles.contains(resource)
            else { return nil }
            return "maintenance: \(action.operationKey) on \(action.node ?? "") in maintenance mode"
        }
    }

    // MARK: - Ordering

    private var startsBeforeStops: [String] {
        starts.flatMap { start in
            let others = (facts.active[start.resource] ?? []).subtracting([start.node])
            if others.isEmpty { return [String]() }
            let before = allPrerequisites(start.action)
            return others.sorted().filter { mayRun(start.resource, on: $0, after: before) }
                .map { "twice: \(start.resource) may start on \(start.node) before it has stopped on \($0)" }
        }
    }

    /// Returns whether a resource that was active on a node may still be active there after the given actions.
    private func mayRun(_ resource: String, on node: String, after done: Set<TransitionGraph.ActionID>) -> Bool {
        if let stop = operations[Operation(resource: resource, name: "stop", node: node)], done.contains(stop) {
            return false
        }
        if let fencing = fencings[node] {
            // If `requires` is not `fencing`, the resource may start before fencing completes.
            return !done.contains(fencing) && !facts.mentionsRequires
        }
        // An offline node that the transition does not fence is assumed to be down.
        return facts.online.contains(node)
    }

    private var startsOutOfOrder: [String] {
        var startOf: [String: TransitionGraph.ActionID] = [:]
        // Guest nodes are skipped, because starting their container takes precedence over the ordering.
        for start in starts where facts.isOrdinary(start.node) { startOf[start.resource] = start.action }
        return facts.startOrders.compactMap { order in
            guard let first = startOf[order.first], let then = startOf[order.then],
                !allPrerequisites(then).contains(first)
            else { return nil }
            return "order: \(order.then) may start before \(order.first)"
        }
    }

    /// Returns all actions that must complete before the given action starts.
    private func allPrerequisites(_ action: TransitionGraph.ActionID) -> Set<TransitionGraph.ActionID> {
        var result: Set<TransitionGraph.ActionID> = []
        var pending = [action]
        while let next = pending.popLast() {
            guard let synapse = synapses[next] else { continue }
            for input in graph.synapses[synapse].inputs where result.insert(input).inserted { pending.append(input) }
        }
        return result
    }
}
