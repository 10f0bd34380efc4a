internal import APIMessages
import Agents
import Basics
import Executor
import Incidents

/// Sends one message about each incident to the recipients of the alerts whose path is `NoticeRecipient.path`.
///
/// All members track the incidents and keep the undelivered messages, so the loss of a node loses neither. They agree
/// through `NotificationStep`s on which of them delivers a message, which it does in a child process.
struct Notifications: Sendable {
    enum Input {
        case configured([AlertSubscription])
        case published(ClusterEvent)
        case reported(ActionReport)
        case delivered(NotificationStep, from: GroupMember)
        case attributeSet(NodeAttributeChange)
        case secretChanged(alert: String)
        case groupChanged
        case agentFinished(AgentRunID, AgentOutcome)
        case timerFired
    }

    private struct Channel {
        var subscription: AlertSubscription
        var outbox = Outbox()
    }

    /// Keeps the runs apart from those of ordinary alert agents, which see their numbers.
    static let firstRun = AgentRunID(1 << 62)

    /// `nil` while there are no recipients.
    private var observer: IncidentObserver?
    /// By alert ID and position, so that the messages for a wrong address go to the corrected one.
    private var channels: [String: Channel] = [:]
    private var runs: [AgentRunID: (id: String, recipient: String)] = [:]
    private var count: UInt64 = 0
    /// This node's steps that have not been delivered yet.
    private var steps: [(step: NotificationStep, isSent: Bool)] = []
    private var timer: Instant?

    var isActive: Bool { observer != nil }

    /// Why this node could not deliver the messages that are waiting.
    var problems: [(alert: String, text: String)] {
        channels.sorted { $0.key < $1.key }.compactMap { _, channel in
            channel.outbox.problem.map { (channel.subscription.alert, $0) }
        }
    }

    /// The messages that this node has recently given up, because their server refused them.
    var refusals: [NodeFinding] {
        channels.sorted { $0.key < $1.key }.compactMap { _, channel in
            channel.outbox.refused.map {
                NodeFinding(subject: channel.subscription.alert, kind: .messageRefused, detail: $0.text)
            }
        }
    }

    mutating func receive(_ input: Input, in surroundings: IncidentObserver.Surroundings) -> [ComponentEffect] {
        let cluster = surroundings.cluster
        var effects: [ComponentEffect] = []
        switch input {
        case .configured(let subscriptions): configure(subscriptions)
        case .published(let event): observer?.observe(event, in: surroundings)
        case .reported(let report): observer?.observe(report, in: surroundings)
        case .attributeSet(let change): observer?.observe(change, in: surroundings)
        case .delivered(let step, let sender): effects = apply(step, from: sender, in: surroundings)
        case .secretChanged(let alert):
            for (key, channel) in channels where channel.subscription.alert == alert {
                channels[key]?.outbox.forgetFailures()
            }
        case .groupChanged:
            for index in steps.indices { steps[index].isSent = false }
            // The steps wait for the next view, whose members are not known yet.
            return arm(in: cluster)
        case .agentFinished(let run, let outcome): effects = finish(run, outcome, in: cluster)
        case .timerFired:
            timer = nil
            for key in channels.keys { channels[key]?.outbox.forgetOldRefusal(at: cluster.now) }
            propose(in: surroundings)
        }
        if cluster.isSettled, cluster.phase != .departing {
            claim(in: cluster)
            effects += sendSteps()
        }
        return effects + arm(in: cluster)
    }

    private mutating func configure(_ subscriptions: [AlertSubscription]) {
        var present: [String: Channel] = [:]
        for (alert, recipients) in Dictionary(grouping: subscriptions.reversed(), by: \.alert) {
            for (position, subscription) in recipients.enumerated() {
                let key = "\(alert)/\(position)"
                var channel = channels[key] ?? Channel(subscription: subscription)
                if channel.subscription != subscription { channel.outbox.forgetFailures() }
                channel.subscription = subscription
                present[key] = channel
            }
        }
        channels = present
        if channels.isEmpty { (observer, steps, runs, timer) = (nil, [], [:], nil) }
        if !channels.isEmpty, observer == nil { observer = IncidentObserver() }
    }

    // MARK: - Agreeing with the other members

    private mutating func propose(in surroundings: IncidentObserver.Surroundings) {
        let cluster = surroundings.cluster
        for report in observer?.dueReports(in: surroundings) ?? [] {
            if steps.contains(where: { if case .proposed(report, _) = $0.step { true } else { false } }) { continue }
            count += 1
            let id = "\(cluster.wallTime.seconds).\(cluster.settings.node).\(count)"
            steps.append((.proposed(report, id: id), false))
        }
    }

