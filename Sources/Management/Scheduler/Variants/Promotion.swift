import Agents
import Basics
import CIBReading
import XMLTree

// Chooses which instances of a promotable clone to promote, based on promotion scores and constraints.

extension Placer {
    /// Adds promotion scores to the instances' node scores before they are assigned.
    mutating func addPromotionScores(_ clone: ResourceIndex) {
        if placement[clone].flags.contains(.promotionScoresAdded) { return }
        placement[clone].flags.insert(.promotionScoresAdded)
        for child in children(of: clone) {
            for node in state.nodeOrder where placement[child, node].isCandidate && placement.isAvailable(node) {
                let score = promotionScore(child, node).score
                if score > .zero {
                    placement[child, node].score += score
                    shared.ledger?.record(child, node, score, .promotionScore)
                }
                if score > placement[child].priority { placement[child].priority = score }
            }
        }
    }

    mutating func setInstanceRoles(_ clone: ResourceIndex) {
        for node in state.nodeOrder { placement[clone, node].count = 0 }
        for instance in children(of: clone) { setInstancePriority(instance, clone) }
        var promoted = promotedOnOfflineNodes(clone)
        if promoted > 0, promoted == state.cloneTraits(clone).promotedMaximum { forbidPromotion(clone) }
        holdBackPromotions(clone)
        sortPromotable(clone)
        for instance in children(of: clone) { setInstanceRole(instance, &promoted) }
    }

    /// Returns how many of a clone's `promoted-max` slots are taken by instances on offline nodes. Such an instance
    /// stays promoted if the cluster daemon stops while its node is in maintenance mode. The result is capped so that
    /// no promoted instance on another node has to be demoted.
    private func promotedOnOfflineNodes(_ clone: ResourceIndex) -> Int {
        guard let nodes = state.leftPromoted[clone] else { return 0 }
        let promoted = children(of: clone).filter { role(of: $0, current: true) == .promoted }
        // An instance whose role is in doubt, as after a failed demotion, does not take its slot itself.
        let claiming = promoted.filter {
            role(of: $0, current: false) == .promoted || nodes.isDisjoint(with: locations(of: $0, .current))
        }
        let unclaimed = nodes.subtracting(claiming.flatMap { locations(of: $0, .current) })
        return max(0, min(unclaimed.count, state.cloneTraits(clone).promotedMaximum - claiming.count))
    }

    /// Prevents any instance from being promoted by giving each a promotion priority of -INFINITY, which `lockstep
    /// explain` can then report.
    private mutating func forbidPromotion(_ clone: ResourceIndex) {
        for instance in children(of: clone) {
            guard let node = location(of: instance, .assigned) else { continue }
            placement[instance].promotionPriority = .minusInfinity
            shared.ledger?.recordPromotion(instance, node, .minusInfinity, .leftRunning)
        }
    }

    /// Promotes no further instance while one may be running, in any role, where it cannot be stopped.
    private mutating func holdBackPromotions(_ clone: ResourceIndex) {
        guard
            let doubt = state.doubts.first(where: { $0.obstacle != nil && state.resources[$0.resource].root == clone })
        else { return }
        for instance in children(of: clone) where role(of: instance, current: true) != .promoted {
            guard let node = location(of: instance, .assigned) else { continue }
            placement[instance].promotionPriority = .minusInfinity
            shared.ledger?.recordPromotion(instance, node, .minusInfinity, .doubt(node: state.nodes[doubt.node].name))
        }
    }

    // MARK: - Scores

    private func promotionScore(_ index: ResourceIndex, _ node: NodeIndex) -> (score: Score, isDefault: Bool) {
        let resource = state.resources[index]
        let working = placement[index]
        guard children(of: index).isEmpty else {
            var sum: Int64 = 0
            var isDefault = true
            for child in children(of: index) {
                let result = promotionScore(child, node)
                if !result.isDefault { isDefault = false }
                sum += Int64(result.score.value)
            }
            return (Score(sum), isDefault)
        }
        guard promotionScoreApplies(index, node) else { return (.zero, true) }
        let target = resource.meta["container-attribute-target"]
        let assigned = !working.flags.contains(.unassigned)
        func value(_ name: String) -> String? {
            attribute("master-\(name)", of: node, target: target, assigned: assigned)
        }
        var text = value(resource.historyID ?? resource.id)
        if text == nil, !resource.flags.contains(.unique) {
            let base = baseName(resource.id)
            if base != resource.id { text = value(base) }
        }
        guard let text else { return (.zero, true) }
        return (TextValue.score(text, health: state.options.health) ?? .zero, false)
    }

