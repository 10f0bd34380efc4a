import Basics
import CIBReading
import XMLTree

// Unpacks the status section: tickets, node membership, and then resource histories.

extension ClusterReader {
    mutating func readStatus(_ status: XMLElement?) {
        guard let status else { return }
        for element in status.children {
            switch element.name {
            case "tickets": for ticket in element.children("ticket_state") { readTicket(ticket) }
            case "node_state": readNodeState(element)
            default: break
            }
        }
        // The history of a guest or remote node can be unpacked only after its connection is known to be active, so
        // repeat until a pass finds nothing new.
        while readHistories(status, includingAll: false) {}
        _ = readHistories(status, includingAll: state.options.isFencingEnabled)
        recordLeftPromoted(status)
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

    func node(of element: XMLElement) -> NodeIndex? {
        if let id = element.id?.lowercased(),
            let match = state.nodeOrder.first(where: { state.nodes[$0].id.lowercased() == id })
        {
            return match
        }
        return state.node(named: element["uname"])
    }

    private mutating func readNodeState(_ element: XMLElement) {
        guard element.id != nil, let node = node(of: element) else { return }
        if state.nodes[node].isRemoteKind {
            let isFenced = (TextValue.leadingInteger(element["node_fenced"]) ?? 0) > 0
            if isFenced {
                placement[node].flags.insert(.remoteFenced)
            } else {
                placement[node].flags.remove(.remoteFenced)
            }
            return
        }
        addAttributes(element.child("transient_attributes"), to: node, overwriting: true)
        applyNodeAttributes(node)
        placement[node].flags.remove(.unclean)
        placement[node].flags.insert(.seen)
        determineClusterNodeStatus(node, element)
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

    private mutating func determineClusterNodeStatus(_ node: NodeIndex, _ element: XMLElement) {
        placement[node].flags.remove(.shutdown)
        if state.shutdownRequested(node) {
            placement[node].flags.insert(.shutdown)
        } else if element["expected"]?.lowercased() == "member" {
            placement[node].flags.insert(.expectedUp)
        }
        if let since = memberSince(element), since > 0 { placement[node].flags.insert(.member) }
        let isOnline =
            state.options.isFencingEnabled ? isOnlineWithFencing(node, element) : isOnlineWithoutFencing(node, element)
        if isOnline { placement[node].flags.insert(.online) }
        if !isOnline || placement[node].flags.contains(.shutdown) { state.nodes[node].score = .minusInfinity }
    }

    /// Returns when a node became a cluster member, in seconds since the epoch, according to `in_ccm` in its
    /// `node_state`. The result is 0 if the node is not a member, and `nil` if it has never been seen.
    private func memberSince(_ element: XMLElement) -> Int64? {
        guard let text = element["in_ccm"] else { return nil }
        if let isMember = TextValue.boolean(text) { return isMember ? state.epoch : 0 }
        guard let time = TextValue.time(text), time >= 0 else { return nil }
        return time
    }

    /// Returns when a node's controller joined the controllers' CPG group, in seconds since the epoch, according to
    /// `crmd` in its `node_state`. The result is 0 if it is offline, and 1 if it is online but no time is recorded.
    private func onlineSince(_ element: XMLElement) -> Int64 {
        switch element["crmd"]?.lowercased() {
        case nil, "offline": return 0
        case "online": return 1
        case let text: return max(0, TextValue.time(text) ?? 0)
        }
    }

    private mutating func isOnlineWithoutFencing(_ node: NodeIndex, _ element: XMLElement) -> Bool {
        guard let member = memberSince(element), member > 0 else { return false }
        if onlineSince(element) > 0 { return element["join"]?.lowercased() == "member" }
        if placement[node].flags.contains(.expectedUp) { fence(node, because: "peer is unexpectedly down") }
        return false
    }

    private func terminationRequested(_ node: NodeIndex) -> Bool {
        guard let text = state.nodes[node].attributes["terminate"] else { return false }
        return TextValue.boolean(text) ?? ((TextValue.leadingInteger(text) ?? 0) > 0)
    }

    private mutating func isOnlineWithFencing(_ node: NodeIndex, _ element: XMLElement) -> Bool {
        let member = memberSince(element)
        let online = onlineSince(element)
        let join = element["join"]
        if placement[node].flags.contains(.shutdown) { return online > 0 }
        guard let member else {
            fence(node, because: "peer has not been seen by the cluster")
            return false
        }
        if join == "banned" {
            fence(node, because: "peer failed Pacemaker membership criteria")
        } else if terminationRequested(node) {
            if member <= 0, online <= 0, join == "down" { return false }
            fence(node, because: "fencing was requested")
        } else if element["expected"] == nil || element["expected"] == "down" {
            if pendingTooLong(member: member, online: online) {
                fence(node, because: "peer pending timed out on joining the process group")
            } else if member > 0 || online > 0 {
                placement[node].flags.formUnion([.standby, .pending])
            }
        } else if member <= 0 {
            fence(node, because: "peer is no longer part of the cluster", prioritized: true)
        } else if online <= 0 {
            fence(node, because: "peer process is no longer available")
        } else if join == "pending" || join == "down" {
            placement[node].flags.formUnion([.standby, .pending])
        } else if join != "member" {
            fence(node, because: "peer was in an unknown state")
        }
        return member > 0
    }

    private mutating func pendingTooLong(member: Int64, online: Int64) -> Bool {
        let limit = state.options.nodePendingTimeout
        guard limit > 0, member > 0, online <= 0 else { return false }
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

    private mutating func readRemoteAttributes(_ node: NodeIndex, _ element: XMLElement) {
        if (TextValue.leadingInteger(element["node_in_maintenance"]) ?? 0) > 0 {
            placement[node].flags.insert(.remoteMaintenance)
        } else {
            placement[node].flags.remove(.remoteMaintenance)
        }
        if !placement[node].flags.contains(.remoteReset) {
            placement[node].flags.remove(.unclean)
            placement[node].flags.insert(.seen)
        }
        addAttributes(element.child("transient_attributes"), to: node, overwriting: true)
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
    private mutating func readHistories(_ status: XMLElement, includingAll: Bool) -> Bool {
        var any = false
        for element in status.children where element.name == "node_state" {
            guard element.id != nil, element["uname"] != nil, let node = node(of: element),
                !placement[node].flags.contains(.historyRead), includingAll || canReadHistory(of: node)
            else { continue }
            if state.nodes[node].isRemoteKind {
                determineRemoteNodeStatus(node)
                readRemoteAttributes(node, element)
            }
            placement[node].flags.insert(.historyRead)
            readHistory(of: node, element)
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
