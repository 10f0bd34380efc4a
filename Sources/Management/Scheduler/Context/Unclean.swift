import Basics

// Unclean nodes, on which the state of resources is unknown.

extension DecidingPhase {
    /// Marks a node as needing to be fenced. A cluster or remote node becomes unclean. A guest node is fenced by
    /// recovering its container, so the container resource is marked as failed instead (or the connection resource, if
    /// the guest is no longer configured).
    ///
    /// - Returns: Whether the caller must schedule a fencing action for the node.
    mutating func markUnclean(_ node: NodeIndex) -> Bool {
        if let launcher = state.guestLauncher(of: node) {
            if !placement[launcher].flags.contains(.failed), placement[launcher].isManaged {
                placement[node].flags.insert(.remoteReset)
                placement[launcher].flags.formUnion([.failed, .stopIfFailed])
            }
            return false
        }
        let connection = state.nodes[node].isRemoteKind ? state.nodes[node].connection : nil
        if let connection, state.resources[connection].flags.contains(.removedLaunched) {
            placement[connection].flags.formUnion([.failed, .stopIfFailed])
            return false
        }
        if state.isPlainRemote(node) {
            if connection.map({ placement[$0].isManaged }) ?? true { placement[node].flags.insert(.remoteReset) }
            placement[node].flags.insert(.unclean)
            return true
        }
        return placement[node].flags.insert(.unclean).inserted
    }

    /// Returns whether actions cannot be executed on a node.
    func isNodeUnreachable(_ node: NodeIndex) -> Bool {
        let flags = placement[node].flags
        return !flags.contains(.online) && (!state.isGuest(node) || flags.contains(.remoteReset))
    }

    /// Returns whether a managed resource cannot be stopped on `node` because the node is unreachable, and the node is
    /// not yet unclean. The caller must then have the node fenced.
    func cannotStop(_ index: ResourceIndex, on node: NodeIndex) -> Bool {
        isNodeUnreachable(node) && placement[index].isManaged && !placement[node].flags.contains(.unclean)
            && !hasLeftResourcesRunning(node)
    }
}

extension SchedulerContext {
    /// Returns whether the cluster can fence the node.
    ///
    /// - Parameter guests: The guest nodes already visited. This ends the recursion if guests are recorded as running
    ///   inside each other.
    func canFence(_ node: NodeIndex, for guests: [NodeIndex] = []) -> Bool {
        if let launcher = state.guestLauncher(of: node) {
            if guests.contains(node) { return false }
            return state.resources[launcher].activeNodes.allSatisfy {
                placement[$0].flags.contains(.online) || canFence($0, for: guests + [node])
            }
        }
        guard state.options.isFencingEnabled, state.options.hasFencing else { return false }
        if state.options.isQuorate || state.options.quorumPolicy == .ignore { return true }
        return placement[node].flags.contains(.online) && !mayBeInOtherPartition(node)
    }

    /// Returns whether the connection resource of a remote node could be running on an offline cluster node, which may
    /// be in another network partition. It is used when the local partition has no quorum. The result is `false` if
    /// `fence-remote-without-quorum` is enabled.
    private func mayBeInOtherPartition(_ node: NodeIndex) -> Bool {
        guard !state.options.fenceRemoteWithoutQuorum, let connection = state.nodes[node].connection else {
            return false
        }
        return state.nodeOrder.contains {
            placement[connection, $0].isCandidate && !placement[$0].flags.contains(.online)
        }
    }
}
