import Basics
import CIBReading

// Placement by utilization, which compares resource requirements with the nodes' remaining capacity.

extension Placer {
    /// Compares the free capacity of two nodes by counting the utilization attributes in which each node has more. The
    /// result is negative if `left` wins more attributes, positive if `right` does, and 0 for a tie.
    func compareCapacity(_ left: NodeIndex, _ right: NodeIndex) -> Int {
        compareAmounts(placement[left].utilization, placement[right].utilization)
    }

    private func fits(_ need: [String: Int], _ node: NodeIndex) -> Bool {
        need.allSatisfy { $0.value <= placement[node].utilization[$0.key] ?? 0 }
    }

    /// Bans a resource from the nodes that have too little free capacity. The capacity needed is the total for the
    /// resource and all resources that must run on the same node. If no node has room for that total, only the
    /// resource's own utilization is considered.
    ///
    /// - Returns: The node with the most free capacity if no node has room for the total; otherwise `nil`.
    mutating func banInsufficientCapacity(_ index: ResourceIndex) -> NodeIndex? {
        guard state.options.placementStrategy != .standard else { return nil }
        var together: [ResourceIndex] = []
        collectColocated(index, original: index, into: &together)
        if together.isEmpty { return nil }
        if !together.contains(index) { together.append(index) }
        var need: [String: Int] = [:]
        for resource in together { addNeed(of: resource, together, into: &need) }
        var mostCapable: NodeIndex?
        let available = state.nodeOrder.filter { isAllowed(index, $0) }
        let anyFits = available.contains { fits(need, $0) }
        if !anyFits {
            let present = state.nodeOrder.filter { placement[index, $0].isCandidate }
            for node in inTableOrder(present) where isAllowed(index, node) {
                if mostCapable.map({ compareCapacity(node, $0) < 0 }) ?? true { mostCapable = node }
            }
        }
        let limit = anyFits ? need : state.resources[index].utilization
        for node in available where !fits(limit, node) {
            addScore(
                index, on: node, .minusInfinity,
                because: shortages(limit, node, includesColocated: anyFits && together.count > 1))
        }
        return mostCapable
    }

    /// Returns the cause to record for banning a resource from a node that lacks the capacity in `need`. The individual
    /// shortages are listed only if an explanation was requested.
    private func shortages(_ need: [String: Int], _ node: NodeIndex, includesColocated: Bool) -> ScoreCause {
        guard shared.ledger != nil else { return .utilization([]) }
        return .utilization(
            need.sorted { $0.key < $1.key }.compactMap { name, needed in
                let left = placement[node].utilization[name] ?? 0
                return needed <= left
                    ? nil
                    : ScoreCause.Shortage(name: name, needed: needed, left: left, includesColocated: includesColocated)
            })
    }

    // MARK: - Colocated resources

    private func collectColocated(_ index: ResourceIndex, original: ResourceIndex, into list: inout [ResourceIndex]) {
        let resource = state.resources[index]
        if case .group(let traits) = resource.variant {
            let isCloned = resource.parent.map { state.resources[$0].isClone } ?? false
            if traits.isColocated || isCloned {
                list.insert(index, at: 0)
                for member in children(of: index) { collectColocated(member, original: original, into: &list) }
                return
            }
            if children(of: index).isEmpty { return }
        }
        if list.contains(index) { return }
        list.insert(index, at: 0)
        for position in colocationsAsDependent(index) {
            let colocation = placement.colocations[position]
            if colocation.primary != original, colocation.score.isInfinite,
                affectsLocation(index, colocation.primary, colocation)
            {
                collectColocated(colocation.primary, original: original, into: &list)
            }
        }
        for position in colocationsAsPrimary(index) {
            let colocation = placement.colocations[position]
            if colocation.dependent == original { continue }
            if resource.isClone, !state.resources[colocation.dependent].isClone { continue }
            if colocation.score.isInfinite, affectsLocation(colocation.dependent, index, colocation) {
                collectColocated(colocation.dependent, original: original, into: &list)
            }
        }
    }

    private func addNeed(of index: ResourceIndex, _ together: [ResourceIndex], into need: inout [String: Int]) {
        let resource = state.resources[index]
        let working = placement[index]
        guard working.flags.contains(.unassigned) else { return }
        switch resource.variant {
        case .primitive:
            for (name, amount) in resource.utilization { need[name] = (need[name] ?? 0).addingSaturating(amount) }
        case .group(let traits):
            let isCloned = resource.parent.map { state.resources[$0].isClone } ?? false
            let members = traits.isColocated || isCloned ? children(of: index) : Array(children(of: index).prefix(1))
            for member in members
            where placement[member].flags.contains(.unassigned) && !together.contains(member) {
                addNeed(of: member, together, into: &need)
            }
        case .clone:
            var isCounted = false
            for child in children(of: index) {
                if together.contains(child) {
                    isCounted = true
                } else if children(of: child).contains(where: { together.contains($0) }) {
                    addNeed(of: child, together, into: &need)
                    isCounted = true
                }
            }
            if !isCounted, let child = children(of: index).first { addNeed(of: child, together, into: &need) }
        case .bundle: addBundleNeed(of: index, together, into: &need)
        }
    }

    // MARK: - Placement order

    /// Sorts the top-level resources by priority, then by their score on their current node, and then by their scores
    /// on the best nodes.
    mutating func sortResources() {
        let empty = [NodeScore](repeating: NodeScore(isCandidate: true), count: state.nodes.count)
        let nodes = sortedNodes(state.nodeOrder, baseRow(empty), active: nil)
        var cache: [ResourceIndex: ScoreRow] = [:]
        for resource in placement.topLevel {
            var row: ScoreRow?
            addColocatedScores(resource, target: nil, &row, nil, factor: 1, .thisWith)
            cache[resource] = row
        }
        let current = Dictionary(uniqueKeysWithValues: placement.topLevel.map { ($0, currentNode(of: $0)) })
        placement.topLevel = placement.topLevel.mergeSorted { left, right in
            let (a, b) = (placement[left].priority, placement[right].priority)
            if a != b { return a > b ? -1 : 1 }
            func score(_ node: NodeIndex?, _ resource: ResourceIndex) -> Score {
                guard let node, let cell = cache[resource]?[node.int], cell.isCandidate else { return .minusInfinity }
                return cell.score
            }
            let (x, y) = (score(current[left] ?? nil, left), score(current[right] ?? nil, right))
            if x != y { return x > y ? -1 : 1 }
            for node in nodes {
                let (x, y) = (score(node, left), score(node, right))
                if x != y { return x > y ? -1 : 1 }
            }
            return 0
        }
    }

    /// Returns `row` with each score replaced by the node's resource-independent score (`Node.score`).
    private func baseRow(_ row: ScoreRow) -> ScoreRow {
        var row = row
        for node in state.nodeOrder { row[node.int].score = state.nodes[node].score }
        return row
    }
}

extension Int {
    func addingSaturating(_ other: Int) -> Int {
        let (sum, overflow) = addingReportingOverflow(other)
        return overflow ? (other < 0 ? .min : .max) : sum
    }

    func subtractingSaturating(_ other: Int) -> Int {
        let (difference, overflow) = subtractingReportingOverflow(other)
        return overflow ? (other < 0 ? .max : .min) : difference
    }
}
