internal import AccessControl
internal import Basics
package import CIB
package import ToolSupport
package import XMLTree

/// A parsed crmsh statement: the XML element that it defines, before it is added to a configuration.
package struct ConfigurationStatement: Sendable, Equatable {
    package enum Kind: Sendable, Equatable {
        /// An element with its own ID in a section.
        case object(CIBSection)
        /// Options that are merged into a set of that section: `property`, `rsc_defaults`, `op_defaults`.
        case options(CIBSection)
        /// The fencing topology as a whole.
        case fencingTopology
        /// An operation that is added to an existing resource: `monitor`.
        case operation(resource: String)
    }

    package var kind: Kind
    /// The element. Missing IDs of child elements are generated when it is added to a configuration.
    package var element: XMLElement
    /// The IDs of resources that become children of the element: the members of a group, or the resource of a clone.
    package var members: [String] = []
    /// The agent name as typed if it lacks a class or provider (`IPaddr2`). It is resolved using the installed agents.
    package var unresolvedAgent: String?
    /// What is accepted as crmsh accepts it, but probably does not do what was meant.
    package var warnings: [String] = []

    package init(_ kind: Kind, _ element: XMLElement) {
        self.kind = kind
        self.element = element
    }

    /// Completes the agent name without looking at the installed agents.
    package mutating func assumeHeartbeatAgent() {
        guard let typed = unresolvedAgent else { return }
        element["class"] = "ocf"
        element["provider"] = "heartbeat"
        element["type"] = String(typed.trimmingPrefix("ocf:"))
        unresolvedAgent = nil
    }

    /// The IDs of the resources that an `xml` statement defines inside its group, clone or bundle.
    var embeddedResources: [String] {
        element.children.filter(isResource).flatMap { [$0] + $0.children.filter(isResource) }.compactMap(\.id)
    }
}

/// The keywords that start a configuration statement.
package let statementKeywords = [
    "node", "primitive", "rsc_template", "group", "bundle", "clone", "ms", "master", "location", "colocation",
    "collocation",
    "order", "rsc_ticket", "property", "rsc_defaults", "op_defaults", "fencing_topology", "tag", "alert", "monitor",
    "role", "acl_target", "acl_group", "user", "xml",
]

/// Parses one crmsh configuration statement.
///
/// Nothing is looked up, so members and agents remain as typed.
///
/// - Parameter words: The statement's words without quotes, starting with the keyword.
/// - Throws: `.usage`, naming the statement, the offending word, and what was expected.
/// - Source: the crmsh manual, "Configuration".
package func parseStatement(_ words: [String]) throws(CommandFailure) -> ConfigurationStatement {
    var reader = WordReader(words, subject: words.first.map(excerpt) ?? "configure")
    let keyword = try reader.take("one of \(statementKeywords.joined(separator: ", "))").lowercased()
    switch keyword {
    case "node": return try parseNode(&reader)
    case "primitive", "rsc_template": return try parsePrimitive(&reader, isTemplate: keyword == "rsc_template")
    case "group": return try parseGroup(&reader)
    case "bundle": return try parseBundle(&reader)
    case "clone", "ms", "master": return try parseClone(&reader, elementName: keyword == "clone" ? "clone" : "master")
    case "location": return try parseLocation(&reader)
    case "colocation", "collocation": return try parseColocation(&reader)
    case "order": return try parseOrder(&reader)
    case "rsc_ticket": return try parseTicket(&reader)
    case "property": return try parseOptions(&reader, .clusterOptions, setName: "cluster_property_set")
    case "rsc_defaults": return try parseOptions(&reader, .resourceDefaults, setName: "meta_attributes")
    case "op_defaults": return try parseOptions(&reader, .operationDefaults, setName: "meta_attributes")
    case "fencing_topology", "fencing-topology": return try parseFencingTopology(&reader)
    case "tag": return try parseTag(&reader)
    case "alert": return try parseAlert(&reader)
    case "monitor": return try parseMonitor(&reader)
    case "role": return try parseRole(&reader)
    case "acl_target", "acl_group": return try parseRoleHolder(&reader, elementName: keyword)
    case "user": return try parseLegacyUser(&reader)
    case "xml": return try parseXMLStatement(&reader)
    default:
        throw .usage(
            "unknown configuration keyword \"\(excerpt(keyword))\"",
            advice: suggestion(for: excerpt(keyword), among: statementKeywords)
                ?? "Expected one of: " + statementKeywords.joined(separator: ", "))
    }
}

