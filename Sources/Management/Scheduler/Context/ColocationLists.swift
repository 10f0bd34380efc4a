import Basics

// Determines which colocations apply to a resource, and in what order.

extension DecidingPhase {
    mutating func add(_ colocation: Colocation) {
        let position = placement.colocations.append(colocation)
        let (dependent, primary) = (colocation.dependent, colocation.primary)
        let asDependent = place(of: primary, in: placement.colocations.asDependent[dependent], by: \.primary)
        placement.colocations.asDependent.insert(position, at: asDependent, for: dependent)
        let asPrimary = place(of: dependent, in: placement.colocations.asPrimary[primary], by: \.dependent)
        placement.colocations.asPrimary.insert(position, at: asPrimary, for: primary)
    }

    /// Returns where a new colocation belongs in a resource's list, given the resource at its other end.
    private func place(of other: ResourceIndex, in list: [Int], by side: (Colocation) -> ResourceIndex) -> Int {
        func precedes(_ position: Int) -> Bool { comparePriority(other, side(placement.colocations[position])) <= 0 }
        guard placement.colocations.isSorted else { return list.firstIndex(where: precedes) ?? list.count }
        var range = list.indices
        while !range.isEmpty {
            let middle = range.lowerBound + range.count / 2
            range = precedes(list[middle]) ? range.lowerBound..<middle : middle + 1..<range.upperBound
        }
        return range.lowerBound
    }
}

extension SchedulerContext {
    func colocationsAsDependent(_ index: ResourceIndex) -> [Int] {
        var list: [Int] = []
        collectAsDependent(index, for: index, into: &list)
        return list
    }

    func colocationsAsPrimary(_ index: ResourceIndex) -> [Int] {
        var list: [Int] = []
        collectAsPrimary(index, for: index, into: &list)
        return list
    }

    private func addAll(_ addition: [Int], into list: inout [Int], byPrimary: Bool) {
        if list.isEmpty {
            list = addition
        } else {
            for _ in addition {
                // Insert the first element every time, as Pacemaker does.
                if byPrimary {
                    insertByPrimary(addition[0], into: &list)
                } else {
                    insertByDependent(addition[0], into: &list)
                }
            }
        }
    }

    /// Returns whether collecting the colocations of `original` can skip the resource `index`, because `index` is a
    /// primitive that has no colocations and contributes none from a parent. This fast path covers most primitives.
    ///
    /// - Parameter own: The indices of the colocations that name `index` directly.
    private func hasNoColocations(_ index: ResourceIndex, _ original: ResourceIndex, _ own: [Int]) -> Bool {
        own.isEmpty && state.resources[index].isPrimitive
            && (index != original || state.resources[index].parent == nil)
    }

    private func collectAsDependent(_ index: ResourceIndex, for original: ResourceIndex, into list: inout [Int]) {
        if hasNoColocations(index, original, placement.colocations.asDependent[index]) { return }
        let resource = state.resources[index]
        switch resource.variant {
        case .bundle:
            if bundleColocationsApply(index, for: original) {
                addAll(placement.colocations.asDependent[index], into: &list, byPrimary: true)
            }
        case .primitive:
            if index == original {
                addAll(placement.colocations.asDependent[index], into: &list, byPrimary: true)
                if let parent = resource.parent { collectAsDependent(parent, for: original, into: &list) }
            } else {
                for position in placement.colocations.asDependent[index]
                where placement.colocations[position].flags.contains(.explicit) {
                    insertByPrimary(position, into: &list)
                }
            }
        case .clone:
            addAll(placement.colocations.asDependent[index], into: &list, byPrimary: true)
            if let parent = resource.parent { collectAsDependent(parent, for: original, into: &list) }
        case .group(let traits): collectOfGroup(index, traits, for: original, into: &list)
        }
    }

    private func collectOfGroup(
        _ group: ResourceIndex, _ traits: GroupTraits, for original: ResourceIndex, into list: inout [Int]
    ) {
        let resource = state.resources[group]
        guard let first = children(of: group).first else { return }
        if original == group || original == first {
            addAll(placement.colocations.asDependent[group], into: &list, byPrimary: true)
            if let parent = resource.parent { collectAsDependent(parent, for: original, into: &list) }
            guard traits.isColocated else { return }
            for member in children(of: group) where member != original {
                collectAsDependent(member, for: original, into: &list)
            }
            return
        }
        if placement.colocations.asDependent[group].isEmpty { return }
        // If an earlier member is unmanaged, it cannot bring this member along, so the group's mandatory colocations
        // apply to this member directly.
        for member in children(of: group) {
            if member == original { return }
            guard !placement[member].isManaged else { continue }
            for position in placement.colocations.asDependent[group]
            where placement.colocations[position].score.isInfinite {
                insertByPrimary(position, into: &list)
            }
            return
        }
    }

