internal import APIMessages
import Agents
import Basics
import CIB
import CIBReading
import Executor
import Fencing
import Incidents
import XMLTree

/// Tells an `OutageRecorder` the state of every service whenever it may have changed, and publishes the outages.
///
/// Every member does this for itself, from its replica of the CIB. Nothing is sent or written to the CIB, so it works
/// with members of any release, and no other node's clock is involved.
struct Outages: Sendable {
    /// What other components know, and `ClusterView` does not have.
    struct Surroundings {
        let cluster: ClusterView
        let isIdle: Bool
        /// The number of nodes in the ring. Some may not be members yet.
        let ringSize: Int
    }

    private enum Presence {
        /// Its history counts.
        case current
        /// It is a member, but the DC has not recorded its history yet.
        case joining
    }

    /// How long a membership change may take before the state of the services counts as unknown.
    private static let settlingTime = Duration.seconds(10)

    private(set) var recorder = OutageRecorder()
    private(set) var catalog = ServiceCatalog()
    private var states = ServiceStates()
    private var requests = Requests()
    /// The nodes on which this one has seen each of `ServiceCatalog.followed` work.
    private(set) var worked: [String: Set<String>] = [:]
    /// By node name. Absent nodes have no entry.
    private var presence: [String: Presence] = [:]
    private var maintained: Set<String> = []
    /// The nodes that have joined or were fenced since the DC last planned anything. Their history may be outdated.
    private var outdated: Set<String> = []
    private var changed: Set<String> = []
    private var haveNodesChanged = false
    private var wasQuorate = false
    private var unsettledSince: Instant?
    /// When the current ring formed, and when the previous one last worked.
    private var lastRing: (formed: Double, worked: Double)?
    private var isTimerArmed = false

    /// Whether `update` has anything to do.
    var isDue: Bool { haveNodesChanged || !changed.isEmpty }

    /// The services that have an outage, for the status.
    var status: [String: NodeStatus.OutageKind] {
        recorder.ongoing.mapValues {
            $0.outage.isFenceDevice ? .harmless : !$0.isKnown ? .unknown : $0.isAlarming ? .down : .harmless
        }
    }

    func isPresent(_ node: String) -> Bool { presence[node] != nil }

    // MARK: - Changes

    /// - Parameter change: `nil` if the whole CIB is new to this node.
    mutating func cibChanged(_ change: CIBChangeSummary?, in cluster: ClusterView) {
        if change == nil { recorder.eventsMissed() }
        if change?.changedConfiguration ?? true {
            let disabled = catalog.services.values.filter { $0.demand == .disabled }.map(\.id)
            readConfiguration(in: cluster, isWitnessed: change != nil)
            let enabled = disabled.filter { catalog.services[$0]?.demand == .run }.map {
                catalog.applications[$0] ?? $0
            }
            requests.configurationChanged(isWitnessed: change != nil, enabled: enabled, in: cluster)
            haveNodesChanged = true
        }
        let (ids, hasNodes) = states.read(cluster.document, after: change)
        for id in ids { if let service = catalog.service(ofHistory: id) { changed.insert(service.id) } }
        // The connection to a remote node has the name of that node.
        if hasNodes || ids.contains(where: { states.nodes[$0]?.isRemote == true }) { haveNodesChanged = true }
        if change == nil { changed.formUnion(catalog.services.keys) }
    }

    private mutating func readConfiguration(in cluster: ClusterView, isWitnessed: Bool) {
        for id in catalog.read(cluster) {
            changed.insert(id)
            if isWitnessed { recorder.created(id) }
        }
    }

    mutating func groupChanged() { haveNodesChanged = true }

    /// The DC schedules only after it has recorded the nodes that joined.
    mutating func controllerAnnounced(_ activity: ControllerActivity, in cluster: ClusterView) {
        requests.controllerAnnounced(isIdle: activity == .idle)
        guard activity != .computing else { return }
        if !outdated.isEmpty { (outdated, haveNodesChanged) = ([], true) }
        if catalog.isVolatile { readConfiguration(in: cluster, isWitnessed: true) }
        if activity == .idle { changed.formUnion(recorder.undecided) }
    }

    mutating func timerFired() {
        isTimerArmed = false
        changed.formUnion(recorder.undecided)
    }

