internal import Agents
internal import CommandSession
internal import ToolSupport
internal import XMLTree

/// The `crm_resource` options that query installed agents. Front ends use them before configuring a resource.
///
/// - Source: crm_resource(8); output and exit codes match Pacemaker 2.1.5.
let agentQueries = [
    CommandOption("show-metadata", value: "CLASS:[PROVIDER:]TYPE", "Show an agent's metadata"),
    CommandOption("list-standards", "List the supported agent classes"),
    CommandOption("list-ocf-providers", value: "TYPE", "List all OCF providers (TYPE is ignored)")
        .withOptionalValue,
    CommandOption("list-ocf-alternatives", value: "TYPE", "List the OCF providers that supply this agent"),
    CommandOption("list-agents", value: "CLASS[:PROVIDER]", "List the agents of a class"),
]

/// Handles an agent query. Returns `false` if the arguments contain none.
func answerAgentQuery(
    _ session: Session, _ arguments: Arguments, _ output: inout ToolOutput
) throws(CommandFailure) -> Bool {
    // Load the catalog only if needed, because scanning for agents is slower than any other query.
    var catalog: AgentCatalog { session.agents.catalog }
    func list(_ names: [String], _ list: XMLElement, _ item: String) {
        output.begin(nil, list)
        for name in names { output.item(name, XMLElement(item, text: name)) }
        output.end()
    }
    if let name = arguments.value("show-metadata") {
        let text = try metadata(ofAgent: name, session)
        output.item(text, XMLElement("metadata", text: text))
    } else if arguments.has("list-standards") {
        let names = ["ocf", "lsb", "service", "systemd", "stonith"]
        list(names, XMLElement("list", ["name": "standards", "count": String(names.count)]), "item")
    } else if arguments.has("list-ocf-providers") {
        list(catalog.providers, XMLElement("providers", ["standard": "ocf"]), "provider")
    } else if let type = arguments.value("list-ocf-alternatives") {
        let names = catalog.alternatives(ofType: type).compactMap(\.provider)
        guard !names.isEmpty else { throw .noSuchObject("No OCF providers found for \(type)") }
        list(names, XMLElement("providers", ["for": type]), "provider")
    } else if let text = arguments.value("list-agents") {
        let parts = text.split(separator: ":", maxSplits: 1).map(String.init)
        let provider = parts.count > 1 ? parts[1] : nil
        let standard = AgentStandard(rawValue: parts.first ?? "")
        let types = standard.map { catalog.types(of: $0, provider: provider) } ?? []
        // Several providers may have an agent with the same name.
        let names = standard == .ocf ? types : types.uniqued
        guard !names.isEmpty else { throw CommandFailure(.failure, "No agents found for standard '\(text)'") }
        list(names, XMLElement("agents", ["standard": parts[0], "provider": provider]), "agent")
    } else {
        return false
    }
    return true
}

/// Adapts fence agent metadata for cluster use: the action and target parameters become optional, and start and stop
/// actions are added.
private func fencingMetadata(_ text: String) -> String {
    guard var agent = try? XMLElement(parsing: text) else { return text }
    for part in agent.children.indices {
        if agent.children[part].name == "parameters" {
            for index in agent.children[part].children.indices {
                let name = agent.children[part].children[index]["name"] ?? ""
                if ["action", "plug", "port"].contains(name) {
                    agent.children[part].children[index]["required"] = "0"
                }
            }
        } else if agent.children[part].name == "actions",
            !agent.children[part].children.contains(where: { $0["name"] == "stop" })
        {
            for name in ["stop", "start"] {
                agent.children[part].children.append(XMLElement("action", ["name": name, "timeout": "20s"]))
            }
        }
    }
    return agent.formatted()
}

func metadata(ofAgent name: String, _ session: Session) throws(CommandFailure) -> String {
    let parts = name.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
    guard let standard = AgentStandard(rawValue: parts[0]), parts.count >= (standard == .ocf ? 3 : 2) else {
        throw .noSuchObject("'\(name)' is not a valid agent specification")
    }
    let agent =
        standard == .ocf
        ? AgentReference(.ocf, provider: parts[1], parts.dropFirst(2).joined(separator: ":"))
        : AgentReference(standard, parts.dropFirst().joined(separator: ":"))
    if let text = session.agents.metadataText(of: agent), !trimmed(text).isEmpty {
        return trimmed(standard == .stonith ? fencingMetadata(text) : text)
    }
    let reason = session.agents.metadataFault(of: agent) ?? "No such device or address"
    throw .noSuchObject("Metadata query for \(name) failed: \(reason)")
}
