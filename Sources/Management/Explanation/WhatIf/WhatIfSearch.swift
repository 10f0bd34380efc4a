import Basics
import Scheduler
import XMLTree

/// The outcome that a simulated change must produce for `WhatIfSearch` to report it.
enum SearchGoal: Sendable, Equatable {
    /// The resources being explained end up with any different node, role or outcome than without the change.
    case differs
    /// At least one of the resources being explained runs on the given node, which is an index into `Ledger.nodes`.
    case runs(on: Int)
}

/// Finds the smallest CIB changes that would alter what happens to a resource. It applies each candidate change to a
/// copy of the CIB and runs the scheduler on that copy.
///
/// If the cluster is too large for that many runs, it first checks more cheaply whether a change would assign the
/// resource to another node, and runs the scheduler only for the changes that would.
struct WhatIfSearch {
    struct Result {
        var alterations: [WhatIfResult] = []
        var combination: FoundCombination?
        var neededPreference: NeededPreference?
        var triedCount = 0
        var isCutShort = false
    }

    /// The node, role and outcome that one scheduler run gives each resource being explained. Clone instance numbers
    /// are left out, so runs that merely swap instances compare as equal.
    struct Decision: Equatable {
        var parts: [Part]

        struct Part: Hashable, Comparable {
            var resource: String
            var node: String
            var role: Role
            /// Whether the resource should be promoted but cannot be yet.
            var awaitsPromotion: Bool
            var outcome: String

            static func < (left: Part, right: Part) -> Bool {
                (left.resource, left.node, left.outcome) < (right.resource, right.node, right.outcome)
            }
        }
    }

    private let cluster: ExplainedCluster
    private let leaves: [Int]
    private let names: Set<String>
    private let goal: SearchGoal
    private var simulator: WhatIfSimulator
    private let present: Decision
    private let candidates: [WhatIfChange]
    /// Whether the nodes that a change assigns are checked before the scheduler is run for it.
    private var screens = false
    private var presentNodes: [String: [String]]?
    /// The number of candidates that have been dealt with.
    private var position = 0
    private var found: [(change: WhatIfChange, effect: ExplainedCluster)] = []
    private var result = Result()
    /// The maximum number of changes to report.
    private static let shownLimit = 8
    /// The runs that searches for scores usually take.
    private static let runsForScores = 40

    init(_ cluster: ExplainedCluster, _ leaves: [Int], goal: SearchGoal, limit: Int, limitsWork: Bool) {
        self.cluster = cluster
        self.leaves = leaves
        self.goal = goal
        simulator = WhatIfSimulator(cluster, runs: limit, limitsWork: limitsWork)
        let names = Set(leaves.map { cluster.ledger.resources[$0].configurationID })
        self.names = names
        present = Self.decision(cluster, names)
        candidates = WhatIfCandidates(cluster, leaves).all()
    }

    consuming func run() -> Result {
        if case .runs(let node) = goal, leaves.contains(where: { cluster.ledger.resources[$0].assigned == node }) {
            return result  // The resource is already assigned to that node.
        }
        screens = !simulator.affords(runs: candidates.count + Self.runsForScores) && dependsOnNodesAlone
        // One change and a score are of more use than several changes.
        tryCandidates(untilFound: 1, leaving: simulator.workLeft / 3)
        result.neededPreference = neededPreference()
        tryCandidates(untilFound: Self.shownLimit, leaving: 0)
        for (alteration, other) in found {
            let threshold = threshold(of: alteration)
            result.alterations.append(
                WhatIfResult(
                    kind: alteration.kind, object: alteration.object, text: alteration.text,
                    result: outcomeText(other), command: alteration.command, threshold: threshold))
        }
        if found.isEmpty, position == candidates.count { result.combination = combination(candidates) }
        if simulator.hasRefused || position < candidates.count && found.count < Self.shownLimit {
            result.isCutShort = true
        }
        return result
    }