    private func collectAsPrimary(_ index: ResourceIndex, for original: ResourceIndex, into list: inout [Int]) {
        if hasNoColocations(index, original, placement.colocations.asPrimary[index]) { return }
        let resource = state.resources[index]
        switch resource.variant {
        case .bundle:
            if bundleColocationsApply(index, for: original) {
                addAll(placement.colocations.asPrimary[index], into: &list, byPrimary: false)
            }
        case .primitive:
            if index == original {
                addAll(placement.colocations.asPrimary[index], into: &list, byPrimary: false)
                if let parent = resource.parent { collectAsPrimary(parent, for: original, into: &list) }
            } else {
                for position in placement.colocations.asPrimary[index]
                where placement.colocations[position].flags.contains(.explicit) {
                    insertByDependent(position, into: &list)
                }
            }
        case .clone:
            addAll(placement.colocations.asPrimary[index], into: &list, byPrimary: false)
            if let parent = resource.parent { collectAsPrimary(parent, for: original, into: &list) }
        case .group(let traits):
            guard original == index || original == children(of: index).last else { return }
            addAll(placement.colocations.asPrimary[index], into: &list, byPrimary: false)
            if let parent = resource.parent { collectAsPrimary(parent, for: original, into: &list) }
            guard traits.isColocated else { return }
            for member in children(of: index) where member != original {
                collectAsPrimary(member, for: original, into: &list)
            }
        }
    }

    /// Returns whether the node preferences of a colocation's dependent (`rsc`) count when its primary (`with-rsc`) is
    /// placed. They count if the colocation has `influence` or the primary is inactive. As an exception, a bundle's
    /// remote connection never influences a primary that is running on one node without failure.
    ///
    /// - Parameter resource: The resource to check in place of the primary, such as one of its clone instances.
    func hasInfluence(_ colocation: Colocation, _ resource: ResourceIndex? = nil) -> Bool {
        let subject = state.resources[resource ?? colocation.primary]
        let working = placement[resource ?? colocation.primary]
        if state.resources[colocation.dependent].flags.contains(.remoteNestingAllowed),
            !working.flags.contains(.failed),
            subject.activeNodes.count == 1
        {
            return false
        }
        return colocation.flags.contains(.influence) || subject.activeNodes.isEmpty
    }

    /// Returns whether the colocations configured for `bundle` apply to `original`, which is the bundle or one of its
    /// implicit resources. They apply to the bundle and its containers. For the resource inside the containers, they
    /// apply only when choosing the instances to promote.
    func bundleColocationsApply(_ bundle: ResourceIndex, for original: ResourceIndex) -> Bool {
        if original == bundle || state.resources[original].flags.contains(.replicaContainer) { return true }
        guard let child = state.bundleTraits(bundle).child, state.resources[child].flags.contains(.promotable),
            state.resources[original].root == child
        else { return false }
        if original == child { return placement[child].flags.contains(.promotionConstrained) }
        return !placement[original].flags.contains(.unassigned)
    }

    // MARK: - Sort order

    func insertByPrimary(_ position: Int, into list: inout [Int]) {
        insert(position, into: &list) { placement.colocations[$0].primary }
    }

    func insertByDependent(_ position: Int, into list: inout [Int]) {
        insert(position, into: &list) { placement.colocations[$0].dependent }
    }

    private func insert(_ position: Int, into list: inout [Int], _ side: (Int) -> ResourceIndex) {
        let place = list.firstIndex { comparePriority(side(position), side($0)) <= 0 } ?? list.count
        list.insert(position, at: place)
    }

    /// Compares two resources to decide whose colocations are processed first. The result is negative if `left` comes
    /// first. The criteria are priority, type (bundle, clone, group, primitive), promotable before other clones, and
    /// ID.
    fileprivate func comparePriority(_ left: ResourceIndex, _ right: ResourceIndex) -> Int {
        if left == right { return 0 }
        let (first, second) = (placement[left].priority, placement[right].priority)
        if first != second { return first > second ? -1 : 1 }
        let (a, b) = (state.resources[left], state.resources[right])
        if a.variantRank != b.variantRank { return a.variantRank > b.variantRank ? -1 : 1 }
        if a.isClone {
            let (first, second) = (a.flags.contains(.promotable), b.flags.contains(.promotable))
            if first != second { return first ? -1 : 1 }
        }
        if a.id == b.id { return 0 }
        return a.id.utf8.lexicographicallyPrecedes(b.id.utf8) ? -1 : 1
    }
}
