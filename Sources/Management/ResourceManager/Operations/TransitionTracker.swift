import Agents
import Basics
import CIB
import CIBReading
import Executor

/// Tracks the DC's work on every member: which actions are running, and whether the DC last reported being idle,
/// running the scheduler or executing a transition.
struct TransitionTracker: Sendable {
    private(set) var inFlight = InFlightActions()
    private(set) var restarts = RestartBackoff()
    var maintenance = EndedMaintenance()
    var facts = SharedFacts()
    private var announcement: ActivityAnnouncement?
    /// When the DC will retry each resource that has failed on every node.
    private var retries: [String: Instant] = [:]
    /// The number of requests for a new transition (`reconsider` messages) delivered since the last membership change.
    /// All members count the same messages.
    private var requestCount: UInt64 = 0

    /// Returns the UUID in this node's transition keys. It differs at every start of the daemon.
    static func uuid(in cluster: ClusterView) -> String {
        var generator = SeededGenerator(seed: cluster.incarnation ^ UInt64(cluster.settings.node.rawValue) << 32)
        var digits = [generator.next(), generator.next()].flatMap {
            String($0, radix: 16).leftPadded(to: 16, with: "0")
        }
        for position in [20, 16, 12, 8] { digits.insert("-", at: position) }
        return String(digits)
    }

    // MARK: - Membership

    mutating func groupChanged() {
        requestCount = 0
        facts.groupChanged()
        inFlight.removeUndelivered()
    }

    /// Resets the tracking after a membership change. It forgets the DC's last status report (idle, computing or
    /// executing a transition), and stops waiting for actions on nodes that have left.
    ///
    /// - Parameter nodes: The nodes that have left. The results of their running actions will never arrive.
    mutating func membershipEstablished(abandoning nodes: [NodeID]) {
        for node in nodes { abandonActions(on: node) }
        announcement = nil
        retries = [:]
    }

    /// Takes a member's own list of its running actions, because only it knows what it has done while it was away.
    mutating func actionsReported(_ entries: [InFlightActions.Entry], on node: NodeID) {
        inFlight.replaceAll(on: node, with: entries)
    }

    /// Returns the timers after which the DC gives up on the actions that are running on these nodes.
    func deadlines(on nodes: [NodeID], in cluster: ClusterView) -> [ComponentEffect] {
        inFlight.entries.filter { nodes.contains($0.node) }.map {
            .emit(.arm(.action(key: $0.transitionKey), after: $0.timeout + cluster.options.clusterDelay))
        }
    }

    mutating func abandonActions(on node: NodeID) { inFlight.removeAll(on: node) }

    // MARK: - The DC's activity

    mutating func transitionRequested(reason: String) -> [ComponentEffect] {
        requestCount += 1
        return [.abortTransition(reason)]
    }

    func message(announcing activity: ControllerActivity, version: CIBVersion) -> ManagerMessage {
        .activity(ActivityAnnouncement(activity: activity, version: version, requestCount: requestCount))
    }

    /// Records a status report from the DC, and publishes a cluster event if a transition has started or finished.
    ///
    /// - Parameter isOwn: Whether this node is the DC. If so, nothing is published here, because the controller
    ///   publishes more detailed events itself.
    mutating func announced(_ new: ActivityAnnouncement, isOwn: Bool) -> [ComponentEffect] {
        defer { announcement = new }
        if isOwn { return [] }
        switch (new.activity, announcement?.activity) {
        case (.transition(let id, _, let actions), _):
            return [.publish(.transitionComputed(id: id, actions: actions, summary: []))]
        case (.idle, .transition(let id, _, _)): return [.publish(.transitionFinished(id: id))]
        case (.idle, _), (.computing, _): return []
        }
    }

    /// Returns what the DC is doing, according to its last status report.
    ///
    /// If the DC reported being idle, but the configuration has changed or a new transition has been requested since,
    /// the result is `.computing`.
    ///
    /// - Parameters:
    ///   - version: This node's current CIB version.
    ///   - hasUndeliveredRequest: Whether this node has sent a request for a new transition that has not been delivered
    ///     yet.
    func activity(at version: CIBVersion, hasUndeliveredRequest: Bool) -> ControllerActivity {
        guard let announcement else { return .computing }
        guard announcement.activity == .idle else { return announcement.activity }
        let isCurrent = announcement.version.sameConfiguration(as: version) && announcement.requestCount == requestCount
        return isCurrent && !hasUndeliveredRequest ? .idle : .computing
    }

    mutating func retriesPlanned(_ planned: [PlannedRetry], at now: Instant) {
        retries = Dictionary(planned.map { ($0.resource, now + $0.wait) }, uniquingKeysWith: min)
    }

    /// Returns the time until the next retry, by resource.
    func timeUntilRetries(at now: Instant) -> [String: Duration] { retries.mapValues { max($0 - now, .zero) } }

