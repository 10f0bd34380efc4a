import Basics
import Scheduler

/// Builds the explanation for one primitive or clone instance from the reasons that the scheduler recorded.
struct Reasoning {
    let cluster: ExplainedCluster
    /// The resource's index in `Ledger.resources`.
    let index: Int
    let resource: Ledger.Resource
    let choice: Ledger.Choice?

    init(_ cluster: ExplainedCluster, _ index: Int) {
        self.cluster = cluster
        self.index = index
        resource = cluster.ledger.resources[index]
        choice = cluster.ledger.choices[index]
    }

    func explained() -> SubjectExplanation {
        let outcome = self.outcome
        let place = placeReasons(outcome)
        let actions = actionReasons(outcome)
        // For a role change, the action reasons already include the promotion reasons.
        let promotion = outcome == .promotes || outcome == .demotes ? [] : promotionReasons()
        return SubjectExplanation(
            name: resource.id, agent: resource.agent, outcome: outcome, headline: headline(outcome),
            place: place + promotion, actions: actions, otherActions: requiredActionReasons(),
            brief: brief(outcome, place, actions),
            candidates: candidates(), follows: follows)
    }

    /// Returns a short form of the explanation by picking the most important sentences. `place` holds the reasons for
    /// the choice of node, and `actions` holds the reasons for the resource's actions.
    private func brief(_ outcome: Outcome, _ place: [String], _ actions: [String]) -> [String] {
        switch outcome {
        case .cannotStart, .cannotStop: return Array(actions.suffix(2))
        case .promotes, .demotes: return Array(actions.prefix(2))
        case .starts where choice?.rule == .score: return Array(place.prefix(2))
        case .starts: return Array(place.prefix(2))
        case .stops where next == nil: return Array(actions.prefix(1) + place.prefix(4))
        case .moves, .migrates:
            // If the new node has the higher score, the first action reason already mentions that.
            let isSaid = !actions.isEmpty && choice?.rule == .score
            return Array(
                actions.prefix(2) + place.dropFirst(isSaid ? 1 : 0).prefix(actions.count > 1 && isSaid ? 0 : 1))
        case .stays, .staysStopped, .unmanaged: return Array(place.prefix(1))
        case .stops, .completesMigration, .restarts, .recovers, .reloads: return Array(actions.prefix(2))
        }
    }

    /// If the resource's node is dictated by the previous member of its group, the ID of that member; otherwise `nil`.
    private var follows: String? {
        guard next != nil, choice?.rule == .onlyNode else { return nil }
        return decidingColocation.flatMap { $0.id == "#group-members" ? cluster.name($0.primary) : nil }
    }

    /// The mandatory colocation that bans the resource from the nodes other than its assigned one, or `nil` if there is
    /// none.
    var decidingColocation: ColocationCause? {
        guard let next else { return nil }
        for contribution in cluster.contributions(to: index) where contribution.node != next {
            guard contribution.amount.isMinusInfinite, case .colocation(let colocation) = contribution.cause,
                colocation.score.isInfinite
            else { continue }
            return colocation
        }
        return nil
    }

    // MARK: - Outcome

    var current: Int? { cluster.current(index) }

    var next: Int? { resource.assigned }

    /// Returns the resource's action with the given name, such as `start`, if the scheduler wants it executed. The
    /// action may still be blocked. If `node` is given, only that node is considered.
    func planned(_ task: String, on node: Int? = nil) -> Ledger.Action? {
        cluster.actions(of: index, task, on: node).map { cluster.ledger.actions[$0] }.first { $0.isRequired }
    }

    /// The resource's start action on its assigned node if that action is not in the transition graph, for example
    /// because it is blocked; otherwise `nil`.
    var blockedStart: Ledger.Action? {
        cluster.actions(of: index, "start", on: next).map { cluster.ledger.actions[$0] }.first { !$0.isInGraph }
    }

    /// The resource's promote action if it should be promoted but the promotion is blocked; otherwise `nil`.
    var unpromoted: Ledger.Action? {
        guard resource.nextRole == .promoted, !done("promote") else { return nil }
        return cluster.actions(of: index, "promote", on: next).map { cluster.ledger.actions[$0] }.first {
            !$0.isInGraph && !$0.isRunnable
        }
    }

    private func done(_ task: String, on node: Int? = nil) -> Bool {
        cluster.actions(of: index, task, on: node).map { cluster.ledger.actions[$0] }
            .contains { $0.isRequired && $0.isInGraph }
    }

