package import Agents
internal import Basics
internal import CIB
internal import CRMSyntax
package import CommandSession
package import ToolSupport
internal import XMLTree

/// `ra …`: lists the installed agents and shows their metadata.
package let agentLevel = CommandLevel(
    "ra", ["resource-agents"], "List and describe resource agents",
    [
        Command("classes", "List agent classes and OCF providers") { session, _ in
            let catalog = session.agents.catalog
            session.console.print("lsb")
            session.console.print("ocf / " + catalog.providers.joined(separator: " "))
            for name in ["service", "stonith", "systemd"] { session.console.print(name) }
        },
        Command(
            "list", "List the agents of a class", usage: ["CLASS [PROVIDER]"],
            words: [.choice(AgentStandard.allCases.map(\.rawValue))]
        ) { session, arguments in
            let names = AgentStandard.allCases.map(\.rawValue)
            guard let word = arguments.word(0) else {
                throw CommandFailure.usage("ra list: no class specified, expected \(list(names, last: "or"))")
            }
            guard let standard = AgentStandard(rawValue: word) else {
                throw CommandFailure.usage(
                    "ra list: unknown agent class \"\(word)\", expected \(list(names, last: "or"))",
                    advice: suggestion(for: word, among: names))
            }
            let types = session.agents.catalog.types(of: standard, provider: arguments.word(1))
            printColumns(Array(Set(types)).sorted(), session.console)
        },
        Command("providers", "List the providers of an OCF agent", usage: ["TYPE [CLASS]"], words: [.agent]) {
            session, arguments in
            guard let type = arguments.word(0) else { throw CommandFailure.usage("ra providers: no agent specified") }
            if let word = arguments.word(1), word != "ocf" {
                throw CommandFailure.usage("ra providers: only the class ocf has providers, not \"\(word)\"")
            }
            let found = session.agents.catalog.alternatives(ofType: type).compactMap(\.provider)
            guard !found.isEmpty else {
                throw CommandFailure.noSuchObject("no OCF provider has an agent named \"\(type)\"")
            }
            session.console.print(found.joined(separator: " "))
        },
        Command(
            "info", ["meta"], "Show the parameters and operations of an agent",
            usage: ["[CLASS:[PROVIDER:]]TYPE", "TYPE CLASS [PROVIDER]"], words: [.agent], run: showAgent),
        Command(
            "validate", "Validate parameters with an agent", usage: ["[CLASS:[PROVIDER:]]TYPE [NAME=VALUE …]"],
            words: [.agent, .anything]
        ) { session, arguments in
            let agent = try findAgent(Array(arguments.words.prefix(1)), session)
            let values = try arguments.words.dropFirst().map { (word) throws(CommandFailure) in
                guard let pair = splitPair(word) else {
                    throw .usage("ra validate: unexpected argument \"\(word)\", expected NAME=VALUE")
                }
                return (name: pair.name, value: pair.value)
            }
            try validate(AgentCall(agent, "validate-all", parameters: values), "ra validate", session)
        },
    ])

/// Parses an agent name such as `ocf:heartbeat:IPaddr2`, `systemd:nginx` or `IPaddr2`.
package func findAgent(_ words: [String], _ session: Session) throws(CommandFailure) -> AgentReference {
    guard let first = words.first else { throw .usage("ra info: no agent specified") }
    var parts = first.split(separator: ":", maxSplits: 2).map(String.init)
    if parts.count == 1, words.count > 1 { parts = words.dropFirst() + [first] }
    if parts.count >= 2, let standard = AgentStandard(rawValue: parts[0]), standard != .ocf || parts.count == 3 {
        let isOCF = standard == .ocf
        return AgentReference(
            standard, provider: isOCF ? parts[1] : nil, isOCF ? parts[2] : parts.dropFirst().joined(separator: ":"))
    }
    var statement = ConfigurationStatement(.object(.resources), .init("primitive"))
    statement.unresolvedAgent = first
    try AgentChecks(session).resolveAgent(&statement)
    return AgentReference(.ocf, provider: statement.element["provider"], statement.element["type"] ?? "")
}

private func showAgent(_ session: Session, _ arguments: Arguments) throws {
    if let name = arguments.word(0), arguments.words.count == 1, let options = daemonMetadata(name) {
        return show(options, of: name, session.console)
    }
    let agent = try findAgent(arguments.words, session)
    guard var metadata = session.agents.metadata(of: agent) else {
        if let fault = session.agents.metadataFault(of: agent) { throw CommandFailure(.notInstalled, fault) }
        throw CommandFailure(
            .notInstalled, "agent \(agent) is not installed on this node, or returned no metadata",
            advice: suggestion(for: agent.type, among: session.agents.catalog.types(of: agent.standard)))
    }
    if agent.standard == .stonith {
        metadata.parameters += daemonMetadata(CompatibleTool.pacemakerFenced.rawValue)?.parameters ?? []
    }
    show(metadata, of: "\(agent)", session.console)
}

private func show(_ metadata: AgentMetadata, of name: String, _ console: Console) {
    console.print(console.styled("\(metadata.shortDescription) (\(name))", .bold) + "\n")
    if !metadata.longDescription.isEmpty { console.print(metadata.longDescription + "\n") }
    console.print("Parameters (*: required, []: default):\n")
    for parameter in metadata.parameters {
        var head = parameter.name + (parameter.isRequired ? "*" : "")
        head += " (\(parameter.type)" + (parameter.defaultValue.map { ", [\($0)]" } ?? "") + ")"
        console.print("\(console.styled(head, .cyan)): \(parameter.shortDescription)")
        for line in parameter.longDescription.split(separator: "\n") {
            console.print("    " + trimmed(String(line)))
        }
    }
    guard !metadata.actions.isEmpty else { return }
    console.print("\nOperations' defaults (advisory minimum):\n")
    for action in metadata.actions where !["meta-data", "validate-all"].contains(action.name) {
        let timeout = action.timeout.map { " timeout=\($0.components.seconds)s" } ?? ""
        let interval = action.interval > .zero ? " interval=\(action.interval.components.seconds)s" : ""
        console.print(
            "    \(action.name.padded(to: 13))\(timeout)\(interval)\(action.role.map { " role=\($0)" } ?? "")")
    }
}

/// Prints names in columns on a terminal, and one per line otherwise.
package func printColumns(_ names: [String], _ console: Console) {
    let width = (names.map(\.count).max() ?? 0) + 2
    let columns = console.isTerminal ? max(1, console.width / max(1, width)) : 1
    let rows = stride(from: 0, to: names.count, by: columns).map { Array(names[$0...].prefix(columns)) }
    for line in alignedColumns(rows) { console.print(line) }
}
