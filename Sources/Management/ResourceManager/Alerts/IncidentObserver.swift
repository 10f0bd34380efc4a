internal import APIMessages
import Agents
import Basics
import CIBReading
import Executor
import Fencing
import Incidents

/// Tells an `IncidentTracker` what happens in the cluster.
struct IncidentObserver: Sendable {
    /// The state of other components, which `ClusterView` does not have.
    struct Surroundings {
        let cluster: ClusterView
        let isIdle: Bool
        let outages: Outages
        let dependencies: ResourceDependencies
        /// Returns the detail of a node's finding about a resource.
        let finding: (_ kind: NodeFinding.Kind, _ resource: String, _ node: String) -> String?
    }

    private var tracker = IncidentTracker()

    var reviewInterval: Duration? { tracker.reviewInterval }

    mutating func observe(_ event: ClusterEvent, in surroundings: Surroundings) {
        var context: IncidentContext { Self.context(surroundings) }
        let unfencing = FencingAction.on.rawValue
        switch event.kind {
        case .outage(let event): tracker.note(event, in: context)
        case .nodeLost(let node, let evidence):
            tracker.add(Failure(.nodeLost, on: node, reason: evidence ?? ""), in: context)
        case .fencingSucceeded(let node, let action, _, let isConfirmed) where action != unfencing:
            var failure = Failure(.nodeFenced, on: node)
            failure.isConfirmed = isConfirmed
            tracker.add(failure, in: context)
        case .fencingFailed(let node, let action, let result) where action != unfencing && result != .spared:
            tracker.add(Failure(.fencingFailed, on: node, reason: result.description), in: context)
        case .daemonCrashed(let node, let report):
            tracker.add(Failure(.daemonCrashed, on: node, reason: "its report is \(report) on that node"), in: context)
        case .nodeJoined(let node): tracker.nodeJoined(node, in: context)
        // No event announces that a remote node has returned.
        case .transitionFinished: tracker.update(in: context)
        default: break
        }
    }

    /// Takes the result of an operation.
    mutating func observe(_ report: ActionReport, in surroundings: Surroundings) {
        let cluster = surroundings.cluster
        let (resource, operation, node) = (report.key.resource, report.key.operation, cluster.name(of: report.place))
        guard !report.isCancellation, report.status != .cancelled, operation != "notify" else { return }
        let service = surroundings.outages.catalog.service(ofHistory: resource)
        var failure: Failure
        if report.judgement.isFailure {
            // A standby that lacks the software has not failed, and neither has what an administrator is working on.
            let isManual = service?.demand == .unmanaged || cluster.reader.isInMaintenance(node: node)
            guard !report.judgement.foundNothing, !isManual, !report.ignoresFailure else { return }
            let kind = Failure.Kind.resourceFailed(service?.id ?? resource, operation: operation)
            failure = Failure(kind, on: node, reason: report.outcome)
        } else if operation == "stop", let service, service.demand == .run,
            let interface = surroundings.finding(.linkDown, resource, node)
        {
            failure = Failure(
                .linkDown(address: service.id), on: node, reason: "\(interface) has no carrier or no address")
        } else {
            return
        }
        tracker.add(failure, in: Self.context(surroundings))
    }

    mutating func observe(_ change: NodeAttributeChange, in surroundings: Surroundings) {
        let kinds: [(prefix: String, kind: (String) -> Failure.Kind)] = [
            (CopyAttributes.archivingPrefix, { .archivingFailed($0) }),
            (CopyAttributes.ailmentPrefix, { .copyAiling($0) }),
            (CopyAttributes.lostCopyPrefix, { .copyLost($0) }),
        ]
        guard let reason = change.value, let (prefix, kind) = kinds.first(where: { change.name.hasPrefix($0.prefix) })
        else { return }
        let resource = String(change.name.dropFirst(prefix.count))
        tracker.add(Failure(kind(resource), on: change.node, reason: reason), in: Self.context(surroundings))
    }

    mutating func dueReports(in surroundings: Surroundings) -> [IncidentReport] {
        tracker.dueReports(in: Self.context(surroundings))
    }

    mutating func accept(_ report: IncidentReport, id: String, in surroundings: Surroundings) -> Notice? {
        tracker.accept(report, id: id, in: Self.context(surroundings))
    }

    private static func context(_ surroundings: Surroundings) -> IncidentContext {
        let (cluster, outages) = (surroundings.cluster, surroundings.outages)
        var context = IncidentContext(now: cluster.now.seconds, clock: cluster.clock)
        (context.clusterName, context.node) = (cluster.settings.clusterName ?? "", cluster.settings.nodeName)
        context.isIdle = surroundings.isIdle
        context.isQuorate = cluster.isQuorate || cluster.options.ignoresQuorum
        context.outages = outages.recorder
        context.family = surroundings.dependencies.component(of:)
        context.demand = { outages.catalog.services[$0]?.demand }
        context.isFenceDevice = { outages.catalog.services[$0]?.isFenceDevice ?? false }
        context.application = { outages.catalog.applications[$0] ?? $0 }
        context.isPresent = outages.isPresent
        context.output = { surroundings.finding(.output, $0, $1) }
        return context
    }
}
