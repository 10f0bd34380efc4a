internal import Agents
import Basics
import CIB
import CIBReading
import Executor

/// Counts failed operations in the transient node attributes `fail-count-RESOURCE#OPERATION_INTERVAL` and
/// `last-failure-…`.
///
/// - Source: Pacemaker Explained, "Handling Resource Failure"; the attributes that Pacemaker 2.1.5 writes.
enum FailCountUpdates {
    private enum Increase { case none, one, infinity }

    /// Returns the CIB operations that update the fail count for a result, given the actions that the DC is waiting for.
    static func changes(for report: ActionReport, inFlight: InFlightActions, in cluster: ClusterView) -> [CIBOperation]
    {
        guard report.judgement.isFailure else { return [] }
        // `on-fail=ignore` exempts only actions that a transition waits for. A later monitor failure is counted,
        // although it causes no recovery.
        let isAwaited = inFlight.first(transitionKey: report.transitionKey) != nil
        if !isAwaited, isSoonerThanPolling(report, in: cluster) { return [] }
        var counted = report
        counted.ignoresFailure = report.ignoresFailure && isAwaited
        return changes(
            for: counted, in: cluster.document, startFailureIsFatal: cluster.options.startFailureIsFatal,
            wallTime: cluster.wallTime(on: report.node))
    }

    /// Returns the CIB operations that update the fail count and last-failure time for a result; none if it does not
    /// count as a failure.
    static func changes(
        for report: ActionReport, in document: CIBDocument, startFailureIsFatal: Bool, wallTime: WallTime
    ) -> [CIBOperation] {
        guard report.judgement.isFailure, !report.isCancellation else { return [] }
        var key = report.key
        // A reload is recorded as the start that it replaces. As in Pacemaker, one that has timed out is not counted.
        if ["reload", "reload-agent"].contains(key.operation), report.status == .done { key.operation = "start" }
        let increase = increase(for: key, startFailureIsFatal: startFailureIsFatal)
        if increase == .none { return [] }
        func name(_ kind: FailureAttribute) -> String {
            kind.name(resource: key.resource, operation: key.operation, milliseconds: key.interval.milliseconds)
        }
        let time = NodeStates.setAttribute(name(.lastFailure), to: String(wallTime.seconds), of: report.place)
        if report.ignoresFailure { return [time] }
        let present = document.transientAttribute(name(.count), of: report.place)
        let count = increase == .infinity ? Score.infinity : Score((Score(parsing: present) ?? .zero).value + 1)
        return [NodeStates.setAttribute(name(.count), to: count.description, of: report.place), time]
    }

    /// Returns whether a recurring operation has failed again within one interval of its last counted failure. Only an
    /// event can reveal that, and counting it would use up `migration-threshold` in seconds.
    private static func isSoonerThanPolling(_ report: ActionReport, in cluster: ClusterView) -> Bool {
        let key = report.key
        let name = FailureAttribute.lastFailure.name(
            resource: key.resource, operation: key.operation, milliseconds: key.interval.milliseconds)
        guard let last = cluster.document.transientAttribute(name, of: report.place).flatMap({ Int64($0) }) else {
            return false
        }
        let now = cluster.wallTime(on: report.node).seconds
        return last <= now && last > now - key.interval.components.seconds
    }

    /// Returns how much a failure of this operation adds to the fail count. Probes, notifications and migrations add
    /// nothing.
    private static func increase(for key: OperationKey, startFailureIsFatal: Bool) -> Increase {
        if key.interval > .zero { return .one }
        switch key.operation {
        case "start": return startFailureIsFatal ? .infinity : .one
        case "stop": return .infinity
        case "promote", "demote", InjectedFailure.operation: return .one
        default: return .none
        }
    }

    /// The names of a node's attributes that count failures of a resource, in document order.
    static func attributeNames(of resource: String, on state: RecordedNode) -> [String] {
        state.attributes.map(\.name).filter { concerns($0, resource) }
    }

    /// Returns whether an attribute name is a `fail-count` or `last-failure` attribute of the resource. Both the
    /// current form (`fail-count-web#start_0`) and the form of older Pacemaker versions (`fail-count-web`) match.
    private static func concerns(_ attribute: String, _ resource: String) -> Bool {
        FailureAttribute.allCases.contains { $0.matches(attribute, resource: resource) }
    }
}
