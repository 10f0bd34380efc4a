import Basics
import Scheduler

// Explains why an instance of a promotable clone is or is not promoted.

extension Reasoning {
    /// The indices of the promotable clone that contains the resource and of its clone instance, or `nil` if it is not
    /// in a promotable clone. The instance is the resource itself or, in a cloned group, its group.
    private var promotable: (clone: Int, instance: Int)? {
        let selfAndAncestors = cluster.selfAndAncestors(index)
        guard
            let clone = selfAndAncestors.first(where: { cluster.ledger.resources[$0].kind == .clone }),
            cluster.ledger.resources[clone].state.contains(.promotable)
        else { return nil }
        return (clone, selfAndAncestors.first { cluster.ledger.resources[$0].parent == clone } ?? index)
    }

    func promotionReasons() -> [String] {
        guard let (clone, instance) = promotable, let chosen = resource.assigned else { return [] }
        let priority = cluster.ledger.resources[instance].promotionPriority
        // If the priority is finite, any infinite contributions were overridden or withdrawn, so omit them.
        let terms = promotionTerms(instance, clone, chosen).filter {
            ($0.amount.isInfinite || $0.amount.isMinusInfinite) == (priority.isInfinite || priority.isMinusInfinite)
        }
        let made = terms.isEmpty ? "" : " (\(terms.map(Self.signed).joined(separator: ", ")))"
        if resource.nextRole == .promoted {
            if priority.isInfinite {
                return [
                    "It is promoted\(terms.first.map { ": \($0.text)" } ?? " because it is unmanaged and was already promoted")."
                ]
            }
            return [
                "It is promoted because its promotion priority (\(priority)) is the highest"
                    + "\(tieSuffix(clone, instance, than: priority))\(made)."
            ]
        }
        if let role = configuredRole(clone) {
            return ["It is not promoted because target-role=\(role.value) is set \(role.owner)."]
        }
        if priority < .zero {
            if let against = terms.first(where: { $0.amount.isMinusInfinite }) {
                return ["It is not promoted: \(against.text)."]
            }
            return ["It is not promoted because its promotion priority is \(priority)\(made)."]
        }
        let promoted = siblings(clone).filter { cluster.ledger.resources[$0].nextRole == .promoted }
        let limit = cluster.ledger.resources[clone].promotedMaximum
        guard promoted.count >= limit else { return [notPromotedReason(made)] }
        let names = promoted.prefix(3).map { sibling in
            let entry = cluster.ledger.resources[sibling]
            let place = entry.assigned.map { " on \(cluster.nodeName($0))" } ?? ""
            return "\(entry.id)\(place) (\(entry.promotionPriority))"
        }
        let most = limit == 1 ? "one instance" : "\(limit) instances"
        return [
            "It is not promoted because \(Self.joined(names)) \(names.count == 1 ? "has" : "have") a higher priority. Its own priority is "
                + "\(priority)\(made), and only \(most) can be promoted (promoted-max)."
        ]
    }

    /// Returns sentences about the clone's other instances that are promoted now but will not stay promoted.
    func predecessors() -> [String] {
        guard let (clone, instance) = promotable else { return [] }
        return siblings(clone).filter { sibling in
            let entry = cluster.ledger.resources[sibling]
            return sibling != instance && currentRole(sibling) == .promoted && entry.nextRole != .promoted
        }.prefix(2).map { sibling in
            let leaf = cluster.leaves(of: sibling).first ?? sibling
            let reasoning = Reasoning(cluster, leaf)
            let outcome = reasoning.outcome
            let reason = reasoning.stateText(reasoning.current ?? -1).map { " (\($0))" } ?? ""
            return
                "The currently promoted instance, \(cluster.name(sibling)), \(OutcomeText.verb(outcome, reasoning, cluster))\(reason)."
        }
    }

    private func currentRole(_ instance: Int) -> Role {
        cluster.leaves(of: instance).map { cluster.ledger.resources[$0].currentRole }.max() ?? .unknown
    }

    private func siblings(_ clone: Int) -> [Int] { cluster.ledger.resources[clone].children }

    /// Returns the scores that make up an instance's promotion priority on `node`. These are the instance's own scores,
    /// plus the preferences of resources colocated with the clone's promoted role.
    private func promotionTerms(_ instance: Int, _ clone: Int, _ node: Int) -> [ScoreTerm] {
        let own = cluster.terms(of: instance, on: node).filter(\.isForPromotion)
        let others = cluster.dependentTerms(of: clone, on: node)
        return own + others
    }

    /// Returns a sentence suffix such as ", tied with db:1" if an unpromoted instance has the same promotion priority,
    /// or else an empty string.
    private func tieSuffix(_ clone: Int, _ instance: Int, than priority: Score) -> String {
        let equal = siblings(clone).filter {
            $0 != instance && cluster.ledger.resources[$0].promotionPriority == priority
                && cluster.ledger.resources[$0].assigned != nil && cluster.ledger.resources[$0].nextRole != .promoted
        }
        guard let first = equal.first else { return "" }
        let was = resource.currentRole == .promoted ? ", and it is already promoted" : ""
        return ", tied with \(cluster.name(first))\(was)"
    }

    /// Explains why an instance is not promoted although its priority is sufficient and `promoted-max` has not been
    /// reached. `made` is a suffix that lists the scores that make up the priority.
    private func notPromotedReason(_ made: String) -> String {
        if !cluster.ledger.cluster.isQuorate { return "It is not promoted because this partition has no quorum." }
        if let promote = cluster.actions(of: index, "promote").first.map({ cluster.ledger.actions[$0] }),
            let reason = promote.reason
        {
            return "It is not promoted: \(reason)."
        }
        return
            "It is not promoted because its node already has as many promoted instances as promoted-node-max allows\(made)."
    }

    /// Returns the `target-role` value that keeps the resource unpromoted and where it is set (such as "on db"), or
    /// `nil` if there is no such setting.
    private func configuredRole(_ clone: Int) -> (owner: String, value: String)? {
        for member in cluster.selfAndAncestors(index) {
            guard let (value, owner) = cluster.metaAttribute("target-role", of: member) else { continue }
            if ["unpromoted", "slave"].contains(value.lowercased()) { return (owner, value) }
        }
        return nil
    }

    static func signed(_ term: ScoreTerm) -> String {
        "\(term.amount > .zero ? "+" : "")\(term.amount) \(term.text)"
    }
}
