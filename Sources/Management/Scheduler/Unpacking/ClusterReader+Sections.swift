import Basics
import CIBReading
import TransitionGraph
import XMLTree

// Order matters: options, nodes, resources, then the status section.

extension ClusterReader {
    mutating func readCluster() {
        let configuration = state.input.cib.child("configuration")
        state.resourceDefaults = configuration?.child("rsc_defaults")
        state.operationDefaults = configuration?.child("op_defaults")
        state.options.isQuorate = TextValue.isTrue(state.input.cib["have-quorum"])
        state.options.delayedStarts = DelayedStarts(in: state.input.cib)
        state.options.unitDefaults = UnitDefaults(in: state.input.cib)
        if !state.input.options.matchesPacemaker { state.deleted = DeletedResources(in: state.input.cib) }
        readOptions(configuration?.child("crm_config"))
        readNodes(configuration?.child("nodes"))
        let resources = resourcesWithGuests(configuration?.child("resources"))
        readResources(resources)
        readTags(configuration?.child("tags"))
        readStatus()
        rankNodes()
    }

    private mutating func readTags(_ element: XMLElement?) {
        for tag in element?.children("tag") ?? [] {
            guard let id = tag.id else { continue }
            for reference in tag.children("obj_ref") {
                if let target = reference.id, state.tags[id]?.contains(target) != true {
                    state.tags[id, default: []].append(target)
                }
            }
        }
    }
}

// MARK: - Options

extension ClusterReader {
    private mutating func readOptions(_ element: XMLElement?) {
        var values: [String: String] = [:]
        collectPairs(element, "cluster_property_set", into: &values)
        let fencingOption = values["fencing-enabled"] == nil ? "stonith-enabled" : "fencing-enabled"
        for option in OptionTable.schedulerOptions where values[option.name] == nil {
            for former in option.formerNames { values[option.name] = values[former] }
        }
        func text(_ name: String) -> String { OptionTable.cluster.value(name, in: values) ?? "" }
        func flag(_ name: String) -> Bool { TextValue.isTrue(text(name)) }
        func interval(_ name: String) -> UInt32 { TextValue.interval(text(name)) }
        var options = state.options
        options.startupProbes = flag("enable-startup-probes")
        options.hasFencing = flag("have-watchdog")
        let reset = text("fencing-watchdog-timeout")
        options.countsOnWatchdogs =
            options.hasFencing && (reset.hasPrefix("-") || interval("fencing-watchdog-timeout") > 0)
        options.needsUnfencing = configurationUsesUnfencing()
        options.fencingTimeout = text("fencing-timeout")
        options.isFencingEnabled = flag("fencing-enabled")
        options.fencingOption = fencingOption
        options.fencingAction = text("fencing-action").lowercased() == "reboot" ? "reboot" : "off"
        options.concurrentFencing = flag("concurrent-fencing")
        options.priorityFencingDelay = interval("priority-fencing-delay")
        options.stopAllResources = flag("stop-all-resources")
        options.isSymmetric = flag("symmetric-cluster")
        options.stopRemovedResources = flag("stop-removed-resources")
        options.cancelRemovedActions = flag("cancel-removed-actions")
        options.maintenanceMode = flag("maintenance-mode")
        options.startFailureIsFatal = flag("start-failure-is-fatal")
        options.startupFencing = options.isFencingEnabled && flag("startup-fencing")
        options.shutdownLock = flag("shutdown-lock")
        options.shutdownLockLimit = options.shutdownLock ? interval("shutdown-lock-limit") : 0
        options.nodePendingTimeout = interval("node-pending-timeout")
        options.fenceRemoteWithoutQuorum = flag("fence-remote-without-quorum")
        options.clusterDelay = text("cluster-delay")
        options.batchLimit = values["batch-limit"].flatMap { TextValue.leadingInteger($0) == nil ? nil : $0 } ?? "0"
        options.migrationLimit = values["migration-limit"].flatMap {
            (TextValue.leadingInteger($0) ?? 0) > 0 ? $0 : nil
        }
        options.clusterName = values["cluster-name"]
        for series in SchedulerInputSeries.allCases {
            let limit = TextValue.leadingInteger(values["pe-\(series.rawValue)-series-max"])
            options.seriesLimits[series] = limit.map { Int(clamping: $0) }
        }
        options.quorumPolicy = quorumPolicy(values["no-quorum-policy"], options)
        switch values["placement-strategy"]?.lowercased() {
        case "utilization": options.placementStrategy = .utilization
        case "balanced": options.placementStrategy = .balanced
        case "minimal": options.placementStrategy = .minimal
        default: options.placementStrategy = .standard
        }
        readHealth(values, &options)
        state.options = options
    }

    private func quorumPolicy(_ text: String?, _ options: ClusterOptions) -> QuorumPolicy {
        switch text?.lowercased() {
        case "ignore": return .ignore
        case "freeze": return .freeze
        case "demote": return .demote
        case "fence", "suicide":
            guard options.isFencingEnabled else { return .stop }
            let panics = (TextValue.leadingInteger(state.input.cib["no-quorum-panic"]) ?? 0) != 0
            return panics || options.isQuorate ? .fence : .stop
        default: return .stop
        }
    }

