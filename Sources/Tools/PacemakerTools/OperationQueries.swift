internal import Agents
internal import CIB
internal import CIBReading
internal import CRMCommands
internal import CommandSession
internal import Scheduler
internal import ToolSupport
internal import XMLTree

/// The `crm_resource` options that list operation history. Agents use them to find out what ran earlier.
///
/// - Source: crm_resource(8); the output matches Pacemaker 2.1.5.
let operationQueries =
    [
        CommandOption("list-operations", "O", "List operations of active resources; filter with -r and -N"),
        CommandOption("list-all-operations", "o", "Like -O, but include operations before the last start"),
    ] + outputFormatOptions

/// Handles an operation query. Returns `false` if the arguments contain none.
func answerOperationQuery(_ session: Session, _ arguments: Arguments) throws(CommandFailure) -> Bool {
    guard arguments.has("list-operations") || arguments.has("list-all-operations") else { return false }
    let node = session.nodes.option(arguments)
    let document = try session.connection().document()
    let status = try session.cluster.status(of: document)
    if let node, !status.nodes.contains(where: { $0.name == node }) { throw .noSuchObject("Node '\(node)' not found") }
    var output = ToolPrinter(session).output(arguments)
    output.begin(nil, XMLElement("operations"))
    for state in document.recordedNodes {
        guard let name = state.name, node == nil || node == name else { continue }
        for recorded in state.resources {
            guard let id = recorded.id, arguments.value("resource").map({ $0 == id }) ?? true else { continue }
            let history = recorded.operations
            let operations = arguments.has("list-all-operations") ? Array(history) : history.sinceStart
            let resource = status.resources(named: id).flatMap(\.instances).first
            for operation in operations {
                output.item(
                    "\(resource?.heading ?? "Unknown resource \(id)"): \(operation.text(on: name))",
                    element(operation, id, resource, on: name))
            }
        }
    }
    output.end()
    try ToolPrinter(session).show(&output, arguments)
    return true
}

private func element(
    _ operation: RecordedOperation, _ id: String, _ resource: ResourceCondition?, on node: String
) -> XMLElement {
    var name: String?
    if let resource, case .primitive(let agent) = resource.kind {
        name = "\(agent.standard ?? ""):\(agent.provider ?? ""):\(agent.type ?? "")"
    }
    let time = operation.changed.flatMap { $0 > 0 ? TimeText.local.local($0) : nil }
    return XMLElement(
        "operation",
        [
            "op": operation.key ?? operation.id, "node": node, "call": operation.callText,
            "rc": operation.codeText, "status": operation.evaluation.status.description,
            "rsc": id,
            "agent": name, "last-rc-change": time, "exec-time": time == nil ? nil : operation.durationText ?? "0",
        ])
}
