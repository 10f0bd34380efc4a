internal import APIClient
internal import APIMessages
internal import Agents
internal import Basics
internal import CIBReading
internal import CRMCommands
internal import CRMSyntax
package import CommandSession
internal import Linux
internal import NodeTasks
internal import ResourceHost
internal import ToolSupport
internal import XMLTree

/// `script …`: sets up common services with a single command.
package let scriptLevel = CommandLevel(
    "script", [], "Set up common services, such as a web server or database",
    [
        Command("list", "List the scripts") { session, _ in
            for (name, summary) in ServiceScript.all.map({ ($0.name, $0.summary) }) + [
                (ServiceScript.postgreSQL, DatabaseRequest.summary)
            ] {
                session.console.printLines("\(name.padded(to: 11)) \(summary)", hanging: 12)
            }
        },
        Command(
            "show", ["describe", "info"], "Describe a script and its parameters", usage: ["SCRIPT"], words: scriptWords
        ) {
            session, arguments in
            if arguments.word(0) == ServiceScript.postgreSQL { return DatabaseRequest.describe(session) }
            let script = try chosen(arguments)
            let console = session.console
            console.print(console.styled(script.summary, .bold) + "\n")
            console.print("  \(session.programName) script run \(script.name) \(script.example)\n")
            var parts = [(name: "", isOptional: false, script: script)]
            for need in script.needs {
                parts.append((need.script + ":", need.isOptional, try ServiceScript.named(need.script)))
            }
            for part in parts {
                let agent = try findAgent([part.script.agent], session)
                let required = session.agents.metadata(of: agent)?.parameters.filter(\.isRequired).map(\.name) ?? []
                let names = (["id"] + required).map { part.name + $0 }
                console.printLines(
                    "\(part.isOptional ? "Optional: " : "")\(part.script.summary): \(names.joined(separator: ", ")). "
                        + "For more parameters, run: \(session.programName) ra info \(part.script.agent)", hanging: 4)
            }
        },
        Command(
            "verify", "Show what a script would add to the configuration", usage: ["SCRIPT NAME=VALUE …"],
            words: scriptWords
        ) { session, arguments in
            if let setup = try databaseSetup(session, arguments) { return try setup.plan().show(on: session.console) }
            for line in try lines(arguments, session) {
                session.console.printLines(line.joined(separator: " "), hanging: 4)
            }
        },
        Command(
            "run", "Set up a service", usage: ["SCRIPT NAME=VALUE …"],
            details: """
                Creates the resource, in a group with the resources that it depends on. From then on only the cluster
                starts the service: its systemd unit is disabled on the cluster nodes, including those that join later.
                nginx and haproxy run on all nodes, and only their address moves, unless they use a file system.
                If the server listens only on the virtual address, add all-nodes=false.
                Data is not copied to other nodes. Unless the service has a file system, say data=none if it has no data, or
                data=per-node if each node keeps its own. A terminal is asked. For all other cases, use "protect".
                  script run apache id=web virtual-ip:ip=10.0.0.10 data=none
                  script run postgresql id=db virtual-ip:ip=10.0.0.11
                """, words: scriptWords, run: runServiceScript),
    ],
    unsupported: ["json": "Use \"crm script list\" and \"crm script show SCRIPT\" instead."])

private let scriptWords: [WordKind] = [.choice(ServiceScript.names), .anything]

private func chosen(_ arguments: Arguments) throws(CommandFailure) -> ServiceScript {
    guard let name = arguments.word(0) else {
        throw .usage(
            "no script specified", advice: "Available scripts: \(list(ServiceScript.names, last: "and"))")
    }
    return try .named(name)
}

private func lines(_ arguments: Arguments, _ session: Session) throws(CommandFailure) -> [[String]] {
    let script = try chosen(arguments).preferringUnit(arguments.words, session)
    return try script.lines(Array(arguments.words.dropFirst())) { (id, isOnAllNodes) throws(CommandFailure) in
        // To run a server on all nodes at once is to say that each has its own files.
        guard session.console.isTerminal || !isOnAllNodes else {
            return session.console.note("\(id) runs on all nodes, each with its own files. Lockstep does not copy them")
        }
        _ = try DataDecision(service: id, advice: script.storageAdvice).ask(on: session.console)
    }
}

