import Basics
import Scheduler

// Explains why a resource is started, stopped, moved or restarted in this transition.

extension Reasoning {
    func actionReasons(_ outcome: Outcome) -> [String] {
        switch outcome {
        case .stays, .unmanaged: return []
        case .staysStopped: return []
        case .starts: return startReasons()
        case .cannotStart: return startReasons().dropFirst() + blockReasons(blockedStart)
        case .moves, .migrates: return moveReasons(outcome)
        case .completesMigration:
            return ["The last step of a live migration is a stop on the source node."]
        case .stops: return stopReasons()
        case .cannotStop: return stopReasons() + blockReasons(planned("stop"))
        case .restarts, .recovers, .reloads: return restartReasons(outcome)
        case .promotes: return promotionReasons() + predecessors()
        case .demotes: return demoteReasons()
        }
    }

    // MARK: - Starting

    private func startReasons() -> [String] {
        let failures = cluster.ledger.nodeOrder.flatMap {
            cluster.history.failures(of: resource.id, on: cluster.nodeName($0))
        }
        var result = ["It is not running on any node."]
        for failure in failures.suffix(2) { result.append("Its \(failure.text) on \(failure.node).") }
        if let unpromoted { return result + blockReasons(unpromoted) }
        return result + fencingWaitReasons(planned("start")) + (resource.nextRole == .promoted ? predecessors() : [])
    }

    /// Returns sentences about each node that must be fenced before the resource can start. `action` is the start. The
    /// result is empty if there is no start or the resource does not require fencing.
    private func fencingWaitReasons(_ action: Ledger.Action?) -> [String] {
        guard resource.state.contains(.needsFencing), action != nil else { return [] }
        return cluster.fencedNodes.flatMap { node in
            let name = cluster.nodeName(node)
            return [
                "It cannot start until \(name) has been fenced.",
                "If fencing keeps failing, power off \(name) manually and only then run: crm node clearstate \(name)",
            ]
        }
    }

    // MARK: - Moving

    private func moveReasons(_ outcome: Outcome) -> [String] {
        guard let current, let next else { return [] }
        var result: [String] = []
        if let state = stateText(current) {
            result.append("\(cluster.nodeName(current)) is \(state).")
        } else if let failure = failureThere(current) {
            result.append(failure)
            if let score = score(current), score < .zero {
                result.append("It cannot stay on \(cluster.nodeName(current)): \(plainRejection(current)).")
            }
        } else if let score = score(current) {
            if score < .zero {
                result.append("It cannot stay on \(cluster.nodeName(current)): \(plainRejection(current)).")
            } else {
                result += voluntaryMoveReasons(current, score, next)
            }
        } else {
            result.append("\(cluster.nodeName(current)): \(rejection(of: current)).")
        }
        if outcome == .moves, resource.state.contains(.migratable) {
            result.append(contentsOf: whyNotLive(current))
        }
        return result + fencingWaitReasons(planned("start"))
    }

    /// Returns why the resource was not assigned to a node, without the kind of an exclusion.
    func plainRejection(_ node: Int) -> String { exclusion(of: node)?.cause ?? rejection(of: node) }

    /// Returns sentences that explain why the resource moves to the node `next` although it is allowed on the node
    /// `current`. `score` is its score on `current`.
    private func voluntaryMoveReasons(_ current: Int, _ score: Score, _ next: Int) -> [String] {
        let (here, there) = (cluster.nodeName(current), cluster.nodeName(next))
        let hold = "its resource-stickiness is \(resource.stickiness)"
        guard let best = self.score(next), best != score else {
            return ["Nothing keeps it on \(here) (\(rejection(of: current))); \(hold)."]
        }
        // If the current node is the runner-up, the placement reasons already list the decisive contributions.
        let difference = choice?.runnerUp == current ? [] : decisiveTerms(next, over: current).prefix(1)
        return ["\(there) has a higher score (\(best)) than \(here) (\(score)); \(hold)."] + difference
    }

    private func failureThere(_ node: Int) -> String? {
        guard resource.state.contains(.failed) else { return nil }
        let failures = cluster.history.failures(of: resource.id, on: cluster.nodeName(node))
        return failures.last.map { "Its \($0.text) on \($0.node)." } ?? interruptedMigration
            ?? "\(stateText(node).map { "\(cluster.nodeName(node)) is \($0)" } ?? "It failed on \(cluster.nodeName(node))")."
    }

    /// Describes an incomplete live migration in the resource's history, if there is one.
    private var interruptedMigration: String? {
        guard let target = cluster.migrationTarget(resource.id) else { return nil }
        return "Its migration to \(target) did not complete."
    }

