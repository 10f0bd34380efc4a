internal import APIMessages
internal import ClusterCommands
internal import ClusterSession
internal import CommandLineSupport
internal import Scheduler
internal import ToolReports
internal import XMLTree

/// `crm_node`: shows node names, IDs and membership, mainly for agents.
///
/// - Source: crm_node(8); output and exit codes match Pacemaker 2.1.5.
let crmNodeProgram = Command(
    "crm_node", "Show node names, IDs and cluster membership", usage: ["-n|-i|-l|-p|-q|-N ID|-R NAME"],
    options: [
        CommandOption("name", "n", "Show this node's name"), CommandOption("cluster-id", "i", "Show this node's ID"),
        CommandOption("list", "l", "List all nodes with ID, name and state"),
        CommandOption("partition", "p", "List the members of this partition"),
        CommandOption("quorum", "q", "Print 1 if this partition has quorum, otherwise 0"),
        CommandOption("name-for-id", "N", value: "ID", "Show the name of the node with this ID"),
        CommandOption("remove", "R", value: "NAME", "Permanently remove a node from the CIB"),
        CommandOption("force", "f", "Confirm --remove, even if the node is online"),
        CommandOption("corosync", "C", "Ignored (accepted for compatibility)"),
    ] + commonToolOptions
) { session, arguments in
    let questions = ["name", "cluster-id", "list", "partition", "quorum", "name-for-id", "remove"]
    // If several queries are given, the last one wins. Agents run `crm_node -l -p` to get the member names.
    let question = arguments.values.last { questions.contains($0.option) }
    let subject = question?.value ?? ""
    switch question?.option {
    case "name-for-id":
        guard let node = try session.status().nodes.first(where: { $0.id == subject }) else {
            session.console.plainError("Node is not known to cluster")
            throw ProgramExit(status: ExitCode.noHost.rawValue)
        }
        session.console.print(node.name)
    case "remove":
        guard arguments.has("force") else {
            throw CommandFailure.usage("--remove deletes all records of the node, so it requires --force")
        }
        // Tools that remove nodes always call this, so a node that is already gone is not an error.
        do throws(CommandFailure) { try removeNode(subject, session, isForced: true) } catch {
            guard error.code == .noSuchObject else { throw error }
        }
    case "cluster-id": session.console.print(try session.nodeElement(session.localNodeName()).id)
    case "list": for line in try nodeLines(session) { session.console.print(line) }
    case "partition": session.console.print(try members(session).map { $0 + " " }.joined())
    case "quorum": session.console.print(try isQuorate(session) ? "1" : "0")
    case "name": session.console.print(try session.localNodeName())
    default:
        session.console.write(session.dispatcher.help(for: crmNodeProgram, in: session))
        throw ProgramExit(status: ExitCode.usage.rawValue)
    }
}

/// Returns the lines for `crm_node -l`. Agents call it often, so the full status is calculated only if there are remote
/// nodes.
private func nodeLines(_ session: Session) throws(CommandFailure) -> [String] {
    let connection = try session.connection()
    if let members = try connection.activity()?.members,
        try connection.query(xpath: "/cib/status/node_state[@remote_node='true']").isEmpty
    {
        return try connection.query(xpath: "/cib/configuration/nodes/node").map { node in
            let name = node["uname"] ?? ""
            return "\(node.id ?? "") \(name) \(members.contains(name) ? "member" : "lost")"
        }
    }
    return try session.status().nodes.map { "\($0.id) \($0.name) \($0.isActiveMember ? "member" : "lost")" }
}

private func members(_ session: Session) throws(CommandFailure) -> [String] {
    if let activity = try session.connection().activity() { return activity.members }
    return try session.status().nodes.filter(\.isActiveMember).map(\.name)
}

private func isQuorate(_ session: Session) throws(CommandFailure) -> Bool {
    if let activity = try session.connection().activity() { return activity.isQuorate }
    return try session.status().summary.isQuorate
}

extension NodeCondition {
    fileprivate var isActiveMember: Bool { isMember || (isRemote && isOnline) }
}