private func databaseSetup(_ session: Session, _ arguments: Arguments) throws -> DatabaseSetup? {
    guard arguments.word(0) == ServiceScript.postgreSQL else { return nil }
    return try DatabaseSetup(try DatabaseRequest(Array(arguments.words.dropFirst())), session)
}

private func runServiceScript(_ session: Session, _ arguments: Arguments) throws {
    if let setup = try databaseSetup(session, arguments) {
        _ = try setup.run()
        return
    }
    let lines = try lines(arguments, session)
    let statements = try lines.map { (line) throws(CommandFailure) in
        let statement = try parseStatement(line)
        try AgentChecks(session).requireAgent(of: statement.element)
        try ServiceScript.requireSameDevice(statement.element)
        try requireSoftware(of: statement.element, session)
        return statement
    }
    try session.editor.edit(consequences: .show) { draft throws(CommandFailure) in
        for statement in statements { try draft.add(statement) }
    }
    for id in statements.filter({ $0.element["type"] == "Filesystem" }).compactMap(\.element.id) {
        session.console.note(
            "\(id) stays stopped, so that you can prepare its storage. To mount it, run: \(session.programName) resource start \(id)"
        )
    }
    let agents = statements.compactMap { AgentReference(of: $0.element) }
    let units = agents.flatMap(\.competingUnits).uniqued
    guard !units.isEmpty, hasServiceManager(session), let activity = try session.connection().activity() else { return }
    // A service that may stay where it is keeps running; the cluster will find it by probing.
    let isCloned = lines.contains { $0.first == "clone" }
    for unit in CompetingUnits(session).disable(units, alsoStop: false) {
        if !isCloned, runShellLine("systemctl is-active --quiet \"$1\"", unit) {
            session.console.note(
                "\(unit) is already running on this node; the cluster may restart it when it takes it over")
        }
        for node in activity.members where node != activity.node {
            disable(unit, on: node, alsoStop: !isCloned, session)
        }
    }
}

/// Rejects a resource if its agent reports that required software is not installed on this node, unless forced.
private func requireSoftware(of resource: XMLElement, _ session: Session) throws(CommandFailure) {
    guard !session.options.forces, let agent = AgentReference(of: resource), agent.standard == .ocf else { return }
    let parameters = resource.values(in: "instance_attributes").map { ($0.name, $0.value) }
    if agent == .virtualIP { return try checkAddress(Dictionary(parameters) { $1 }, session) }
    // Ignore other validation errors, which may go away once the resource's dependencies have started.
    guard let answer = try session.agents.run(AgentCall(agent, "validate-all", parameters: parameters)),
        ResultCode(rawValue: answer.status) == .notInstalled
    else { return }
    throw CommandFailure(
        .notInstalled,
        "\(resource.id ?? agent.type) cannot run on this node: \(answer.exitReason ?? "\(agent.type) is not installed")",
        advice:
            "Install the software on every node and try again. If it is on a file system that is not mounted yet, use --force."
    )
}

/// Rejects an invalid address, and warns about one that is probably mistyped.
private func checkAddress(_ parameters: [String: String], _ session: Session) throws(CommandFailure) {
    guard parameters["ip"] != nil else { return }
    let address: VirtualAddress
    do { address = try VirtualAddress(parameters: parameters) } catch {
        throw CommandFailure(.configuration, error.reason)
    }
    guard session.place == .cluster, parameters["nic"] == nil,
        address.network(among: InterfaceAddress.ofLocalHost()) == nil
    else { return }
    session.console.warning("no interface of this node is in the same network as \(address.address). Check the address")
}

/// Keeps systemd on a member from starting a unit that the cluster now manages, or warns that this failed.
func disable(_ unit: String, on node: String, alsoStop: Bool, _ session: Session) {
    do {
        if try !session.connection().ask(node, .unit(alsoStop ? .disableNow : .disable, unit)).isEmpty {
            session.console.note("disabled \(unit) in systemd on \(node) because the cluster now starts it")
        }
    } catch {
        session.console.warning(
            "could not disable \(unit) on \(node) (\(error.message)). If it starts at boot there, run on that node: "
                + "systemctl disable \(alsoStop ? "--now " : "")\(unit)")
    }
}
