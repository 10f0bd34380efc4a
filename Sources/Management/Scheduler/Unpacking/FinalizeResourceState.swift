import Basics
import XMLTree

extension ClusterReader {
    /// Finalizes a resource's state on a node after its history is unpacked. This records whether the resource is
    /// active, applies `on-fail`, and requests fencing of the node if necessary.
    ///
    /// - Parameter combined: The most severe `on-fail` response among the resource's unresolved failures on the node.
    mutating func finalizeState(_ index: ResourceIndex, on node: NodeIndex, _ combined: FailureResponse) {
        let knownActive = placement[index].currentRole > .stopped
        noteProbed(index, on: node)
        if knownActive { fenceIfLost(index, on: node) }
        let response = placement[node].flags.contains(.unclean) ? .ignore : combined
        respond(to: response, index, on: node, knownActive: knownActive)
        let flags = state.resources[index].flags
        let working = placement[index]
        if working.flags.contains(.failed), flags.contains(.remoteConnection),
            let remote = state.node(named: state.resources[index].id),
            placement[remote].flags.contains(.unclean)
        {
            placement[remote].flags.insert(.seen)
        }
        if knownActive {
            addRunning(index, on: node, failed: combined != .ignore)
            switch response {
            case .ignore: break
            case .demote, .block: placement[index].flags.insert(.failed)
            case .restart, .resetRemote, .restartContainer, .ban, .stop, .standby, .fence:
                placement[index].flags.formUnion([.failed, .stopIfFailed])
            }
        } else if state.resources[index].historyID?.contains(":") == true {
            // Only active anonymous instances keep the instance number from the node's history.
            state.resources[index].historyID = nil
        } else {
            state.requiredActions.append(.stopIsOptional(index, on: node))
        }
        if placement[index].currentRole == .stopped, !state.resources[index].activeNodes.isEmpty,
            placement[index].migrationTarget != nil, placement[index].migrationSource == node
        {
            placement[index].currentRole = .started
        }
    }

    private mutating func noteProbed(_ index: ResourceIndex, on node: NodeIndex) {
        guard placement[index].currentRole != .unknown else { return }
        var current: ResourceIndex? = index
        while let resource = current {
            state.resources[resource].probedNodes.insert(node)
            if state.resources[resource].flags.contains(.unique) { break }
            current = state.resources[resource].parent
        }
    }

    mutating func fenceIfLost(_ index: ResourceIndex, on node: NodeIndex) {
        let nodeFlags = placement[node].flags
        guard !nodeFlags.contains(.online), !nodeFlags.contains(.maintenance), placement[index].isManaged else {
            return
        }
        let id = state.resources[index].id
        if state.isGuest(node) {
            placement[index].flags.formUnion([.failed, .stopIfFailed])
            fence(node, because: "\(id) is thought to be active there")
        } else if state.options.isFencingEnabled {
            var reason = "\(id) is thought to be active there"
            if state.isPlainRemote(node), let connection = state.nodes[node].connection,
                !placement[connection].flags.contains(.failed)
            {
                placement[node].flags.remove(.seen)
                reason =
                    "\(id) is active there (fencing will be revoked if remote connection can be re-established elsewhere)"
            }
            fence(node, because: reason)
        }
    }

    private mutating func respond(
        to response: FailureResponse, _ index: ResourceIndex, on node: NodeIndex, knownActive: Bool
    ) {
        switch response {
        case .ignore: break
        case .demote:
            placement[index].flags.insert(.failed)
            state.requiredActions.append(.demote(index, on: node))
        case .fence: fence(node, because: "\(state.resources[index].id) failed there")
        case .standby: placement[node].flags.formUnion([.standby, .failStandby])
        case .block:
            placement[index].flags.remove(.managed)
            placement[index].flags.insert(.blocked)
        case .ban:
            addScore(index, on: node, .minusInfinity, because: .failure(.banned))
            shared.failureBans.append(FailureBan(resource: index, node: node))
        case .stop: placement[index].nextRole = .stopped
        case .restart:
            if knownActive {
                placement[index].flags.formUnion([.failed, .stopIfFailed])
                requireStop(of: index, on: node)
            }
        case .restartContainer:
            placement[index].flags.formUnion([.failed, .stopIfFailed])
            if let launcher = state.resources[index].launcher {
                if state.isBundled(index) {
                    state.stopNeeded.insert(launcher, at: 0)
                } else {
                    requireStop(of: launcher, on: node)
                }
            } else if knownActive {
                requireStop(of: index, on: node)
            }
        case .resetRemote: resetRemote(index, on: node, knownActive: knownActive)
        }
    }

