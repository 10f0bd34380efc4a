internal import Agents
internal import Basics
internal import CRMSyntax
package import CommandSession
internal import Scheduler
internal import ToolSupport
internal import XMLTree

/// Runs a cleanup or refresh, then waits for the cluster to probe the resources again. A `nil` resource means all
/// resources; a `nil` node means all nodes.
///
/// - Parameter onlyThis: Whether to clear only `resource`, instead of the whole group or clone that contains it.
/// - Returns: The lines that `crm_resource` prints.
package func clearHistory(
    _ kind: HistoryKind, _ session: Session, resource: String?, node: String?, onlyThis: Bool
) throws -> [String] {
    let draft = try session.editor.draft()
    let resource = onlyThis || session.options.forces ? resource : resource.map(draft.outermost)
    if let resource {
        // A deleted resource may still have history, so reject only IDs that are completely unknown.
        if draft.resource(resource) == nil,
            try session.cluster.status(of: draft.base, withDetails: true).agents[resource] == nil
        {
            _ = try draft.requireResource(resource)
        }
    }
    let node = try node.flatMap { (node) throws(CommandFailure) in try draft.requireNode(node)["uname"] }
    let report = cleanupReport(kind, resource: resource, node: node, draft, try session.cluster.status(of: draft.base))
    try reportCleanupImpact(of: resource, on: node, draft, session)
    try session.connection().perform(kind.request(resource: resource, node: node))
    if session.options.waits {
        try session.wait.ifAsked()
    } else if try session.connection().isLive {
        // Resource states are unknown until the probes finish. Wait briefly, so that the next command shows their
        // results.
        session.facilities.pause(.milliseconds(100))
        _ = session.wait.forActivity(within: 3, where: \.isSettled)
    }
    guard let resource else { return report }
    for instance in try session.cluster.status().resources(named: resource) {
        guard let node = instance.lock?.node else { continue }
        session.console.note("'\(instance.id)' is locked to node \(node) due to shutdown")
    }
    return report
}

/// Returns what `crm_resource` prints for a cleanup or refresh. Programs take "got reply (done)" as proof of success.
///
/// Pacemaker sends one request for each resource and node with something to clear, or one to refresh all resources.
private func cleanupReport(
    _ kind: HistoryKind, resource: String?, node: String?, _ draft: ConfigurationDraft, _ status: ClusterStatus
) -> [String] {
    let nodes = node.map { [$0] } ?? draft.nodeNames
    var members: [String] = []
    resource.flatMap(draft.resource)?.forEachDescendant {
        if $0.name == "primitive", let id = $0.id { members.append(id) }
    }
    if members.isEmpty, let resource { members = [resource] }
    var lines = members.flatMap { member in nodes.map { "Cleaned up \(member) on \($0)" } }
    var requests = max(1, lines.count)
    if kind == .cleanup {
        if resource == nil { lines = ["Cleaned up all resources on \(node ?? "all nodes")"] }
        let failures = status.failures.filter {
            (node == nil || $0.node == node) && (resource == nil || members.contains($0.name.resource))
        }
        requests = Set(failures.map { [$0.node, $0.name.resource] }).count
    }
    guard requests > 0 else { return lines }
    lines.append("Waiting for \(requests) \(requests == 1 ? "reply" : "replies") from the controller")
    return lines + Array(repeating: "... got reply", count: requests - 1) + ["... got reply (done)"]
}
