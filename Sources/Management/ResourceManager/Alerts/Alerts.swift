internal import APIMessages
import Agents
import Basics
import CIB
import CIBReading
import Executor

/// Runs the alert agents that subscribe to an event.
///
/// Each node sends alerts for its own operations, for membership changes and for fencing. Only the DC sends alerts for
/// node attributes. Each alert is a separate process, so alerts can overlap and finish out of order. If 100 processes
/// are already running for the same agent and recipient, further alerts are queued.
struct Alerts: Sendable {
    private static let openLimit = 100

    private var subscriptions: [AlertSubscription] = []
    /// The number of alerts sent since the daemon started. Agents receive this number as `CRM_alert_node_sequence`, so
    /// that they can put the alerts in order.
    private var count: UInt64 = 0
    private var open: [(run: AgentRunID, subscription: AlertSubscription)] = []
    private var waiting: [(run: AgentRunID, invocation: AgentInvocation, subscription: AlertSubscription)] = []
    /// The last known values of the transient attributes, keyed by node ID and then by name, for detecting changes.
    /// `nil` while no alert selects attributes.
    private var attributes: [String: [String: String]]?

    /// The subscriptions whose latest run has failed.
    private var failures: [(subscription: AlertSubscription, problem: String)] = []
    private var findings: [NodeFinding] = []
    var notifications = Notifications()
    var outages = Outages()

    var isEmpty: Bool { subscriptions.isEmpty }

    private var includesAttributes: Bool { subscriptions.contains { $0.selection.attributes != nil } }

    mutating func subscribe(_ subscriptions: [AlertSubscription], document: CIBDocument) {
        self.subscriptions = subscriptions
        failures.removeAll { !subscriptions.contains($0.subscription) }
        if includesAttributes, attributes == nil { attributes = Self.attributes(in: document) }
    }

    mutating func notify(of event: AlertEvent, in cluster: ClusterView) -> [ComponentEffect] {
        let environment = AgentEnvironment(on: cluster.settings.executor.host)
        var effects: [ComponentEffect] = []
        for subscription in subscriptions where subscription.selection.includes(event) {
            count += 1
            let run = AgentRunID(count)
            let invocation = AgentInvocation(
                executables: [subscription.path],
                environment: variables(of: event, for: subscription, environment, cluster.clock).all,
                timeout: subscription.timeout, account: cluster.settings.alertAccount)
            if open.count(where: { $0.subscription == subscription }) < Self.openLimit {
                open.append((run, subscription))
                effects.append(.emit(.runAgent(.alert(run), invocation)))
            } else {
                waiting.append((run, invocation, subscription))
            }
        }
        return effects
    }

    private func variables(
        of event: AlertEvent, for subscription: AlertSubscription, _ environment: AgentEnvironment, _ clock: CivilClock
    ) -> AgentEnvironment {
        var environment = environment
        for (name, value) in subscription.parameters.sorted(by: { $0.key < $1.key }) { environment.set(name, value) }
        func set(_ name: String, _ value: String) {
            environment.set("CRM_alert_" + name, value)
            // Scripts written for ClusterMon use this name.
            environment.set("CRM_notify_" + name, value)
        }
        for (name, value) in event.variables { set(name, value) }
        set("recipient", subscription.recipient)
        set("version", compatiblePacemakerVersion)
        set("node_sequence", String(count))
        set("timestamp_epoch", String(clock.now.seconds))
        set("timestamp_usec", clock.text(format: "%6N"))
        if !subscription.timestampFormat.isEmpty {
            set("timestamp", clock.text(format: subscription.timestampFormat))
        }
        return environment
    }

