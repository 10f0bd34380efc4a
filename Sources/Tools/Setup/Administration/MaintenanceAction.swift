internal import Agents
internal import Basics
internal import CRMCommands
internal import CRMSyntax
internal import CommandSession
internal import Scheduler
internal import ToolSupport
internal import XMLTree

/// `maintenance action RESOURCE ACTION [ssh]`: runs an agent action on this node with the resource's configured
/// parameters.
func runMaintenanceAction(_ session: Session, _ arguments: Arguments) throws {
    let words = arguments.words
    guard words.count == 2 || (words.count == 3 && words[2] == "ssh") else {
        throw CommandFailure.usage("maintenance action: expected RESOURCE ACTION [ssh]")
    }
    let (id, action) = (words[0], words[1])
    _ = try session.editor.draft().requireResource(id, ofKind: "primitive")
    let status = try session.cluster.status()
    let isHeld =
        status.summary.options.isInMaintenance
        || status.resources(named: id).flatMap(\.instances).allSatisfy(\.isInMaintenance)
    guard isHeld || session.options.forces else {
        throw CommandFailure(
            .unsafe, "\(id) is not in maintenance mode, so the cluster would treat the action as a failure",
            advice: "First run: \(session.programName) maintenance on \(id)")
    }
    let here = try session.nodes.localName()
    // Actions such as start and promote run on this node only, even with `ssh`.
    if words.count == 3, !["start", "promote", "demote", "recover", "meta-data"].contains(action) {
        for node in status.nodes.filter(\.isOnline).map(\.name) where node != here {
            session.console.print("\(node):")
            let command = "\(session.programName) --force maintenance action \(id) \(action)"
            session.console.write(try SSHLogin(node: node, session).run(command))
        }
    } else if !["start", "monitor"].contains(action), !session.options.forces {
        let places = status.places(of: id).map(\.node)
        guard places == [here] else {
            throw CommandFailure(
                .unsafe,
                "\(id) is not running exclusively on this node (\(here)); it is active on "
                    + "\(places.isEmpty ? "no node" : list(places, last: "and"))",
                advice: places.first.map { "Run the command on \($0)." })
        }
    }
    var call = try agentCall(action, of: id, in: try session.connection().document(), session)
    let agent = call.agent
    // An action such as `off` would fence a node without the cluster's knowledge.
    guard agent.standard != .stonith else {
        throw CommandFailure.usage(
            "maintenance action: \(id) is a fence device", advice: "To query it, run: stonith_admin --query \(id)")
    }
    let known = session.agents.metadata(of: agent)?.actions.map(\.name) ?? []
    guard known.isEmpty || known.contains(action) || ["meta-data", "validate-all"].contains(action) else {
        throw CommandFailure.usage(
            "\(agent) does not support the action \"\(action)\"",
            advice: "Supported actions: " + list(known, last: "and"))
    }
    // With an interval of 0, a monitor would be a probe.
    if (call["CRM_meta_interval"] ?? "0") == "0" { call["CRM_meta_interval"] = action == "monitor" ? "10000" : "0" }
    guard let answer = try session.agents.run(call) else {
        throw CommandFailure(.notInstalled, "\(agent) is not installed on this node, or timed out")
    }
    session.console.write(String(decoding: answer.text, as: UTF8.self))
    guard answer.status == 0 else {
        let code = ResultCode(rawValue: answer.status)
        throw CommandFailure(.failure, "\(action) of \(id) on \(here) exited with status \(answer.status) (\(code))")
    }
}
