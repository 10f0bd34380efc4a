internal import APIMessages
import Agents
import CIB
import CIBReading
import ClusterTypes
import Executor
import Fencing
import Incidents
import JSONText
import XMLTree

/// Tells an `IncidentTracker` what happens in the cluster.
struct IncidentObserver: Sendable {
    /// The state of other components, which `ClusterView` does not have.
    struct Surroundings {
        let cluster: ClusterView
        let isIdle: Bool
        let dependencies: ResourceDependencies
        let links: ServiceLinks
        /// Returns the detail of a node's finding about a resource.
        let finding: (_ kind: NodeFinding.Kind, _ resource: String, _ node: String) -> String?

        fileprivate var seconds: Double { Double(cluster.now.nanoseconds) / 1e9 }
    }

    private var tracker = IncidentTracker()
    private var disabled: Set<String> = []
    private var unmanaged: Set<String> = []
    private var fenceDevices: Set<String> = []

    init(_ surroundings: Surroundings) { resume(in: surroundings) }

    var reviewInterval: Duration? { tracker.reviewInterval }

    mutating func configurationChanged(in cluster: ClusterView) {
        let primitives = cluster.reader.primitives()
        disabled = Set(primitives.filter(\.isDisabled).map(\.id))
        unmanaged = Set(primitives.filter { !$0.isManaged }.map(\.id))
        fenceDevices = Set(primitives.filter { $0.element["class"] == "stonith" }.map(\.id))
    }

    mutating func observe(_ event: ClusterEvent, in surroundings: Surroundings) {
        switch event.kind {
        case .configurationAdopted: resume(in: surroundings)
        case .fencingFailed(_, _, FencingOutcome.Result.spared.description): break
        default: tracker.note(event.name, .object(event.members), in: context(surroundings))
        }
    }

    /// Takes the result of an operation, before the events that it causes.
    mutating func observe(_ report: ActionReport, in surroundings: Surroundings) {
        let (cluster, context) = (surroundings.cluster, context(surroundings))
        let (resource, operation, node) = (report.key.resource, report.key.operation, cluster.name(of: report.place))
        guard !report.isCancellation, report.status != .cancelled, operation != "notify" else { return }
        if report.judgement.isFailure {
            // A standby that lacks the software has not failed, and neither has what an administrator is working on.
            let isAbsent = report.judgement.isProbe && [.notInstalled, .invalidParameter].contains(report.code)
            let isManual = unmanaged.contains(baseName(resource)) || cluster.reader.isInMaintenance(node: node)
            guard !isAbsent, !isManual, !report.ignoresFailure else { return }
            let failure = Failure(.resourceFailed(resource, operation: operation), on: node, reason: report.outcome)
            tracker.add(failure, in: context)
        } else if operation == "stop", context.isWanted(resource),
            let interface = surroundings.finding(.linkDown, resource, node)
        {
            var failure = Failure(
                .linkDown(address: resource), on: node, reason: "\(interface) has no carrier or no address")
            failure.unnoticedSeconds = Double(surroundings.links.delay(of: resource).milliseconds) / 1000
            tracker.add(failure, in: context)
        } else if report.key.interval > .zero {
            // The timeline has no event for a monitor that succeeds again without a restart.
            let kind = ClusterEvent.Kind.actionFinished(
                operation: report.key.description, resource: resource, node: node,
                resultCode: Int(report.code.rawValue), outcome: report.outcome)
            observe(ClusterEvent(time: cluster.wallTime, kind: kind), in: surroundings)
        }
    }

    mutating func dueReports(in surroundings: Surroundings) -> [IncidentReport] {
        tracker.dueReports(in: context(surroundings))
    }

    mutating func accept(_ report: IncidentReport, id: String, in surroundings: Surroundings) -> Notice? {
        var context = context(surroundings)
        context.clusterName = surroundings.cluster.settings.clusterName ?? ""
        return tracker.accept(report, id: id, in: context)
    }

    private mutating func resume(in surroundings: Surroundings) {
        tracker.resume(with: surroundings.cluster.activeResources { !$0.hasFailed }, at: surroundings.seconds)
    }

    private func context(_ surroundings: Surroundings) -> IncidentContext {
        let (cluster, dependencies) = (surroundings.cluster, surroundings.dependencies)
        var context = IncidentContext(now: surroundings.seconds, clock: cluster.clock)
        context.isIdle = surroundings.isIdle
        context.isQuorate = cluster.isQuorate || cluster.options.ignoresQuorum
        context.family = { dependencies.component(of: $0) }
        context.isWanted = { [disabled] in dependencies.knows($0) && !disabled.contains(baseName($0)) }
        context.isFenceDevice = { [fenceDevices] in fenceDevices.contains(baseName($0)) }
        context.output = { surroundings.finding(.output, $0, $1) }
        return context
    }
}
