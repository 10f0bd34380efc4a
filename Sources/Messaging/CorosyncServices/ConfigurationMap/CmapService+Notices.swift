package import Basics
package import CorosyncConf
package import Messaging
internal import Totem

// Changes that the daemon itself makes to the map.
extension CmapService {
    package mutating func received(
        _ notice: ServiceNotice, node: borrowing MessagingNode, at now: Instant, into effects: inout [ServiceEffect]
    ) {
        switch notice {
        case .synchronized(let membership):
            follow(membership, into: &effects)
            follow(node.quorumStatus, into: &effects)
        case .quorumChanged: follow(node.quorumStatus, into: &effects)
        case .configurationVersion(let version, let sender):
            update("runtime.members.\(sender).config_version", .uint64(version), into: &effects)
        case .statisticsGathered(let transport, let clients):
            // Another service may have requested these statistics.
            guard isGathering || !statisticsTracking.isEmpty else { break }
            gathered(StatisticsKeys.gather(transport, clients, node, at: now), into: &effects)
            answerWaiting(node: node, into: &effects)
        case .timerFired(.statisticsAge): statistics = nil
        case .timerFired(.statisticsTracking):
            if statisticsTracking.isEmpty { break }
            gatherStatistics(into: &effects)
            effects.append(.arm(.statisticsTracking, after: Self.trackingInterval))
        case .votingBegan, .flowControlChanged, .groupEvent, .groupMessages, .groupFragment, .bufferRead,
            .administration,
            .timerFired:
            break
        }
    }

    /// Updates `runtime.members`, which lists the current and past members.
    private mutating func follow(_ membership: NodeMembership, into effects: inout [ServiceEffect]) {
        for node in membership.left where !membership.members.contains(node) {
            update("runtime.members.\(node).status", .string("left"), into: &effects)
        }
        for node in membership.joined {
            let base = "runtime.members.\(node)"
            if let count = map["\(base).join_count"]?.adjusted(by: 1) {
                update("\(base).join_count", count, into: &effects)
            } else {
                update("\(base).ip", .string(addresses(of: node)), into: &effects)
                update("\(base).join_count", .uint32(1), into: &effects)
            }
            update("\(base).status", .string("joined"), into: &effects)
        }
    }

    /// Updates `runtime.votequorum` with this partition's quorum state.
    private mutating func follow(_ quorum: QuorumStatus, into effects: inout [ServiceEffect]) {
        guard map["internal_configuration.service.5.name"] != nil else { return }
        let base = "runtime.votequorum."
        update("\(base)this_node_id", .uint32(localNode.rawValue), into: &effects)
        update("\(base)two_node", .uint8(quorum.isTwoNode ? 1 : 0), into: &effects)
        update("\(base)ev_barrier", .uint32(quorum.expectedVotesBarrier), into: &effects)
        if quorum.waitsForAll {
            update("\(base)wait_for_all_status", .uint8(quorum.isWaitingForAll ? 1 : 0), into: &effects)
        }
        if let lowest = quorum.lowestNode { update("\(base)lowest_node_id", .uint32(lowest.rawValue), into: &effects) }
        if let highest = quorum.highestNode {
            update("\(base)highest_node_id", .uint32(highest.rawValue), into: &effects)
        }
        if quorum.trackedExpectedVotes > 0 {
            update("\(base)ev_tracking_barrier", .uint32(quorum.trackedExpectedVotes), into: &effects)
        }
        if map["quorum.device.model"] != nil {
            update("\(base)qdevice_can_operate", .uint8(quorum.allowsDevice ? 1 : 0), into: &effects)
        }
        if let own = quorum.nodes.first(where: { $0.id == localNode }), own.device.contains(.isRegistered) {
            update("\(base)qdevice_master_wins", .uint8(own.device.contains(.wins) ? 1 : 0), into: &effects)
        }
        switch quorum.tieBreaker {
        case .none: break
        case .lowestNode: update("\(base)atb_type", .uint32(1), into: &effects)
        case .highestNode: update("\(base)atb_type", .uint32(2), into: &effects)
        case .listed: update("\(base)atb_type", .uint32(3), into: &effects)
        }
    }

    /// Returns a node's addresses in Corosync's format: `r(0) ip(10.0.0.1) r(1) ip(10.1.0.1) `.
    private func addresses(of node: NodeID) -> String {
        let nodes = map.entries(withPrefix: "nodelist.node.")
        guard
            let found = nodes.first(where: { $0.key.hasSuffix(".nodeid") && $0.value == .uint32(node.rawValue) })
        else { return "" }
        let base = found.key.dropLast("nodeid".count)
        return (0..<LinkSettings.countLimit).reduce(into: "") { text, link in
            if let address = map["\(base)ring\(link)_addr"]?.text { text += "r(\(link)) ip(\(address)) " }
        }
    }

    /// Refreshes the message counters under `runtime.services.` before a client reads keys that start with `prefix`.
    /// Does nothing if no counter can have that prefix. The counters change with every message, so they are updated
    /// only on demand.
    mutating func updateTraffic(of node: borrowing MessagingNode, for prefix: String) {
        let place = "runtime.services."
        guard place.utf8.starts(with: prefix.utf8) || prefix.utf8.starts(with: place.utf8) else { return }
        let services: [(name: String, id: UInt16, functions: Int)] = [
            ("cmap", ServiceID.configurationMap, 1), ("cfg", ServiceID.administration, 5),
            ("cpg", ServiceID.processGroups, 7), ("votequorum", ServiceID.voteQuorum, 4),
        ]
        for service in services {
            for function in 0..<service.functions {
                let base = "\(place)\(service.name).\(function)"
                guard map["\(base).rx"] != nil else { break }
                let count = node.traffic[service.id, function]
                map.put("\(base).rx", .uint64(count.received))
                map.put("\(base).tx", .uint64(count.sent))
            }
        }
    }

