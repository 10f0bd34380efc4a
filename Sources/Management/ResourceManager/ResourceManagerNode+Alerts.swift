internal import APIMessages
import APIMessages
import Agents
import Basics
import Executor

// Routes events to the outages, alerts and notifications.
extension ResourceManagerNode {
    mutating func subscribe(_ subscriptions: [AlertSubscription]) {
        alerts.subscribe(subscriptions.filter { !$0.isNotification }, document: document)
        let recipients = subscriptions.filter(\.isNotification)
        tellNotifications(.configured(recipients), force: !recipients.isEmpty)
        perform(alerts.changedFindings())
    }

    /// Returns the detail of a member's finding of some kind about a resource.
    var findingDetails: (NodeFinding.Kind, _ resource: String, _ node: String) -> String? {
        { [health, cluster] kind, resource, node in
            health.findings.all(in: cluster)[node]?.first { $0.kind == kind && $0.subject == baseName(resource) }?
                .detail
        }
    }

    mutating func updateOutages() {
        let surroundings = Outages.Surroundings(
            cluster: cluster, isIdle: activity == .idle, ringSize: quorum.view?.members.count ?? 0)
        perform(alerts.outages.update(in: surroundings))
    }

    /// Tells the outages of an action that the DC has requested.
    mutating func observeOutages(before order: ActionRequest) {
        let (resource, isStop) = (order.request.resource, order.request.operation == "stop")
        let isCutOff = isStop && findingDetails(.linkDown, resource, cluster.name(of: order.place)) != nil
        alerts.outages.actionBegan(order, cutOff: isCutOff ? operations.links.delay(of: resource) : .zero, in: cluster)
    }

    mutating func alertFinished(_ run: AgentRunID, _ outcome: AgentOutcome) {
        if run >= Notifications.firstRun { return tellNotifications(.agentFinished(run, outcome)) }
        perform(alerts.agentFinished(run, outcome) + alerts.changedFindings())
    }

    /// - Parameter force: Whether to pass the input on even if there have been no recipients so far.
    mutating func tellNotifications(_ input: @autoclosure () -> Notifications.Input, force: Bool = false) {
        guard force || alerts.notifications.isActive else { return }
        let surroundings = IncidentObserver.Surroundings(
            cluster: cluster, isIdle: activity == .idle, outages: alerts.outages,
            dependencies: configuration.dependencies,
            finding: findingDetails)
        perform(alerts.notifications.receive(input(), in: surroundings) + alerts.changedFindings())
    }
}
