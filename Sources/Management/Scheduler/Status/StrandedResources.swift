import Agents
import Basics
import CIBReading
import TransitionGraph

/// Records that the failure of a primitive on a node keeps it from running.
struct FailureBan: Sendable {
    var resource: ResourceIndex
    var node: NodeIndex
    /// Whether the resource is banned from all nodes, after a configuration error or with `on-fail=stop`.
    ///
    /// Such a resource is never retried. An agent that rejects its parameters may have reported a stop that it has not
    /// made, and lifting the ban could start a second copy on any node.
    var coversAllNodes = false
}

extension PlanReader {
    /// Returns the stranded resources, sorted by ID.
    func strandedResources() -> [StrandedResource] {
        guard !shared.failureBans.isEmpty, !state.options.stopAllResources,
            state.options.isQuorate || state.options.quorumPolicy == .ignore
        else { return [] }
        let failures = Dictionary(grouping: state.failedOperations) { name(of: $0.resource) }
        let bans = Dictionary(grouping: shared.failureBans) { name(of: $0.resource) }
        return bans.sorted { $0.key < $1.key }.compactMap { id, bans in
            let instances = instances(like: bans[0].resource)
            guard !bans.contains(where: \.coversAllNodes), instances.allSatisfy(mayBeRetried) else { return nil }
            let isDown = isOutOfService(instances)
            let useful = isDown ? state.nodeOrder : reachableNodes(forUnreachable: bans[0].resource)
            let banned = useful.filter { node in bans.contains { $0.node == node } }
            let quiet = isDown ? quietNodes(among: banned, for: bans[0].resource) : []
            let isCloned = state.resources[state.resources[bans[0].resource].root].isClone
            let mayMove = !isDown || !isCloned && onlyAddressesFollow(bans[0].resource)
            // A fail count without a failed operation was set by an administrator, in order to ban the node.
            let retried = banned.compactMap { node -> StrandedResource.Ban? in
                let name = state.nodes[node].name
                let entries = (failures[id] ?? []).filter { $0.nodeName == name }.map(\.entry)
                let isQuiet = quiet.contains(node)
                // A move is not worth it if the software was missing there.
                let isWorthMove =
                    mayMove && placement.isAvailable(node) && !entries.contains { $0.code == .notInstalled }
                guard isQuiet || isWorthMove, let time = entries.map(Self.endTime).max() else { return nil }
                let isStopped = !instances.contains { state.resources[$0].activeNodes.contains(node) }
                return .init(node: name, failedAt: WallTime(seconds: time), isStopped: isStopped, movesOthers: !isQuiet)
            }
            return retried.isEmpty ? nil : StrandedResource(id: id, bans: retried, isRunning: !isDown)
        }
    }

    /// The history has the time at which an operation began, and how many milliseconds it took.
    private static func endTime(of entry: RecordedOperation) -> Int64 {
        let duration = UInt32(entry.durationText ?? "") ?? 0
        return (entry.changed ?? 0) + Int64(duration / 1000)
    }

    private func name(of index: ResourceIndex) -> String { state.resources[index].displayName }

    /// Returns all instances of a primitive in an anonymous clone, and otherwise only the primitive itself.
    private func instances(like index: ResourceIndex) -> [ResourceIndex] {
        let (root, id) = (state.resources[index].root, name(of: index))
        return state.resources[root].isAnonymousClone ? primitives(in: root).filter { name(of: $0) == id } : [index]
    }

    private func primitives(in index: ResourceIndex) -> [ResourceIndex] {
        state.resources[index].isPrimitive ? [index] : children(of: index).flatMap(primitives)
    }

