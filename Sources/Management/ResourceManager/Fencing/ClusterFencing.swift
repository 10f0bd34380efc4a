internal import APIMessages
import Agents
import Basics
import CIB
import CIBReading
import Executor
import Fencing
import XMLTree

/// Connects this node's `Fencer` to the rest of the cluster. It relays fencing messages, logs the results and records
/// them in the CIB.
///
/// Every member's fencer tracks every fencing request, but only one fencer coordinates the request. All members receive
/// the result at the same point in the cluster-wide message order.
struct ClusterFencing: Sendable {
    /// How many outcomes a member passes on when the membership changes. They are part of every `Hello`.
    private static let sharedOutcomeLimit = 16

    private(set) var fencer: Fencer
    /// The fence devices and fencing levels that clients have registered at run time, without adding them to the CIB.
    private(set) var registered = RegisteredFencing()
    private var unsettled = DeferredFencing()
    private var lockFencing = LockFencing()
    var lateNodes = LateNodes()
    /// The requests of local clients that wait for the end of a membership change.
    private var orders: [FencingRequest] = []
    /// Whether applications use the AIS services.
    private(set) var hasApplications = false

    init(settings: ManagerSettings) {
        var own = settings.fencer
        own.startedDevices = Set(settings.inheritance.inventory.fenceDevices)
        fencer = Fencer(settings: own, generator: SeededGenerator(seed: settings.seed))
    }

    mutating func tellFencer(_ event: Fencer.Event, at now: Instant, wallTime: WallTime) -> [ComponentEffect] {
        fencer.receive(event, at: now, wallTime: wallTime).map { effect -> ComponentEffect in
            switch effect {
            case .run(let id, let invocation): .emit(.runAgent(.fencer(id), invocation))
            case .terminate(let id): .emit(.terminateAgent(.fencer(id)))
            case .arm(let timer, let delay): .emit(.arm(.fencer(timer), after: delay))
            case .cancel(let timer): .emit(.cancel(.fencer(timer)))
            case .requestStep(let step, let executor): .send(.fencingStepRequested(step, executor: executor))
            case .reportStep(let id, let result): .send(.fencingStepFinished(id, result))
            case .reportEvidence(let report): .send(.fencingEvidence(report))
            case .announce(let outcome): .send(.fencingFinished(outcome))
            case .concluded(let outcome): .fencingConcluded(outcome)
            case .reportCheck(let check, let complaint): .send(.deviceChecked(check, complaint: complaint))
            case .failureProved(let suspicion, let evidence): .failureProved(suspicion, evidence)
            case .lateNodeIsOff(let name): .lateNodeIsOff(name)
            case .log(let level, let text): .log(level, text)
            case .deviceOperationFinished(let id, let outcome): .executor(.deviceOperationFinished(id, outcome))
            }
        }
    }

    // MARK: - Configuration

    /// Registers or unregisters devices and levels, and returns whether anything changed.
    mutating func register(_ elements: [XMLElement]) -> Bool {
        let previous = registered
        for element in elements { registered.register(element) }
        return registered != previous
    }

    /// Returns the configured and the registered devices and levels.
    func configuration(in cluster: ClusterView) -> FencingConfiguration {
        var configuration = FencingConfiguration(
            cluster.reader(of: registered.added(to: cluster.configuration.plain.configuration)))
        configuration.watchdogResetWait = WatchdogFencingTimeout(cluster.settings, cluster.options)?.wait
        configuration.seeksEvidence = cluster.options.isFencingEnabled && cluster.options.seeksEvidence
        return configuration
    }

    /// Lets failed fencing be retried sooner if `resource` is a fence device, because the device may be working again.
    /// Call this whenever a resource has started, passed a monitor or been cleaned up.
    func resourceMayHaveRecovered(_ resource: String) -> [ComponentEffect] {
        guard !fencer.backoff.failures.isEmpty, fencer.isDevice(resource) else { return [] }
        let reason = "fence device \(resource) may be working again"
        return [.fencer(.retryMaySucceed), .controller(.reconsider(reason: reason, isUrgent: false))]
    }