    mutating func note(_ event: ClusterEvent.Kind, at instant: Instant) {
        let now = instant.seconds
        switch event {
        case .ringFormed(_, let interruption): lastRing = (now, now - Double(interruption.nanoseconds) / 1e9)
        case .nodeLost(let node, let evidence):
            // The ring that detected the loss formed moments earlier. An older ring is unrelated.
            let lastSeen = lastRing.flatMap { now - $0.formed < 5 ? $0.worked : nil } ?? now
            recorder.nodeLost(node, lastSeen: lastSeen, evidence: evidence)
            requests.failureNoticed()
            distrust(node)
        case .resourceFailed: requests.failureNoticed()
        case .shutdownRequested(let node): requests.shutdownRequested(of: node)
        case .fencingSucceeded(let node, let action, _, _) where action != FencingAction.on.rawValue:
            recorder.nodeFenced(node, at: now)
            distrust(node)
        case .nodeJoined(let node):
            recorder.nodesJoined()
            distrust(node)
        case .quorumChanged(let isQuorate):
            if isQuorate { recorder.quorumRegained(at: now) }
            haveNodesChanged = true
        case .nodeLeft, .membershipChanged: haveNodesChanged = true
        default: break
        }
    }

    private mutating func distrust(_ node: String) {
        outdated.insert(node)
        haveNodesChanged = true
    }

    /// - Parameter cutOff: For how long the resource has been out of its clients' reach, because its link is dead.
    mutating func actionBegan(_ order: ActionRequest, cutOff: Duration, in cluster: ClusterView) {
        guard order.cancels == nil, let service = catalog.service(ofHistory: order.request.resource) else { return }
        let (id, now) = (service.id, cluster.now.seconds)
        switch order.request.operation {
        case "start":
            recorder.startBegan(of: id, needsPromotion: service.needsPromotion, at: now)
            changed.insert(id)
        case "promote":
            recorder.activationBegan(of: id)
            changed.insert(id)
        case "migrate_to": recorder.migrationBegan(of: id)
        case "stop", "demote":
            let since = now - Double(cutOff.milliseconds) / 1000
            recorder.stopBegan(of: id, on: cluster.name(of: order.place), at: since)
        default: break
        }
    }

    mutating func actionEnded(_ report: ActionReport, in cluster: ClusterView) {
        guard let id = catalog.service(ofHistory: report.key.resource)?.id else { return }
        let (node, now) = (cluster.name(of: report.place), cluster.now.seconds)
        if report.key.operation == "stop", report.status == .done, report.code == .ok {
            recorder.stopped(id, on: node, at: now)
        } else if report.key.operation == "start", report.judgement.isFailure {
            recorder.startFailed(of: id, on: node, at: now)
        }
    }

    // MARK: - Observing

    /// Observes the services that may have changed.
    mutating func update(in surroundings: Surroundings) -> [ComponentEffect] {
        let cluster = surroundings.cluster
        unsettledSince = cluster.isSettled ? nil : unsettledSince ?? cluster.now
        if let unsettledSince, cluster.now - unsettledSince < Self.settlingTime { return armTimer() }
        let isQuorate = cluster.isSettled && (cluster.isQuorate || cluster.options.ignoresQuorum)
        if isQuorate != wasQuorate { changed.formUnion(recorder.ongoing.keys) }
        wasQuorate = isQuorate
        if haveNodesChanged { readNodes(in: cluster) }
        // Whether the membership has settled must be checked again.
        haveNodesChanged = !cluster.isSettled

        let wallTime = Double(cluster.wallTime.seconds) + Double(cluster.wallTime.nanoseconds) / 1e9
        var moment = OutageRecorder.Moment(now: cluster.now.seconds, wallTime: wallTime)
        (moment.isQuorate, moment.isIdle, moment.request) = (isQuorate, surroundings.isIdle, requests.current)
        moment.isComplete = cluster.settings.nodes.allSatisfy {
            presence[cluster.name(of: $0.id)] != nil
                || states.nodes[$0.id.stateID]?.hasLeftCleanly == true
                    && LeftRunningNote(of: $0.id, in: cluster.document) == nil
        }
        moment.isReachable = { [presence] in presence[$0] != nil }
        let expected = max(cluster.members.count, surroundings.ringSize) + catalog.connectionCount
        var effects: [ComponentEffect] = []
        for id in changed.sorted() {
            var reading = catalog.services[id].map { self.reading(of: $0, nodeCount: expected, in: cluster) }
            if let standIn = states.nodes.values.first(where: { $0.standIns[id] != nil && presence[$0.name] != nil }) {
                let silence = standIn.standIns[id].map { Double($0.milliseconds) / 1000 }
                // A takeover proves an outage, although the owner's history shows none if it has only paused or lost its link.
                if case let owners = recorder.nodes(of: id), !owners.isEmpty, !owners.contains(standIn.name) {
                    var before = reading
                    for owner in owners where presence[owner] != nil {
                        before?.states[owner] = .failed
                        before?.unnoticedSeconds[owner] = silence
                    }
                    if let event = recorder.observe(id, before, at: moment) { effects.append(.publish(.outage(event))) }
                }
                // The owner's history still shows the address, but its lease has ended.
                reading?.states = [standIn.name: .started]
                reading?.secondsUntilStandIn = silence
            }
            if let event = recorder.observe(id, reading, at: moment) { effects.append(.publish(.outage(event))) }
            worked[id] = catalog.followed[id].map { _ in Set(recorder.nodes(of: id)).union(worked[id] ?? []) }
        }
        changed = []
        recorder.forgetLosses()
        return effects + (recorder.undecided.isEmpty ? [] : armTimer())
    }

