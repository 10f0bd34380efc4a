internal import Agents
internal import CIB
internal import CRMSyntax
internal import Fencing
package import Scheduler
package import ToolSupport
internal import XMLTree

/// Checks, after `--wait`, the resources that a change has added or edited.
///
/// - Throws: If one of them is down because of a failure that happened after the change. A resource that has
///   recovered causes a warning. So does a new one that is only waiting, perhaps for the next command's constraint.
func requireNoFailedStart(after draft: ConfigurationDraft, _ session: Session) throws(CommandFailure) {
    // Pacemaker's tools only wait.
    guard session.options.waits, !session.isPacemakerTool, try session.connection().isLive else { return }
    let old = Set(draft.base.configuration.child("resources")?.children ?? [])
    let edited = Set((draft.configuration.child("resources")?.children ?? []).filter { !old.contains($0) }.map(\.id))
    guard !edited.isEmpty else { return }
    let status = try session.cluster.status()
    let resources = status.resources.filter { edited.contains($0.configuredID) }
    let down = status.summary.options.stopsAllResources ? [] : resources.downIDs
    guard !down.isEmpty || !status.failures.isEmpty else { return }
    let (oldIDs, oldFailures) = (
        ConfigurationDraft(draft.base).resourceIDs, try session.cluster.status(of: draft.base).failures
    )
    func failure(of id: String, _ outcome: String) -> CommandFailure? {
        status.failure(
            of: id, since: oldIDs.contains(id) ? oldFailures : nil, outcome, programName: session.programName)
    }
    for id in down { if let failure = failure(of: id, "was not started") { throw failure } }
    let failed = Set(status.failures.filter { !oldFailures.contains($0) }.map { baseName($0.name.resource) })
    let running = resources.flatMap(\.instances).filter(\.isActive).map(\.configuredID).uniqued
    for id in running where failed.contains(id) {
        if let failure = failure(of: id, "is running, but has failed meanwhile") {
            session.console.warning(failure.message)
        }
    }
    let waiting = down.filter { !oldIDs.contains($0) }
    guard let first = waiting.first else { return }
    session.console.warning(
        "\(resourceSummary(waiting)) \(waiting.count == 1 ? "is" : "are") not running. To see why, run: "
            + "\(session.programName) explain \(first)")
}

extension ClusterStatus {
    /// Returns the error that says which failure keeps a resource from running, or `nil` if there is none.
    ///
    /// - Parameters:
    ///   - node: The node where the resource should run, or `nil` for any node.
    ///   - earlier: The failures that were known before the command. If it is set, only newer failures count.
    ///   - outcome: The words that follow the resource's name in the message.
    package func failure(
        of id: String, on node: String? = nil, since earlier: [FailedAction]? = nil, _ outcome: String,
        programName: String
    ) -> CommandFailure? {
        let instances = resources(named: id).flatMap(\.instances)
        let names = Set(instances.map(\.configuredID))
        let failures = failures.filter {
            names.contains(baseName($0.name.resource)) && [nil, $0.node].contains(node) && earlier?.contains($0) != true
        }
        let summary = "\(id) \(outcome)"
        if let last = failures.max(by: { $0.changed ?? 0 < $1.changed ?? 0 }) {
            let (resource, reason) = (baseName(last.name.resource), last.exitReason ?? "")
            let nodes = failures.filter { $0.key == last.key && $0.exitReason == last.exitReason }.map(\.node)
            return CommandFailure(
                .failure,
                "\(summary): the \(last.name.task) of \(resource) failed on \(list(nodes.uniqued.sorted(), last: "and")) "
                    + "(\(reason.isEmpty ? last.outcomeText : reason))",
                advice: "To see its output, run: \(programName) resource log \(resource). After fixing the cause, run: "
                    + "\(programName) resource cleanup \(resource)")
        }
        // A probe that cannot run the agent is not among the failures.
        let probes = instances.flatMap(\.probeFailures).filter { [nil, $0.node].contains(node) }
        guard earlier == nil, let probe = probes.first else { return nil }
        let nodes = probes.filter { $0.code == probe.code }.map(\.node).uniqued.sorted()
        return CommandFailure(
            .failure, "\(summary): its agent reports \"\(probe.code)\" on \(list(nodes, last: "and"))",
            advice: "To see what is missing, run there: \(programName) configure validate-all \(id). After fixing the "
                + "cause, run: \(programName) resource refresh \(id)")
    }
}

extension FailedAction {
    /// The exit code of an agent that has not finished means nothing.
    fileprivate var outcomeText: String { status.flatMap { $0 == .done ? nil : $0.description } ?? code.description }
}