    /// - Parameter reserve: The work to leave for later.
    private mutating func tryCandidates(untilFound count: Int, leaving reserve: Int) {
        while position < candidates.count, found.count < count, simulator.workLeft > reserve {
            let candidate = candidates[position]
            guard let isPromising = screens ? assignsAsWanted([candidate]) : true else { return }
            if isPromising {
                guard let other = simulator.schedule(with: [candidate]) else { return }
                result.triedCount += 1
                if meetsGoal(other) { found.append((candidate, other)) }
            } else if goal == .differs {
                // It might still have made the resource restart or wait.
                result.isCutShort = true
            }
            position += 1
        }
    }

    // MARK: - Simulating changes

    /// Whether the question is where the resources run, rather than why they are blocked, restarted or promoted.
    private var dependsOnNodesAlone: Bool {
        goal != .differs
            || leaves.allSatisfy { leaf in
                let resources = cluster.ledger.resources
                return !cluster.selfAndAncestors(leaf).contains { resources[$0].state.contains(.promotable) }
                    && (resources[leaf].assigned == nil
                        || [.stays, .starts, .moves, .migrates].contains(Reasoning(cluster, leaf).outcome))
            }
    }

    /// Returns whether the changes would assign the resources to nodes that meet the goal, or `nil` if a limit has been
    /// reached.
    private mutating func assignsAsWanted(_ changes: [WhatIfChange]) -> Bool? {
        let changesOnlyOrder = changes.allSatisfy { cluster.configuration[$0.object]?.constraint.name == "rsc_order" }
        if changesOnlyOrder { return false }
        guard let nodes = simulator.nodes(of: names, with: changes) else { return nil }
        if case .runs(let node) = goal { return nodes.values.joined().contains(cluster.nodeName(node)) }
        if presentNodes == nil { presentNodes = simulator.nodes(of: names, with: []) }
        return presentNodes.map { $0 != nodes }
    }

    private func meetsGoal(_ other: ExplainedCluster) -> Bool {
        switch goal {
        case .differs: return Self.decision(other, names) != present
        case .runs(let node):
            let name = cluster.nodeName(node)
            return Self.decision(other, names).parts.contains { $0.node == name }
        }
    }

    static func decision(_ cluster: ExplainedCluster, _ names: Set<String>) -> Decision {
        var parts: [Decision.Part] = []
        for (index, resource) in cluster.ledger.resources.enumerated()
        where resource.kind == .primitive && names.contains(resource.configurationID) {
            let reasoning = Reasoning(cluster, index)
            let outcome = reasoning.outcome
            if outcome == .staysStopped, resource.state.isDisjoint(with: .unique), resource.parent != nil { continue }
            parts.append(part(reasoning, outcome))
        }
        return Decision(parts: parts.sorted())
    }

    /// Returns the node, role and outcome of one primitive, for comparing scheduler runs. A resource that ends up
    /// stopped counts as having no node, even if one was assigned.
    private static func part(_ reasoning: Reasoning, _ outcome: Outcome) -> Decision.Part {
        let resource = reasoning.resource
        let place: Int?
        let role: Role
        switch outcome {
        case .stops, .staysStopped: (place, role) = (nil, .stopped)
        case .unmanaged: (place, role) = (reasoning.current, .unknown)
        // The resource cannot stop. Its new node matters only if the start there is runnable.
        case .cannotStop where reasoning.blockedStart?.isRunnable == false: (place, role) = (nil, .stopped)
        case .stays, .starts, .moves, .migrates, .completesMigration, .restarts, .recovers, .reloads, .promotes,
            .demotes, .cannotStart, .cannotStop:
            (place, role) = (reasoning.next, reasoning.unpromoted == nil ? resource.nextRole : .unpromoted)
        }
        return Decision.Part(
            resource: resource.configurationID, node: place.map(reasoning.cluster.nodeName) ?? "", role: role,
            awaitsPromotion: reasoning.unpromoted != nil, outcome: outcome.rawValue)
    }