    private mutating func armTimer() -> [ComponentEffect] {
        defer { isTimerArmed = true }
        return isTimerArmed ? [] : [.emit(.arm(.outages, after: .seconds(1)))]
    }

    private mutating func readNodes(in cluster: ClusterView) {
        let (previous, wereMaintained) = (presence, maintained)
        let group = Set(cluster.groupMembers.map(\.node))
        let members = cluster.members.filter { group.contains($0.node) }.map { cluster.name(of: $0.node) }
        presence = Dictionary(members.map { ($0, .joining) }) { $1 }
        for node in states.nodes.values where node.isRecordedUp && !outdated.contains(node.name) {
            if !node.isRemote, presence[node.name] != nil { presence[node.name] = .current }
        }
        for (id, node) in states.nodes where node.isRemote && node.isRecordedUp && !outdated.contains(node.name) {
            let isConnected = states.records[id]?.contains { place, record in
                record.state == .started && states.nodes[place.node].flatMap { presence[$0.name] } == .current
            }
            if isConnected == true { presence[node.name] = .current }
        }

        let reader = cluster.reader
        let settings = Dictionary(
            reader.nodes.map { ($0.id ?? "", reader.values(of: $0, in: "instance_attributes")["maintenance"]) }
        ) { $1 }
        maintained = Set(states.nodes.filter { TextValue.isTrue($1.maintenance ?? settings[$0] ?? nil) }.keys)
        for (id, node) in states.nodes
        where presence[node.name] != previous[node.name] || maintained.contains(id) || wereMaintained.contains(id) {
            changed.formUnion(states.instances(on: id).compactMap { catalog.service(ofHistory: $0)?.id })
        }
        changed.formUnion(recorder.undecided)
        // The history of a node that was lost may already have been erased.
        for node in previous.keys where presence[node] != previous[node] {
            changed.formUnion(recorder.services(on: node))
        }
    }

    private func reading(of service: ServiceCatalog.Service, nodeCount: Int, in cluster: ClusterView) -> ServiceReading
    {
        var reading = ServiceReading()
        reading.demand = service.demand
        reading.application = catalog.applications[service.id].flatMap { $0 == service.id ? nil : $0 }
        (reading.needsPromotion, reading.isFenceDevice) = (service.needsPromotion, service.isFenceDevice)
        for name in service.historyNames {
            for (place, record) in states.records[name] ?? [:] {
                guard let node = states.nodes[place.node] else { continue }
                let state = record.beforeFailure ?? record.state
                let mayWork = state >= (service.needsPromotion ? .promoted : .starting)
                // A node in maintenance mode keeps what it has, also when its daemon is stopped.
                let isPresent = presence[node.name] != nil
                if reading.demand == .run, mayWork, maintained.contains(place.node), isPresent || node.hasLeftCleanly {
                    reading.demand = .unmanaged
                }
                // Fencing erases the history.
                if mayWork, presence[node.name] != .current, cluster.options.isFencingEnabled {
                    reading.unfencedNode = min(node.name, reading.unfencedNode ?? node.name)
                }
                guard presence[node.name] == .current else { continue }
                if mayWork, record.isMonitored { reading.isMonitored = true }
                if record.unnoticedSeconds > 0 { reading.unnoticedSeconds[node.name] = record.unnoticedSeconds }
                if record.isFoundByProbe { reading.isFailureUndated = true }
                let isIgnored = record.failedOperation.map(service.ignoredOperations.contains) ?? false
                var effective = isIgnored ? max(state, .started) : record.state
                if let departure = record.departure, !isAwaited(departure, of: name) { effective = .unprobed }
                reading.states[node.name] = max(effective, reading.states[node.name] ?? effective)
            }
        }
        reading.isProbedEverywhere = reading.states.values.count { $0 != .unprobed } >= nodeCount
        return reading
    }

    /// Returns whether a migrating guest has a target. Only then does its departure say that it works.
    private func isAwaited(_ migration: String, of name: String) -> Bool {
        states.records[name, default: [:]].contains { place, record in
            record.arrival == migration && states.nodes[place.node].flatMap { presence[$0.name] } == .current
        }
    }
}

extension Instant {
    /// The time as the `Incidents` module takes it.
    var seconds: Double { Double(nanoseconds) / 1e9 }
}