    /// Returns whether the promotion score set on `node` counts for the instance `index`. The instance must be allowed
    /// on the node, and its state there must be known. For an anonymous clone, the known state of another instance can
    /// be enough.
    private func promotionScoreApplies(_ index: ResourceIndex, _ node: NodeIndex) -> Bool {
        let resource = state.resources[index]
        var isKnown = false
        if !resource.flags.contains(.unique) {
            let clone = state.resources[index].root
            let id = baseName(resource.id)
            let active = activeInstance(of: clone, named: id, on: node)
            isKnown = active == index || (active == nil && isAnonymousKnown(clone, named: id, on: node))
        }
        if !isKnown {
            let nothingProbed = resource.activeNodes.isEmpty && resource.probedNodes.isEmpty
            isKnown = nothingProbed || resource.probedNodes.contains(node) || resource.activeNodes.contains(node)
        }
        let cell = placement[index, node]
        return isKnown && cell.isCandidate && cell.score >= .zero
    }

    private func activeInstance(of clone: ResourceIndex, named id: String, on node: NodeIndex) -> ResourceIndex? {
        for child in children(of: clone) {
            if let found = state.member(of: child, named: id), state.resources[found].activeNodes.contains(node) {
                return found
            }
        }
        return nil
    }

    private func isAnonymousKnown(_ clone: ResourceIndex, named id: String, on node: NodeIndex) -> Bool {
        children(of: clone).contains {
            state.member(of: $0, named: id).map { state.resources[$0].probedNodes.contains(node) } ?? false
        }
    }

    // MARK: - Priorities

    private mutating func setInstancePriority(_ instance: ResourceIndex, _ clone: ResourceIndex) {
        if role(of: instance, current: true) == .started { setCurrentUnpromoted(instance) }
        guard let chosen = location(of: instance, .assigned) else { return }
        let nextRole = role(of: instance, current: false)
        switch nextRole {
        case .started, .unknown:
            let result = promotionScore(instance, chosen)
            let needsScore = state.resources[instance].agent?.known.guardsPromotion == true
            placement[instance].priority = !result.isDefault ? result.score : needsScore ? .minusInfinity : Score(-1)
            shared.ledger?.recordPromotion(
                instance, chosen, placement[instance].priority,
                result.isDefault ? .noPromotionScore : .promotionScore)
        case .unpromoted, .stopped:
            placement[instance].priority = .minusInfinity
            shared.ledger?.recordPromotion(instance, chosen, .minusInfinity, .targetRole)
        case .promoted: break
        }
        for holder in [instance, clone] {
            for position in constraints.locationsOfResource[holder] {
                let location = constraints.locations[position]
                guard location.role == .promoted, let match = location.nodes.first(where: { $0.node == chosen }) else {
                    continue
                }
                placement[instance].priority += match.score
                shared.ledger?.recordPromotion(instance, chosen, match.score, .location(location.id))
            }
        }
        for position in colocationsAsDependent(instance) {
            let colocation = placement.colocations[position]
            let added = applyColocationScore(
                dependent: instance, primary: colocation.primary, colocation, forDependent: true)
            shared.ledger?.recordPromotion(instance, chosen, added, .colocation(ColocationCause(colocation)))
        }
        placement[instance].promotionPriority =
            nextRole == .promoted ? .infinity : placement[instance].priority
    }

    private mutating func setCurrentUnpromoted(_ index: ResourceIndex) {
        if placement[index].currentRole == .started { placement[index].currentRole = .unpromoted }
        for child in children(of: index) { setCurrentUnpromoted(child) }
    }

    /// Sorts the instances by promotion priority.
    private mutating func sortPromotable(_ clone: ResourceIndex) {
        if placement[clone].flags.contains(.promotionConstrained) { return }
        placement[clone].flags.insert(.promotionConstrained)
        placement[clone].flags.insert(.updatingScores)
        for child in children(of: clone) {
            let priority = placement[child].promotionPriority
            guard priority >= .zero, let node = location(of: child, .assigned) else { continue }
            placement[clone, node].score += priority
        }
        for position in colocationsAsPrimary(clone) {
            let colocation = placement.colocations[position]
            guard colocation.primaryRole == .promoted, hasInfluence(colocation) else { continue }
            var row: ScoreRow? = placement[row: clone]
            shared.ledger?.recipient = clone
            addColocatedScores(
                colocation.dependent, target: clone, &row, colocation, factor: colocation.factor,
                [.active, .nonNegative])
            shared.ledger?.recipient = nil
            if let row { placement[row: clone] = row }
        }
        requirePromotionTickets(clone)
        for child in children(of: clone) { setPromotionPriority(child, clone) }
        let children = children(of: clone)
        let sorted = children.mergeSorted { left, right in
            let (a, b) = (placement[left].promotionPriority, placement[right].promotionPriority)
            if a != b { return a > b ? -1 : 1 }
            let (x, y) = (role(of: left, current: true), role(of: right, current: true))
            if x != y { return x > y ? -1 : 1 }
            return compareInstances(left, right)
        }
        placement.sort(clone, as: sorted)
        placement[clone].flags.remove(.updatingScores)
    }

