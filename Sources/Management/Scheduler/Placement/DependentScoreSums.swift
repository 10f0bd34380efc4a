import Basics

// In a long colocation chain, every resource needs the preferences of all its dependents. If the order of addition
// cannot matter, they are summed once and cached. If it can (a sum reaches infinity along the way, or a row runs out of
// nodes), the chain is traversed each time.

/// The amounts that one colocation adds to its primary's score on each node. They are the summed node preferences of
/// the colocation's dependent, of that resource's own dependents, and so on.
struct DependentScoreSum: Sendable {
    /// The summed score contributions for one node.
    struct Cell: Sendable {
        /// The sum of the positive contributions. `negativeSum` is the sum of the negative ones.
        private(set) var positiveSum = 0
        private(set) var negativeSum = 0
        /// Whether any contribution is -INFINITY.
        private(set) var isForbidden = false

        private static let infinity = Int(Score.infinity.value)

        var isZero: Bool { positiveSum == 0 && negativeSum == 0 && !isForbidden }

        mutating func add(_ score: Score) {
            if score.isMinusInfinite {
                isForbidden = true
            } else if score.isInfinite {
                positiveSum += 2 * Self.infinity  // This outweighs every score except -INFINITY.
            } else if score > .zero {
                positiveSum += Int(score.value)
            } else {
                negativeSum += Int(score.value)
            }
        }

        mutating func add(_ other: Cell) {
            positiveSum += other.positiveSum
            negativeSum += other.negativeSum
            if other.isForbidden { isForbidden = true }
        }

        /// Returns `score` plus all contributions. Returns `nil` if the result would depend on the order of addition,
        /// which happens if an intermediate sum can reach ±INFINITY.
        func added(to score: Score) -> Score? {
            if isForbidden || score.isMinusInfinite { return .minusInfinity }
            if score.isInfinite { return .infinity }
            let start = Int(score.value)
            if start + positiveSum >= Self.infinity { return negativeSum == 0 ? .infinity : nil }
            if start + negativeSum <= -Self.infinity { return positiveSum == 0 ? .minusInfinity : nil }
            return Score(start + positiveSum + negativeSum)
        }

        /// Returns whether `score` stays non-negative no matter in which order the contributions are added.
        func keepsAllowed(_ score: Score) -> Bool { !isForbidden && Int(score.value) + negativeSum >= 0 }
    }

    /// The summed contributions for each node, by node index.
    private(set) var cells: [Cell]
    /// Whether all contributions count in full. A colocation with a finite score scales down its dependent's
    /// preferences, so this requires every colocation in the chain to have the score INFINITY.
    private(set) var isUnscaled = true

    init(nodeCount: Int) { cells = [Cell](repeating: Cell(), count: nodeCount) }

    mutating func add(_ score: Score, on node: NodeIndex) { cells[node.int].add(score) }

    mutating func add(_ behind: DependentScoreSum, through colocation: Colocation) {
        for node in cells.indices { cells[node].add(behind.cells[node]) }
        if !behind.isUnscaled || !colocation.score.isInfinite { isUnscaled = false }
    }
}

/// A cache of each colocation's `DependentScoreSum`. It tracks which resources' scores went into each sum, so that a
/// sum can be discarded when those scores change.
struct DependentScoreSums: Sendable {
    private enum Entry {
        /// The sum is being computed. If it is requested in the meantime, the colocations form a cycle.
        case inProgress
        case mustBeWalked
        case made(DependentScoreSum)
    }

    private var entries: [Int: Entry] = [:]
    /// For each resource, the cached sums that were computed from its scores. Likewise, `readers` lists for each sum
    /// the other sums that were computed from it. A sum is identified by the index of its colocation.
    private var rowReaders: [ResourceIndex: [Int]] = [:]
    private var readers: [Int: [Int]] = [:]

    func isKnown(_ position: Int) -> Bool { entries[position] != nil }

    subscript(position: Int) -> DependentScoreSum? {
        if case .made(let sum) = entries[position] { return sum }
        return nil
    }

    mutating func begin(_ position: Int) { entries[position] = .inProgress }

    /// Caches the sum for the colocation with index `position`. A `nil` sum means that the colocation chain cannot be
    /// summed in advance and must be traversed each time.
    mutating func store(_ sum: DependentScoreSum?, for position: Int) {
        entries[position] = sum.map(Entry.made) ?? .mustBeWalked
    }

