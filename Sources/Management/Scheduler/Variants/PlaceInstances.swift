import Basics
import CIBReading

// Assigns clone instances and bundle replicas to nodes, starting with those that can stay where they are.

extension Placer {
    mutating func assignClone(_ index: ResourceIndex, prefer: NodeIndex?, stopIfFailed: Bool) -> NodeIndex? {
        guard placement[index].flags.contains(.unassigned), !placement[index].flags.contains(.assigning)
        else {
            return nil
        }
        placement[index].flags.insert(.assigning)
        let isPromotable = state.resources[index].flags.contains(.promotable)
        if isPromotable { addPromotionScores(index) }
        for position in colocationsAsDependent(index) {
            _ = assign(placement.colocations[position].primary, prefer: prefer, stopIfFailed: stopIfFailed)
        }
        for position in colocationsAsPrimary(index) { addDependentScores(position, index) }
        showScores(index, "pcmk__clone_assign")
        placement.sort(index, as: sortInstances(children(of: index)))
        let traits = state.cloneTraits(index)
        assignInstances(
            index, children(of: index), total: traits.maximum, perNode: traits.maximumPerNode)
        if isPromotable { setInstanceRoles(index) }
        placement[index].flags.subtract([.unassigned, .assigning])
        return nil
    }

    private mutating func sortInstances(_ instances: [ResourceIndex]) -> [ResourceIndex] {
        instances.mergeSorted { compareInstances($0, $1) }
    }

    mutating func assignInstances(_ collective: ResourceIndex, _ instances: [ResourceIndex], total: Int, perNode: Int) {
        var available = 0
        for node in state.nodeOrder where placement[collective, node].isCandidate {
            placement[collective, node].count = 0
            if placement.isAvailable(node) { available += 1 }
        }
        let optimal = max(1, available > 0 ? total / available : 0)
        let spread = spread(of: collective, instances, total: total, perNode: perNode)
        var assigned = 0
        for instance in instances {
            if assigned >= total { break }
            guard placement[instance].flags.contains(.unassigned),
                let current = preferredNode(instance, optimalPerNode: optimal)
            else { continue }
            if let spread, Int(placement[collective, current].count) >= spread.share(of: current) { continue }
            if assignToCurrentNode(instance, on: current, perNode: perNode, available: total - assigned, spread) {
                assigned += 1
            }
        }
        for instance in instances where placement[instance].flags.contains(.unassigned) {
            if assigned >= total {
                addScore(instance, on: nil, .minusInfinity, because: .collectiveLimit)
            } else if assignInstance(instance, prefer: nil, perNode: perNode, spread) != nil {
                assigned += 1
            }
        }
    }

    /// Returns an instance's parent clone or bundle. The parent's `NodeScore.count` values track how many instances
    /// have been assigned to each node.
    private func countingParent(_ instance: ResourceIndex) -> ResourceIndex {
        state.resources[instance].parent ?? instance
    }

    /// Returns an instance's current node if the instance may stay there, or else `nil`. It may not stay if it has
    /// failed, if the node is unavailable, or if the node already has its even share of instances (`optimalPerNode`).
    private func preferredNode(_ instance: ResourceIndex, optimalPerNode: Int) -> NodeIndex? {
        let resource = state.resources[instance]
        let working = placement[instance]
        guard !resource.activeNodes.isEmpty, !working.flags.contains(.failed),
            let node = currentNode(of: instance),
            placement.isAvailable(node), state.nodes[node].score >= .zero
        else { return nil }
        let cell = placement[countingParent(instance), node]
        return cell.isCandidate && Int(cell.count) >= optimalPerNode ? nil : node
    }

    private mutating func assignInstance(_ instance: ResourceIndex, prefer: NodeIndex?, perNode: Int, _ spread: Spread?)
        -> NodeIndex?
    {
        if placement[instance].flags.contains(.assigning) { return nil }
        for node in state.nodeOrder
        where placement[instance, node].isCandidate && !canRun(instance, on: node, perNode: perNode) {
            noteInstanceBan(instance, node, perNode: perNode)
            placement[instance, node].score = .minusInfinity
            for child in children(of: instance) where placement[child, node].isCandidate {
                placement[child, node].score = .minusInfinity
            }
        }
        if let spread { confine(instance, to: spread, of: countingParent(instance), perNode: perNode) }
        let chosen = assign(instance, prefer: prefer, stopIfFailed: prefer == nil)
        if let chosen { countInstance(instance, chosen) }
        return chosen
    }

    private mutating func countInstance(_ instance: ResourceIndex, _ node: NodeIndex) {
        let row = countingParent(instance)
        if placement[row, node].isCandidate { placement[row, node].count += 1 }
    }

    /// Records why an instance may not run on a node.
    private mutating func noteInstanceBan(_ instance: ResourceIndex, _ node: NodeIndex, perNode: Int) {
        guard shared.ledger != nil else { return }
        let cell = placement[countingParent(instance), node]
        let isFull = cell.isCandidate && cell.score >= .zero && Int(cell.count) >= perNode
        let cause: ScoreCause =
            state.resources[instance].flags.contains(.removed)
            ? .removed : !placement.isAvailable(node) ? .nodeUnavailable : isFull ? .instanceLimit : .parentBanned
        for part in [instance] + children(of: instance) {
            shared.ledger?.record(part, node, .minusInfinity, cause)
        }
    }