    private mutating func claim(in cluster: ClusterView) {
        for key in channels.keys.sorted() {
            channels[key]?.outbox.keepClaims(of: cluster.groupMembers)
            guard let next = channels[key]?.outbox.next, next.at <= cluster.now else { continue }
            let step = NotificationStep.claimed(id: next.id, recipient: key)
            if !steps.contains(where: { $0.step == step }) { steps.append((step, false)) }
        }
    }

    private mutating func sendSteps() -> [ComponentEffect] {
        let unsent = steps.filter { !$0.isSent }.map(\.step)
        for index in steps.indices { steps[index].isSent = true }
        return unsent.map { .send(.notification($0)) }
    }

    private mutating func apply(
        _ step: NotificationStep, from sender: GroupMember, in surroundings: IncidentObserver.Surroundings
    ) -> [ComponentEffect] {
        let cluster = surroundings.cluster
        let isOwn = sender == cluster.settings.member
        if isOwn { steps.removeAll { $0.step == step } }
        switch step {
        case .proposed(let report, let id):
            guard let notice = observer?.accept(report, id: id, in: surroundings) else { return [] }
            return [.log(.info, "incident: \(notice.subject)")]
                + channels.keys.sorted().flatMap { key -> [ComponentEffect] in
                    let dropped = channels[key]?.outbox.add(notice, isOwn: isOwn, at: cluster.now) ?? []
                    let alert = channels[key]?.subscription.alert ?? ""
                    return dropped.map { .log(.error, "alert \(alert): giving up on the message \"\($0.subject)\"") }
                }
        case .claimed(let id, let key):
            guard let notice = channels[key]?.outbox.claim(id, by: sender), isOwn,
                let subscription = channels[key]?.subscription
            else { return [] }
            count += 1
            let run = AgentRunID(Self.firstRun.rawValue + count)
            runs[run] = (id, key)
            return [.emit(.runAgent(.alert(run), Self.invocation(delivering: notice, to: subscription, in: cluster)))]
        case .finished(let id, let key, let isDelivered):
            channels[key]?.outbox.finish(id, isDelivered: isDelivered)
            return []
        }
    }

    private mutating func arm(in cluster: ClusterView) -> [ComponentEffect] {
        let soon = cluster.now + .milliseconds(250)
        var times = channels.values.compactMap { $0.outbox.next.map { max($0.at, soon) } }
        times += channels.values.compactMap { $0.outbox.refused.map { max($0.until, soon) } }
        if let interval = observer?.reviewInterval { times.append(cluster.now + interval) }
        // Nothing else reports that the membership has settled.
        if !cluster.isSettled, !steps.isEmpty || channels.values.contains(where: { !$0.outbox.isEmpty }) {
            times.append(soon)
        }
        guard let time = times.min(), timer.map({ time < $0 }) ?? true else { return [] }
        timer = time
        return [.emit(.arm(.notifications, after: time - cluster.now))]
    }

    // MARK: - Delivering

    /// The child starts as root to read its secrets, and then changes to an unprivileged account.
    private static func invocation(
        delivering notice: Notice, to subscription: AlertSubscription, in cluster: ClusterView
    )
        -> AgentInvocation
    {
        let recipient = NoticeRecipient(
            alert: subscription.alert, address: subscription.recipient, parameters: subscription.parameters)
        let input = recipient.delivery(of: notice, timeout: subscription.timeout * 2 / 3)
        return cluster.settings.executor.invocation(
            ofCommand: ["__task", NodeTask.Kind.notify.rawValue], input: input, timeout: subscription.timeout)
            ?? AgentInvocation(executables: [], standardInput: Array(input.utf8), timeout: subscription.timeout)
    }

    private mutating func finish(_ run: AgentRunID, _ outcome: AgentOutcome, in cluster: ClusterView)
        -> [ComponentEffect]
    {
        guard let (id, key) = runs.removeValue(forKey: run), let subscription = channels[key]?.subscription else {
            return []
        }
        let isDelivered = outcome.ending == .exited(0)
        steps.append((.finished(id: id, recipient: key, isDelivered: isDelivered), false))
        if isDelivered { return [.log(.info, "alert \(subscription.alert): delivered the message \(id)")] }
        let problem =
            outcome.exitReason.isEmpty
            ? "the lockstep program \(outcome.alertProblem(timeout: subscription.timeout) ?? "was terminated")"
            : String(outcome.exitReason.prefix(500))
        if outcome.ending != .exited(NoticeRecipient.refusalStatus) {
            channels[key]?.outbox.backOff(because: problem, at: cluster.now)
        } else if let notice = channels[key]?.outbox.refuse(id, because: problem, at: cluster.now) {
            return [
                .log(.error, "alert \(subscription.alert): giving up on the message \"\(notice.subject)\": \(problem)")
            ]
        }
        return [
            .log(.warning, "alert \(subscription.alert): cannot deliver the message \(id) (will retry): \(problem)")
        ]
    }
}