    /// Prevents promotion while a ticket required for the promoted role is not granted or is in standby.
    private mutating func requirePromotionTickets(_ clone: ResourceIndex) {
        for constraint in constraints.ticketsOfResource[clone] ?? [] where constraint.role == .promoted {
            guard let ticket = constraints.tickets[constraint.ticket], !ticket.isGranted || ticket.isStandby else {
                continue
            }
            let mark = shared.ledger?.mark
            addScore(clone, on: nil, .minusInfinity, because: .ticket(ticket.id))
            if let mark { shared.ledger?.countForPromotion(since: mark) }
        }
    }

    private mutating func setPromotionPriority(_ child: ResourceIndex, _ clone: ResourceIndex) {
        let working = placement[child]
        if !working.isManaged, working.nextRole == .promoted {
            placement[child].promotionPriority = .infinity
        } else if let node = location(of: child, .assigned) {
            if working.promotionPriority >= .zero {
                placement[child].promotionPriority = placement[clone, node].score
            }
        } else {
            placement[child].promotionPriority = .minusInfinity
        }
    }

    // MARK: - Roles

    private mutating func setInstanceRole(_ instance: ResourceIndex, _ count: inout Int) {
        showPromotionScore(instance)
        let clone = state.resources[instance].root
        var chosen: NodeIndex?
        if placement[instance].promotionPriority >= .zero,
            count < state.cloneTraits(clone).promotedMaximum || !placement[clone].isManaged
        {
            chosen = promotionNode(instance)
        }
        guard let chosen else {
            setNextUnpromoted(instance)
            return
        }
        if placement[instance].currentRole < .promoted, state.options.isFrozen {
            setNextUnpromoted(instance)
            return
        }
        placement[clone, chosen].count += 1
        setNextPromoted(instance)
        count += 1
    }

    private mutating func showPromotionScore(_ instance: ResourceIndex) {
        guard state.input.options.collectsScores else { return }
        let resource = state.resources[instance]
        let working = placement[instance]
        let node = location(of: instance, .assigned).map { state.nodes[$0].name }
        let score = "\(working.promotionPriority)"
        shared.scoreLines.append(
            ReportEntry(
                "\(resource.id) promotion score \(node.map { "on \($0)" } ?? "(inactive)"): \(score)",
                XMLElement("promotion_score", ["id": resource.id, "score": score, "node": node])))
    }

    private func promotionNode(_ index: ResourceIndex) -> NodeIndex? {
        let working = placement[index]
        for child in children(of: index) where promotionNode(child) == nil { return nil }
        guard let node = location(of: index, .assigned) else { return nil }
        if !working.isManaged {
            if role(of: index, current: true) != .promoted { return nil }
            // Nothing can demote it, so it counts towards `promoted-max` wherever it runs.
            if !state.input.options.matchesPacemaker { return node }
        } else if working.priority < .zero || !isAvailableForPromotion(node) {
            return nil
        }
        let clone = state.resources[index].root
        let cell = placement[clone, node]
        guard cell.isCandidate else { return nil }
        if Int(cell.count) >= state.cloneTraits(clone).promotedMaximumPerNode, working.isManaged { return nil }
        return node
    }

    private func isAvailableForPromotion(_ node: NodeIndex) -> Bool {
        guard placement.isAvailable(node) else { return false }
        guard let launcher = state.guestLauncher(of: node) else { return true }
        return location(of: launcher, .assigned) != nil
    }

    private mutating func setNextUnpromoted(_ index: ResourceIndex) {
        let isPlaced = !locations(of: index, .assigned).isEmpty
        placement[index].nextRole = isPlaced ? .unpromoted : .stopped
        for child in children(of: index) { setNextUnpromoted(child) }
    }

    private mutating func setNextPromoted(_ index: ResourceIndex) {
        if placement[index].nextRole == .unknown { placement[index].nextRole = .promoted }
        for child in children(of: index) { setNextPromoted(child) }
    }
}
