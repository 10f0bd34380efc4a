import Basics
import CIBReading
import XMLTree

// Unpacks the status section: tickets, node membership, and then resource histories.

extension ClusterReader {
    mutating func readStatus() {
        for ticket in state.status.element.children("tickets").flatMap({ $0.children("ticket_state") }) {
            readTicket(ticket)
        }
        for recorded in state.status.nodes { readNodeState(recorded) }
        // The history of a guest or remote node can be unpacked only after its connection is known to be active, so
        // repeat until a pass finds nothing new.
        while readHistories(includingAll: false) {}
        _ = readHistories(includingAll: state.options.isFencingEnabled)
        recordLeftPromoted()
        for container in state.stopNeeded {
            if let node = currentNode(of: container) { requireStop(of: container, on: node) }
        }
        state.stopNeeded = []
        for node in state.nodeOrder where state.nodes[node].isRemoteKind {
            if placement[node].flags.contains(.shutdown), let connection = state.nodes[node].connection {
                placement[connection].nextRole = .stopped
            }
            if !placement[node].flags.contains(.historyRead) { determineRemoteNodeStatus(node) }
        }
        settleDoubts()
    }

    private mutating func readTicket(_ element: XMLElement) {
        guard let id = element.id, !id.isEmpty else { return }
        var ticket = state.tickets[id] ?? Ticket(id: id)
        ticket.isGranted = TextValue.isTrue(element["granted"])
        ticket.isStandby = TextValue.isTrue(element["standby"])
        ticket.lastGranted = TextValue.time(element["last-granted"])
        state.tickets[id] = ticket
    }

    func node(of recorded: RecordedNode) -> NodeIndex? {
        if let id = recorded.id?.lowercased(),
            let match = state.nodeOrder.first(where: { state.nodes[$0].id.lowercased() == id })
        {
            return match
        }
        return state.node(named: recorded.name)
    }

    private mutating func readNodeState(_ recorded: RecordedNode) {
        guard recorded.id != nil, let node = node(of: recorded) else { return }
        if state.nodes[node].isRemoteKind {
            if recorded.isFencedRemote {
                placement[node].flags.insert(.remoteFenced)
            } else {
                placement[node].flags.remove(.remoteFenced)
            }
            return
        }
        addAttributes(recorded.attributes.element(), to: node, overwriting: true)
        applyNodeAttributes(node)
        placement[node].flags.remove(.unclean)
        placement[node].flags.insert(.seen)
        determineClusterNodeStatus(node, recorded)
        if !state.options.isQuorate, placement[node].flags.contains(.online), state.options.quorumPolicy == .fence {
            fence(node, because: "cluster does not have quorum")
        }
    }

    private mutating func applyNodeAttributes(_ node: NodeIndex) {
        let attributes = state.nodes[node].attributes
        if TextValue.isTrue(attributes["standby"]) { placement[node].flags.insert(.standby) }
        if TextValue.isTrue(attributes["maintenance"]) { placement[node].flags.insert(.maintenance) }
    }

    // MARK: - Cluster nodes

    private mutating func determineClusterNodeStatus(_ node: NodeIndex, _ recorded: RecordedNode) {
        placement[node].flags.remove(.shutdown)
        if state.shutdownRequested(node) {
            placement[node].flags.insert(.shutdown)
        } else if recorded.expected?.ignoringCase == .member {
            placement[node].flags.insert(.expectedUp)
        }
        if let since = recorded.memberSince(now: state.epoch), since > 0 { placement[node].flags.insert(.member) }
        let isOnline =
            state.options.isFencingEnabled
            ? isOnlineWithFencing(node, recorded) : isOnlineWithoutFencing(node, recorded)
        if isOnline { placement[node].flags.insert(.online) }
        if !isOnline || placement[node].flags.contains(.shutdown) { state.nodes[node].score = .minusInfinity }
    }

    private mutating func isOnlineWithoutFencing(_ node: NodeIndex, _ recorded: RecordedNode) -> Bool {
        guard let member = recorded.memberSince(now: state.epoch), member > 0 else { return false }
        if recorded.isOnline { return recorded.join?.ignoringCase == .member }
        if placement[node].flags.contains(.expectedUp) { fence(node, because: "peer is unexpectedly down") }
        return false
    }

    private func terminationRequested(_ node: NodeIndex) -> Bool {
        guard let text = state.nodes[node].attributes["terminate"] else { return false }
        return TextValue.boolean(text) ?? ((TextValue.leadingInteger(text) ?? 0) > 0)
    }

    private mutating func isOnlineWithFencing(_ node: NodeIndex, _ recorded: RecordedNode) -> Bool {
        let member = recorded.memberSince(now: state.epoch)
        let isOnline = recorded.isOnline
        let join = recorded.join
        if placement[node].flags.contains(.shutdown) { return isOnline }
        guard let member else {
            fence(node, because: "peer has not been seen by the cluster")
            return false
        }
        if join == .banned {
            fence(node, because: "peer failed Pacemaker membership criteria")
        } else if terminationRequested(node) {
            if member <= 0, !isOnline, join == .down { return false }
            fence(node, because: "fencing was requested")
        } else if recorded.expected == nil || recorded.expected == .down {
            if pendingTooLong(member: member, isOnline: isOnline) {
                fence(node, because: "peer pending timed out on joining the process group")
            } else if member > 0 || isOnline {
                placement[node].flags.formUnion([.standby, .pending])
            }
        } else if member <= 0 {
            fence(node, because: "peer is no longer part of the cluster", prioritized: true)
        } else if !isOnline {
            fence(node, because: "peer process is no longer available")
        } else if join == .pending || join == .down {
            placement[node].flags.formUnion([.standby, .pending])
        } else if join != .member {
            fence(node, because: "peer was in an unknown state")
        }
        return member > 0
    }

