internal import Agents
internal import Basics
internal import CIB
internal import CIBReading
internal import CRMSyntax
internal import CommandSession
internal import Fencing
internal import ToolSupport
internal import XMLTree

/// Handles `--query` and `--validate`. Returns `false` if neither option is given.
///
/// - Source: `stonith_admin --query` and `--validate` of Pacemaker 2.1.5.
func askDevice(
    _ session: Session, _ arguments: Arguments, _ output: inout ToolOutput
) throws(CommandFailure) -> Bool {
    if let id = arguments.value("query") {
        let device = try localDevice(id, session)
        let agent = AgentReference(.stonith, device.agent)
        guard let answer = try session.agents.run(device.query(about: nil, metadata: nil)) else {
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
    guard let answer = try session.agents.run(AgentCall(agent, "validate-all", parameters: parameters)),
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

/// Returns a configured or registered fence device, with the parameters that it has on this node now.
private func localDevice(_ id: String, _ session: Session) throws(CommandFailure) -> FencingDevice {
    let document = try session.connection().document()
    let now = session.facilities.now()
    let clock = CivilClock(now: now, offset: TimeText.local.offset(now.seconds))
    let node = try session.nodes.localName()
    func device(in configuration: XMLElement) -> FencingDevice? {
        let reader = ConfigurationReader(configuration, in: document.root, clock: clock)
        return reader.primitives { $0.id == id && $0["class"] == "stonith" }.first.map {
            FencingDevice(id: id, agent: $0.element["type"] ?? "", parameters: reader.parameters(of: $0, on: node))
        }
    }
    if let configured = device(in: document.configuration) { return configured }
    let resources = XMLElement("resources", children: try session.connection().fenceDevices())
    guard let registered = device(in: XMLElement("configuration", children: [resources])) else {
        throw .noSuchObject("fence device \(id) does not exist")
    }
    return registered
}

private func saidBy(_ answer: ProgramOutput) -> String { trimmed(String(decoding: answer.text, as: UTF8.self)) }
