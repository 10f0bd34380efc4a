internal import Agents
internal import CIB
internal import CRMSyntax
internal import CommandSession
internal import Scheduler
internal import ToolSupport
package import XMLTree

/// `resource operations`: lists the most recent operations on each node, as crm_resource(8) does.
func listOperations(_ session: Session, _ arguments: Arguments) throws {
    let (resource, node) = (arguments.word(0), arguments.word(1))
    let document = try session.connection().document()
    let draft = ConfigurationDraft(document)
    let status = try session.cluster.status(of: document)
    if let resource, status.resources(named: resource).isEmpty { _ = try draft.requireResource(resource) }
    let name = try node.map { (word) throws(CommandFailure) in try draft.requireNode(word)["uname"] ?? word }
    let wanted = resource.map { status.resources(named: $0).flatMap(\.instances) }
    for state in document.status.children("node_state") where name == nil || state["uname"] == name {
        for history in state.child("lrm")?.child("lrm_resources")?.children("lrm_resource") ?? [] {
            guard let id = history.id, let condition = status.resources(named: id).first,
                wanted.map({ $0.contains { $0.id == condition.id || $0.name == condition.name } }) ?? true
            else { continue }
            for record in history.recordedOperations(sinceStart: true) {
                session.console.print(condition.heading + ": " + record.operationText(on: state["uname"] ?? ""))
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

extension XMLElement {
    /// Returns the operation history in an `lrm_resource` element, oldest first.
    ///
    /// - Parameter sinceStart: Whether to return only the operations since the last start. There are none if the
    ///   resource was stopped afterwards.
    package func recordedOperations(sinceStart: Bool) -> [XMLElement] {
        let all = children("lrm_rsc_op").sorted { $0.call < $1.call }
        if !sinceStart { return all }
        let stop = all.lastIndex { $0["operation"] == "stop" && $0["op-status"] == "0" } ?? -1
        // A resource that a probe found running has no recorded start.
        let start =
            all.lastIndex { ["start", "migrate_from"].contains($0["operation"]) }
            ?? all.lastIndex { ["promote", "demote"].contains($0["operation"]) }
            ?? all.indices.first { index in
                index > stop && all[index]["operation"] == "monitor" && ["0", "8"].contains(all[index]["rc-code"])
            } ?? -1
        return start < stop ? [] : Array(all.dropFirst(max(0, start)))
    }

    /// The call ID of an `lrm_rsc_op`, which increases with each operation.
    var call: Int { self["call-id"].flatMap { Int($0) } ?? 0 }

    /// Describes an `lrm_rsc_op`, as in `web_start_0 (node=n1, call=5, rc=0, …): complete`.
    package func operationText(on node: String) -> String {
        var parts = ["node=\(node)", "call=\(self["call-id"] ?? "")", "rc=\(self["rc-code"] ?? "")"]
        if let time = self["last-rc-change"].flatMap({ Int64($0) }) {
            parts.append("last-rc-change='\(TimeText.local.local(time))'")
        }
        if let time = self["exec-time"] { parts.append("exec=\(time)ms") }
        return "\(self["operation_key"] ?? id ?? "") (\(parts.joined(separator: ", "))): "
            + "\(OperationEvaluation(recorded: self).status)"
    }
}
