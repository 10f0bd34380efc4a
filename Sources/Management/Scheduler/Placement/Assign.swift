import Basics

extension Placer {
    /// Assigns a resource and all its members to nodes.
    ///
    /// - Parameter stopIfFailed: Whether to stop a resource that gets no node, instead of leaving it unassigned for
    ///   another attempt.
    mutating func assign(_ index: ResourceIndex, prefer: NodeIndex?, stopIfFailed: Bool) -> NodeIndex? {
        switch state.resources[index].variant {
        case .primitive: assignPrimitive(index, prefer: prefer, stopIfFailed: stopIfFailed)
        case .group(let traits): assignGroup(index, traits, prefer: prefer, stopIfFailed: stopIfFailed)
        case .clone: assignClone(index, prefer: prefer, stopIfFailed: stopIfFailed)
        case .bundle: assignBundle(index, prefer: prefer, stopIfFailed: stopIfFailed)
        }
    }

    // MARK: - Primitives

    private mutating func assignPrimitive(_ index: ResourceIndex, prefer: NodeIndex?, stopIfFailed: Bool) -> NodeIndex?
    {
        if let parent = state.resources[index].parent, !placement[parent].flags.contains(.assigning) {
            _ = assign(parent, prefer: prefer, stopIfFailed: stopIfFailed)
        }
        guard placement[index].flags.contains(.unassigned) else { return placement[index].assignedNode }
        if placement[index].flags.contains(.assigning) { return nil }
        placement[index].flags.insert(.assigning)
        applyColocations(index)
        let working = placement[index]
        if working.nextRole == .stopped {
            addScore(index, on: nil, .minusInfinity, because: .targetRole)
        } else if working.nextRole > working.currentRole, state.options.isFrozen {
            placement[index].nextRole = working.currentRole
        }
        showScores(index, "pcmk__primitive_assign")
        if state.options.isFencingEnabled, !state.options.hasFencing { placement[index].flags.remove(.managed) }
        if !placement[index].isManaged {
            placement[index].nextRole = placement[index].currentRole
            noteChoice(index, currentNode(of: index), [], forced: .unmanaged)
            setNode(index, currentNode(of: index), force: true, stopIfFailed: stopIfFailed)
        } else if state.options.stopAllResources {
            noteChoice(index, nil, [], forced: .stopAll)
            setNode(index, nil, force: true, stopIfFailed: stopIfFailed)
        } else {
            assignBestNode(index, prefer: prefer, stopIfFailed: stopIfFailed)
        }
        placement[index].flags.remove(.assigning)
        if state.resources[index].flags.contains(.remoteConnection) { connectionAssigned(index) }
        return placement[index].assignedNode
    }

    /// Applies a resource's colocations to its node scores, mandatory ones before optional ones. Within each kind, the
    /// colocations in which the resource is the dependent come before those in which it is the primary.
    private mutating func applyColocations(_ index: ResourceIndex) {
        let asDependent = colocationsAsDependent(index)
        let asPrimary = colocationsAsPrimary(index)
        for mandatory in [true, false] {
            for position in asDependent where placement.colocations[position].isMandatory == mandatory {
                applyDependence(placement.colocations[position], index)
            }
            for position in asPrimary where placement.colocations[position].isMandatory == mandatory {
                addDependentScores(position, index)
            }
        }
    }

    private mutating func applyDependence(_ colocation: Colocation, _ index: ResourceIndex) {
        let isOptionalApart = colocation.score < .zero && !colocation.score.isMinusInfinite
        let saved = colocation.dependentRole >= .promoted || isOptionalApart ? placement[row: index] : nil
        if placement[colocation.primary].flags.contains(.unassigned) {
            _ = assign(colocation.primary, prefer: nil, stopIfFailed: true)
        }
        let mark = shared.ledger?.mark
        shared.ledger?.colocation = colocation
        _ = applyColocationScore(dependent: index, primary: colocation.primary, colocation, forDependent: true)
        if let saved, !anyAvailable(placement[row: index]) {
            placement[row: index] = saved
            if let mark { shared.ledger?.withdraw(since: mark, of: [index]) }
        }
    }

    private mutating func assignBestNode(_ index: ResourceIndex, prefer: NodeIndex?, stopIfFailed: Bool) {
        let mostFree = banInsufficientCapacity(index)
        let preferred = prefer ?? mostFree
        guard placement[index].flags.contains(.unassigned) else { return }
        let sorted = sortedNodes(placement[row: index], active: currentNode(of: index))
        var chosen: NodeIndex?
        if let preferred, let best = sorted.first, placement[index, preferred].isCandidate,
            placement[index, preferred].score >= placement[index, best].score, isAllowed(index, preferred)
        {
            chosen = preferred
        }
        if chosen == nil, let best = sorted.first {
            chosen = best
            let isUniqueInstance = state.resources[index].parent.map { state.resources[$0].isUniqueClone } ?? false
            if !isUniqueInstance, placement[index, best].score > .zero, placement.isAvailable(best),
                let running = currentNode(of: index), isRunningNodeUsable(running)
            {
                // Among nodes with equal scores, prefer the current one.
                for node in sorted.dropFirst() {
                    guard placement[index, node].score == placement[index, best].score else { break }
                    if node == running { chosen = node }
                }
            }
        }
        noteChoice(index, chosen, sorted, preferred: preferred)
        setNode(index, chosen, force: false, stopIfFailed: stopIfFailed)
    }

    private func isRunningNodeUsable(_ node: NodeIndex) -> Bool {
        placement.isAvailable(node) && state.nodes[node].score >= .zero
    }

    private mutating func connectionAssigned(_ index: ResourceIndex) {
        guard let node = state.node(named: state.resources[index].id) else { return }
        if placement[index].assignedNode != nil, placement[index].nextRole != .stopped {
            placement[node].flags.insert(.online)
            if !placement[node].flags.contains(.seen) { placement[node].flags.remove(.unclean) }
        } else {
            placement[node].flags.insert(.shutdown)
        }
    }

    // MARK: - Groups

    private mutating func assignGroup(
        _ index: ResourceIndex, _ traits: GroupTraits, prefer: NodeIndex?, stopIfFailed: Bool
    ) -> NodeIndex? {
        guard placement[index].flags.contains(.unassigned) else { return placement[index].assignedNode }
        if placement[index].flags.contains(.assigning) { return nil }
        guard let first = children(of: index).first else {
            placement[index].flags.remove(.unassigned)
            return nil
        }
        placement[index].flags.insert(.assigning)
        placement[index].currentRole = placement[first].currentRole
        showScores(index, "pcmk__group_assign")
        var chosen: NodeIndex?
        for member in children(of: index) {
            let node = assign(member, prefer: prefer, stopIfFailed: stopIfFailed)
            if chosen == nil { chosen = node }
        }
        placement[index].nextRole = placement[first].nextRole
        placement[index].flags.subtract([.assigning, .unassigned])
        return traits.isColocated ? chosen : nil
    }
}
