import Basics
import Scheduler
import XMLTree

// Explains why a node was chosen for a resource, or why none was.

extension Reasoning {
    func placeReasons(_ outcome: Outcome) -> [String] {
        guard let choice else { return next == nil && resource.kind == .primitive ? noNodeReasons() : [] }
        switch choice.rule {
        case .unmanaged: return [unmanagedReason]
        case .stopAll: return ["stop-all-resources is enabled."]
        case .noNode: return noNodeReasons()
        case .onlyNode, .score, .stays, .preferred, .capacity, .load, .name:
            guard let chosen = choice.chosen else { return noNodeReasons() }
            return chosenReasons(choice, chosen) + unmatchedRuleReasons
        }
    }

    private var unmanagedReason: String {
        let state = resource.state
        if state.contains(.blocked) {
            let failures = resource.activeNodes.flatMap {
                cluster.history.failures(of: resource.id, on: cluster.nodeName($0))
            }
            let what =
                failures.last.map { "its \($0.text) on \($0.node)" }
                ?? "it has failed or is active on more than one node"
            let end =
                failures.last?.operation == "monitor" ? "a monitor succeeds or it is cleaned up" : "it is cleaned up"
            return "It is blocked because \(what). The cluster will not act on it until \(end)."
        }
        if cluster.ledger.cluster.isInMaintenance {
            return "maintenance-mode is enabled, so the cluster is not managing it."
        }
        if let node = resource.activeNodes.first(where: { cluster.ledger.nodes[$0].state.contains(.maintenance) }) {
            return "\(cluster.nodeName(node)) is in maintenance mode, so the cluster is not managing resources there."
        }
        if cluster.ledger.cluster.isFencingEnabled, !cluster.ledger.cluster.hasFencing {
            return "No fence device is configured, so the cluster does not start or stop any resources."
        }
        for member in cluster.selfAndAncestors(index) {
            for name in ["maintenance", "is-managed"] {
                guard let (value, owner) = cluster.metaAttribute(name, of: member) else { continue }
                let isOn = Bool(flagText: value) ?? false
                if isOn == (name == "maintenance") {
                    return "\(name)=\(value) is set \(owner), so the cluster is not managing it."
                }
            }
        }
        return "It is unmanaged, so the cluster does not start, stop or move it."
    }

    // MARK: - A node was chosen

    private func chosenReasons(_ choice: Ledger.Choice, _ chosen: Int) -> [String] {
        let name = cluster.nodeName(chosen)
        let others = choice.runnerUp.map { "\(cluster.nodeName($0))" } ?? "the other nodes"
        let tie = "\(name) and \(others) have the same score (\(score(chosen).map { "\($0)" } ?? "0"))"
        switch choice.rule {
        case .onlyNode:
            if cluster.ledger.nodes.count == 1 { return ["\(name) is the only node in the cluster."] }
            return ["\(name) is the only node that can run it\(exclusions(chosen))."] + furtherExclusions(chosen)
        case .score:
            return [scoreReason(choice, chosen)] + (choice.runnerUp.map { decisiveTerms(chosen, over: $0) } ?? [])
        case .stays: return ["\(tie), so it stays on its current node."]
        case .preferred:
            return [
                resource.migrationTarget == chosen
                    ? "\(tie), but its migration to \(name) has already begun."
                    : "\(tie), but \(name) has the most capacity for it."
            ]
        case .capacity: return ["\(tie), but \(name) has more free capacity."]
        case .load(let mine, let theirs):
            return [
                "\(tie), but \(name) has fewer resources assigned so far "
                    + "(\(mine) compared with \(theirs))."
            ]
        case .name: return ["\(tie), so the node whose name sorts first is chosen."]
        case .unmanaged, .stopAll, .noNode: return []
        }
    }

    /// Returns why the nodes other than `chosen` cannot run the resource, as a sentence suffix such as " (n2: in
    /// standby)". It is empty if there are too many nodes or reasons to fit.
    private func exclusions(_ chosen: Int) -> String {
        let groups = rejections(otherThan: chosen)
        guard let first = groups.first, groups.count <= 2 else { return "" }
        if groups.count == 1, first.nodes.count > 2 { return " (all other nodes: \(first.text))" }
        guard groups.allSatisfy({ $0.nodes.count <= 2 }) else { return "" }
        return " (" + groups.map { "\(Self.joined($0.nodes)): \($0.text)" }.joined(separator: "; ") + ")"
    }

    /// Returns why the nodes other than `chosen` cannot run the resource, with one sentence per reason. It is the long
    /// form of `exclusions`, and is empty if that short form can be used.
    private func furtherExclusions(_ chosen: Int) -> [String] {
        exclusions(chosen).isEmpty ? rejections(otherThan: chosen).prefix(4).map(Self.sentence) : []
    }

    private static func sentence(_ group: Rejection) -> String {
        "Cannot run on \(joined(group.nodes, limit: 4)): \(group.text)."
    }

    /// A reason for rejecting nodes, and the nodes that it applies to.
    struct Rejection {
        var text: String
        var nodes: [String]
    }

