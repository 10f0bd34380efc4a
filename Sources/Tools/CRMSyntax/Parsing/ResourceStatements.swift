internal import CIB
internal import ToolSupport
internal import XMLTree

/// Parses a `primitive` statement or, if `isTemplate` is true, a resource template:
///
///     primitive ID {[CLASS:[PROVIDER:]]TYPE | @TEMPLATE}
///         [description=TEXT] [params …] [meta …] [utilization …] [op …]
func parsePrimitive(_ reader: inout WordReader, isTemplate: Bool) throws(CommandFailure) -> ConfigurationStatement {
    var element = XMLElement(isTemplate ? "template" : "primitive")
    element["id"] = try reader.takeIdentifier("the ID of the new resource")
    var unresolved: String?
    let agent = try reader.take("an agent, such as ocf:heartbeat:IPaddr2, IPaddr2 or systemd:nginx")
    if agent.hasPrefix("@"), agent.utf8.count > 1, !isTemplate {
        element["template"] = String(agent.dropFirst())
    } else {
        unresolved = try setAgent(agent, of: &element, reader)
    }
    try parseParts(
        &reader, into: &element,
        parts: ["params": "instance_attributes", "meta": "meta_attributes", "utilization": "utilization"],
        allowsOperations: true)
    var statement = ConfigurationStatement(.object(.resources), element)
    statement.unresolvedAgent = unresolved
    statement.warnings = reader.warnings
    return statement
}

private let agentClasses = ["ocf", "systemd", "lsb", "service", "stonith", "upstart", "nagios"]

/// Sets the class, provider and type. If the agent name is incomplete, returns it for later lookup instead.
private func setAgent(
    _ text: String, of element: inout XMLElement, _ reader: WordReader
) throws(CommandFailure) -> String? {
    let parts = text.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false).map(String.init)
    let expected = "CLASS:PROVIDER:TYPE (ocf), CLASS:TYPE (systemd, lsb, stonith, …) or TYPE"
    guard parts.allSatisfy({ !$0.isEmpty && !$0.contains("=") }) else {
        throw CommandFailure(.usage, "\(reader.subject): invalid agent \"\(excerpt(text))\", expected \(expected)")
    }
    if parts.count == 1 || (parts.count == 2 && parts[0] == "ocf") { return text }
    // For other classes than OCF, everything after the class is the type, even if it contains colons.
    let isOCF = parts[0] == "ocf"
    guard agentClasses.contains(parts[0]) else {
        throw CommandFailure(
            .usage,
            "\(reader.subject): unknown agent class \"\(excerpt(parts[0]))\", expected \(list(agentClasses, last: "or"))",
            advice: suggestion(for: parts[0], among: agentClasses))
    }
    element["class"] = parts[0]
    if isOCF { element["provider"] = parts[1] }
    element["type"] = isOCF ? parts[2] : parts.dropFirst().joined(separator: ":")
    return nil
}

/// Parses `group ID MEMBER … [description=TEXT] [params …] [meta …]`.
func parseGroup(_ reader: inout WordReader) throws(CommandFailure) -> ConfigurationStatement {
    var element = XMLElement("group")
    element["id"] = try reader.takeIdentifier("the ID of the new group")
    var members: [String] = []
    var known: Set<String> = []
    while let word = reader.next, !word.contains("="), word.lowercased() != "params", word.lowercased() != "meta" {
        if !known.insert(word).inserted { throw reader.failure("duplicate group member") }
        _ = reader.take()
        members.append(word)
    }
    if members.isEmpty { throw reader.failure("the group has no members", expected: "one or more resource IDs") }
    try parseParts(&reader, into: &element)
    var statement = ConfigurationStatement(.object(.resources), element)
    statement.members = members
    return statement
}

/// Parses `clone ID RESOURCE [description=TEXT] [params …] [meta …]`, and the same for `ms`.
func parseClone(_ reader: inout WordReader, elementName: String) throws(CommandFailure) -> ConfigurationStatement {
    var element = XMLElement(elementName)
    element["id"] = try reader.takeIdentifier("the ID of the new clone")
    let member = try reader.take("the ID of the resource to clone")
    try parseParts(&reader, into: &element)
    var statement = ConfigurationStatement(.object(.resources), element)
    statement.members = [member]
    return statement
}

/// Parses `monitor RESOURCE[:ROLE] INTERVAL[:TIMEOUT]`.
func parseMonitor(_ reader: inout WordReader) throws(CommandFailure) -> ConfigurationStatement {
    let target = try reader.take("RESOURCE[:ROLE]").split(separator: ":", maxSplits: 1).map(String.init)
    let times = try reader.take("INTERVAL[:TIMEOUT]").split(separator: ":", maxSplits: 1).map(String.init)
    guard let resource = target.first, let interval = times.first else {
        throw CommandFailure(.usage, "monitor: expected RESOURCE[:ROLE] INTERVAL[:TIMEOUT]")
    }
    try reader.requireEnd(expected: "the end of the line")
    var operation = XMLElement("op", ["name": "monitor"])
    if target.count > 1 {
        guard let role = canonicalRole(target[1]) else {
            throw CommandFailure(
                .usage,
                "monitor \(excerpt(resource)): invalid role \"\(excerpt(target[1]))\", expected \(list(roleNames, last: "or"))"
            )
        }
        operation["role"] = role
    }
    operation["interval"] = interval
    if times.count > 1 { operation["timeout"] = times[1] }
    return ConfigurationStatement(.operation(resource: resource), operation)
}