    // MARK: - Membership

    mutating func addState(to hello: inout Hello, in cluster: ClusterView) {
        hello.registered = registered.elements
        var records = fencer.holdings.all
        // Without fencing, nothing would ever release a host, so no host is refused in its place.
        if !cluster.options.isFencingEnabled { for index in records.indices { records[index].host = nil } }
        hello.fencing = unsettled.makeReport(fencer.operations, holdings: records)
        hello.fencing.history = fencer.history.suffix(Self.sharedOutcomeLimit)
        hello.details = .init(
            host: cluster.settings.host, hasWatchdog: cluster.settings.watchdog != nil,
            isDeparting: cluster.phase == .departing)
    }

    /// Merges what the members have reported.
    mutating func membershipEstablished(_ accounts: [(name: String, state: DeferredFencing.Report)]) {
        unsettled.merge(accounts)
    }

    /// Resumes fencing after a membership change, once all members have the same state.
    ///
    /// - Returns: The `effects` that give the fencer the new member list, and the fencing messages that were `deferred`
    ///   during the change. The caller must perform the effects first and then handle the messages.
    mutating func membershipSettled(
        _ members: [FencingMember], controller: NodeID, in cluster: ClusterView
    ) -> (effects: [ComponentEffect], deferred: [ManagerMessage]) {
        let (known, messages) = unsettled.finish()
        var effects: [ComponentEffect] = known.map { [.fencer(.operationsSynced($0))] } ?? []
        effects.append(
            .fencer(.membersChanged(members, controller: cluster.name(of: controller), isQuorate: cluster.isQuorate)))
        return (effects, messages)
    }

    mutating func deferOrder(_ request: FencingRequest) { orders.append(request) }

    mutating func takeOrders() -> [FencingRequest] { exchange(&orders, with: []) }

    /// Returns the effects of `LateNodes.update`.
    mutating func updateLateNodes(ring: [NodeID], in cluster: ClusterView) -> [ComponentEffect] {
        lateNodes.update(ring: ring, fencer, in: cluster)
    }

    /// Returns the nodes that must not be fenced yet, because they may still join.
    func awaitedNodes(in cluster: @autoclosure () -> ClusterView) -> [String] {
        lateNodes.isActive ? lateNodes.awaited(fencer, in: cluster()) : []
    }

    // MARK: - What nodes may hold

    mutating func applicationsConnected() { hasApplications = true }

    mutating func quorumConfirmed(in ring: RingID) { fencer.holdings.quorumConfirmed(inRing: ring.sequence) }

    /// Records a member's final `DepartureNotice`.
    mutating func departed(_ node: NodeID, _ notice: DepartureNotice, in cluster: ClusterView) {
        fencer.holdings.stopped(cluster.name(of: node), leftRunning: notice.leftRunning, unrecorded: notice.unrecorded)
        fencer.holdings.resourcesConfigured(cluster.isConfigured)
    }

    /// Takes over the previous daemon's knowledge that a node holds nothing. See `CrashRecovery`.
    mutating func recallAsDown(_ name: String) { fencer.holdings.stopped(name, leftRunning: []) }

    /// Takes over the notes of the daemons that have left resources running. Call it once the members have the same CIB.
    mutating func recallNotes(in cluster: ClusterView) {
        for node in cluster.settings.nodes {
            guard let note = LeftRunningNote(of: node.id, in: cluster.document) else { continue }
            fencer.holdings.recall(
                node.name, leftRunning: note.resources, incarnation: note.incarnation, ring: note.ring)
        }
    }