    /// Describes what happens to the resources whose decision differs in `other`.
    private func outcomeText(_ other: ExplainedCluster) -> String {
        var texts: [String] = []
        var before = Dictionary(present.parts.map { ($0, 1) }, uniquingKeysWith: +)
        for (index, resource) in other.ledger.resources.enumerated()
        where resource.kind == .primitive && names.contains(resource.configurationID) {
            let reasoning = Reasoning(other, index)
            let outcome = reasoning.outcome
            let part = Self.part(reasoning, outcome)
            if let count = before[part], count > 0 {
                before[part] = count - 1
                continue
            }
            if outcome == .staysStopped, resource.parent != nil, resource.state.isDisjoint(with: .unique) { continue }
            texts.append("\(resource.id) \(OutcomeText.verb(outcome, reasoning, other, modal: "would"))")
        }
        if texts.isEmpty { return "fewer instances would run" }
        return texts.prefix(3).joined(separator: ", ") + (texts.count > 3 ? " …" : "")
    }

    // MARK: - Score thresholds

    /// For a change that removes a constraint, finds a milder alternative: the score closest to the configured one that
    /// also meets the search goal. Returns `nil` if there is none, or if the constraint's score is infinite.
    private mutating func threshold(of alteration: WhatIfChange) -> Score? {
        guard case .removeConstraint(let id) = alteration.edits.first,
            let constraint = cluster.configuration[id]?.constraint
        else { return nil }
        let text = constraint["score"] ?? constraint.children("rule").first?["score"]
        guard let text, let value = Int32(text), abs(value) > 1, abs(value) < 1_000_000,
            constraint.children("rule").count <= 1
        else { return nil }
        // Binary search. The decision differs at score `other` and is unchanged at score `same`.
        var same = value
        var other: Int32 = 0
        while abs(same - other) > 1 {
            let middle = other + (same - other) / 2
            var attempt = alteration
            attempt.edits = [.setScore(id, Score(middle))]
            let isEnough = screens ? assignsAsWanted([attempt]) : simulator.schedule(with: [attempt]).map(meetsGoal)
            guard let isEnough else { return nil }
            if isEnough { other = middle } else { same = middle }
        }
        return other == 0 ? nil : Score(other)
    }

    /// Returns the lowest location score that moves the resource to another node. That node is the one given with
    /// `--why-not` or, without that option, the second-best node.
    ///
    /// If no score on the resource itself is enough, the resources that it must be colocated with are tried.
    private mutating func neededPreference() -> NeededPreference? {
        guard let leaf = leaves.first, let target = preferenceTarget(leaf) else { return nil }
        let name = cluster.nodeName(target)
        var subjects = [constraintSubject(leaf)]
        for primary in primaries(of: leaf) where !subjects.contains(primary) { subjects.append(primary) }
        for subject in subjects.prefix(4) {
            let id = cluster.ledger.resources[subject].configurationID
            var works = suffices(.infinity, for: id, on: name, byNodesAlone: screens)
            if works == true, screens { works = suffices(.infinity, for: id, on: name, byNodesAlone: false) }
            guard let works else { return nil }
            if works {
                return smallest(for: id, on: name).map { NeededPreference(resource: id, node: name, score: $0) }
            }
        }
        // Report an impossible node only if the user asked about it.
        if goal == .differs, cluster.ledger.choices[leaf]?.rule == .onlyNode { return nil }
        return NeededPreference(
            resource: cluster.ledger.resources[subjects[0]].configurationID, node: name, score: nil)
    }

    /// Returns the resource that a suggested location constraint should name in order to move `resource`. This is its
    /// outermost group or clone, or the resource itself if it has neither.
    private func constraintSubject(_ resource: Int) -> Int {
        cluster.selfAndAncestors(resource).last { cluster.ledger.resources[$0].kind != .bundle } ?? resource
    }