    var outcome: Outcome {
        if !resource.state.contains(.managed) { return .unmanaged }
        guard current != nil else {
            if done("start") { return .starts }
            return next != nil && resource.nextRole > .stopped && blockedStart != nil ? .cannotStart : .staysStopped
        }
        if done("migrate_from") || done("migrate_to") { return .migrates }
        let stop = planned("stop")
        if let stop, !stop.isInGraph, planned("start")?.isInGraph != true { return .cannotStop }
        if done("start") {
            if let next, !resource.activeNodes.contains(next) { return .moves }
            return resource.state.contains(.failed) ? .recovers : .restarts
        }
        if let stop, let next, resource.activeNodes == [next], stop.node != next { return .completesMigration }
        if stop != nil { return .stops }
        if done("reload-agent") || resource.state.contains(.reload) && planned("reload-agent") != nil {
            return .reloads
        }
        if done("promote") { return done("demote") ? .recovers : .promotes }
        if done("demote") { return .demotes }
        return .stays
    }

    private func headline(_ outcome: Outcome) -> String {
        let (from, to) = (current.map(cluster.nodeName) ?? "?", next.map(cluster.nodeName) ?? "?")
        let role =
            resource.nextRole == .promoted ? " (promoted)" : resource.nextRole == .unpromoted ? " (unpromoted)" : ""
        switch outcome {
        case .stays where resource.state.contains(.startPending): return "is starting on \(places)"
        case .stays: return "is running on \(places)\(role) and will stay there"
        case .staysStopped: return "is stopped and will not be started"
        case .unmanaged where current != nil && resource.state.contains(.failed):
            return "has failed on \(places) and will not be recovered"
        case .unmanaged:
            return current == nil
                ? "is stopped and unmanaged" : "is running on \(places) and is unmanaged"
        case .starts:
            guard resource.nextRole == .promoted else { return "will start on \(to)" }
            return "will start on \(to)" + (unpromoted == nil ? " and be promoted" : ", but cannot be promoted yet")
        case .stops: return "will stop on \(places)"
        case .moves:
            return (resource.state.contains(.failed) ? "has failed and " : "") + "will move from \(places) to \(to)"
        case .migrates: return "will migrate live from \(from) to \(to)"
        case .completesMigration:
            let source = planned("stop")?.node.map(cluster.nodeName) ?? "?"
            return "is running on \(to)\(role) after its live migration and will be stopped on \(source)"
        case .restarts: return "will restart on \(to)"
        case .recovers: return "has failed and will be recovered on \(to)\(role)"
        case .reloads: return "will reload its parameters on \(to)"
        case .promotes: return "will be promoted on \(to)"
        case .demotes: return "will be demoted on \(to)"
        case .cannotStart: return "should start on \(to), but the start is blocked"
        case .cannotStop: return "should stop on \(places), but the stop is blocked"
        }
    }

    /// The names of the nodes where the resource is active.
    private var places: String {
        let names = resource.activeNodes.map(cluster.nodeName)
        return names.isEmpty ? "?" : Self.joined(names)
    }

    /// Joins names as `a, b and c`. Names beyond `limit` are replaced by a count.
    static func joined(_ names: [String], limit: Int = .max) -> String {
        if names.count > limit {
            return names.prefix(limit - 1).joined(separator: ", ") + " and \(names.count - limit + 1) others"
        }
        guard names.count > 1 else { return names.first ?? "" }
        return names.dropLast().joined(separator: ", ") + " and " + names[names.count - 1]
    }

    // MARK: - Candidates

    /// Returns the candidate nodes, best first.
    private func candidates() -> [Candidate] {
        let ledger = cluster.ledger
        func rank(_ node: Int) -> (Int, Int32) {
            if node == next || (next == nil && node == current) { return (0, 0) }
            let state = ledger.nodes[node].state
            return (state.contains(.available) ? 1 : 2, -(score(node)?.value ?? -1_000_001))
        }
        let shown = ledger.nodeOrder.filter { node in
            // Show a guest or bundle node only if the resource can run on it or already does.
            guard ledger.nodes[node].host != nil else { return true }
            return score(node).map { $0 >= .zero } ?? false || cluster.isOn(index, node)
        }
        let positions = Dictionary(uniqueKeysWithValues: ledger.nodeOrder.enumerated().map { ($1, $0) })
        let sorted = shown.sorted {
            let (a, b) = (rank($0), rank($1))
            return a != b ? a < b : (positions[$0] ?? 0) < (positions[$1] ?? 0)
        }
        return sorted.map { node in
            Candidate(
                node: cluster.nodeName(node), score: score(node), isChosen: node == next,
                isCurrent: resource.activeNodes.contains(node),
                isUsable: stateText(node) == nil,
                verdict: node == next ? chosenVerdict : rejection(of: node),
                exclusion: node == next ? nil : exclusion(of: node)?.kind,
                terms: cluster.terms(of: index, on: node))
        }
    }

