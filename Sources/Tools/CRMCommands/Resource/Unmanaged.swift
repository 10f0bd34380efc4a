internal import Basics
internal import CRMSyntax
internal import CommandSession
internal import Scheduler
internal import ToolSupport

/// Returns an error, with the reason and remedy, if any of the running resources is unmanaged.
///
/// - Parameter what: The blocked action as a past participle, such as `stopped`.
/// - Returns: `nil` if all are managed.
func unmanaged(_ ids: [String], for what: String, _ session: Session) throws(CommandFailure) -> CommandFailure? {
    guard try session.connection().isLive else { return nil }
    let draft = try session.editor.draft()
    let status = try session.cluster.status(of: draft.base)
    for id in ids.flatMap(draft.expandTag) {
        let running = status.resources(named: id).flatMap(\.instances).filter(\.isPartlyActive)
        guard let instance = running.first(where: { !$0.isManaged }) else { continue }
        let (reason, remedy) = whyUnmanaged(from: instance, id, status, session)
        return CommandFailure(.failure, "\(id) cannot be \(what): \(reason)", advice: remedy)
    }
    return nil
}

/// Returns the reason why a resource is unmanaged, and the remedy.
private func whyUnmanaged(
    from instance: ResourceCondition, _ id: String, _ status: ClusterStatus, _ session: Session
) -> (reason: String, remedy: String) {
    let resource = "\(session.programName) resource"
    if instance.isBlocked {
        return (
            "it is blocked after a failure", "Fix the cause of the failure, then run: \(resource) cleanup \(id)"
        )
    }
    if status.summary.options.isInMaintenance {
        return (
            "it is unmanaged while maintenance-mode is on",
            "To end maintenance mode, run: \(session.programName) maintenance off"
        )
    }
    let nodes = status.nodes.filter { node in instance.places.contains { $0.node == node.name } }
    if let node = nodes.first(where: \.isInMaintenance) {
        return (
            "it is unmanaged while \(node.name) is in maintenance mode",
            "To end maintenance mode, run: \(session.programName) node ready \(node.name)"
        )
    }
    if Bool(flagText: instance.meta["maintenance"] ?? "") == true {
        return (
            "it is unmanaged because it has maintenance=true",
            "To end maintenance mode, run: \(resource) maintenance \(id) off"
        )
    }
    if Bool(flagText: instance.meta["is-managed"] ?? "") == false {
        return ("it is unmanaged (is-managed=false)", "To manage it again, run: \(resource) manage \(id)")
    }
    return (
        "all resources are unmanaged because fencing is enabled but no fence device is configured",
        "To set up fencing, run: \(session.programName) fencing setup. If the cluster has no shared or replicated "
            + "data and no addresses, you can instead run: \(session.programName) configure property stonith-enabled=false"
    )
}