    // MARK: - Actions

    /// Sends an action from this node's controller to all members.
    mutating func sendAction(_ order: ActionRequest, from controller: NodeID) -> [ComponentEffect] {
        inFlight.add(order, from: controller, isDelivered: false)
        return [.send(.execute(order))]
    }

    /// Notes an action from the DC, and passes it to the executor if it is for this node.
    mutating func actionDelivered(
        _ order: ActionRequest, from controller: NodeID, in cluster: ClusterView
    ) -> [ComponentEffect] {
        guard cluster.isMember(order.node) else { return [] }
        inFlight.add(order, from: controller)
        let started = ComponentEffect.publish(
            .actionStarted(
                operation: order.operationKey, resource: order.request.resource, node: cluster.name(of: order.place)))
        guard order.node == cluster.settings.node else { return [started] }
        if let key = order.cancels {
            return [started, .executor(.cancellationRequested(key), remote: order.remote), confirm(order, code: .ok)]
        }
        let effects = [started, .executor(.executionRequested(order.request), remote: order.remote)]
        return order.request.startsLate ? effects + [confirm(order, code: order.request.expectedCode)] : effects
    }

    /// Returns the message that reports an action as done without waiting for an agent. This is used for cancellations
    /// and for operations with a long start delay.
    private func confirm(_ order: ActionRequest, code: ResultCode) -> ComponentEffect {
        .send(
            .reported(
                ActionReport(
                    node: order.node, remote: order.remote, transitionKey: order.request.transitionKey,
                    key: order.cancels ?? order.request.key, status: .done, code: code, expectedCode: code,
                    exitReason: "", ignoresFailure: false, isCancellation: order.cancels != nil)))
    }

    /// Publishes the result of an operation. The DC also updates the fail count, unless the reporting node has done so.
    mutating func actionReported(_ report: ActionReport, in cluster: ClusterView) -> [ComponentEffect] {
        let mustCount = cluster.isControllerActive && !report.isCounted
        let failCount = mustCount ? FailCountUpdates.changes(for: report, inFlight: inFlight, in: cluster) : []
        let (entry, node) = (
            inFlight.remove(node: report.node, transitionKey: report.transitionKey), cluster.name(of: report.place)
        )
        if let entry { announcement?.countEnd(of: entry) }
        let isPaced = restarts.record(report, on: node, at: cluster.now)
        return Self.publish(report, wasRequested: entry != nil, on: node)
            + [.change(failCount, for: .controller), .controller(.reported(report, entry: entry, isPaced: isPaced))]
    }

    /// Ends a resource's restart backoff on a node, because it was cleaned up.
    mutating func historyForgotten(of resource: String, on node: String, at now: Instant) -> [ComponentEffect] {
        guard restarts.forget(resource, on: node, at: now) else { return [] }
        return [.controller(.reconsider(reason: "the restart backoff of \(resource) was cleared", isUrgent: false))]
    }

    private static func publish(_ report: ActionReport, wasRequested: Bool, on node: String) -> [ComponentEffect] {
        let (key, code, judgement) = (report.key, Int(report.code.rawValue), report.judgement)
        var effects: [ComponentEffect] = []
        if wasRequested {
            let event = ClusterEvent.Kind.actionFinished(
                operation: key.description, resource: key.resource, node: node, resultCode: code,
                result: report.isCancellation ? "cancelled" : report.result, exitReason: report.exitReason)
            effects.append(.publish(event))
        }
        if judgement.isDegraded { effects.append(.log(.warning, "\(key) on \(node): \(report.outcome)")) }
        guard judgement.isFailure, !judgement.isProbe || report.status != .done else { return effects }
        effects.append(.log(.warning, "\(key) on \(node): \(report.outcome)"))
        if key.interval > .zero {
            effects.append(.publish(.resourceFailed(resource: key.resource, node: node, resultCode: code)))
        }
        return effects
    }

    /// On the DC, records a timeout for an action whose node has not reported a result in time.
    func actionTimedOut(_ transitionKey: String, in cluster: ClusterView) -> [ComponentEffect] {
        guard cluster.isControllerActive, let entry = inFlight.first(transitionKey: transitionKey) else { return [] }
        let (node, time) = (cluster.name(of: entry.node), cluster.wallTime(on: entry.node))
        var result = OperationResult(
            request: entry.request, callID: -1, status: .timedOut, code: .genericError,
            exitReason: "the node did not report a result in time", lastRun: time, lastChange: time,
            digests: OperationDigests(entry.request, metadata: nil))
        result.hold = .started
        var report = ActionReport(result, at: entry.place)
        report.key = entry.key
        return [
            .log(.error, "\(node) did not report a result for \(entry.key); treating the action as timed out"),
            .change(HistoryChanges.record(result, node: entry.place, nodeName: node), for: .controller),
            .send(.reported(report)),
        ]
    }
}
