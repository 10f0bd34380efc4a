import Basics

/// Records the reasons for the scheduler's decisions during a run. It exists only if an explanation was requested, so
/// normal runs pay only for a `nil` check.
struct LedgerRecorder: Sendable {
    private(set) var contributions: [Ledger.Contribution] = []
    private(set) var choices: [ResourceIndex: Ledger.Choice] = [:]
    /// For each action that became required, unrunnable or unable to migrate because of other actions, the first action
    /// that had that effect.
    private(set) var implications: [Implication: ActionIndex] = [:]
    /// The actions that were scheduled because a resource's definition changed. They are tracked here because
    /// `Action.reason` can be cleared when the planner re-evaluates an action.
    private(set) var changes: Set<ActionIndex> = []
    /// The colocation primary whose scores are currently being adjusted by the node preferences of its dependents, or
    /// `nil` at other times. `recordDependentScore` credits contributions to this resource.
    var recipient: ResourceIndex?
    /// The colocation that is currently being applied. `recordColocated` names it as the cause of each contribution.
    var colocation: Colocation?

    struct Implication: Hashable, Sendable {
        var action: ActionIndex
        var flag: UInt16
    }

    mutating func record(_ resource: ResourceIndex, _ node: NodeIndex, _ amount: Score, _ cause: ScoreCause) {
        if amount == .zero { return }
        contributions.append(
            Ledger.Contribution(
                resource: resource.int, node: node.int, amount: amount, cause: cause, isForPromotion: false))
    }

    mutating func recordPromotion(_ resource: ResourceIndex, _ node: NodeIndex, _ amount: Score, _ cause: ScoreCause) {
        if amount == .zero { return }
        contributions.append(
            Ledger.Contribution(
                resource: resource.int, node: node.int, amount: amount, cause: cause, isForPromotion: true))
    }

    /// Records that the colocation currently being applied (the `colocation` property) added `amount` to a resource's
    /// score on a node.
    mutating func recordColocated(_ resource: ResourceIndex, _ node: NodeIndex, _ amount: Score) {
        guard let colocation else { return }
        record(resource, node, amount, .colocation(ColocationCause(colocation)))
    }

    /// Records that `source`, a dependent in a colocation, added `amount` to the score on `node` of the primary that is
    /// being placed (the `recipient` property). `factor` is the weight given to the dependent's preference.
    mutating func recordDependentScore(
        _ source: ResourceIndex, _ node: NodeIndex, _ amount: Score, _ colocation: Colocation, _ factor: Float
    ) {
        guard let recipient else { return }
        record(
            recipient, node, amount, .dependent(ColocationCause(colocation), source: source.int, factor: factor))
    }

    mutating func noteChange(_ action: ActionIndex) { changes.insert(action) }

    mutating func record(_ resource: ResourceIndex, _ choice: Ledger.Choice) { choices[resource] = choice }

    mutating func record(_ flag: Action.Flags, of action: ActionIndex, because other: ActionIndex) {
        let key = Implication(action: action, flag: flag.rawValue)
        if implications[key] == nil { implications[key] = other }
    }

    // MARK: - Withdrawing contributions

    var mark: Int { contributions.count }

    /// Removes the score contributions recorded for `resources` since `mark` (an earlier value of the `mark` property),
    /// because their scores were rolled back.
    mutating func withdraw(since mark: Int, of resources: [ResourceIndex]) {
        let positions = resources.map(\.int)
        let kept = contributions[mark...].filter { !positions.contains($0.resource) }
        contributions.removeSubrange(mark...)
        contributions.append(contentsOf: kept)
    }

    /// Marks the score contributions recorded since `mark` (an earlier value of the `mark` property) as affecting only
    /// promotion.
    mutating func countForPromotion(since mark: Int) {
        for position in contributions.indices[mark...] { contributions[position].isForPromotion = true }
    }

    func implication(_ flag: Action.Flags, of action: ActionIndex) -> ActionIndex? {
        implications[Implication(action: action, flag: flag.rawValue)]
    }
}

// MARK: - Choices

extension Placer {
    /// Records which node was chosen for a resource and which criterion decided, if an explanation was requested.
    ///
    /// - Parameters:
    ///   - sorted: The candidate nodes, best first.
    ///   - forced: The reason for a choice that did not depend on scores, such as `stop-all-resources`.
    mutating func noteChoice(
        _ index: ResourceIndex, _ chosen: NodeIndex?, _ sorted: [NodeIndex], preferred: NodeIndex? = nil,
        forced: ChoiceRule? = nil
    ) {
        guard shared.ledger != nil else { return }
        var scores = [Score?](repeating: nil, count: state.nodes.count)
        for node in state.nodeOrder where placement[index, node].isCandidate {
            scores[node.int] = placement[index, node].score
        }
        let isPossible =
            forced != nil
            || chosen.map {
                placement[index, $0].score >= .zero && (placement.isAvailable($0) || state.isGuest($0))
            } ?? false
        let runnerUp = sorted.first { $0 != chosen }
        let rule: ChoiceRule
        if let forced {
            rule = forced
        } else if let chosen, isPossible {
            rule = decidingRule(index, chosen, runnerUp, preferred)
        } else {
            rule = .noNode
        }
        shared.ledger?.record(
            index,
            Ledger.Choice(
                rule: rule, chosen: isPossible ? chosen?.int : nil, runnerUp: runnerUp?.int, scores: scores,
                loads: state.nodes.indices.map { placement[$0].assignedCount }))
    }

    private func decidingRule(
        _ index: ResourceIndex, _ chosen: NodeIndex, _ runnerUp: NodeIndex?, _ preferred: NodeIndex?
    ) -> ChoiceRule {
        guard let runnerUp, isAllowed(index, runnerUp) else { return .onlyNode }
        if placement[index, chosen].score != placement[index, runnerUp].score { return .score }
        if chosen == currentNode(of: index) { return .stays }
        if chosen == preferred { return .preferred }
        if state.options.placementStrategy == .balanced, compareCapacity(chosen, runnerUp) != 0 { return .capacity }
        let (mine, other) = (placement[chosen].assignedCount, placement[runnerUp].assignedCount)
        if state.options.placementStrategy != .minimal, mine != other { return .load(chosen: mine, other: other) }
        return .name
    }
}
