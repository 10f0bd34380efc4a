internal import APIMessages
internal import Basics
internal import CRMCommands
internal import CRMSyntax
internal import CommandSession
internal import Scheduler
internal import ToolSupport
internal import XMLTree

/// `crmadmin`: shows a controller's state, the DC, or the list of nodes. DRBD's fence handlers call it, as do front
/// ends before they wait.
///
/// - Source: crmadmin(8); output and exit codes match Pacemaker 2.1.5.
let crmAdminProgram = Command(
    "crmadmin", "Query the controllers and list nodes",
    usage: ["-S NODE", "-D", "-N [all|cluster|guest|remote]", "-P"],
    options: [
        CommandOption("status", "S", value: "NODE", "Show the state of the controller on NODE"),
        CommandOption("dc_lookup", "D", "Show the name of the DC"),
        CommandOption("nodes", "N", value: "TYPE", "List all nodes, or nodes of one type").withOptionalValue,
        CommandOption("pacemakerd", "P", "Show whether the cluster daemon is running"),
        CommandOption("bash-export", "B", "With -N: print shell export commands"),
        CommandOption("timeout", "t", value: "TIME", "Ignored: the daemon replies immediately"),
        CommandOption("ipc-name", "i", value: "NAME", "Ignored (accepted for compatibility)"),
        CommandOption("quiet", "q", "Print only the requested value"),
    ] + outputFormatOptions + commonToolOptions
) { session, arguments in
    var output = ToolPrinter(session).output(arguments)
    let isQuiet = arguments.has("quiet")
    if let node = arguments.value("status") {
        let state = try controllerState(of: node, session)
        output.item(
            isQuiet ? state : "Controller on \(node) in state \(state): ok",
            XMLElement("crmd", ["node_name": node, "state": state, "result": "ok"]))
    } else if arguments.has("dc_lookup") {
        guard let node = try session.connection().activity()?.controller else {
            throw CommandFailure(.noHost, "no DC has been elected yet")
        }
        output.item(isQuiet ? node : "Designated Controller is: \(node)", XMLElement("dc", ["node_name": node]))
    } else if arguments.has("pacemakerd") {
        _ = try session.connection().activity()
        let element = daemonElement(at: session.facilities.now().seconds)
        output.item(
            isQuiet
                ? "running"
                : "Status of pacemakerd: 'Pacemaker is running' (last updated \(element["last_updated"] ?? ""))",
            element)
    } else if arguments.has("nodes") {
        try listNodes(session, arguments, &output)
    } else {
        throw CommandFailure.usage("Must specify a command option")
    }
    try ToolPrinter(session).show(&output, arguments)
}

/// Returns the controller's state as a Pacemaker state name, such as `S_IDLE`.
private func controllerState(of node: String, _ session: Session) throws(CommandFailure) -> String {
    guard let activity = try session.connection().activity(), activity.members.contains(where: NodeName(node).matches)
    else {
        throw CommandFailure(
            .timeout, "no reply from the controller on \(node): the node is not a cluster member")
    }
    guard NodeName(node).matches(activity.controller) else { return "S_NOT_DC" }
    return switch activity.activity {
    case _ where activity.phase == .joining: "S_PENDING"
    case _ where activity.phase == .leaving: "S_STOPPING"
    case .idle: "S_IDLE"
    case .computing: "S_POLICY_ENGINE"
    case .transition: "S_TRANSITION_ENGINE"
    }
}

private func listNodes(
    _ session: Session, _ arguments: Arguments, _ output: inout ToolOutput
) throws(CommandFailure) {
    let known = ["cluster", "guest", "remote"]
    let text = arguments.value("nodes") ?? ""
    let types = text.isEmpty || text == "all" ? known : text.split(separator: ",").map(String.init)
    guard types.allSatisfy(known.contains) else {
        throw .usage("invalid node type \"\(text)\", expected all, or any of cluster, guest and remote")
    }
    let draft = try session.editor.draft()
    let nodes = try session.cluster.status().nodes.compactMap { node -> (type: String, name: String, id: String)? in
        switch node.kind {
        case .member: ("cluster", node.name, node.id)
        case .remote: ("remote", node.name, node.id)
        // Omit bundle nodes, whose container resources are implicit and not in the configuration.
        case .guest(let launcher, _): draft.resource(launcher) == nil ? nil : ("guest", node.name, node.id)
        }
    }
    output.begin(nil, XMLElement("nodes"))
    for type in types {
        for node in nodes where node.type == type {
            output.item(
                arguments.has("bash-export")
                    ? "export \(node.name)=\(node.id)"
                    : arguments.has("quiet") ? node.name : "\(type) node: \(node.name) (\(node.id))",
                XMLElement("node", ["type": type, "name": node.name, "id": node.id]))
        }
    }
    output.end()
    if !nodes.contains(where: { types.contains($0.type) }) { output.remark("No nodes configured") }
}
