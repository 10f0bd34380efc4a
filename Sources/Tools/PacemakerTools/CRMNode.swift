internal import APIMessages
internal import CIBReading
internal import CRMCommands
internal import CommandSession
internal import Scheduler
internal import ToolSupport
internal import XMLTree

/// `crm_node`: shows node names, IDs and membership, mainly for agents.
///
/// - Source: crm_node(8); output and exit codes match Pacemaker 2.1.5.
let crmNodeProgram = Command(
    "crm_node", "Show node names, IDs and cluster membership", usage: ["-n|-i|-l|-p|-q|-N ID|-R NAME"],
    options: [
        CommandOption("name", "n", "Show this node's name"), CommandOption("cluster-id", "i", "Show this node's ID"),
        CommandOption("list", "l", "List all nodes with ID, name and state"),
        CommandOption("partition", "p", "List the nodes in this node's partition"),
        CommandOption("quorum", "q", "Print 1 if this partition has quorum, otherwise 0"),
        CommandOption("name-for-id", "N", value: "ID", "Show the name of the node with this ID"),
        CommandOption("remove", "R", value: "NAME", "Permanently remove a node from the CIB"),
        CommandOption("force", "f", "Confirm --remove, even if the node is online"),
        CommandOption("corosync", "C", "Ignored (accepted for compatibility)"),
    ] + outputFormatOptions + commonToolOptions
) { session, arguments in
    var output = ToolPrinter(session).output(arguments)
    let questions = ["name", "cluster-id", "list", "partition", "quorum", "name-for-id", "remove"]
    // If several queries are given, the last one wins. Agents run `crm_node -l -p` to get the member names.
    let question = arguments.values.last { questions.contains($0.option) }
    let subject = question?.value ?? ""
    switch question?.option {
    case "name-for-id":
        guard let node = try session.cluster.status().nodes.first(where: { $0.id == subject }) else {
            output.problem("Node is not known to cluster")
            try ToolPrinter(session).show(&output, arguments, ending: .noHost)
            throw ProgramExit(status: ExitCode.noHost.rawValue)
        }
        output.item(node.name, XMLElement("node-info", ["nodeid": numericID(node.id), "uname": node.name]))
    case "remove":
        guard arguments.has("force") else {
            throw CommandFailure.usage("--remove deletes all records of the node, so it requires --force")
        }
        // Tools that remove nodes always call this, so a node that is already gone is not an error.
        do throws(CommandFailure) { try removeNode(subject, session, isForced: true) } catch {
            guard error.code == .noSuchObject else { throw error }
        }
    case "cluster-id":
        let id = try session.nodes.element(session.nodes.localName()).id
        output.item(id, XMLElement("node-info", ["nodeid": numericID(id)]))
    case "list":
        output.begin(nil, XMLElement("nodes"))
        for node in try listNodes(session) { output.item("\(node.id) \(node.name) \(node.state)", node.element) }
    case "partition":
        let names = try members(session)
        output.verbatim(names.map { $0 + " " }.joined() + "\n")
        guard output.form == .xml else { break }
        output.add(
            XMLElement("nodes", children: try listNodes(session).filter { names.contains($0.name) }.map(\.element)))
    case "quorum":
        let hasQuorum = try isQuorate(session)
        output.item(hasQuorum ? "1" : "0", XMLElement("cluster-info", ["quorum": String(hasQuorum)]))
    case "name":
        let name = try session.nodes.localName()
        output.item(name)
        // Only XML output has the ID. An agent that asks for the name needs no connection to the daemon.
        guard output.form == .xml else { break }
        output.add(XMLElement("node-info", ["nodeid": numericID(try session.nodes.element(name).id), "uname": name]))
    default:
        session.console.write(session.dispatcher.help(for: crmNodeProgram, in: session))
        throw ProgramExit(status: ExitCode.usage.rawValue)
    }
    try ToolPrinter(session).show(&output, arguments)
}

/// Returns a node ID for XML output, where it must be a number. Remote nodes have none, and get 0.
private func numericID(_ id: String) -> String { String(UInt32(id) ?? 0) }

private struct ListedNode {
    let id: String
    let name: String
    let isMember: Bool

    var state: String { isMember ? "member" : "lost" }
    var element: XMLElement { XMLElement("node", ["id": numericID(id), "name": name, "state": state]) }
}

/// Returns the nodes for `crm_node -l`. Agents call it often, so the full status is calculated only if there are remote
/// nodes.
private func listNodes(_ session: Session) throws(CommandFailure) -> [ListedNode] {
    let connection = try session.connection()
    if let members = try connection.activity()?.members,
        try connection.query(xpath: StatusPath.remoteNodes).isEmpty
    {
        return try connection.query(xpath: "/cib/configuration/nodes/node").map { node in
            let name = node["uname"] ?? ""
            return ListedNode(id: node.id ?? "", name: name, isMember: members.contains(name))
        }
    }
    return try session.cluster.status().nodes.map { ListedNode(id: $0.id, name: $0.name, isMember: $0.isActiveMember) }
}

private func members(_ session: Session) throws(CommandFailure) -> [String] {
    if let activity = try session.connection().activity() { return activity.members }
    return try session.cluster.status().nodes.filter(\.isActiveMember).map(\.name)
}

private func isQuorate(_ session: Session) throws(CommandFailure) -> Bool {
    if let activity = try session.connection().activity() { return activity.isQuorate }
    return try session.cluster.status().summary.isQuorate
}

extension NodeCondition {
    fileprivate var isActiveMember: Bool { isMember || (isRemote && isOnline) }
}
