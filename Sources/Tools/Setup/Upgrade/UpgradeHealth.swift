internal import APIMessages
internal import Agents
internal import Basics
internal import CIB
internal import CIBReading
internal import CommandSession
internal import Scheduler
internal import ToolSupport

/// Decides from one observation of the cluster whether a rolling upgrade may continue.
struct UpgradeHealth {
    let cib: ObservedCIB
    let activity: NodeStatus

    /// Identifies each failed operation, so that a repeated failure counts as a new one.
    var failures: [String] { cib.status.failures.map { "\($0.key) \($0.node) \($0.changed ?? 0)" } }

    /// Why the cluster cannot spare a node, or `nil` if it is complete.
    var weakness: String? {
        for node in cib.members where !isOnline(node.name) {
            return activity.excludedNodes[node.name] ?? "\(node.name) is not online"
        }
        if let node = cib.status.nodes.first(where: \.isUnclean) { return "\(node.name) is unclean" }
        if !activity.isQuorate { return "the cluster has no quorum" }
        if activity.lacksDeviceVotes { return "the quorum device is not voting" }
        if let disk = activity.diskFailures.first { return "\(disk.node) cannot write the CIB to disk" }
        guard let witness = activity.witness else { return nil }
        if let (node, reason) = witness.problems.first { return "\(node) cannot rely on the witness because \(reason)" }
        return witness.standing == .paired ? nil : "the witness does not see the nodes as a pair"
    }

    func isOnline(_ name: String) -> Bool {
        activity.members.contains(name)
            && cib.members.contains { $0.name == name && $0.isOnline && !$0.isUnclean && !$0.isShuttingDown }
    }

    /// Ready if the cluster is complete and idle, has probed all resources, and has no new failures.
    func readiness(accepting accepted: [String]) -> Readiness {
        if let (_, text) = zip(failures, cib.failures).first(where: { !accepted.contains($0.0) }) {
            return .failed("\(text). Fix the cause, then run: lockstep resource cleanup")
        }
        if let weakness { return .waiting(weakness) }
        guard activity.isSettled else { return .waiting(activity.progressText) }
        let work = cib.unfinishedWork ?? cib.plannedDisruption.map { "the cluster is about to \($0)" }
        return work.map(Readiness.waiting) ?? .ready
    }

    /// Describes a resource that has lost instances since `original`, unless the administrator has disabled it.
    ///
    /// - Parameter allowsFewer: Whether one active instance of a clone is enough, and fence devices may be stopped.
    func shortfall(since original: ObservedCIB, allowsFewer: Bool) -> String? {
        let (before, now) = (original.instancesByResource, cib.instancesByResource)
        for (id, instances) in now.sorted(by: { $0.key < $1.key }) {
            if instances.contains(where: { $0.isDisabled || $0.isFenceDevice && (allowsFewer || !$0.isManaged) }) {
                continue
            }
            // A fence device cannot start again on a node that the administrator has put in maintenance mode.
            if instances.contains(where: \.isFenceDevice), cib.members.contains(where: \.isInMaintenance) { continue }
            func lacks(_ test: (ResourceCondition) -> Bool) -> Bool {
                instances.count(where: test) < min(before[id, default: []].count(where: test), allowsFewer ? 1 : .max)
            }
            if lacks({ $0.isActive }) { return "\(id) has not started again" }
            if lacks({ $0.role == .promoted }) { return "\(id) has not been promoted again" }
        }
        return nil
    }

    /// Returns a node whose resources may have outlived its daemon. In maintenance mode, that can happen on any node.
    func nodeWithHiddenResources(current: String, original: ObservedCIB) -> String? {
        // The cluster fences an unclean node before it recovers the resources.
        let names = [current] + cib.members.filter { !$0.isUnclean }.map(\.name)
        return names.first { !knowsResources(on: $0, original: original) }
    }

    /// Whether the cluster knows what is running on a node whose daemon was stopped in maintenance mode.
    func knowsResources(on node: String, original: ObservedCIB) -> Bool {
        // Fence devices count too: the cluster would fence a node on which one is still recorded as active.
        if isOnline(node) || original.instances(on: node).isEmpty { return true }
        guard let id = cib.members.first(where: { $0.name == node })?.id else { return true }
        return cib.document.recordedNode(id: id)?.origin == .fenced
    }
}

extension ObservedCIB {
    var plannedDisruption: String? { disruptions(among: lockstepActions).first }

    /// The primitives by configured ID. The replicas of a bundle count as instances of the bundle.
    var instancesByResource: [String: [ResourceCondition]] {
        var result: [String: [ResourceCondition]] = [:]
        for resource in status.resources where !resource.isOrphaned {
            if case .bundle = resource.kind {
                result[resource.id] = resource.instances
            } else {
                for instance in resource.instances { result[baseName(instance.id), default: []].append(instance) }
            }
        }
        return result
    }
}