    /// Lets the CIB decide about the absent nodes of which the record knows nothing, such as those that have just been
    /// added. Clients cannot write what it looks at.
    mutating func completeHoldings(in cluster: ClusterView) {
        fencer.holdings.forgetNodes { cluster.stateOwner(named: $0) != nil }
        fencer.holdings.resourcesConfigured(cluster.isConfigured)
        for state in cluster.document.recordedNodes where !state.isRemote {
            guard let node = state.nodeID, !cluster.isMember(node),
                case let name = cluster.name(of: node), fencer.holdings[name]?.state ?? .unknown == .unknown
            else { continue }
            if state.expected == .down {
                let noted = fencer.holdings[name]?.leftRunning ?? []
                let active = state.resourcesThatMayBeActive
                fencer.holdings.stopped(name, leftRunning: active.isEmpty ? noted : active)
            } else if state.expected == .member {
                fencer.holdings.leftUncleanly(name)
            }
        }
    }

    /// Returns the requests of `LockFencing`. Call it on an idle DC.
    mutating func requestsForLocks(ring: [NodeID], in cluster: ClusterView) -> [ComponentEffect] {
        lockFencing.requests(ring: ring, fencer: fencer, in: cluster).map {
            .send(message(requesting: $0, in: cluster))
        }
    }

    // MARK: - Requests

    /// Returns the cluster message that requests fencing of a node. The message identifies the current or most recent
    /// run of the target's daemon, so that the result is not applied to a daemon that starts later.
    func message(
        requesting request: FencingRequest, isConfirmation: Bool = false, in cluster: ClusterView
    ) -> ManagerMessage {
        var request = request
        if cluster.node(named: request.target) != nil {
            request.targetIncarnation = fencer.targetIncarnation(of: request.target)
        }
        return .fencingWanted(request, isConfirmation: isConfirmation)
    }

    /// Sends the controller's request.
    ///
    /// - Parameter leftDown: A resource that only the target can run, for whose sake the target gets a head start.
    func request(_ request: FencingRequest, leftDown: String?, in cluster: ClusterView) -> [ComponentEffect] {
        guard let leftDown, case let concession = fencer.concession(to: request.target), concession > .zero else {
            return [.send(message(requesting: request, in: cluster))]
        }
        var request = request
        request.delay = request.delay.map { $0 + concession }
        return [
            .log(
                .warning,
                "this node could not take over \(leftDown), so it waits \(concession) longer before fencing \(request.target)"
            ), .send(message(requesting: request, in: cluster)),
        ]
    }

    /// Handles a fencing message. During a membership change, the message is deferred until all members have the same
    /// state.
    mutating func receive(_ message: ManagerMessage, in cluster: ClusterView) -> [ComponentEffect] {
        guard cluster.isSettled else {
            // Evidence is sent again in the new membership.
            if case .fencingEvidence = message {} else { unsettled.hold(message) }
            return []
        }
        switch message {
        case .fencingWanted(let request, let isConfirmation):
            let effects: [ComponentEffect] = [
                .reevaluateRules, .fencer(.devicesStarted(Self.startedDevices(in: cluster.document))),
                .fencer(isConfirmation ? .confirmedManually(request) : .fencingRequested(request)),
            ]
            if fencer.isFencing(request.target) { return effects }
            let reason =
                request.purpose == .safety
                ? "scheduled" : "\(isConfirmation ? "confirmed" : "asked") by \(request.client)"
            let event = ClusterEvent.Kind.fencingRequested(
                target: request.target, action: request.action.rawValue, reason: reason)
            return [.publish(event)] + effects
        case .fencingStepRequested(let step, let executor):
            let started = ComponentEffect.publish(
                .fencingStarted(target: step.target, action: step.action.rawValue, device: step.device, by: executor))
            if step.device == FencingConfiguration.watchdog, step.target == cluster.settings.nodeName,
                step.targetIncarnation.incarnation == cluster.incarnation, !step.targetIncarnation.isLost
            {
                // The other nodes rely on this node resetting itself, unless it was lost and has returned since.
                return [started, .exit(.fenced(by: executor, resetsMachine: true))]
            }
            let isPowerOn = fencer.operations.contains {
                $0.request.id == step.id.request && $0.request.completesReboot
            }
            return (isPowerOn ? [] : [started]) + [.fencer(.stepRequested(step, executor: executor))]
        case .fencingEvidence(let report): return [.fencer(.evidenceReported(report))]
        case .fencingStepFinished(let id, let result): return [.fencer(.stepFinished(id, result))]
        case .fencingFinished(let outcome): return [.fencer(.outcomeAnnounced(outcome))]
        case .fencingForgotten(let target):
            fencer.forgetHistory(of: target)
            return []
        default: return []
        }
    }

