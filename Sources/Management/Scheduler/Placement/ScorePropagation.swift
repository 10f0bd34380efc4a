import Basics

// A dependent's node preferences, scaled by the colocation score, count toward its primary's scores.

extension Placer {
    /// Adds the preferences of a colocation's dependent to the primary's scores.
    ///
    /// - Parameter position: The index of the colocation.
    mutating func addDependentScores(_ position: Int, _ primary: ResourceIndex) {
        let colocation = placement.colocations[position]
        guard hasInfluence(colocation) else { return }
        var spread: ScorePropagationOptions = .active
        var work = placement[row: primary]
        if state.resources[primary].isClone {
            spread.insert(.nonNegative)
        } else if addCachedScoreSum(position, factor: colocation.factor, to: &work) {
            placement[row: primary] = work
            return
        }
        var row: ScoreRow? = work
        shared.ledger?.recipient = primary
        addColocatedScores(
            colocation.dependent, target: primary, &row, colocation, factor: colocation.factor, spread)
        shared.ledger?.recipient = nil
        if let row { placement[row: primary] = row }
    }

    /// Adds the node scores of `source` to `row`, and then recursively those of the resources colocated with `source`.
    ///
    /// - Parameters:
    ///   - target: The resource that `row` belongs to.
    ///   - row: The scores to update. If it is `nil`, it is initialized with the scores of `source`.
    ///   - colocation: The colocation through which `source` was reached.
    ///   - factor: The multiplier for the added scores.
    mutating func addColocatedScores(
        _ source: ResourceIndex, target: ResourceIndex?, _ row: inout ScoreRow?, _ colocation: Colocation?,
        factor: Float,
        _ spread: ScorePropagationOptions
    ) {
        if placement[source].flags.contains(.updatingScores) { return }
        if state.resources[source].isGroup {
            let members = children(of: source)
            guard let member = row == nil ? members.last : members.first else { return }
            placement[source].flags.insert(.updatingScores)
            addColocatedScores(member, target: target, &row, colocation, factor: factor, spread)
            placement[source].flags.remove(.updatingScores)
            return
        }
        placement[source].flags.insert(.updatingScores)
        dependentDepth += 1
        defer {
            placement[source].flags.remove(.updatingScores)
            dependentDepth -= 1
        }
        let mark = shared.ledger?.mark
        var target = target
        var work: ScoreRow
        if let existing = row, let colocation {
            work = existing
            addMatchingScores(&work, source, target, colocation, factor, onlyPositive: spread.contains(.nonNegative))
        } else {
            work = placement[row: source]
            target = source
        }
        if anyAvailable(work) {
            let positions = spread.contains(.thisWith) ? colocationsAsDependent(source) : colocationsAsPrimary(source)
            let inner = spread.union(.active)
            for position in positions {
                let next = placement.colocations[position]
                let other: ResourceIndex
                if spread.contains(.thisWith) {
                    other = next.primary
                } else {
                    guard hasInfluence(next) else { continue }
                    other = next.dependent
                }
                let factor = factor * Float(next.score.value) / 1_000_000
                if inner == .active, addCachedScoreSum(position, factor: factor, to: &work) { continue }
                var optional: ScoreRow? = work
                addColocatedScores(other, target: target, &optional, next, factor: factor, inner)
                if let result = optional { work = result }
            }
        } else if spread.contains(.active) {
            if let mark, let recipient = shared.ledger?.recipient {
                shared.ledger?.withdraw(since: mark, of: [recipient])
            }
            return
        }
        if spread.contains(.nonNegative) {
            for position in work.indices where work[position].isExcluded {
                work[position].isExcluded = false
                work[position].score = Score(1)
            }
        }
        row = work
    }

    private mutating func addMatchingScores(
        _ row: inout ScoreRow, _ source: ResourceIndex, _ target: ResourceIndex?, _ colocation: Colocation,
        _ factor: Float,
        onlyPositive: Bool
    ) {
        let sourceRow = scoresToPropagate(colocation, source)
        let byName = colocation.nodeAttribute == "#uname"
        for node in state.nodeOrder where row[node.int].isCandidate {
            // A cluster node's name is unique, so no other node can match.
            let isOwn = byName && !state.nodes[node].isRemoteKind
            let value = isOwn ? nil : colocationAttributeValue(node, colocation.nodeAttribute, target)
            var best = Score.minusInfinity
            if isOwn || (byName && value == state.nodes[node].name) {
                if sourceRow[node.int].isCandidate, placement.isAvailable(node) { best = sourceRow[node.int].score }
            } else {
                for other in state.nodeOrder
                where sourceRow[other.int].isCandidate && sourceRow[other.int].score > best
                    && placement.isAvailable(other)
                    && isSameLocation(value, colocationAttributeValue(other, colocation.nodeAttribute, source))
                {
                    best = sourceRow[other.int].score
                }
            }
            if factor < 0, best < .zero {
                let stickiness = state.resources[colocation.primary].stickiness
                if stickiness >= -best || !hasInfluence(colocation) || !isAllowedOnOne(colocation.dependent) {
                    continue
                }
            }
            if row[node.int].isExcluded { continue }
            let product = factor * Float(best.value)
            var delta = Int64(product < 0 ? product - 0.5 : product + 0.5)
            if delta == 0, best != .zero { delta = factor > 0 ? 1 : factor < 0 ? -1 : 0 }
            let sum = Score(delta) + row[node.int].score
            shared.ledger?.recordDependentScore(source, node, Score(delta), colocation, factor)
            if onlyPositive, sum < .zero, row[node.int].score > .zero {
                row[node.int].isExcluded = true
                row[node.int].score = .minusInfinity
            } else if onlyPositive, sum < .zero, row[node.int].score == .zero {
                continue
            } else {
                row[node.int].score = sum
            }
        }
    }

    /// Returns the node scores that `source` contributes to the other resource of a colocation. If `source` is a group
    /// member other than the first, the scores of the group's location constraints are included.
    private func scoresToPropagate(_ colocation: Colocation, _ source: ResourceIndex) -> ScoreRow {
        var row = placement[row: source]
        guard let group = groupWithInheritedLocations(by: source, colocation) else { return row }
        for position in constraints.locations.indices.reversed() {
            let location = constraints.locations[position]
            guard location.resource == group, !isFilteredByRole(location, source) else { continue }
            for (node, score) in location.nodes {
                if row[node.int].isCandidate {
                    row[node.int].score += score
                } else {
                    row[node.int] = NodeScore(score: score, isCandidate: true)
                }
            }
        }
        return row
    }

    /// Returns the group whose location constraints count as preferences of `source` in a colocation, or `nil` if there
    /// is none. This applies if `source` is the dependent of a configured colocation and is a group member other than
    /// the first.
    func groupWithInheritedLocations(by source: ResourceIndex, _ colocation: Colocation) -> ResourceIndex? {
        guard source == colocation.dependent, colocation.flags.contains(.explicit),
            let parent = state.resources[source].parent, state.resources[parent].isGroup,
            children(of: parent).first != source
        else { return nil }
        return parent
    }

    private func isAllowedOnOne(_ index: ResourceIndex) -> Bool {
        state.nodeOrder.filter { placement[index, $0].isCandidate && placement[index, $0].score >= .zero }.count == 1
    }
}
