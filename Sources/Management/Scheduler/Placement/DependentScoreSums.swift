import ClusterTypes

// In a long colocation chain, every resource needs the preferences of all its dependents. If the order of addition
// cannot matter, they are summed once and cached. If it can (a sum reaches infinity along the way, or a row runs out of
// nodes), the chain is traversed each time.

/// The scores that one colocation adds to its primary on each node: the summed preferences of all direct and indirect
/// dependents.
struct DependentScoreSum: Sendable {
    /// The summed score contributions for one node.
    struct Cell: Sendable {
        /// The sums of the positive and of the negative contributions.
        private(set) var raised = 0
        private(set) var lowered = 0
        /// Whether any contribution is -INFINITY.
        private(set) var isForbidden = false

        private static let infinity = Int(Score.infinity.value)

        var isZero: Bool { raised == 0 && lowered == 0 && !isForbidden }

        mutating func add(_ score: Score) {
            if score.isMinusInfinite {
                isForbidden = true
            } else if score.isInfinite {
                raised += 2 * Self.infinity  // This outweighs every score except -INFINITY.
            } else if score > .zero {
                raised += Int(score.value)
            } else {
                lowered += Int(score.value)
            }
        }

        mutating func add(_ other: Cell) {
            raised += other.raised
            lowered += other.lowered
            if other.isForbidden { isForbidden = true }
        }

        /// Returns a score with all contributions added, or `nil` if the result depends on their order.
        func added(to score: Score) -> Score? {
            if isForbidden || score.isMinusInfinite { return .minusInfinity }
            if score.isInfinite { return .infinity }
            let start = Int(score.value)
            if start + raised >= Self.infinity { return lowered == 0 ? .infinity : nil }
            if start + lowered <= -Self.infinity { return raised == 0 ? .minusInfinity : nil }
            return Score(start + raised + lowered)
        }

        /// Returns whether `score` stays non-negative no matter in which order the contributions are added.
        func keepsAllowed(_ score: Score) -> Bool { !isForbidden && Int(score.value) + lowered >= 0 }
    }

    /// The totals in node table order.
    private(set) var cells: [Cell]
    /// Whether no contribution is scaled down, because every colocation in the chain has the score INFINITY.
    private(set) var isUndiminished = true

    init(nodeCount: Int) { cells = [Cell](repeating: Cell(), count: nodeCount) }

    mutating func add(_ score: Score, on node: NodeIndex) { cells[node.int].add(score) }

    mutating func add(_ behind: DependentScoreSum, through colocation: Colocation) {
        for node in cells.indices { cells[node].add(behind.cells[node]) }
        if !behind.isUndiminished || !colocation.score.isInfinite { isUndiminished = false }
    }
}

/// A cache of each colocation's `DependentScoreSum`. It tracks what each sum was computed from, so that stale sums can
/// be dropped.
struct DependentScoreSums: Sendable {
    private enum Entry {
        /// The sum is being computed, so a request for it indicates a cycle.
        case underWay
        case mustBeWalked
        case made(DependentScoreSum)
    }

    private var entries: [Int: Entry] = [:]
    /// For each resource, the cached sums that include its scores. `readers` lists the sums that include each other
    /// sum.
    private var rowReaders: [ResourceIndex: [Int]] = [:]
    private var readers: [Int: [Int]] = [:]

    func isKnown(_ position: Int) -> Bool { entries[position] != nil }

    subscript(position: Int) -> DependentScoreSum? {
        if case .made(let sum) = entries[position] { return sum }
        return nil
    }

    mutating func begin(_ position: Int) { entries[position] = .underWay }

    /// Caches the sum for the colocation with index `position`. A `nil` sum means that the colocation chain cannot be
    /// summed in advance and must be traversed each time.
    mutating func keep(_ sum: DependentScoreSum?, for position: Int) {
        entries[position] = sum.map(Entry.made) ?? .mustBeWalked
    }

    mutating func note(_ row: ResourceIndex, isPartOf position: Int) { rowReaders[row, default: []].append(position) }

    mutating func note(_ part: Int, isPartOf position: Int) { readers[part, default: []].append(position) }

    /// Drops every cached sum that includes the scores of one of these resources, directly or indirectly.
    mutating func forget(_ changedRows: [ResourceIndex]) {
        var pending = changedRows.flatMap { rowReaders.removeValue(forKey: $0) ?? [] }
        while let position = pending.popLast() {
            if entries.removeValue(forKey: position) == nil { continue }
            pending += readers.removeValue(forKey: position) ?? []
        }
    }
}

extension Placer {
    /// Adds the cached preferences of a colocation's dependents to the node scores in `row`. Returns `false` if the
    /// cache cannot be used, so that the caller must traverse the colocation chain.
    mutating func addCachedScoreSum(_ position: Int, factor: Float, to row: inout ScoreRow) -> Bool {
        if notes.ledger != nil { return false }  // An explanation needs each contribution separately.
        scoreSums.forget(placement.takeChanges())
        guard let sum = cachedScoreSum(position) else { return false }
        if state.nodeOrder.allSatisfy({ sum.cells[$0.int].isZero || !row[$0.int].canChange }) { return true }
        guard factor == 1, sum.isUndiminished, leavesUsableNode(row, sum) else { return false }
        var result = row
        for node in state.nodeOrder where row[node.int].isPresent {
            guard let score = sum.cells[node.int].added(to: row[node.int].score) else { return false }
            result[node.int].score = score
        }
        row = result
        return true
    }

    /// Returns whether at least one node keeps a non-negative score no matter in which order `sum` is added to `row`.
    /// If none does, traversing the colocation chain could stop partway and give a different result.
    private func leavesUsableNode(_ row: ScoreRow, _ sum: DependentScoreSum) -> Bool {
        state.nodeOrder.contains {
            row[$0.int].isPresent && placement.isAvailable($0) && sum.cells[$0.int].keepsAllowed(row[$0.int].score)
        }
    }

    private mutating func cachedScoreSum(_ position: Int) -> DependentScoreSum? {
        if !scoreSums.isKnown(position) {
            scoreSums.begin(position)
            let sum = makeScoreSum(position)
            scoreSums.keep(sum, for: position)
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
            let isUsable = placement[source, node].isPresent && placement.isAvailable(node)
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
    /// Whether an addition can change the score.
    fileprivate var canChange: Bool { isPresent && !score.isMinusInfinite }
}