    /// Handles the exit of an alert agent. Logs a warning if the agent failed, and starts the next alert that is queued
    /// for the same agent and recipient.
    mutating func agentFinished(_ run: AgentRunID, _ outcome: AgentOutcome) -> [ComponentEffect] {
        guard let index = open.firstIndex(where: { $0.run == run }) else { return [] }
        let subscription = open.remove(at: index).subscription
        var effects: [ComponentEffect] = []
        if outcome.ending != .terminated { failures.removeAll { $0.subscription == subscription } }
        if let problem = outcome.alertProblem(timeout: subscription.timeout) {
            if subscriptions.contains(subscription) { failures.append((subscription, problem)) }
            effects.append(.log(.warning, "alert \(subscription.alert): \(subscription.path) \(problem)"))
        }
        guard let index = waiting.firstIndex(where: { $0.subscription == subscription }) else { return effects }
        let next = waiting.remove(at: index)
        open.append((next.run, subscription))
        return effects + [.emit(.runAgent(.alert(next.run), next.invocation))]
    }

    /// Publishes the first problem of each failing alert, unless nothing has changed since the last call.
    mutating func changedFindings() -> [ComponentEffect] {
        let problems = failures.map { ($0.subscription.alert, "\($0.subscription.path) \($0.problem)") }
        let failing = Dictionary(problems + notifications.problems.map { ($0.alert, $0.text) }, uniquingKeysWith: min)
            .sorted { $0.key < $1.key }.map { NodeFinding(subject: $0.key, kind: .alertFailed, detail: $0.value) }
        let present = failing + notifications.refusals
        guard present != findings else { return [] }
        findings = present
        return [.findings(.alerts, present)]
    }

    // MARK: - Node attributes

    mutating func cibWasReplaced() { attributes = nil }

    /// Sends alerts for the transient node attributes that a CIB change has set, changed or deleted.
    ///
    /// As in Pacemaker, one change causes several alerts: first for the node on which the attribute changed, and then
    /// for every other node that has an attribute of the same name.
    ///
    /// - Parameter nodes: The IDs of the nodes whose `node_state` has changed.
    mutating func nodeStatesChanged(_ nodes: [String], in cluster: ClusterView) -> [ComponentEffect] {
        let previous = attributes
        if !includesAttributes {
            attributes = nil
        } else if previous == nil || !nodes.isEmpty {
            attributes = Self.attributes(in: cluster.document)
        }
        guard let previous, let current = attributes, cluster.isSettledDC else { return [] }
        var effects: [ComponentEffect] = []
        for node in nodes {
            // The attributes of a node that has left do not count as deleted.
            guard let after = current[node] else { continue }
            let before = previous[node] ?? [:]
            for name in Set(after.keys).union(before.keys).sorted() where after[name] != before[name] {
                for owner in [node] + current.keys.sorted().filter({ $0 != node && current[$0]?[name] != nil }) {
                    guard let id = UInt32(owner) else { continue }
                    let value = current[owner]?[name] ?? ""
                    effects.append(.alert(.attribute(name: name, value: value, of: cluster.named(NodeID(id)))))
                }
            }
        }
        return effects
    }

    private static func attributes(in document: CIBDocument) -> [String: [String: String]] {
        var values: [String: [String: String]] = [:]
        for node in document.recordedNodes {
            guard let id = node.id, node.hasAttributes else { continue }
            values[id] = Dictionary(node.attributes.map { ($0.name, $0.value ?? "") }) { $1 }
        }
        return values
    }
}

extension AgentOutcome {
    /// Describes how an alert agent failed, or returns `nil` if it succeeded or was terminated on request.
    func alertProblem(timeout: Duration) -> String? {
        let said =
            (errorOutput + "\n" + output).split(whereSeparator: \.isNewline).first.map { ": \($0.prefix(500))" } ?? ""
        switch ending {
        case .exited(0), .terminated: return nil
        case .exited(let status): return "exited with status \(status)\(said)"
        case .signaled(let signal): return "was killed by signal \(signal)\(said)"
        case .timedOut: return "was killed after its timeout of \(timeout.timeText)\(said)"
        case .notStarted(.missing): return "does not exist"
        case .notStarted(.interpreterMissing): return "cannot be run, because its interpreter is missing"
        case .notStarted(.notExecutable): return "is not executable by the user that alerts run as"
        case .notStarted(.secretMissing(let name)): return "needs the secret \(name), which is missing"
        case .notStarted(.refused(let reason)): return "could not be started: \(reason)"
        }
    }
}
