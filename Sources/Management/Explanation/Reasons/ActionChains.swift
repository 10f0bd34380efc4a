import Basics
import Scheduler

// Traces an action back to the root cause of its being required or blocked.

extension Reasoning {
    /// Returns sentences that explain why an action is scheduled. They follow the chain of actions that caused it, from
    /// the immediate cause to the root cause.
    func chain(_ action: Ledger.Action) -> [String] {
        var result: [String] = []
        var action = action
        var seen: Set<Int> = []
        while let other = action.requiredBy, seen.insert(other).inserted, result.count < 6 {
            let cause = cluster.ledger.actions[other]
            if cause.resource != action.resource {
                result.append("Required by \(describe(cause))\(link(action, other)).")
            }
            action = cause
        }
        if let reason = rootReason(action) { result.append(reason) }
        return result
    }

    /// Returns a sentence about why `action` is scheduled, where `action` is the last in a chain of causes. Returns
    /// `nil` if no reason is known.
    private func rootReason(_ action: Ledger.Action) -> String? {
        let owner = action.resource.map { $0 == index ? "Its" : "\(cluster.name($0))'s" } ?? "Its"
        switch action.reason {
        case .definitionChanged:
            return "\(owner) parameters or operations have changed since it was started."
        case .noNodeAvailable:
            return "\(action.resource.map { $0 == index ? "It" : cluster.name($0) } ?? "It") cannot run on any node."
        case .required, .unrunnable: return nil
        case let reason?: return capitalized(reason.description) + "."
        case nil:
            guard let owner = action.resource, owner != index else { return nil }
            let parts = cluster.ledger.resources[owner].kind == .primitive ? [owner] : cluster.leaves(of: owner)
            guard let resource = parts.first(where: { $0 != index && Reasoning(cluster, $0).outcome.isChange }) else {
                return nil
            }
            let other = Reasoning(cluster, resource)
            let outcome = other.outcome
            return "\(cluster.name(resource)) \(OutcomeText.verb(outcome, other, cluster))."
        }
    }

    /// Explains why an action cannot run, from the immediate cause to the root cause.
    func blockReasons(_ action: Ledger.Action?) -> [String] {
        guard var action else { return [] }
        var result: [String] = []
        var seen: Set<Int> = []
        while let other = action.blockedBy, seen.insert(other).inserted, result.count < 6 {
            let cause = cluster.ledger.actions[other]
            result.append("It depends on \(describe(cause))\(link(action, other)), which is blocked.")
            action = cause
        }
        if let root = unrunnableReason(action) { result.append(root) }
        return result
    }

    private func unrunnableReason(_ action: Ledger.Action) -> String? {
        switch action.reason {
        case .noQuorum:
            return "This partition has no quorum (no-quorum-policy=\(cluster.ledger.cluster.quorumPolicy))."
        case .quorumFreeze: return "This partition has no quorum (no-quorum-policy=freeze)."
        case .restartBackoff: return "The start is delayed, because the resource keeps failing soon after it starts."
        default: break
        }
        if let resource = action.resource {
            let entry = cluster.ledger.resources[resource]
            let name = resource == index ? "It" : cluster.name(resource)
            if !entry.state.contains(.managed) {
                return "\(name) is \(entry.state.contains(.blocked) ? "blocked" : "unmanaged")."
            }
            if action.task == "start", entry.assigned == nil {
                return "\(name) cannot run on any node\(noNodeSuffix(resource))."
            }
        }
        if let node = action.node, let state = stateText(node) { return "\(cluster.nodeName(node)) is \(state)." }
        return nil
    }

    /// Returns a short reason why a resource cannot run on any node. It starts with ": ", for appending to a sentence,
    /// and is empty if no reason is known.
    private func noNodeSuffix(_ resource: Int) -> String {
        let other = Reasoning(cluster, resource)
        if let place = other.placeReasons(other.outcome).first, place != "It cannot run on any node." {
            return ": " + String(place.prefix(1).lowercased() + place.dropFirst().dropLast())
        }
        let reasons = other.rejections(otherThan: nil).map { "\(Self.joined($0.nodes, limit: 3)): \($0.text)" }
        return reasons.isEmpty
            ? "" : ": " + reasons.prefix(3).joined(separator: "; ") + (reasons.count > 3 ? "; …" : "")
    }

    // MARK: - Wording

    /// Describes an action as a noun phrase, such as `the start of db on n1`.
    func describe(_ action: Ledger.Action) -> String {
        let place = action.node.map { " on \(cluster.nodeName($0))" } ?? ""
        guard let resource = action.resource else {
            return action.task == "stonith"
                ? "the \(action.detail == "on" ? "un" : "")fencing of \(action.node.map(cluster.nodeName) ?? "a node")"
                : action.task + place
        }
        let name = cluster.name(resource)
        let noun: String
        switch action.task {
        case "start", "running": noun = "the start of"
        case "stop", "stopped": noun = "the stop of"
        case "promote", "promoted": noun = "the promotion of"
        case "demote", "demoted": noun = "the demotion of"
        case "monitor": noun = "the probe of"
        case "migrate_to", "migrate_from": noun = "the migration of"
        case "delete", "lrm_delete": noun = "the cleanup of"
        default: noun = "the \(action.task) of"
        }
        return "\(noun) \(name)\(place)"
    }

    /// Returns a suffix that names the constraint or group that connects two actions, such as " (ordering constraint
    /// db-first)". It is empty if none is found. `other` is an index into `Ledger.actions`.
    func link(_ action: Ledger.Action, _ other: Int) -> String {
        guard let mine = action.resource, let theirs = cluster.ledger.actions[other].resource, mine != theirs else {
            return ""
        }
        let (my, their) = (cluster.names(mine), cluster.names(theirs))
        if let id = cluster.configuration.constraint("rsc_order", my, their) { return " (ordering constraint \(id))" }
        if let id = cluster.configuration.constraint("rsc_colocation", my, their) {
            return " (colocation constraint \(id))"
        }
        let shared = Set(cluster.selfAndAncestors(mine)).intersection(cluster.selfAndAncestors(theirs))
        if let whole = shared.min(), cluster.ledger.resources[whole].kind == .group {
            return " (in the same group)"
        }
        return ""
    }
}