    func canRun(_ instance: ResourceIndex, on node: NodeIndex, perNode: Int) -> Bool {
        if state.resources[instance].flags.contains(.removed) || !placement.isAvailable(node) { return false }
        let cell = placement[countingParent(instance), node]
        return cell.isCandidate && cell.score >= .zero && Int(cell.count) < perNode
    }

    /// Tries to assign an instance to the node on which it is running, and returns whether that succeeded. If the
    /// instance would go to another node, the attempt is rolled back.
    ///
    /// - Parameters:
    ///   - perNode: The maximum number of instances per node.
    ///   - available: The number of instances that may still be assigned.
    private mutating func assignToCurrentNode(
        _ instance: ResourceIndex, on current: NodeIndex, perNode: Int, available: Int, _ spread: Spread?
    )
        -> Bool
    {
        guard isAllowed(instance, current) else { return false }
        let parent = countingParent(instance)
        var saved: [(ResourceIndex, ScoreRow)] = []
        saveRows(instance, into: &saved)
        let parentRow = placement[row: parent]
        let mark = shared.ledger?.mark
        var reserved = 0
        var chosen: NodeIndex?
        while reserved < available {
            chosen = assignInstance(instance, prefer: current, perNode: perNode, spread)
            if chosen == current { break }
            for (resource, row) in saved { placement[row: resource] = row }
            if let mark { shared.ledger?.withdraw(since: mark, of: saved.map(\.0)) }
            if chosen == nil {
                placement[instance].flags.insert(.unassigned)
                break
            }
            // Reserve the node that it would have taken for another instance.
            reserved += 1
            unassign(instance)
            chosen = nil
        }
        placement[row: parent] = parentRow
        guard let chosen else { return false }
        countInstance(instance, chosen)
        return true
    }

    private func saveRows(_ index: ResourceIndex, into saved: inout [(ResourceIndex, ScoreRow)]) {
        saved.append((index, placement[row: index]))
        for child in children(of: index) { saveRows(child, into: &saved) }
    }

    // MARK: - Order of instances

    /// Returns a negative number if `left` should be assigned before `right`.
    mutating func compareInstances(_ left: ResourceIndex, _ right: ResourceIndex) -> Int {
        let (first, second) = (instanceActivity(left), instanceActivity(right))
        if first.all > 0, second.all > 0, first.all != second.all { return first.all < second.all ? -1 : 1 }
        let (a, b) = (allowedCurrent(left, first.node), allowedCurrent(right, second.node))
        if a.isAllowed != b.isAllowed { return a.isAllowed ? -1 : 1 }
        let (x, y) = (placement[left].priority, placement[right].priority)
        if x != y { return x > y ? -1 : 1 }
        guard let node1 = a.node else { return b.node == nil ? 0 : 1 }
        guard let node2 = b.node else { return -1 }
        let (can1, can2) = (placement.isAvailable(node1), placement.isAvailable(node2))
        if can1 != can2 { return can1 ? -1 : 1 }
        let (cell1, cell2) = (placement[countingParent(left), node1], placement[countingParent(right), node2])
        if !cell1.isCandidate { return cell2.isCandidate ? 1 : 0 }
        if !cell2.isCandidate { return -1 }
        if cell1.count != cell2.count { return cell1.count < cell2.count ? -1 : 1 }
        let (failed1, failed2) = (anyHas(.failed, in: left), anyHas(.failed, in: right))
        if failed1 != failed2 { return failed1 ? 1 : -1 }
        let byColocation = compareByColocation(left, node1, right, node2)
        return byColocation != 0 ? byColocation : compareInstanceNumbers(left, right)
    }

    /// Returns where an instance is active. A cloned group is active wherever its members are.
    private func instanceActivity(_ index: ResourceIndex) -> Activity { activity(of: index) }

    private func allowedCurrent(_ instance: ResourceIndex, _ node: NodeIndex?) -> (isAllowed: Bool, node: NodeIndex?) {
        guard let node else { return (true, nil) }
        let cell = placement[instance, node]
        return cell.isCandidate && cell.score >= .zero ? (true, node) : (false, nil)
    }

    private mutating func compareByColocation(
        _ left: ResourceIndex, _ node1: NodeIndex, _ right: ResourceIndex, _ node2: NodeIndex
    ) -> Int {
        let (first, second) = (colocatedScore(left, on: node1), colocatedScore(right, on: node2))
        return first < second ? 1 : first > second ? -1 : 0
    }

    private mutating func colocatedScore(_ instance: ResourceIndex, on node: NodeIndex) -> Score {
        var row = ScoreRow(repeating: NodeScore(), count: placement[row: instance].count)
        row[node.int] = NodeScore(score: state.nodes[node].score, isCandidate: true)
        var optional: ScoreRow? = row
        for position in colocationsAsDependent(instance) {
            let colocation = placement.colocations[position]
            addColocatedScores(
                colocation.primary, target: instance, &optional, colocation, factor: colocation.factor, [])
        }
        for position in colocationsAsPrimary(instance) {
            let colocation = placement.colocations[position]
            guard hasInfluence(colocation, instance) else { continue }
            addColocatedScores(
                colocation.dependent, target: instance, &optional, colocation, factor: colocation.factor, .nonNegative)
        }
        return optional?[node.int].score ?? .minusInfinity
    }

    func compareInstanceNumbers(_ left: ResourceIndex, _ right: ResourceIndex) -> Int {
        instanceNumber(left) - instanceNumber(right)
    }
}
