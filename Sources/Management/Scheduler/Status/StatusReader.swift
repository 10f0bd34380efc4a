import Agents
import Basics
import CIBReading
import XMLTree

/// Builds the cluster status from the unpacked CIB.
func clusterStatus(of state: ClusterState, _ shared: SharedPhaseState) -> ClusterStatus {
    StatusReader(state, shared).read()
}

struct StatusReader: DecidingPhase {
    let state: ClusterState
    var placement: Placement
    var shared: SharedPhaseState
    /// The probes that could not run the agent, by operation key.
    private var probeFailures: [String: [ResourceCondition.ProbeFailure]] = [:]
    /// A cache for `namesOfHistory`: for each clone or bundle, its own ID and the IDs of all its descendants.
    var familyNames: [ResourceIndex: Set<String>] = [:]

    init(_ state: ClusterState, _ shared: SharedPhaseState) {
        self.state = state
        self.shared = shared
        placement = state.present
        for failure in state.failedOperations where failure.entry.isMaskedProbeFailure {
            probeFailures[failure.key, default: []].append(
                .init(node: failure.nodeName, code: failure.entry.code))
        }
    }

    consuming func read() -> ClusterStatus {
        let constraints = state.input.options.reportsDetails ? readConstraints(state, &shared) : nil
        if let constraints {
            // Losing a ticket with `loss-policy=freeze` blocks its resources.
            for index in state.resources.indices where constraints.initialPlacement[index].flags.contains(.blocked) {
                placement[index].flags.remove(.managed)
                placement[index].flags.insert(.blocked)
            }
        }
        let resources = placement.topLevel.filter {
            !state.resources[$0].flags.contains(.removed) || isActive($0, all: true)
        }
        var status = ClusterStatus(
            summary: summary(), nodes: state.nodeOrder.map { node($0) }, resources: resources.map { resource($0) },
            failures: failures())
        status.heldBack = state.doubts.compactMap { doubt in
            let name = state.resources[doubt.resource].displayName
            return doubt.obstacle.map {
                HeldBackResource(name: name, node: state.nodes[doubt.node].name, isHeld: doubt.isHeld, obstacle: $0)
            }
        }
        guard let constraints else { return status }
        for (position, node) in state.nodeOrder.enumerated() {
            status.nodes[position].attributes = attributes(of: node)
        }
        status.histories = histories()
        status.tags = state.tags
        status.agents = agents()
        status.tickets = constraints.tickets.values.sorted { TextValue.compareNumerically($0.id, $1.id) < 0 }
        status.bans = bans(constraints)
        return status
    }

    // MARK: - Summary

    private func summary() -> ClusterStatus.Summary {
        var summary = ClusterStatus.Summary()
        let cib = state.input.cib
        for set in cib.child("configuration")?.child("crm_config")?.children ?? [] {
            for pair in set.children where pair.name == "nvpair" {
                if pair["name"] == "cluster-infrastructure", let value = pair["value"] { summary.stack = value }
                if pair["name"] == "dc-version" { summary.version = pair["value"] }
            }
        }
        summary.isQuorate = state.options.isQuorate || WithheldQuorum.isApplied(to: state.input.cib)
        summary.lastChange = .init(
            time: cib["cib-last-written"], user: cib["update-user"], client: cib["update-client"],
            node: cib["update-origin"])
        summary.options = options()
        for resource in placement.topLevel { count(resource, &summary) }
        return summary
    }

    private func options() -> ClusterStatus.Options {
        let options = state.options
        let policy = options.quorumPolicy == .fence ? "suicide" : options.quorumPolicy.rawValue
        return ClusterStatus.Options(
            isFencingEnabled: options.isFencingEnabled, hasFencing: options.hasFencing,
            countsOnWatchdogs: options.countsOnWatchdogs, isSymmetric: options.isSymmetric, quorumPolicy: policy,
            isInMaintenance: options.maintenanceMode, stopsAllResources: options.stopAllResources,
            fencingTimeout: TextValue.interval(options.fencingTimeout),
            priorityFencingDelay: options.priorityFencingDelay, startFailureIsFatal: options.startFailureIsFatal)
    }