    /// Updates the map after a reload and notifies the clients that track the changed keys.
    ///
    /// - Parameter kept: the keys that require a restart. They keep their values, so that the map shows the settings in
    ///   effect.
    package mutating func reload(
        _ configured: ConfigurationMap, keeping kept: Set<String>, into effects: inout [ServiceEffect]
    ) {
        runtimeOverrides = RuntimeOverrides()
        for change in map.replace(prefixes: ConfigurationMap.configuredPrefixes, with: configured, keeping: kept) {
            publish(change, into: &effects)
        }
    }

    /// Stores the error message of a reload (`complaint`) in the key `config.reload_error_message`, or removes that key
    /// if there was no error. corosync-cfgtool reads the key since version 3.1.8.
    mutating func storeReloadError(complaint: String?, into effects: inout [ServiceEffect]) {
        let key = "config.reload_error_message"
        if let complaint {
            update(key, .string(complaint), into: &effects)
        } else if let change = map.remove(key) {
            publish(change, into: &effects)
        }
    }

    /// How long clients have to respond to a shutdown request.
    var shutdownTimeout: Duration { map["cfg.shutdown_timeout"]?.integer.map { .milliseconds($0) } ?? .seconds(5) }

    /// Sets a cmap key for the daemon itself, so even a key that is read-only for clients can be set.
    package mutating func put(_ key: String, _ value: MapValue, into effects: inout [ServiceEffect]) {
        update(key, value, into: &effects)
    }
}

// Statistics.
extension CmapService {
    /// Requests statistics unless a request is already pending.
    mutating func gatherStatistics(into effects: inout [ServiceEffect]) {
        if isGathering { return }
        isGathering = true
        effects.append(.daemon(.observeTransport))
    }

    /// Handles a link going up or down. If clients are tracking statistics keys, statistics are gathered immediately,
    /// so that those clients see even a link failure that ends before the next regular update.
    mutating func linkChanged(into effects: inout [ServiceEffect]) {
        if !statisticsTracking.isEmpty { gatherStatistics(into: &effects) }
    }

    /// Handles a new client connection. Clients that are tracking statistics keys are notified of its `stats.ipcs.`
    /// keys immediately, because the connection may close before the next regular update.
    mutating func opened(_ connection: ClientStatistics.Connection, into effects: inout [ServiceEffect]) {
        if statisticsTracking.isEmpty { return }
        for (key, value) in StatisticsKeys.entries(connection) {
            if let change = try? trackedStatistics.set(key, to: value) { notify(change, into: &effects) }
        }
    }

    mutating func closed(_ client: LocalClient, into effects: inout [ServiceEffect]) {
        if statisticsTracking.isEmpty { return }
        for entry in trackedStatistics.entries(withPrefix: StatisticsKeys.place(of: client)) {
            if let change = trackedStatistics.remove(entry.key) { notify(change, into: &effects) }
        }
    }

    private func notify(_ change: MapChange, into effects: inout [ServiceEffect]) {
        for tracker in statisticsTracking.trackers(of: change) {
            effects.append(.sendEvent(CmapResponse.changed(change, instance: tracker.instance), to: tracker.client))
        }
    }

    private mutating func gathered(_ fresh: ConfigurationMap, into effects: inout [ServiceEffect]) {
        isGathering = false
        statistics = fresh
        effects.append(.arm(.statisticsAge, after: Self.statisticsAge))
        if statisticsTracking.isEmpty { return }
        for change in trackedStatistics.replace(prefixes: [""], with: fresh) { notify(change, into: &effects) }
    }

    /// Handles a write to a `stats.clear.` key, which resets statistics.
    mutating func reset(_ key: String, into effects: inout [ServiceEffect]) -> [UInt8] {
        let function = CmapRequest.Function.set
        let prefix = "stats.clear."
        guard key.utf8.starts(with: prefix.utf8) else { return ResponseHeader.status(function, .access) }
        let names: [(String, StatisticsPart)] = [
            ("knet", .transport), ("ipc", .clients), ("totem", .ring), ("schedmiss", .scheduling), ("all", .all),
        ]
        guard let part = names.first(where: { key.utf8.dropFirst(prefix.utf8.count).starts(with: $0.0.utf8) })?.1 else {
            return ResponseHeader.status(function, .notSupported)
        }
        statistics = nil
        effects.append(.daemon(.resetStatistics(part)))
        return ResponseHeader.status(function, .ok)
    }

    /// Performs the action that a cmap change triggers, if any. For example, setting `runtime.force_gather` forms a new
    /// ring.
    mutating func react(_ change: MapChange, into effects: inout [ServiceEffect]) {
        switch change.key {
        case "runtime.force_gather":
            if let new = change.new, new != .string("no") {
                effects.append(.messaging(.newRingRequested))
                update(change.key, .string("no"), into: &effects)
            }
        case "quorum.cancel_wait_for_all":
            if change.new?.integer == 1 {
                effects.append(.messaging(.quorumChangeRequested(.cancelWaitForAll)))
                update(change.key, .uint8(0), into: &effects)
            }
        default:
            if change.key.utf8.starts(with: "resources.".utf8) { selfMonitoringChanges.append(change) }
        }
    }

    /// Returns the changes to `resources.…` keys (watchdog and system monitors) since the last call, and clears them.
    mutating func takeSelfMonitoringChanges() -> [MapChange] {
        if selfMonitoringChanges.isEmpty { return [] }
        defer { selfMonitoringChanges = [] }
        return selfMonitoringChanges
    }
}