    private func mayBeRetried(_ index: ResourceIndex) -> Bool {
        let resource = state.resources[index]
        // The failure of a connection is the reason why its remote node must be fenced.
        if resource.flags.contains(.remoteConnection), let remote = state.node(named: resource.id),
            placement[remote].flags.contains(.unclean)
        {
            return false
        }
        let known = resource.agent?.known ?? KnownAgent(nil)
        // An agent may ban an instance on purpose, because its data is out of date.
        if state.resources[resource.root].flags.contains(.promotable), !known.guardsPromotion { return false }
        let isRemote =
            state.hasRemoteNodes
            && shared.failureBans.contains { $0.resource == index && state.nodes[$0.node].isRemoteKind }
        let isHeldBack = state.doubts.contains { $0.resource == index && $0.obstacle != nil }
        return placement[index].isManaged && state.targetRole(of: index) != .stopped && !isHeldBack
            && Bool(flagText: resource.meta["auto-retry"] ?? "")
                ?? known.isRetried(onRemoteNode: isRemote, leftovers: resource.meta["leftover-processes"])
    }

    /// Returns whether trying a resource on another node would take along nothing that is running, except addresses.
    private func onlyAddressesFollow(_ index: ResourceIndex) -> Bool {
        var (seen, pending): (Set, [ResourceIndex]) = ([index], [index])
        while let next = pending.popLast() {
            let resource = state.resources[next]
            if placement[next].assignedNode != nil, resource.agent?.known.isAddress != true { return false }
            for position in colocationsAsDependent(next) + colocationsAsPrimary(next) {
                let colocation = placement.colocations[position]
                let ends = [
                    (colocation.dependent, colocation.dependentRole), (colocation.primary, colocation.primaryRole),
                ]
                // The instances of a clone stay where they are, but the promoted role would move.
                let moving = ends.filter { $1 == .promoted || !state.resources[state.resources[$0].root].isClone }
                pending += moving.flatMap { primitives(in: $0.0) }.filter { seen.insert($0).inserted }
            }
        }
        return true
    }

    /// A clone that runs somewhere still provides its service. Starting another instance could restart its dependents.
    private func isOutOfService(_ instances: [ResourceIndex]) -> Bool {
        let placed = instances.filter { placement[$0].assignedNode != nil }
        guard let first = placed.first else {
            return !instances.allSatisfy { state.resources[$0].flags.contains(.removed) }
        }
        return state.resources[state.resources[first].root].flags.contains(.promotable)
            && state.targetRole(of: first) == nil && !placed.contains { placement[$0].nextRole == .promoted }
    }

    /// A running resource serves no client if the link of its address is dead. Returns the nodes on which that link
    /// works, or none if the resource can be reached where it is.
    private func reachableNodes(forUnreachable index: ResourceIndex) -> [NodeIndex] {
        let followers = colocationsAsPrimary(index).map { placement.colocations[$0] }.filter(\.score.isInfinite)
        let links = ([index] + followers.map(\.dependent)).flatMap { deadLinks(of: state.resources[$0].root) }
        guard links.contains(where: { $0.isConfirmed && $0.node == placement[index].assignedNode }),
            !state.resources[state.resources[index].root].isClone
        else { return [] }
        return state.nodeOrder.filter { node in !links.contains { $0.node == node } }
    }

    /// Returns the nodes on which a resource can be tried without pulling or pushing a resource that it is colocated
    /// with. Otherwise every retry of a broken group member would move the healthy members before it.
    private func quietNodes(among nodes: [NodeIndex], for index: ResourceIndex) -> [NodeIndex] {
        var nodes = nodes.filter(placement.isAvailable)
        for position in colocationsAsDependent(index) {
            let colocation = placement.colocations[position]
            guard colocation.dependentRole != .promoted, colocation.isMandatory || hasInfluence(colocation) else {
                continue
            }
            let locations = primitives(in: colocation.primary).filter {
                colocation.primaryRole != .promoted || placement[$0].nextRole == .promoted
            }.compactMap { primary in
                placement[primary].assignedNode.map { colocationAttributeValue($0, colocation.nodeAttribute, primary) }
            }
            if locations.isEmpty { continue }
            let suitable = nodes.filter { node in
                let location = colocationAttributeValue(node, colocation.nodeAttribute, index)
                return locations.contains { isSameLocation($0, location) } == (colocation.score > .zero)
            }
            if colocation.isMandatory || !suitable.isEmpty { nodes = suitable }
        }
        return nodes
    }
}