    private func count(_ index: ResourceIndex, _ summary: inout ClusterStatus.Summary) {
        let resource = state.resources[index]
        let working = placement[index]
        guard resource.children.isEmpty else {
            for child in resource.children { count(child, &summary) }
            return
        }
        if resource.flags.contains(.removed), working.currentRole <= .stopped { return }
        summary.instanceCount += 1
        if state.isDisabled(index) { summary.disabledCount += 1 }
        if working.flags.contains(.blocked) { summary.blockedCount += 1 }
    }

    // MARK: - Nodes

    private func node(_ index: NodeIndex) -> NodeCondition {
        let node = state.nodes[index]
        let flags = placement[index].flags
        var condition = NodeCondition(name: node.name, id: node.id)
        if let launcher = state.guestLauncher(of: index) {
            let host = currentNode(of: launcher).map { state.nodes[$0].name }
            condition.kind = .guest(launcher: state.resources[launcher].id, host: host)
        } else if node.isRemoteKind {
            condition.kind = .remote
        }
        condition.isOnline = flags.contains(.online)
        condition.isUnclean = flags.contains(.unclean)
        condition.isPending = flags.contains(.pending)
        condition.isStandby = flags.contains(.standby)
        condition.isStandbyAfterFailure = flags.contains(.failStandby)
        condition.isInMaintenance = flags.contains(.maintenance)
        condition.isShuttingDown = flags.contains(.shutdown)
        condition.isExpectedUp = flags.contains(.expectedUp)
        condition.isController = state.designatedController == index
        condition.isMember = flags.contains(.member)
        condition.health = health(of: node)
        if condition.isOnline, !node.isRemoteKind {
            // Nodes have published this attribute since feature set 3.15.1.
            condition.featureSet = node.attributes["#feature-set"] ?? "<3.15.1"
        }
        condition.running = node.runningResources.map { resource($0) }
        return condition
    }

    private func health(of node: Node) -> NodeCondition.Health {
        guard state.options.healthStrategy != .none else { return .green }
        let scores = state.options.health
        var result = NodeCondition.Health.green
        for (name, value) in node.attributes where name.hasPrefix("#health") {
            switch value.lowercased() {
            case "red": return .red
            case "yellow": result = .yellow
            default:
                guard let score = TextValue.score(value, health: scores) else { continue }
                if score <= scores.red { return .red }
                if score <= scores.yellow, scores.yellow != scores.green { result = .yellow }
            }
        }
        return result
    }

    // MARK: - Resources

    private func place(_ index: NodeIndex) -> ResourceCondition.Place {
        let node = state.nodes[index]
        return .init(
            node: node.name, id: node.id, isOnline: placement[index].flags.contains(.online),
            isUnclean: placement[index].flags.contains(.unclean))
    }

    private func resource(_ index: ResourceIndex) -> ResourceCondition {
        let resource = state.resources[index]
        let working = placement[index]
        let flags = resource.flags
        var condition = ResourceCondition(
            id: resource.id, name: resource.displayName,
            configuredID: resource.configurationID, kind: kind(of: index), definition: resource.element)
        condition.owners = owners(of: resource)
        condition.role = displayableRole(index)
        condition.pending = resource.pendingAction == "probe" ? nil : resource.pendingAction
        condition.places = resource.activeNodes.map { place($0) }
        condition.place = (currentNode(of: index) ?? resource.pendingNode).map { place($0) }
        condition.lock = working.lockNode.map { place($0) }
        condition.targetRole = resource.meta["target-role"]
        condition.isDisabled = state.isDisabled(index)
        condition.isManaged = working.isManaged
        condition.isInMaintenance = flags.contains(.maintenance)
        condition.isBlocked = working.flags.contains(.blocked)
        condition.hasFailed = working.flags.contains(.failed)
        condition.ignoresFailure = flags.contains(.ignoreFailure)
        condition.isOrphaned = flags.contains(.removed)
        condition.isUnique = flags.contains(.unique)
        condition.isPromotable = state.resources[state.resources[index].root].flags.contains(.promotable)
        condition.isImplied = flags.contains(.internalResource)
        condition.isActive = isActive(index, all: true)
        condition.isPartlyActive = isActive(index, all: false)
        condition.description = resource.element["description"]
        condition.meta = resource.meta
        if resource.isPrimitive {
            if condition.role == .stopped { condition.probeFailures = probeFailures[probeKey(index)] ?? [] }
        } else if !resource.isBundle {
            condition.members = resource.children.map { self.resource($0) }
        }
        return condition
    }