    /// Explains why a migratable resource is stopped and started instead of migrated live.
    private func whyNotLive(_ current: Int) -> [String] {
        let nodes = cluster.ledger.nodes
        if nodes[current].state.contains(.unclean) {
            return ["It cannot migrate live because \(cluster.nodeName(current)) is unclean."]
        }
        if resource.state.contains(.failed) { return ["It cannot migrate live because it has failed."] }
        for task in ["start", "stop"] {
            if let action = planned(task), let other = action.unmigratableBy {
                if cluster.ledger.actions[other].resource == index {
                    return interruptedMigration.map {
                        ["It cannot migrate live because \($0.prefix(1).lowercased() + $0.dropFirst())"]
                    }
                        ?? []
                }
                return [
                    "It cannot migrate live because of \(describe(cluster.ledger.actions[other]))\(link(action, other))."
                ]
            }
        }
        return []
    }

    // MARK: - Stopping

    private func stopReasons() -> [String] {
        guard let stop = planned("stop") else { return [] }
        if next == nil {
            var reasons: [String] = []
            if let current, resource.state.contains(.failed), let failure = failureThere(current) {
                reasons.append(failure)
            }
            if resource.activeNodes.count > 1 { reasons.append("It is active on \(resource.activeNodes.count) nodes.") }
            return reasons
        }
        if let start = planned("start"), !start.isRunnable {
            let reasons = blockReasons(start)
            guard let root = reasons.last else { return ["It cannot start again."] }
            return ["It cannot start again: \(root.prefix(1).lowercased() + root.dropFirst())"] + reasons.dropLast()
        }
        return chain(stop)
    }

    private func demoteReasons() -> [String] {
        (planned("demote").map(chain) ?? []) + promotionReasons()
    }

    // MARK: - Restarting

    private func restartReasons(_ outcome: Outcome) -> [String] {
        var result: [String] = []
        if resource.activeNodes.count > 1 {
            result.append(
                "It is active on \(resource.activeNodes.count) nodes, so it will be stopped on all of them and then started on one."
            )
        }
        if outcome == .recovers || resource.state.contains(.failed), let node = current,
            let failure = failureThere(node)
        {
            result.append(failure)
        }
        guard result.isEmpty else { return result }
        if let agent = cluster.actions(of: index, "delete").map({ cluster.ledger.actions[$0] }).first(where: {
            $0.reason == .housekeeping(.agentChanged)
        }) {
            let place = agent.node.map { " on \(cluster.nodeName($0))" } ?? ""
            return ["Its resource agent has changed since it was started\(place)."]
        }
        if let contained = containedFailureReason { return [contained] }
        for task in ["start", "stop", "reload-agent", "demote", "promote"] {
            guard let action = planned(task), action.requiredBy != nil || action.reason != nil else { continue }
            let reasons = chain(action)
            if !reasons.isEmpty { return reasons }
        }
        if resource.state.contains(.startPending) {
            return ["Its last start has not completed, so its state is unknown."]
        }
        if resource.migrationSource != nil || resource.migrationTarget != nil
            || cluster.hasMigrationHistory(resource.id)
        {
            let what = interruptedMigration ?? "A migration was interrupted."
            return [what + " Its state is uncertain, so it will be stopped and started again."]
        }
        return ["The scheduler recorded no specific reason for this action."]
    }

    /// If this resource is a container and a resource inside it has failed, a sentence that gives that failure as the
    /// reason for restarting the container. Otherwise `nil`.
    private var containedFailureReason: String? {
        for content in resource.launched where cluster.ledger.resources[content].state.contains(.failed) {
            let name = cluster.name(content)
            let failures = cluster.ledger.nodeOrder.flatMap {
                cluster.history.failures(of: name, on: cluster.nodeName($0))
            }
            let what = failures.last.map { "\(name)'s \($0.text) on \($0.node)" } ?? "\(name) failed"
            return "\(what), so its container will be restarted."
        }
        return nil
    }
}

/// Builds short verb phrases for what happens to a resource, such as "will move to n2" or "would stay stopped".
enum OutcomeText {
    static func verb(_ outcome: Outcome, _ reasoning: Reasoning, _ cluster: ExplainedCluster, modal: String = "will")
        -> String
    {
        let to = reasoning.next.map { " to \(cluster.nodeName($0))" } ?? ""
        let at = (reasoning.next ?? reasoning.current).map { " on \(cluster.nodeName($0))" } ?? ""
        let from = reasoning.current.map { " on \(cluster.nodeName($0))" } ?? ""
        switch outcome {
        case .stays: return "\(modal) stay" + at
        case .staysStopped: return "\(modal) stay stopped"
        case .unmanaged: return "\(modal) be unmanaged"
        case .starts:
            return "\(modal) start" + at
                + (reasoning.unpromoted == nil && reasoning.resource.nextRole == .promoted ? " and be promoted" : "")
        case .stops: return "\(modal) stop" + from
        case .moves: return "\(modal) move" + to
        case .migrates: return "\(modal) migrate" + to
        case .completesMigration: return "\(modal) finish migrating" + to
        case .restarts: return "\(modal) restart" + at
        case .recovers: return "\(modal) be recovered" + at
        case .reloads: return "\(modal) be reloaded" + at
        case .promotes: return "\(modal) be promoted" + at
        case .demotes: return "\(modal) be demoted" + at
        case .cannotStart: return "\(modal) be unable to start" + at
        case .cannotStop: return "\(modal) be unable to stop" + from
        }
    }
}
