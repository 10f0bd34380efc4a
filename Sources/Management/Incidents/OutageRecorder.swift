/// Defines an outage: a service should run, and works on no node that this one can reach.
///
/// Only `observe` begins and ends outages, and it decides from the present state. The other methods pass on events,
/// which supply the cause and the phases. If one of them is lost, an outage is described less well, but is not missed.
///
/// Invariant: a service that has an ongoing outage has no nodes. Times are seconds on a monotonic clock.
package struct OutageRecorder: Sendable {
    /// The state of the cluster in which services are observed.
    package struct Moment {
        package var now: Double
        /// Seconds since the epoch. It dates an outage, and is never compared with anything.
        package var wallTime: Double
        /// Whether no other partition may be running services.
        package var isQuorate = true
        /// Whether the DC has nothing left to do.
        package var isIdle = false
        /// Whether every configured node is a member, has stopped its resources and left, or has been fenced.
        package var isComplete = true
        /// What the cluster is carrying out, as in `Outage`.
        package var request: String?
        /// Whether a node's results are current, or will be soon.
        package var isReachable: (_ node: String) -> Bool = { _ in true }

        package init(now: Double, wallTime: Double) { (self.now, self.wallTime) = (now, wallTime) }
    }

    /// The grounds for saying that a service was down. A later case overrides an earlier one.
    fileprivate enum Grounds: Comparable {
        /// No node has reported it as working.
        case notReported
        /// It may have kept running on a node that was out of reach, or whose probe has failed.
        case outOfReach
        /// It failed, was stopped or was fenced where it ran, or it had to be started. A failure that is reported later
        /// proves nothing: it may be that of a probe, or of another instance.
        case proved
    }

    /// An outage that is not over.
    package struct Ongoing: Sendable {
        package fileprivate(set) var outage: Outage
        let start: Double
        /// Until when an idle DC proves nothing, because it may not have reacted yet. `nil` once it has been busy.
        fileprivate var reactionDue: Double?
        /// Since when the service has been known to be down, or `nil` if it may be running out of this node's sight.
        fileprivate var knownSince: Double?
        /// `false` while the cluster is moving or starting the service as planned.
        package fileprivate(set) var isAlarming = false
        /// The certainty in the last event, or `nil` before the first.
        fileprivate var published: Outage.Certainty?
        fileprivate var wasKnown = false
        fileprivate var grounds = Grounds.notReported
        /// Whether nodes have joined that may have run the service in the meantime.
        fileprivate var hasGap = false

        package var isKnown: Bool { knownSince != nil }

        /// The outage so far, without a phase for the time since the last milestone.
        func snapshot(at now: Double) -> Outage {
            var outage = outage
            outage.confirmedSeconds += now - (knownSince ?? now)
            outage.certainty = !isKnown ? (wasKnown ? .partial : .unconfirmed) : hasGap ? .partial : .exact
            return outage
        }
    }

    private enum Past: Equatable {
        case unobserved
        case running
        /// It was unmanaged, and was not known to run.
        case unmanaged
        /// It was not meant to run. If it was disabled while it ran, the values say where and when it stopped.
        case unwanted(node: String? = nil, since: Double = 0)
    }

    private struct Service {
        var past: Past
        var nodes: [String] = []
        var needsPromotion = false
        /// When `nodes` last changed. The service worked on all of them then.
        var runningSince = 0.0
        /// When the latest stop or demotion was requested.
        var stopBegan: Double?
        /// Whether a start was requested since the service was last seen running.
        var isStarting = false
        var awaitsProbeSince: Double?
        /// Whether only an old record says that it runs, as after maintenance or a restart of the daemon.
        var isUnwatched = false
        /// Whether it may have migrated away from `nodes`, so that a stop there interrupts nothing.
        var mayHaveMigrated = false
    }

    /// How long a probe may take before the state counts as unknown.
    private static let probeTime = 30.0
    /// If the DC is still idle after this time, no probe will come.
    private static let schedulingTime = 2.0
    /// After this time, even a planned start or move is a reason for an alarm.
    private static let plannedTime = 300.0
    /// `crm resource restart` disables a resource and enables it again. Within this time, that counts as an outage.
    private static let restartTime = 60.0

    package private(set) var ongoing: [String: Ongoing] = [:]
    /// The services whose state can change merely because time passes, or because the DC becomes idle.
    package private(set) var undecided: Set<String> = []
    private var services: [String: Service] = [:]
    private var losses: [String: (lastSeen: Double, evidence: String?)] = [:]
    private var fenced: Set<String> = []

    package init() {}

    /// Returns the nodes on which a service works.
    package func nodes(of service: String) -> [String] { services[service]?.nodes ?? [] }

    package func services(on node: String) -> [String] {
        services.filter { $0.value.nodes.contains(node) }.keys.sorted()
    }

    // MARK: - The present state

    /// Takes a service's state, which is `nil` if it has been deleted. Repeating a call is harmless.
    package mutating func observe(_ id: String, _ reading: ServiceReading?, at moment: Moment) -> OutageEvent? {
        undecided.remove(id)
        guard let reading else {
            services[id] = nil
            return end(id, .deleted, at: moment.now)
        }
        var service = services[id] ?? Service(past: .unobserved)
        defer { services[id] = service }
        if case let nodes = reading.nodes, let node = nodes.first {
            let stopBegan = nodes == service.nodes ? service.stopBegan : nil
            let isOld = service.past == .running ? service.isUnwatched : !service.isStarting
            service = Service(
                past: .running, nodes: nodes, needsPromotion: reading.needsPromotion,
                runningSince: nodes == service.nodes ? service.runningSince : moment.now, stopBegan: stopBegan,
                isUnwatched: !reading.isMonitored && (isOld || reading.demand == .unmanaged),
                mayHaveMigrated: service.mayHaveMigrated && nodes == service.nodes)
            guard let seconds = reading.secondsUntilStandIn, var current = ongoing[id] else {
                return end(id, .runs(on: node), at: moment.now)
            }
            // The successor has waited for none of the steps since.
            (current.outage.spans, current.grounds, current.hasGap) = ([], .proved, false)
            (current.knownSince, current.outage.confirmedSeconds) = (current.start, 0)
            ongoing[id] = current
            return end(id, .runs(on: node), at: min(current.start + seconds, moment.now))
        }
        // A promotion that has just been asked for interrupts nothing.
        if service.past == .running, service.needsPromotion != reading.needsPromotion, reading.needsPromotion {
            service = Service(past: .unwanted())
        }
        let unprobed = service.nodes.filter {
            losses[$0] == nil && moment.isReachable($0) && reading.states[$0, default: .unprobed] == .unprobed
        }
        guard reading.demand == .run else {
            let isDisabled = reading.demand == .disabled
            if service.past == .running, !unprobed.isEmpty, !isDisabled || service.stopBegan == nil {
                service.nodes = unprobed
            } else if service.past == .running, isDisabled {
                let node = service.nodes.first { losses[$0] == nil && moment.isReachable($0) }
                service = Service(past: .unwanted(node: node, since: service.stopBegan ?? moment.now))
            } else if [.running, .unobserved, .unmanaged].contains(service.past) || ongoing[id] != nil {
                service = Service(past: isDisabled ? .unwanted() : .unmanaged, mayHaveMigrated: service.mayHaveMigrated)
            }
            return end(id, isDisabled ? .disabled : .unmanaged, at: moment.now)
        }

        let hasFailed = reading.states.values.contains(.failed)
        let isStarting = service.isStarting || !reading.needsPromotion && reading.states.values.contains(.starting)
        // What happens to other instances says nothing about one that is out of reach, or is being probed.
        let isRecovering = (isStarting || hasFailed) && reading.unfencedNode == nil && unprobed.isEmpty
        let isOutOfSight = ongoing[id].map { !$0.isKnown } ?? [.unobserved, .unmanaged].contains(service.past)
        let awaitsProbe = !isRecovering && (!unprobed.isEmpty || isOutOfSight && !reading.isProbedEverywhere)
        service.awaitsProbeSince = awaitsProbe && moment.isQuorate ? service.awaitsProbeSince ?? moment.now : nil
        var isKnown = moment.isQuorate
        if let since = service.awaitsProbeSince, !moment.isIdle || moment.now - since < Self.schedulingTime {
            undecided.insert(id)
            isKnown = false
            if ongoing[id] == nil, moment.now - since < Self.probeTime {
                service.nodes = unprobed
                return nil
            }
        }

        var current = ongoing[id] ?? begin(id, service, reading, at: moment)
        service = Service(
            past: .unobserved, isStarting: service.isStarting, awaitsProbeSince: service.awaitsProbeSince,
            mayHaveMigrated: service.mayHaveMigrated)
        if isKnown != current.isKnown {
            current.outage.confirmedSeconds += moment.now - (current.knownSince ?? moment.now)
            current.knownSince = isKnown ? moment.now : nil
        }
        current.wasKnown = current.wasKnown || isKnown
        if reading.unfencedNode != nil || !moment.isComplete || hasFailed {
            current.grounds = max(current.grounds, .outOfReach)
        }
        // A start from before a maintenance may have done its work long ago.
        if isRecovering, service.isStarting || isStarting && current.outage.cause != .unmanaged {
            current.grounds = .proved
        }
        let age = moment.now - current.start
        if !moment.isIdle { current.reactionDue = nil }
        let isAbandoned = moment.isIdle && moment.now >= current.reactionDue ?? moment.now
        let isAlarming =
            switch current.outage.cause {
            case .nodeLost, .failed: true
            // Every node that boots is without quorum for a moment.
            case .unobserved: isKnown || age >= Self.probeTime
            case .stopped, .notStarted, .unmanaged: hasFailed || isAbandoned || !isKnown || age >= Self.plannedTime
            }
        current.isAlarming = current.isAlarming || isAlarming
        if !current.isAlarming { undecided.insert(id) }
        defer { ongoing[id] = current }

        // An ordinary first start is not worth recording.
        let outage = current.snapshot(at: moment.now)
        guard current.isAlarming || ![.notStarted, .unobserved].contains(outage.cause),
            outage.certainty != current.published
        else { return nil }
        defer { current.published = outage.certainty }
        return OutageEvent(current.published == nil ? .began : .changed, outage)
    }

    private func begin(_ id: String, _ service: Service, _ reading: ServiceReading, at moment: Moment) -> Ongoing {
        var (cause, start, evidence) = (Outage.Cause.notStarted, moment.now, String?.none)
        switch service.past {
        case .unobserved: (cause, start) = (.unobserved, service.awaitsProbeSince ?? start)
        case .unwanted(let node?, let since) where start - since < Self.restartTime:
            (cause, start) = (.stopped(on: node), since)
        case .unwanted: cause = reading.unfencedNode.map(Outage.Cause.nodeLost) ?? .notStarted
        case .unmanaged: cause = reading.unfencedNode.map(Outage.Cause.nodeLost) ?? .unmanaged
        case .running:
            let node = service.nodes.first { losses[$0] != nil } ?? service.nodes.first ?? ""
            if losses[node] != nil || !moment.isReachable(node) {
                (cause, start, evidence) = (.nodeLost(node), losses[node]?.lastSeen ?? start, losses[node]?.evidence)
            } else if [.stopped, .demoted].contains(reading.states[node]) || service.stopBegan != nil {
                (cause, start) = (.stopped(on: node), service.stopBegan ?? start)
            } else if reading.states[node, default: .unprobed] == .unprobed {
                (cause, start) = (.unobserved, service.awaitsProbeSince ?? start)
            } else {
                let lastWorked = start - reading.unnoticedSeconds[node, default: 0]
                (cause, start) = (.failed(on: node), max(lastWorked, service.runningSince))
            }
        }
        var outage = Outage(resource: id, cause: cause, begin: moment.wallTime - (moment.now - start))
        (outage.evidence, outage.isFenceDevice) = (evidence, reading.isFenceDevice)
        outage.application = reading.application
        if case .stopped = cause { outage.request = moment.request }
        var new = Ongoing(outage: outage, start: start, hasGap: cause.isDiscovery)
        new.reactionDue = moment.now + Self.schedulingTime
        switch cause {
        case .nodeLost(let node):
            new.outage.reach(.noticed, after: moment.now - start)
            new.grounds = fenced.contains(node) ? .proved : .outOfReach
            if new.grounds == .proved { new.outage.reach(.fenced(node), after: moment.now - start) }
        case .failed:
            (new.grounds, new.hasGap) = (.proved, service.isUnwatched || reading.isFailureUndated)
            if moment.now - start >= 0.005 { new.outage.reach(.noticed, after: moment.now - start) }
        // Another instance may be running on a node that is out of reach.
        case .stopped: new.grounds = reading.unfencedNode == nil && moment.isComplete ? .proved : .outOfReach
        case .notStarted, .unmanaged, .unobserved: break
        }
        if service.mayHaveMigrated { new.grounds = .outOfReach }
        return new
    }

    private mutating func end(_ id: String, _ milestone: Outage.Milestone, at now: Double) -> OutageEvent? {
        guard var last = ongoing.removeValue(forKey: id), last.published != nil else { return nil }
        if case .runs = milestone {
            // A service that runs without having been started was only out of sight.
            last.grounds = max(last.grounds, .outOfReach)
            // Without a join, nothing can have started the service unseen.
            if !last.hasGap, last.grounds == .proved { last.knownSince = last.knownSince ?? now }
        }
        var outage = last.snapshot(at: now)
        if last.grounds == .outOfReach { outage.certainty = .unconfirmed }
        outage.reach(milestone, after: now - last.start)
        outage.isOver = true
        return OutageEvent(.ended, outage)
    }

    // MARK: - Events

    /// Notes that a service has just been added to the configuration, and so has no past.
    package mutating func created(_ id: String) { services[id] = services[id] ?? Service(past: .unwanted()) }

    /// Notes that a node's results no longer count. Call `forgetLosses` once its services have been observed.
    package mutating func nodeLost(_ node: String, lastSeen: Double, evidence: String?) {
        losses[node] = losses[node] ?? (lastSeen, evidence)
    }

    package mutating func forgetLosses() { (losses, fenced) = ([:], []) }

    package mutating func nodeFenced(_ node: String, at now: Double) {
        nodeLost(node, lastSeen: now, evidence: nil)
        fenced.insert(node)
        for (id, current) in ongoing where current.outage.cause == .nodeLost(node) {
            reach(.fenced(node), of: id, at: now)
            if services[id]?.mayHaveMigrated != true { ongoing[id]?.grounds = .proved }
        }
    }

    /// Notes that other nodes have joined, which may have done anything while they were out of sight.
    package mutating func nodesJoined() {
        for (id, current) in ongoing where !current.isKnown { ongoing[id]?.hasGap = true }
    }

    /// Notes that this node has adopted the CIB of others, and so has missed what they did.
    package mutating func eventsMissed() {
        for id in ongoing.keys { ongoing[id]?.hasGap = true }
        for (id, service) in services where service.past != .running { services[id] = Service(past: .unobserved) }
    }

    package mutating func quorumRegained(at now: Double) {
        for id in ongoing.keys { reach(.quorate, of: id, at: now) }
    }

    /// Notes that the DC has requested a start.
    ///
    /// - Parameter needsPromotion: Whether the service works only once it is promoted.
    package mutating func startBegan(of id: String, needsPromotion: Bool = false, at now: Double) {
        if !needsPromotion { activationBegan(of: id) }
        reach(.startBegan, of: id, at: now)
    }

    /// Notes that the DC has requested the start or promotion that makes a service work.
    package mutating func activationBegan(of id: String) {
        if services[id]?.past != .running { services[id]?.isStarting = true }
        ongoing[id]?.grounds = .proved
    }

    /// Notes that the DC has requested a stop or a demotion. For a service that was already of no use, pass the time since when.
    package mutating func stopBegan(of id: String, on node: String, at time: Double) {
        guard let service = services[id], service.nodes == [node] else { return }
        services[id]?.stopBegan = max(time, service.runningSince)
    }

    /// Notes that the DC has requested a live migration.
    package mutating func migrationBegan(of id: String) { services[id]?.mayHaveMigrated = true }

    /// Notes that a stop has succeeded.
    package mutating func stopped(_ id: String, on node: String, at now: Double) {
        reach(.stopped(on: node), of: id, at: now)
    }

    package mutating func startFailed(of id: String, on node: String, at now: Double) {
        reach(.startFailed(on: node), of: id, at: now)
    }

    private mutating func reach(_ milestone: Outage.Milestone, of id: String, at now: Double) {
        if let start = ongoing[id]?.start { ongoing[id]?.outage.reach(milestone, after: now - start) }
    }
}