    mutating func note(_ row: ResourceIndex, isPartOf position: Int) { rowReaders[row, default: []].append(position) }

    mutating func note(_ part: Int, isPartOf position: Int) { readers[part, default: []].append(position) }

    /// Discards every cached sum that was computed, directly or indirectly, from the scores of a resource in
    /// `changedRows`.
    mutating func invalidate(_ changedRows: [ResourceIndex]) {
        var pending = changedRows.flatMap { rowReaders.removeValue(forKey: $0) ?? [] }
        while let position = pending.popLast() {
            if entries.removeValue(forKey: position) == nil { continue }
            pending += readers.removeValue(forKey: position) ?? []
        }
    }
}

extension Placer {
    /// How far an explanation follows a chain of dependents. The preferences of those beyond count as the next one's.
    private static let explainedDepth = 12

    /// Adds the node preferences of a colocation's direct and indirect dependents to the scores in `row`, using a
    /// cached sum. `position` is the colocation's index. Returns `false` if no cached sum can be used; the caller must
    /// then visit the dependents one by one.
    mutating func addCachedScoreSum(_ position: Int, factor: Float, to row: inout ScoreRow) -> Bool {
        // An explanation needs each contribution separately.
        if shared.ledger != nil, dependentDepth < Self.explainedDepth { return false }
        scoreSums.invalidate(placement.takeChanges())
        guard let sum = cachedScoreSum(position) else { return false }
        if state.nodeOrder.allSatisfy({ sum.cells[$0.int].isZero || !row[$0.int].canChange }) { return true }
        guard factor == 1, sum.isUnscaled, leavesUsableNode(row, sum) else { return false }
        var result = row
        for node in state.nodeOrder where row[node.int].isCandidate {
            guard let score = sum.cells[node.int].added(to: row[node.int].score) else { return false }
            result[node.int].score = score
        }
        for node in state.nodeOrder where shared.ledger != nil && result[node.int].score != row[node.int].score {
            let score = result[node.int].score
            let colocation = placement.colocations[position]
            let amount = score.isInfinite || score.isMinusInfinite ? score : score + -row[node.int].score
            shared.ledger?.recordDependentScore(colocation.dependent, node, amount, colocation, factor)
        }
        row = result
        return true
    }

    /// Returns whether at least one available node keeps a non-negative score, whatever the order in which the
    /// contributions in `sum` are added to `row`. Otherwise the cached sum must not be used, because adding the
    /// contributions one by one skips any that leave no usable node.
    private func leavesUsableNode(_ row: ScoreRow, _ sum: DependentScoreSum) -> Bool {
        state.nodeOrder.contains {
            row[$0.int].isCandidate && placement.isAvailable($0) && sum.cells[$0.int].keepsAllowed(row[$0.int].score)
        }
    }

    private mutating func cachedScoreSum(_ position: Int) -> DependentScoreSum? {
        if !scoreSums.isKnown(position) {
            scoreSums.begin(position)
            let sum = makeScoreSum(position)
            scoreSums.store(sum, for: position)
        }
        return scoreSums[position]
    }

    private mutating func makeScoreSum(_ position: Int) -> DependentScoreSum? {
        let colocation = placement.colocations[position]
        // In other cases, a node's score depends on other nodes and on the target resource.
        guard colocation.nodeAttribute == "#uname", !state.hasRemoteNodes else { return nil }
        var sum = DependentScoreSum(nodeCount: state.nodes.count)
        var source = colocation.dependent
        if state.resources[source].isGroup {
            guard let first = children(of: source).first else { return sum }
            source = first
        } else if groupWithInheritedLocations(by: source, colocation) != nil {
            return nil
        }
        placement.watch(source)
        scoreSums.note(source, isPartOf: position)
        for node in state.nodeOrder {
            let isUsable = placement[source, node].isCandidate && placement.isAvailable(node)
            sum.add(isUsable ? placement[source, node].score : .minusInfinity, on: node)
        }
        for inner in colocationsAsPrimary(source) where hasInfluence(placement.colocations[inner]) {
            guard let behind = cachedScoreSum(inner) else { return nil }
            scoreSums.note(inner, isPartOf: position)
            sum.add(behind, through: placement.colocations[inner])
        }
        return sum
    }
}

extension NodeScore {
    /// Whether adding to this score can change it, which requires that the node is a candidate and is not at -INFINITY.
    fileprivate var canChange: Bool { isCandidate && !score.isMinusInfinite }
}