extension WordReader {
    /// Consumes an object ID, which must be a valid XML ID: a letter or `_`, followed by letters, digits, `_`, `-` or
    /// `.`.
    mutating func takeIdentifier(_ what: String) throws(CommandFailure) -> String {
        guard let word = next else { throw failure("unexpected end of line", expected: what) }
        guard isIdentifier(word) else {
            throw failure(
                "\"\(excerpt(word))\" is not a valid ID",
                expected: "a letter or _ followed by letters, digits, _, - or .")
        }
        _ = take()
        subject += " " + excerpt(word)
        return word
    }
}

/// Returns whether the text is a valid XML ID (an `NCName`).
package func isIdentifier(_ text: String) -> Bool {
    guard let first = text.unicodeScalars.first, first == "_" || first.properties.isAlphabetic else { return false }
    return text.unicodeScalars.allSatisfy(\.isPlain)
}

/// The element that stands for a member in the `xml` statement of a group, clone or bundle.
let memberReference = "crmsh-ref"

private func parseXMLStatement(_ reader: inout WordReader) throws(CommandFailure) -> ConfigurationStatement {
    let text = reader.takeRest().joined(separator: " ")
    var element: XMLElement
    do { element = try XMLElement(parsingUntrusted: Array(text.utf8)) } catch { throw failure(error, inXML: text) }
    guard let kind = ConfigurationStatement.Kind(elementName: element.name) else {
        throw .usage("xml: <\(excerpt(element.name))> is not a top-level configuration object")
    }
    // A set of defaults is enclosed in its section only to tell which kind it is.
    if ["rsc_defaults", "op_defaults"].contains(element.name), element.children.count == 1 {
        element = element.children[0].withoutCommentsBefore
    }
    let members = element.children(memberReference).map { $0.id ?? "" }
    if !members.isEmpty { element.nodes = element.nodes.filter { !$0.isMemberReference } }
    var statement = ConfigurationStatement(kind, element)
    statement.members = members
    return statement
}

extension XMLNode {
    fileprivate var isMemberReference: Bool {
        if case .element(let element) = self { element.name == memberReference } else { false }
    }
}

private func failure(_ error: XMLFailure, inXML text: String) -> CommandFailure {
    guard error.code == .malformed else { return CommandFailure(.dataError, "xml: \(error.message)") }
    // The XML parser repeats what follows a stray quote or ampersand, and that may be part of a password.
    let reason = SecretValues.isSensitive(text) ? "not well-formed XML" : excerpt(error.message)
    let quote = text.unicodeScalars.first(where: \.isCurlyQuote)
    return CommandFailure(
        .dataError, "xml: \(reason)", advice: quote.map { "XML needs straight quotes, not the curly quote \($0)." })
}

extension ConfigurationStatement.Kind {
    /// Returns the statement kind for a top-level element name.
    package init?(elementName: String) {
        switch elementName {
        case "node": self = .object(.nodes)
        case "primitive", "group", "clone", "master", "bundle", "template": self = .object(.resources)
        case "rsc_location", "rsc_colocation", "rsc_order", "rsc_ticket": self = .object(.constraints)
        case "tag": self = .object(.tags)
        case "acl_role", "acl_target", "acl_group", "acl_user": self = .object(.accessRules)
        case "alert": self = .object(.alerts)
        case "cluster_property_set": self = .options(.clusterOptions)
        case "rsc_defaults": self = .options(.resourceDefaults)
        case "op_defaults": self = .options(.operationDefaults)
        case "fencing-topology": self = .fencingTopology
        default: return nil
        }
    }
}
