import Agents
import Basics

// Schedules a probe (a one-time monitor) of each resource on each node where its state is unknown.

extension Planner {
    mutating func planProbes() {
        for node in state.nodeOrder {
            let flags = placement[node].flags
            if !flags.contains(.online) {
                // A remote node that has not been connected since it was fenced has nothing to recover.
                let isKnownDown = flags.contains(.remoteFenced) && !state.input.options.matchesPacemaker
                if isFailedRemoteNode(node), !isKnownDown {
                    planFencing(of: node, because: "the connection is unrecoverable")
                }
                continue
            }
            if flags.contains(.unclean) || !flags.contains(.probesAllowed) { continue }
            _ = probe(placement.topLevel, on: node)
        }
    }

    /// Schedules probes of the resources on a node, and returns whether any was scheduled.
    mutating func probe(_ resources: [ResourceIndex], on node: NodeIndex) -> Bool {
        var any = false
        for resource in resources where probe(resource, on: node) { any = true }
        return any
    }

    mutating func probe(_ index: ResourceIndex, on node: NodeIndex) -> Bool {
        switch state.resources[index].variant {
        case .primitive, .group: probePrimitiveOrGroup(index, on: node)
        case .clone: probeClone(index, on: node)
        case .bundle: probeBundle(index, on: node)
        }
    }

    private mutating func probePrimitiveOrGroup(_ index: ResourceIndex, on node: NodeIndex) -> Bool {
        guard state.options.startupProbes else { return false }
        let flags = state.resources[index].flags
        let working = placement[index]
        let root = state.resources[index].root
        if state.nodes[node].isRemoteKind {
            if flags.contains(.fenceDevice) || flags.contains(.remoteConnection) { return false }
            if state.isGuest(node), guestConnection(in: index) != nil { return false }
        }
        if !children(of: index).isEmpty { return probe(children(of: index), on: node) }
        if state.resources[index].launcher != nil, !flags.contains(.remoteConnection) { return false }
        let isKnown = flags.contains(.removed) || state.resources[index].probedNodes.contains(node)
        if isKnown, !state.resources[index].unverifiedNodes.contains(node) { return false }
        let cell = placement[index, node]
        let isExclusive =
            working.flags.contains(.exclusiveProbes) || placement[root].flags.contains(.exclusiveProbes)
        if isExclusive, !cell.isCandidate || cell.probeMode != .exclusive { return false }
        if (cell.isCandidate ? cell.probeMode : state.nodes[node].probeMode) == .never { return false }
        if let launcher = state.guestLauncher(of: node), skipsProbe(of: root, on: node, launcher) { return false }
        addProbe(index, root, on: node)
        return true
    }

    private mutating func skipsProbe(of root: ResourceIndex, on node: NodeIndex, _ guest: ResourceIndex) -> Bool {
        if placement[guest].currentRole == .stopped {
            if let host = placement[guest].assignedNode, !state.resources[guest].probedNodes.contains(host) {
                order(guest, .monitor, root, .start, .ordered)
            }
            return true
        }
        if guestWillStop(node, guest) {
            order(guest, .stop, root, .start, .ordered)
            return true
        }
        return false
    }

    private func guestWillStop(_ node: NodeIndex, _ guest: ResourceIndex) -> Bool {
        let resource = state.resources[guest]
        let working = placement[guest]
        if !placement[node].flags.isDisjoint(with: [.remoteReset, .unclean]) { return true }
        if working.flags.contains(.failed) || working.nextRole == .stopped { return true }
        guard working.currentRole > .stopped, let host = working.assignedNode else { return false }
        return !resource.activeNodes.contains(host)
    }

    func guestConnection(in index: ResourceIndex) -> ResourceIndex? {
        guard state.hasRemoteNodes else { return nil }
        return state.resources[index].launched.first { state.resources[$0].flags.contains(.remoteConnection) }
    }

    private mutating func addProbe(_ index: ResourceIndex, _ root: ResourceIndex, on node: NodeIndex) {
        let probe = action(index, ActionKey(.monitor), .monitor, on: node, optional: false)
        plan.actions[probe].flags.remove(.optional)
        orderAfterUnfencing(index, node, probe, .ordered)
        if !state.resources[index].activeNodes.contains(node) {
            plan.actions[probe].expected = .notRunning
        } else if placement[index].currentRole == .promoted {
            plan.actions[probe].expected = .runningPromoted
        }
        let target = state.resources[root].isClone ? root : index
        var relation: Relation = .ordered
        if !plan.actions[probe].flags.contains(.runnable), state.resources[target].activeNodes.isEmpty {
            relation.insert(.unrunnableFirstBlocks)
        }
        addOrdering(end(probe), end(target, .start), relation)
        if plan.findOne(target, ActionKey(.reloadAgent)) != nil {
            addOrdering(end(probe), end(target, .reloadAgent), .ordered)
        }
    }
}