    /// Returns the node's score at the time the resource was assigned.
    func score(_ node: Int) -> Score? {
        guard let choice, choice.scores.indices.contains(node) else { return nil }
        return choice.scores[node]
    }

    private var chosenVerdict: String {
        switch choice?.rule {
        case .score: "highest score"
        case .onlyNode: "the only node that can run it"
        case .stays: "equal score, already running there"
        case .preferred: "equal score, preferred node"
        case .capacity: "equal score, most free capacity"
        case .load: "equal score, fewest resources"
        case .name: "equal score, name sorts first"
        case .unmanaged: "unmanaged, so it stays there"
        case .stopAll, .noNode, nil: ""
        }
    }

    /// Returns what rules a usable node out, if it is a ban or a negative score.
    func exclusion(of node: Int) -> (kind: String, cause: String)? {
        guard stateText(node) == nil else { return nil }
        let terms = placeTerms(node)
        let ban = terms.first { $0.amount.isMinusInfinite }?.text
        guard let score = score(node) else { return choice == nil ? ban.map { ("not allowed", $0) } : nil }
        if score.isMinusInfinite { return ("not allowed", ban ?? "score -INFINITY") }
        guard score < .zero else { return nil }
        return ("negative score", terms.filter { $0.amount < .zero }.min { $0.amount < $1.amount }?.text ?? "")
    }

    /// Returns a short reason why a node was not chosen.
    func rejection(of node: Int) -> String {
        if let state = stateText(node) { return state }
        if let (kind, cause) = exclusion(of: node) { return "\(kind): \(cause)" }
        guard let score = score(node) else {
            if choice == nil { return "" }
            return cluster.ledger.cluster.isSymmetric
                ? "not a candidate" : "no location constraint allows it (symmetric-cluster=false)"
        }
        guard let next, let best = self.score(next) else {
            if resource.nextRole == .stopped || choice?.rule == .stopAll { return "the resource must be stopped" }
            return choice?.rule == .unmanaged ? "unmanaged" : ""
        }
        let name = cluster.nodeName(next)
        if score < best {
            return best.isInfinite
                ? "lower score than \(name) (INFINITY)" : "score is \(best.value - score.value) lower than on \(name)"
        }
        if choice?.rule == .stays { return "equal score, but it is already running on \(name)" }
        if choice?.rule == .capacity { return "equal score, but less free capacity" }
        let (mine, theirs) = (load(node), load(next))
        if mine > theirs {
            return
                "equal score, but already has \(mine) resource\(mine == 1 ? "" : "s"), while \(name) has \(theirs == 0 ? "none" : "\(theirs)")"
        }
        return choice?.rule == .name ? "equal score, but its name sorts later" : "equal score"
    }

    /// Returns the number of resources already assigned to a node when this resource was assigned.
    func load(_ node: Int) -> Int {
        guard let choice, choice.loads.indices.contains(node) else { return 0 }
        return choice.loads[node]
    }

    /// Describes the state that prevents a node from running resources, or returns `nil` if it is available.
    func stateText(_ node: Int) -> String? {
        guard cluster.ledger.nodes.indices.contains(node) else { return nil }
        let state = cluster.ledger.nodes[node].state
        if state.contains(.unclean) {
            return state.contains(.online) ? "unclean and must be fenced" : "unclean (offline) and must be fenced"
        }
        if !state.contains(.online) {
            if let host = cluster.ledger.nodes[node].host { return "offline (hosted by \(cluster.name(host)))" }
            return "offline"
        }
        if state.contains(.pending) { return "pending (has not joined the cluster yet)" }
        if state.contains(.failureStandby) { return "in standby after a failure (on-fail=standby)" }
        if state.contains(.standby) { return "in standby" }
        if state.contains(.shutdown) { return "shutting down" }
        if state.contains(.maintenance) { return "in maintenance mode" }
        return nil
    }

    /// Returns the score contributions that affect placement, as opposed to promotion.
    func placeTerms(_ node: Int) -> [ScoreTerm] { cluster.terms(of: index, on: node).filter { !$0.isForPromotion } }
}