    private mutating func resetRemote(_ index: ResourceIndex, on node: NodeIndex, knownActive: Bool) {
        placement[index].flags.formUnion([.failed, .stopIfFailed])
        if state.options.isFencingEnabled, state.resources[index].flags.contains(.remoteConnection),
            let remote = state.node(named: state.resources[index].id), state.isPlainRemote(remote),
            !placement[remote].flags.contains(.remoteFenced)
        {
            fence(remote, because: "remote connection is unrecoverable")
        }
        if knownActive { requireStop(of: index, on: node) }
        if state.resources[index].remoteReconnect > 0 { placement[index].nextRole = .stopped }
    }

    /// Records that a resource is active on a node, and applies `multiple-active` if it is active elsewhere too. Unless
    /// `failed` is true, the resource's priority is added to the node's, for `priority-fencing-delay`.
    mutating func addRunning(_ index: ResourceIndex, on node: NodeIndex, failed: Bool) {
        if state.resources[index].activeNodes.contains(node) { return }
        state.resources[index].activeNodes.append(node)
        if state.resources[index].isPrimitive {
            state.nodes[node].runningResources.append(index)
            addPriority(of: index, to: node, failed: failed)
            if placement[node].flags.contains(.maintenance) {
                placement[index].flags.remove(.managed)
                state.resources[index].flags.insert(.maintenance)
            }
        }
        guard placement[index].isManaged else {
            addScore(index, on: node, .infinity, because: .unmanaged)
            var ancestor = state.resources[index].parent
            while let parent = ancestor {
                state.resources[parent].activeNodes.append(node)
                ancestor = state.resources[parent].parent
            }
            return
        }
        if isMultiplyActive(index) { applyMultipleActive(index) }
        if let parent = state.resources[index].parent { addRunning(parent, on: node, failed: false) }
    }

    private mutating func addPriority(of index: ResourceIndex, to node: NodeIndex, failed: Bool) {
        let base = Int(placement[index].priority.value)
        guard base != 0, !failed else { return }
        let priority = placement[index].currentRole == .promoted ? base + 1 : base
        state.nodes[node].priority += priority
        if let launcher = state.guestLauncher(of: node) {
            for host in state.resources[launcher].activeNodes { state.nodes[host].priority += priority }
        }
    }

    private func isMultiplyActive(_ index: ResourceIndex) -> Bool {
        guard state.resources[index].isPrimitive else { return false }
        if state.resources[index].activeNodes.count == 2, state.arriving.contains(index) { return false }
        let activity = activity(of: index)
        return (state.resources[index].flags.contains(.needsFencing) ? activity.all : activity.clean) > 1
    }

    private mutating func applyMultipleActive(_ index: ResourceIndex) {
        switch state.resources[index].multipleActive {
        case .stopOnly:
            for node in state.nodeOrder {
                placement[index, node] = NodeScore(
                    score: .minusInfinity, probeMode: state.nodes[node].probeMode, isCandidate: true)
                shared.ledger?.record(index, node, .minusInfinity, .multiplyActive)
            }
        case .block:
            placement[index].flags.remove(.managed)
            placement[index].flags.insert(.blocked)
            if let parent = state.resources[index].parent,
                state.resources[parent].isGroup || state.resources[parent].isBundle,
                state.resources[parent].multipleActive == .block
            {
                for child in state.resources[parent].children {
                    placement[child].flags.remove(.managed)
                    placement[child].flags.insert(.blocked)
                }
            }
        case .stopStart, .stopUnexpected: break
        }
    }
}
