internal import Agents
internal import Basics
internal import CIB
internal import CIBReading
internal import CRMSyntax
internal import CommandSession
internal import ToolSupport
internal import XMLTree

/// `configure set OBJECT.[OPERATION.][INTERVAL.]NAME VALUE`: changes an existing value.
func setConfiguredValue(_ session: Session, _ arguments: Arguments) throws {
    guard let path = arguments.word(0), let value = arguments.word(1), arguments.words.count == 2 else {
        throw CommandFailure.usage("configure set: expected OBJECT.[OPERATION.][INTERVAL.]NAME VALUE")
    }
    guard !value.isEmpty else { throw CommandFailure.usage("configure set: the value for \(path) is empty") }
    try session.editor.edit(consequences: .show) { draft throws(CommandFailure) in try draft.set(path, to: value) }
}

extension ConfigurationDraft {
    fileprivate mutating func set(_ path: String, to value: String) throws(CommandFailure) {
        let parts = path.split(separator: ".", omittingEmptySubsequences: false).map(String.init)
        // IDs may contain dots, so use the longest prefix that names an object.
        let lengths = (1..<max(2, parts.count)).reversed()
        guard parts.count > 1, parts.allSatisfy({ !$0.isEmpty }) else {
            throw .usage("invalid path \"\(path)\", expected OBJECT.[OPERATION.][INTERVAL.]NAME, such as vip.ip")
        }
        guard let length = lengths.first(where: { object(parts[..<$0].joined(separator: ".")) != nil }),
            let object = object(parts[..<length].joined(separator: "."))
        else {
            throw .noSuchObject(
                "object \"\(parts[0])\" does not exist",
                advice: suggestion(for: parts[0], among: orderedObjects(of: configuration).map(\.id)))
        }
        let rest = Array(parts[length...])
        let isWanted: (XMLElement) -> Bool
        if rest.count == 1 {
            isWanted = { $0.name == "nvpair" && $0["name"] == rest[0] }
        } else {
            guard rest.count <= 3, let interval = rest.count == 3 ? Duration(intervalText: rest[1]) : .zero else {
                throw .usage(
                    "invalid path \"\(path)\", expected OBJECT.[OPERATION.][INTERVAL.]NAME, such as vip.monitor.10s.timeout"
                )
            }
            isWanted = {
                $0.name == "op" && $0["name"] == rest[0] && (rest.count == 2 || $0.operationInterval == interval)
            }
        }
        var found: [XMLElement] = []
        object.element.forEachDescendant { if isWanted($0) { found.append($0) } }
        guard let element = found.first else {
            var names: [String] = []
            object.element.forEachDescendant { if $0.name == "nvpair", let name = $0["name"] { names.append(name) } }
            throw .noSuchObject(
                "\(object.id) has no attribute or operation named \(rest.dropLast().last ?? rest[0])",
                advice: suggestion(for: rest[0], among: names))
        }
        guard found.count == 1, let id = element.id else {
            throw .usage(
                rest.count == 2
                    ? "\(object.id) has \(found.count) \(rest[0]) operations; specify the interval, for example: "
                        + "\(object.id).\(rest[0]).\(element["interval"] ?? "10s").\(rest[1])"
                    : "\(object.id) has \(found.count) attributes named \(rest[0]); to change them, use: configure edit \(object.id)"
            )
        }
        var identifiers = IDGenerator(configuration)
        configuration.editDescendant(element.name, id: id) { element in
            let name = rest[rest.count - 1]
            if rest.count == 1 {
                element["value"] = value
            } else if operationAttributes.contains(name) {
                element[name] = value
            } else {
                element.withChild("instance_attributes") { $0.setPair(name, value) }
                identifiers.fill(&element, prefix: id)
            }
        }
    }
}