    private mutating func readHealth(_ values: [String: String], _ options: inout ClusterOptions) {
        func score(_ name: String, _ fallback: Score) -> Score { TextValue.score(values[name]) ?? fallback }
        switch values["node-health-strategy"]?.lowercased() {
        case "migrate-on-red":
            options.healthStrategy = .migrateOnRed
            options.health = HealthScores(red: .minusInfinity)
        case "only-green":
            options.healthStrategy = .onlyGreen
            options.health = HealthScores(red: .minusInfinity, yellow: .minusInfinity)
        case "progressive", "custom":
            options.healthStrategy = values["node-health-strategy"]?.lowercased() == "custom" ? .custom : .progressive
            options.health = HealthScores(
                red: score("node-health-red", .minusInfinity), yellow: score("node-health-yellow", .zero),
                green: score("node-health-green", .zero))
            options.healthBase = score("node-health-base", .zero)
        default: options.healthStrategy = .none
        }
    }

    private func configurationUsesUnfencing() -> Bool {
        func uses(_ element: XMLElement) -> Bool {
            if element.name == "meta_attributes" {
                return element.children("nvpair").contains {
                    $0["value"] == "unfencing" && ($0["name"] == "provides" || $0["name"] == "requires")
                }
            }
            return element.children.contains(where: uses)
        }
        let configuration = state.input.cib.child("configuration")
        return configuration?.child("resources").map(uses) == true
            || configuration?.child("rsc_defaults").map(uses) == true
    }
}

// MARK: - Nodes

extension ClusterReader {
    @discardableResult
    mutating func addNode(id: String, name: String, kind: Node.Kind, score: Score) -> NodeIndex {
        let index = state.nodes.append(Node(id: id, name: name, kind: kind, score: score))
        state.nodes[index].attributes["#kind"] = kind == .remote ? "remote" : "cluster"
        if kind == .remote { state.hasRemoteNodes = true }
        // Keep the nodes sorted by name: insert before the first one that does not compare less.
        var range = state.nodeOrder.indices
        while !range.isEmpty {
            let middle = range.lowerBound + range.count / 2
            let isLess = TextValue.compareNumerically(state.nodes[state.nodeOrder[middle]].name, name) < 0
            range = isLess ? middle + 1..<range.upperBound : range.lowerBound..<middle
        }
        state.nodeOrder.insert(index, at: range.lowerBound)
        if state.nodeByName[NodeName(name)] == nil { state.nodeByName[NodeName(name)] = index }
        placement.resize(resources: state.resources.count, nodes: state.nodes.count)
        return index
    }

    private mutating func readNodes(_ element: XMLElement?) {
        for entry in element?.children("node") ?? [] {
            guard let id = entry.id else {
                shared.complain("Ignoring a node without an id")
                continue
            }
            let kind: Node.Kind
            switch entry["type"]?.lowercased() {
            case nil, "member", "normal", "ping": kind = .cluster
            case "remote": kind = .remote
            default:
                shared.complain("Ignoring node \(id) with unknown type \(entry["type"] ?? "")")
                continue
            }
            guard state.node(named: entry["uname"] ?? id) == nil else {
                shared.complain("Two nodes have the name \(entry["uname"] ?? id); ignoring the second")
                continue
            }
            let node = addNode(
                id: id, name: entry["uname"] ?? id, kind: kind, score: TextValue.score(entry["score"]) ?? .zero)
            markUnseen(node)
            addAttributes(entry, to: node, overwriting: false)
        }
    }

    /// Precomputes each node's sort keys (`nameRank` and `tableHash`). This saves time, because placement sorts the
    /// nodes again for every resource.
    mutating func rankNodes() {
        let nodes = state.nodes
        let sorted = nodes.indices.sorted { nodes[$0].name.utf8.lexicographicallyPrecedes(nodes[$1].name.utf8) }
        var rank: Int32 = 0
        for (position, node) in sorted.enumerated() {
            if position > 0, nodes[node].name != nodes[sorted[position - 1]].name { rank += 1 }
            state.nodes[node].nameRank = rank
            state.nodes[node].tableHash = NodeTableOrder.hash(state.nodes[node].id)
        }
    }

    /// Marks a node as unclean until its `node_state` is read, if `startup-fencing` is enabled. Remote nodes without a
    /// connection resource are exempt.
    mutating func markUnseen(_ node: NodeIndex) {
        if state.nodes[node].isRemoteKind, state.nodes[node].connection == nil { return }
        if state.options.startupFencing {
            placement[node].flags.insert(.unclean)
        } else {
            placement[node].flags.remove(.unclean)
        }
    }

    /// Adds the node attributes from a `node` or `transient_attributes` element, along with the built-in attributes.
    mutating func addAttributes(_ element: XMLElement?, to node: NodeIndex, overwriting: Bool) {
        var attributes = state.nodes[node].attributes
        attributes["#uname"] = state.nodes[node].name
        attributes["#id"] = state.nodes[node].id
        if state.designatedController == nil, let dc = state.input.cib["dc-uuid"],
            dc.lowercased() == state.nodes[node].id.lowercased()
        {
            state.designatedController = node
            attributes["#is_dc"] = "true"
        } else if state.designatedController != node {
            attributes["#is_dc"] = "false"
        }
        if let name = state.options.clusterName { attributes["#cluster-name"] = name }
        if overwriting {
            // Within the element, the first value wins as usual.
            var newer: [String: String] = [:]
            collectPairs(element, "instance_attributes", into: &newer)
            attributes.merge(newer) { $1 }
        } else {
            collectPairs(element, "instance_attributes", into: &attributes)
        }
        var utilization: [String: String] = [:]
        collectPairs(element, "utilization", into: &utilization)
        for (name, value) in utilization where placement[node].utilization[name] == nil {
            placement[node].utilization[name] = Int(clamping: TextValue.leadingInteger(value) ?? 0)
        }
        if attributes["#site-name"] == nil, let site = attributes["site-name"] ?? state.options.clusterName {
            attributes["#site-name"] = site
        }
        state.nodes[node].attributes = attributes
        state.nodes[node].failures = FailureAttributes(attributes)
    }
}