    /// Returns why each node other than `chosen` was rejected, grouped by reason. Guest and bundle nodes are included
    /// only if the resource is or will be on them.
    func rejections(otherThan chosen: Int?) -> [Rejection] {
        var result: [Rejection] = []
        for node in cluster.ledger.nodeOrder where node != chosen {
            guard cluster.ledger.nodes[node].host == nil || cluster.isOn(index, node) else { continue }
            let text = plainRejection(node)
            // A resource that belongs in a container has no other candidate nodes.
            if text.isEmpty || (score(node) == nil && chosen.map { cluster.ledger.nodes[$0].host != nil } ?? false) {
                continue
            }
            if let same = result.firstIndex(where: { $0.text == text }) {
                result[same].nodes.append(cluster.nodeName(node))
            } else {
                result.append(Rejection(text: text, nodes: [cluster.nodeName(node)]))
            }
        }
        return result
    }

    /// Describes the resource's location constraints whose rules currently match no node.
    private var unmatchedRuleReasons: [String] {
        let names = cluster.names(index)
        let counting = Set(
            cluster.selfAndAncestors(index).flatMap { cluster.contributions(to: $0) }.compactMap {
                cluster.constraint(of: $0.cause)
            })
        return cluster.configuration.constraints(naming: names).compactMap { constraint in
            guard constraint.name == "rsc_location", let id = constraint.id, !counting.contains(id),
                constraint.child("rule") != nil, constraint["rsc-pattern"] == nil,
                constraint["rsc"].map(names.contains) ?? false
            else { return nil }
            return "Location constraint \(id) has no effect because its rule does not currently match any node."
        }
    }

    private func scoreReason(_ choice: Ledger.Choice, _ chosen: Int) -> String {
        guard let best = score(chosen) else { return "\(cluster.nodeName(chosen)) has the highest score." }
        guard let runnerUp = choice.runnerUp, let second = score(runnerUp) else {
            return "\(cluster.nodeName(chosen)) has the highest score (\(best))."
        }
        return "\(cluster.nodeName(chosen)) has the highest score (\(best)), followed by \(cluster.nodeName(runnerUp)) "
            + "(\(second))."
    }

    /// Describes the score contributions that separate the chosen node from the runner-up, largest first.
    func decisiveTerms(_ chosen: Int, over runnerUp: Int) -> [String] {
        let mine = placeTerms(chosen)
        let theirs = placeTerms(runnerUp)
        func isShared(_ term: ScoreTerm, _ others: [ScoreTerm]) -> Bool {
            others.contains { $0.amount == term.amount && $0.text == term.text }
        }
        let made = mine.filter { $0.amount > .zero && !isShared($0, theirs) }.map { ($0, chosen) }
        let lost = theirs.filter { $0.amount < .zero && !isShared($0, mine) }.map { ($0, runnerUp) }
        let sorted = (made + lost).enumerated().sorted {
            let (a, b) = (abs($0.element.0.amount.value), abs($1.element.0.amount.value))
            return a != b ? a > b : $0.offset < $1.offset
        }
        return sorted.prefix(3).map { item in
            let (term, node) = item.element
            return "Score \(term.amount > .zero ? "+" : "")\(term.amount) on \(cluster.nodeName(node)): \(term.text)."
        }
    }

    // MARK: - No node was chosen

    private func noNodeReasons() -> [String] {
        let groups = rejections(otherThan: nil)
        let here = current.flatMap { node in stateText(node).map { "\(cluster.nodeName(node)) is \($0)" } }
        let rest = groups.filter { group in
            current.map { here != nil && group.nodes == [cluster.nodeName($0)] } != true
        }
        let common = rest.count == 1 ? rest.first?.text : commonBan()
        let hasOthers = cluster.ledger.nodeOrder.contains { $0 != current && cluster.ledger.nodes[$0].host == nil }
        var result: [String] = []
        switch (here, common) {
        case (let here?, let common?) where hasOthers:
            result.append("\(here), and no other node can run it: \(common).")
        case (let here?, _) where !hasOthers || rest.isEmpty: result.append("\(here), and there is no other node.")
        case (let here?, _): result.append("\(here), and no other node can run it.")
        case (nil, let common?): result.append("It cannot run on any node: \(common).")
        case (nil, nil): result.append("It cannot run on any node.")
        }
        if common == nil { result += rest.prefix(5).map(Self.sentence) }
        return result + noInfluenceReasons
    }

    /// Sentences about each resource that this one must be colocated with, but that will not move to accommodate it
    /// because the colocation has `influence=false`.
    private var noInfluenceReasons: [String] {
        var seen: Set<String> = []
        return cluster.contributions(to: index).compactMap { contribution in
            guard case .colocation(let colocation) = contribution.cause, colocation.score.isInfinite,
                !colocation.hasInfluence, !colocation.id.hasPrefix("#"), seen.insert(colocation.id).inserted
            else { return nil }
            return
                "\(cluster.name(colocation.primary)) will not move to accommodate it, because colocation constraint \(colocation.id) has no "
                + "influence (influence=false on the constraint, or critical=false on this resource)."
        }
    }

    /// Returns the description of a -INFINITY score that applies to the resource on every node, or `nil` if there is
    /// none. The resource's current node is ignored if it is unavailable.
    private func commonBan() -> String? {
        let others = cluster.ledger.nodeOrder.filter { node in
            cluster.ledger.nodes[node].host == nil && !(node == current && stateText(node) != nil)
        }
        let usable = others.filter { cluster.ledger.nodes[$0].state.contains(.available) && score($0) != nil }
        guard let first = usable.first, usable.count == others.count else { return nil }
        let bans = placeTerms(first).filter { $0.amount.isMinusInfinite }
        let common = bans.first { ban in
            usable.allSatisfy { node in placeTerms(node).contains { $0.amount.isMinusInfinite && $0.text == ban.text } }
        }
        return common?.text
    }
}
