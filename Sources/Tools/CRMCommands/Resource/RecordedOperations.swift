internal import Agents
internal import CIB
internal import CIBReading
internal import CRMSyntax
internal import CommandSession
internal import Scheduler
internal import ToolSupport
internal import XMLTree

/// `resource operations`: lists the most recent operations on each node, as crm_resource(8) does.
func listOperations(_ session: Session, _ arguments: Arguments) throws {
    let (resource, node) = (arguments.word(0), arguments.word(1))
    let document = try session.connection().document()
    let draft = ConfigurationDraft(document)
    let status = try session.cluster.status(of: document)
    if let resource, status.resources(named: resource).isEmpty { _ = try draft.requireResource(resource) }
    let name = try node.map { (word) throws(CommandFailure) in try draft.requireNode(word)["uname"] ?? word }
    let wanted = resource.map { Set(status.resources(named: $0).flatMap(\.instances).flatMap { [$0.id, $0.name] }) }
    for state in document.recordedNodes where name == nil || state.name == name {
        for history in state.resources {
            guard let id = history.id, let condition = status.resources(named: id).first,
                wanted?.isDisjoint(with: [condition.id, condition.name]) != true
            else { continue }
            for entry in history.operations.sinceStart {
                session.console.print(condition.heading + ": " + entry.text(on: state.name ?? ""))
            }
        }
    }
}

extension ResourceCondition {
    /// The resource's name, agent and role, separated by tabs, such as `web (ocf:heartbeat:apache): Started`.
    package var heading: String {
        var agent = ""
        if case .primitive(let name) = kind {
            agent = [name.standard, name.provider, name.type].compactMap { $0 }.joined(separator: ":")
        }
        return "\(name)\t(\(agent)):\t \(role)" + (isDisabled ? " (disabled)" : "") + (isManaged ? "" : " (unmanaged)")
    }
}

extension RecordedOperation {
    /// Describes the entry, as in `web_start_0 (node=n1, call=5, rc=0, …): complete`.
    package func text(on node: String) -> String {
        var parts = ["node=\(node)", "call=\(callText ?? "")", "rc=\(codeText ?? "")"]
        if let changed { parts.append("last-rc-change='\(TimeText.local.local(changed))'") }
        if let durationText { parts.append("exec=\(durationText)ms") }
        return "\(key ?? id ?? "") (\(parts.joined(separator: ", "))): \(evaluation.status)"
    }
}