    private func owners(of resource: Resource) -> [String] {
        var owners: [String] = []
        var current = resource.parent
        while let parent = current {
            owners.append(state.resources[parent].configurationID)
            current = state.resources[parent].parent
        }
        return owners
    }

    /// Returns the role to display. A started instance of a promotable clone is shown as unpromoted.
    private func displayableRole(_ index: ResourceIndex) -> Role {
        let role = role(of: index, current: true)
        let isPromotable = state.resources[state.resources[index].root].flags.contains(.promotable)
        return role == .started && isPromotable ? .unpromoted : role
    }

    /// Returns the operation key of a resource's probe. Anonymous instances are probed under the cloned resource's ID.
    private func probeKey(_ index: ResourceIndex) -> String {
        let root = state.resources[index].root
        return (state.resources[root].isClone ? state.cloneTraits(root).childID : state.resources[index].id)
            + "_monitor_0"
    }

    private func kind(of index: ResourceIndex) -> ResourceCondition.Kind {
        let resource = state.resources[index]
        switch resource.variant {
        case .primitive: return .primitive(agent(of: resource))
        case .group: return .group
        case .clone(let traits):
            return .clone(.init(child: traits.childID, maximum: traits.maximum, idle: idleNodes(index)))
        case .bundle(let traits):
            let known: Set = ["docker", "podman", "rkt"]
            let technology = resource.element.children.first { known.contains($0.name) }?.name ?? "unknown"
            let replicas = traits.replicas.map { replica in
                ResourceCondition.Replica(
                    number: replica.offset, address: replica.address, ip: replica.ip.map { self.resource($0) },
                    child: replica.child.map { self.resource($0) }, container: self.resource(replica.container),
                    connection: replica.remote.map { self.resource($0) })
            }
            return .bundle(.init(technology: technology, image: traits.image, replicas: replicas))
        }
    }

    private func idleNodes(_ index: ResourceIndex) -> [ResourceCondition.IdleNode] {
        let resource = state.resources[index]
        var nodes = state.nodeOrder.filter { placement[index, $0].isCandidate }
        // In an asymmetric cluster the allowed nodes are not known yet, so use the nodes where it was probed.
        if nodes.isEmpty { nodes = state.nodeOrder.filter { resource.probedNodes.contains($0) } }
        let failures = probeFailures[probeKey(index)] ?? []
        return nodes.filter { !resource.activeNodes.contains($0) }.map { node in
            let name = state.nodes[node].name
            return .init(name: name, probeFailure: failures.first { NodeName(name).matches($0.node) }?.code)
        }
    }

    private func agent(of resource: Resource) -> AgentName {
        AgentName(
            standard: resource.element["class"], provider: resource.element["provider"], type: resource.element["type"])
    }

    private func agents() -> [String: AgentName] {
        var agents: [String: AgentName] = [:]
        for resource in state.resources.elements {
            let name = agent(of: resource)
            agents[resource.id] = agents[resource.id] ?? name
            if let recorded = resource.historyID { agents[recorded] = agents[recorded] ?? name }
        }
        return agents
    }
}
