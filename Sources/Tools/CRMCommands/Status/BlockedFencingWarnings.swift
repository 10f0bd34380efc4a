internal import APIMessages
internal import Basics
internal import CommandSession
internal import Fencing
internal import Scheduler
internal import ToolSupport

/// What the status says about unclean nodes whose fencing has failed, or gets no answer.
struct BlockedFencingWarnings {
    /// A device that works has answered by then, unless it is slow or delayed.
    private static let patience = Duration.seconds(5)

    let session: Session
    let status: ClusterStatus
    let activity: NodeStatus

    /// Returns a warning for each such node, with the resources that wait for it and what to do.
    ///
    /// - Parameter includesPending: Whether to include a first attempt that is still running. It may yet succeed, so a
    ///   command that waits for the cluster must not give up because of it.
    func lines(includesPending: Bool) -> [String] {
        let explained = activity.unreleasedWork.filter { $0.kind == .leftRunning }.map(\.node)
        let unclean = status.nodes.filter { node in
            let isAwaited = activity.fencing.contains { $0.target == node.name }
            return node.isUnclean && !explained.contains(node.name)
                && (node.kind == .member && !node.isOnline || isAwaited && includesPending)
        }
        guard !unclean.isEmpty, let events = try? session.connection().fencing(),
            let present = try? session.cluster.snapshot(of: session.connection().document())
        else { return [] }
        return unclean.compactMap { node in
            let last = events.last { $0.target == node.name && $0.completed != nil }
            if case .failed(let reason) = last?.state {
                return warning(node, "could not be fenced (\(reason))", present)
            }
            guard includesPending, let progress = activity.fencing.first(where: { $0.target == node.name }),
                case .calling(let device, _) = progress.state, device != FencingConfiguration.watchdog,
                progress.time >= Self.patience
            else { return nil }
            return warning(node, "\(device) has not confirmed that it is off", present)
        }
    }

    private func warning(_ node: NodeCondition, _ problem: String, _ present: ClusterSnapshot) -> String {
        let (name, fencing, programName) = (node.name, present.fencing(), session.programName)
        let waiting = status.instances.filter { instance in
            if case .primitive(let agent) = instance.kind, agent.standard == "stonith" { return false }
            return instance.places.contains { $0.node == name }
        }
        let names = ResourceGroups(in: present.input.cib).names(waiting.map(\.configuredID).uniqued)
        let consequence =
            names.isEmpty
            ? "its resources cannot be recovered"
            : "\(resourceSummary(names)) \(names.count == 1 ? "is" : "are") \(node.isOnline ? "stuck" : "probably down") "
                + "there and cannot be recovered"
        let cause = PowerDependence(of: [name], in: fencing).flatMap { dependence in
            node.isOnline ? nil : "If \(name) \(dependence.event), the device cannot answer. "
        }
        let remedy =
            fencing.ways(toFence: name).isEmpty
            ? "To configure a fence device, run: \(programName) fencing setup"
            : "To check the fence device, run: \(programName) fencing test \(name)"
        return
            "\(name) is unclean and \(problem), so \(consequence). \(cause ?? "")\(remedy). If you have confirmed that "
            + "\(name) is powered off, run: \(programName) node clearstate \(name)"
    }
}