    /// Returns, for each fence device, the nodes on which the operation history shows it as started, lost ones included.
    private static func startedDevices(in document: CIBDocument) -> [String: [String]] {
        var result: [String: [String]] = [:]
        for state in document.recordedNodes {
            for resource in state.resources where resource.isFenceDevice {
                guard let id = resource.id, let name = state.name, resource.operations.isStarted else { continue }
                result[id, default: []].append(name)
            }
        }
        return result
    }

    // MARK: - Results

    /// Publishes and logs a fencing result, and sends alerts for it. If this node itself was fenced, the daemon exits
    /// instead of sending alerts.
    func announce(_ outcome: FencingOutcome, in cluster: ClusterView) -> [ComponentEffect] {
        let effects = outcome.wasAlreadyDown ? [] : publish(outcome, in: cluster)
        // A fenced node is still running if the device only cuts it off from storage or the network. A result for an
        // earlier incarnation does not apply to this one.
        if outcome.target == cluster.settings.nodeName, outcome.result == .succeeded, outcome.action != .on,
            outcome.targetIncarnation.incarnation == cluster.incarnation
        {
            let peer = outcome.executor ?? outcome.origin
            return effects + [.exit(.fenced(by: peer, resetsMachine: cluster.options.panicsWhenFenced))]
        }
        return outcome.wasAlreadyDown || outcome.result == .spared ? effects : effects + [.alert(.fencing(outcome))]
    }

    private func publish(_ outcome: FencingOutcome, in cluster: ClusterView) -> [ComponentEffect] {
        let (target, action) = (outcome.target, outcome.action.rawValue)
        if outcome.result == .succeeded {
            let (peer, isUnfencing) = (outcome.executor ?? outcome.client, outcome.action == .on)
            let isConfirmed = outcome.executor == nil && outcome.devices.isEmpty
            return [
                .publish(.fencingSucceeded(target: target, action: action, by: peer, isConfirmed: isConfirmed)),
                .log(isUnfencing ? .info : .warning, "\(target) was \(isUnfencing ? "unfenced" : "fenced") by \(peer)"),
            ]
        }
        let failed = ComponentEffect.publish(
            .fencingFailed(target: target, action: action, result: outcome.result))
        if outcome.result == .spared { return [failed, .log(.info, "\(target) was not fenced: \(outcome.result)")] }
        let wait = fencer.backoff.wait(
            for: target, outcome.action, limit: cluster.options.fencingMaxAttempts, at: cluster.now)
        let retry = outcome.isSingleManualRequest ? "" : "; retrying in \(wait)"
        return [failed, .log(.error, "fencing of \(target) failed: \(outcome.result)\(retry)")]
    }

    /// Returns the CIB changes that the DC makes after fencing in two special cases:
    ///
    /// - A remote node was fenced: it is marked as down.
    /// - A fencing test of a cluster node succeeded: see `FencingTestResult`.
    func record(_ outcome: FencingOutcome, in cluster: ClusterView) -> [ComponentEffect] {
        guard let node = cluster.node(named: outcome.target) else {
            let isDown = outcome.result == .succeeded && outcome.action != .on
            return isDown ? [.change(RemoteNodeState(outcome.target, in: cluster).fenced(), for: .controller)] : []
        }
        // The DC records the test because the node that requested it may be the one that was powered off. The target
        // may also be back before its device has answered.
        guard outcome.isSuccessfulTest else { return [] }
        return FencingTestResult(outcome, node: node).effects(configuration(in: cluster), in: cluster)
    }
}
