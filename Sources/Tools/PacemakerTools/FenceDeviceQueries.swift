internal import Agents
internal import CRMSyntax
internal import CommandSession
internal import ToolSupport
internal import XMLTree

/// Handles `--query` and `--validate`. Returns `false` if neither option is given.
///
/// - Source: `stonith_admin --query` and `--validate` of Pacemaker 2.1.5.
func askDevice(
    _ session: Session, _ arguments: Arguments, _ output: inout ToolOutput
) throws(CommandFailure) -> Bool {
    if let id = arguments.value("query") {
        let draft = ConfigurationDraft(try session.connection().document())
        var found = draft.resource(id)
        if found == nil { found = try session.connection().fenceDevices().first { $0.id == id } }
        guard let device = found, let agent = draft.agent(of: device), agent.standard == .stonith else {
            throw .noSuchObject("fence device \(id) does not exist")
        }
        let parameters = device.values(in: "instance_attributes").map { (name: $0.name, value: $0.value) }
        guard let answer = session.agents.ask(agent, "monitor", parameters: parameters) else {
            throw CommandFailure(.notInstalled, "\(agent) is not installed on this node, or timed out")
        }
        guard answer.status == 0 else { throw CommandFailure(.failure, saidBy(answer)) }
        return true
    }
    guard arguments.has("validate") else { return false }
    guard let type = arguments.value("agent") else {
        throw .usage("Please specify an agent to query using -a,--agent [value]")
    }
    let parameters = try deviceParameters(session, arguments)
    let agent = AgentReference(.stonith, type)
    // The wrapper for cluster-glue plugins responds even if the plugin is not installed.
    guard let answer = session.agents.ask(agent, "validate-all", parameters: parameters),
        answer.status == 0 || session.agents.metadata(of: agent) != nil
    else {
        throw .noSuchObject("Validation of \(type) failed\nAgent \(type) not found")
    }
    let said = saidBy(answer)
    let more = said.isEmpty ? "" : "\n" + said
    guard answer.status == 0 else { throw CommandFailure(.failure, "Validation of \(type) failed" + more) }
    output.item(
        "Validation of \(type) succeeded" + more,
        XMLElement(
            "validate", ["agent": type, "valid": "true"],
            children: [
                XMLElement(
                    "command", ["code": "0"],
                    children: said.isEmpty ? [] : [XMLElement("output", ["source": "stderr"], text: said)])
            ]))
    return true
}

private func saidBy(_ answer: ProgramOutput) -> String { trimmed(String(decoding: answer.text, as: UTF8.self)) }