    private mutating func pendingTooLong(member: Int64, isOnline: Bool) -> Bool {
        let limit = state.options.nodePendingTimeout
        guard limit > 0, member > 0, !isOnline else { return false }
        let deadline = member + seconds(limit)
        if state.epoch >= deadline { return true }
        shared.recheck(at: deadline)
        return false
    }

    // MARK: - Remote nodes

    mutating func determineRemoteNodeStatus(_ node: NodeIndex) {
        guard let index = state.nodes[node].connection else {
            placement[node].flags.remove(.online)
            return
        }
        let connection = state.resources[index]
        let working = placement[index]
        let launcher = connection.launcher.map { placement[$0] }
        let host = launcher != nil && connection.activeNodes.count == 1 ? connection.activeNodes[0] : nil
        if working.currentRole == .started {
            placement[node].flags.insert(.online)
            if working.nextRole == .stopped { placement[node].flags.insert(.shutdown) }
        }
        if let launcher, launcher.flags.contains(.failed) {
            placement[node].flags.remove(.online)
            placement[node].flags.insert(.remoteReset)
        } else if working.flags.contains(.failed) {
            placement[node].flags.remove(.online)
        } else if working.currentRole == .stopped || launcher?.currentRole == .stopped {
            placement[node].flags.subtract([.online, .remoteReset])
        } else if let host, !placement[host].flags.contains(.online), placement[host].flags.contains(.unclean) {
            placement[node].flags.remove(.online)
            placement[node].flags.insert(.remoteReset)
        }
    }

    private mutating func readRemoteAttributes(_ node: NodeIndex, _ recorded: RecordedNode) {
        if recorded.isRemoteInMaintenance {
            placement[node].flags.insert(.remoteMaintenance)
        } else {
            placement[node].flags.remove(.remoteMaintenance)
        }
        if !placement[node].flags.contains(.remoteReset) {
            placement[node].flags.remove(.unclean)
            placement[node].flags.insert(.seen)
        }
        addAttributes(recorded.attributes.element(), to: node, overwriting: true)
        if state.shutdownRequested(node) { placement[node].flags.insert(.shutdown) }
        applyNodeAttributes(node)
        if let connection = state.nodes[node].connection, !placement[connection].isManaged {
            placement[node].flags.insert(.maintenance)
        }
        if let discovery = state.nodes[node].attributes["resource-discovery-enabled"], !TextValue.isTrue(discovery),
            !(state.isPlainRemote(node) && !state.options.isFencingEnabled)
        {
            placement[node].flags.remove(.probesAllowed)
        }
    }

    // MARK: - Histories

    /// Makes one pass over the nodes whose resource history has not been unpacked yet, and returns whether any history
    /// was unpacked. A guest or remote node is skipped until its connection is known to be active. If `includingAll` is
    /// true, no node is skipped.
    private mutating func readHistories(includingAll: Bool) -> Bool {
        var any = false
        for recorded in state.status.nodes {
            guard recorded.id != nil, recorded.name != nil, let node = node(of: recorded),
                !placement[node].flags.contains(.historyRead), includingAll || canReadHistory(of: node)
            else { continue }
            if state.nodes[node].isRemoteKind {
                determineRemoteNodeStatus(node)
                readRemoteAttributes(node, recorded)
            }
            placement[node].flags.insert(.historyRead)
            readHistory(of: node, recorded)
            any = true
        }
        return any
    }

    private func canReadHistory(of node: NodeIndex) -> Bool {
        if let launcher = state.guestLauncher(of: node), let connection = state.nodes[node].connection {
            return placement[connection].currentRole == .started
                && placement[launcher].currentRole == .started
        }
        if state.nodes[node].isRemoteKind {
            guard let connection = state.nodes[node].connection else { return false }
            return state.options.shutdownLock || placement[connection].currentRole == .started
        }
        return state.options.isFencingEnabled || state.options.shutdownLock || placement[node].flags.contains(.online)
            || hasLeftResourcesRunning(node)
    }

    // MARK: - Actions required by the current state

    /// Requires a resource to stop on a node, and fences the node if the stop cannot run.
    mutating func requireStop(of index: ResourceIndex, on node: NodeIndex) {
        state.requiredActions.append(.stop(index, on: node))
        if cannotStop(index, on: node) { fence(node, because: "stop is unrunnable") }
    }

    /// Schedules the fencing of a node. For a guest node, marks its container as failed instead.
    mutating func fence(_ node: NodeIndex, because reason: String, prioritized: Bool = false) {
        if markUnclean(node) { state.requiredActions.append(.fence(node, because: reason, isPrioritized: prioritized)) }
    }
}