/// Sets operation timeouts to the agent's advised values, adding start and stop operations if they are missing.
private func applyTimeouts(of metadata: AgentMetadata, for id: String, in configuration: inout XMLElement) {
    var identifiers = IDGenerator(configuration)
    configuration.withChild("resources") { resources in
        _ = resources.editResource(id) { resource in
            resource.withChild("operations") { operations in
                for action in metadata.actions {
                    guard let timeout = action.timeout.map({ "\($0.components.seconds)s" }) else { continue }
                    let present = operations.children.indices.filter {
                        operations.children[$0]["name"] == action.name
                    }
                    for index in present { operations.children[index]["timeout"] = timeout }
                    if present.isEmpty, action.name == "start" || action.name == "stop" {
                        operations.children.append(
                            XMLElement("op", ["name": action.name, "timeout": timeout, "interval": "0"]))
                    }
                }
            }
            identifiers.fill(&resource, prefix: id)
        }
    }
}

/// `configure default-timeouts ID …`: sets the resources' operation timeouts to their agents' advised values.
func applyDefaultTimeouts(_ session: Session, _ arguments: Arguments) throws {
    guard !arguments.words.isEmpty else {
        throw CommandFailure.usage("configure default-timeouts: no resources specified")
    }
    let draft = try session.editor.draft()
    let metadata = try arguments.words.map { (id) throws(CommandFailure) in
        let element = try draft.requireResource(id, ofKind: "primitive")
        guard let agent = draft.agent(of: element), let known = session.agents.metadata(of: agent) else {
            throw CommandFailure(
                .notInstalled, "\(id): the agent is not installed on this node, or advises no timeouts")
        }
        return known
    }
    try session.editor.edit(consequences: .show) { draft throws(CommandFailure) in
        for (id, metadata) in zip(arguments.words, metadata) {
            _ = try draft.requireResource(id, ofKind: "primitive")
            applyTimeouts(of: metadata, for: id, in: &draft.configuration)
        }
    }
}

/// `configure validate-all RESOURCE`: validates the resource's parameters with its agent.
func validateParameters(_ session: Session, _ arguments: Arguments) throws {
    guard let id = arguments.word(0) else {
        throw CommandFailure.usage("configure validate-all: no resource specified")
    }
    let draft = try session.editor.draft()
    _ = try draft.requireResource(id, ofKind: "primitive")
    try validate(try agentCall("validate-all", of: id, in: CIBDocument(draft.edited), session), id, session)
}

/// Runs an agent's `validate-all` action and prints its output.
func validate(_ call: AgentCall, _ subject: String, _ session: Session) throws {
    let agent = call.agent
    guard let answer = try session.agents.run(call) else {
        throw CommandFailure(
            .notInstalled, "\(subject): \(agent) is not installed on this node, or does not support validation")
    }
    session.console.write(String(decoding: answer.text, as: UTF8.self))
    guard answer.status == 0 else {
        throw CommandFailure(
            .configuration, "\(subject): \(agent) rejected the parameters: \(ResultCode(rawValue: answer.status))")
    }
}

/// `configure get_property [-t] [NAME …]`: prints the named cluster options, or lists all of them.
func showProperties(_ session: Session, _ arguments: Arguments) throws {
    let table = OptionTable.cluster
    guard !arguments.words.isEmpty else {
        // List the legacy names, which existing configurations use.
        return printColumns(table.options.map { $0.names[$0.names.count - 1] }, session.console)
    }
    let draft = try session.editor.draft()
    for name in arguments.words {
        let option = table[name]
        let value = (option?.names ?? [name]).lazy.compactMap(draft.clusterOption).first ?? option?.defaultValue
        if arguments.has("true") {
            session.console.print(value.flatMap { Bool(flagText: $0) } == true ? "true" : "false")
        } else if let value {
            session.console.print(value)
        } else {
            throw CommandFailure.noSuchObject(
                "cluster option \"\(name)\" is not set",
                advice: option == nil ? suggestion(for: name, among: table.names) : nil
            ).inCrmsh("configure.get_property: \(name): Property not set")
        }
    }
}