    /// Returns the resources that `resource` or one of its ancestors must be colocated with, followed by the resources
    /// that those must be colocated with, and so on.
    private func primaries(of resource: Int) -> [Int] {
        var result: [Int] = []
        var pending = cluster.selfAndAncestors(resource)
        var seen = Set(pending)
        while let next = pending.first, result.count < 8 {
            pending.removeFirst()
            for contribution in cluster.contributions(to: next) {
                guard case .colocation(let colocation) = contribution.cause, colocation.score.isInfinite,
                    seen.insert(colocation.primary).inserted
                else { continue }
                result.append(constraintSubject(colocation.primary))
                pending += cluster.selfAndAncestors(colocation.primary).filter {
                    $0 == colocation.primary || seen.insert($0).inserted
                }
            }
        }
        return result
    }

    /// Simulates a location constraint that gives resource `id` the score `score` on `node`. Returns whether any of the
    /// resources being explained then runs there, or `nil` if a limit has been reached.
    private mutating func suffices(_ score: Score, for id: String, on node: String, byNodesAlone: Bool) -> Bool? {
        let changes = [WhatIfChange(.prefer(id, node, score), "prefer", id, "", weight: 0)]
        if byNodesAlone { return simulator.nodes(of: names, with: changes)?.values.joined().contains(node) }
        return simulator.schedule(with: changes).map { Self.decision($0, names).parts.contains { $0.node == node } }
    }

    /// Returns the lowest location score for resource `id` on `node` that moves the resources being explained there, or
    /// `nil` if a limit is reached first.
    private mutating func smallest(for id: String, on node: String) -> Score? {
        var fails: Int32 = 0
        var works: Int32 = 1_000_000
        while works - fails > 1 {
            // Most configured scores are small, so the search begins with the powers of ten.
            let middle = min(max(1, fails * 10), fails + (works - fails) / 2)
            guard let suffices = suffices(Score(middle), for: id, on: node, byNodesAlone: screens) else { return nil }
            if suffices { works = middle } else { fails = middle }
        }
        return Score(works)
    }

    private func preferenceTarget(_ leaf: Int) -> Int? {
        if case .runs(let node) = goal {
            return cluster.ledger.nodes[node].state.contains(.available) ? node : nil
        }
        guard leaves.count == 1 || cluster.selfAndAncestors(leaf).count == 2,
            cluster.ledger.resources[leaf].assigned != nil,
            let choice = cluster.ledger.choices[leaf],
            !cluster.selfAndAncestors(leaf).contains(where: { cluster.ledger.resources[$0].kind == .clone })
        else { return nil }
        guard choice.rule == .onlyNode else { return choice.runnerUp }
        // The resource may be able to follow its colocation primary to another node.
        return cluster.ledger.nodeOrder.first { node in
            node != choice.chosen && cluster.ledger.nodes[node].host == nil
                && cluster.ledger.nodes[node].state.contains(.available)
        }
    }

    // MARK: - Combinations

    /// Finds several changes that meet the search goal only if they are made together, or returns `nil` if none are
    /// found. It applies all promising candidates at once, and then removes each one that turns out to be unnecessary.
    private mutating func combination(_ candidates: [WhatIfChange]) -> FoundCombination? {
        var chosen = candidates.count <= 40 ? candidates : candidates.filter { $0.isRecorded || $0.weight <= 1 }
        guard chosen.count > 1, chosen.count <= 60, let all = simulator.schedule(with: chosen), meetsGoal(all) else {
            return nil
        }
        var last = all
        for candidate in chosen.reversed() {
            let rest = chosen.filter { $0.text != candidate.text }
            guard rest.count < chosen.count, !rest.isEmpty, let other = simulator.schedule(with: rest) else { continue }
            if meetsGoal(other) {
                chosen = rest
                last = other
            }
        }
        return FoundCombination(texts: chosen.map(\.text), result: outcomeText(last))
    }
}
