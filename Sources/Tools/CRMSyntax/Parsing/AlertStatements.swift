internal import CIB
internal import ToolSupport
internal import XMLTree

/// The keywords that start a new clause in an alert.
private let alertKeywords: Set<String> = ["attributes", "meta", "select", "to", "{", "}"]

/// Parses an `alert` statement:
///
///     alert ID PATH [description=TEXT] [attributes …] [meta …] [select EVENTS]
///         [to RECIPIENT [attributes …] [meta …]] …
///
/// A recipient and its clauses may be enclosed in braces.
func parseAlert(_ reader: inout WordReader) throws(CommandFailure) -> ConfigurationStatement {
    var alert = XMLElement("alert", ["id": try reader.takeIdentifier("the ID of the new alert")])
    alert["path"] = try reader.take("the path of the alert agent")
    if let description = reader.take(attribute: "description") { alert["description"] = description.value }
    while let word = reader.next?.lowercased() {
        switch word {
        case "attributes", "meta": alert.children.append(try parseAlertSet(&reader))
        case "select":
            _ = reader.take()
            let selection = try parseSelection(&reader)
            if !selection.isEmpty { alert.children.append(XMLElement("select", children: selection)) }
        case "to": alert.children.append(try parseRecipient(&reader))
        default:
            throw reader.failure(
                "unexpected word", expected: "attributes, meta, select or to",
                advice: alert.child("recipient").map { _ in recipientAdvice })
        }
    }
    return ConfigurationStatement(.object(.alerts), alert)
}

private func parseAlertSet(_ reader: inout WordReader) throws(CommandFailure) -> XMLElement {
    let name = reader.take(keyword: "meta") ? "meta_attributes" : "instance_attributes"
    if name == "instance_attributes" { _ = reader.take(keyword: "attributes") }
    return try parseAttributeSet(&reader, elementName: name, before: alertKeywords)
}

private let recipientAdvice = "Each recipient needs its own \"to\" keyword: to A to B"

private func parseRecipient(_ reader: inout WordReader) throws(CommandFailure) -> XMLElement {
    _ = reader.take(keyword: "to")
    let isInBraces = reader.take(keyword: "{")
    var recipient = XMLElement("recipient", ["value": try reader.take("a recipient")])
    if let description = reader.take(attribute: "description") { recipient["description"] = description.value }
    while let word = reader.next?.lowercased(), word == "attributes" || word == "meta" {
        recipient.children.append(try parseAlertSet(&reader))
    }
    if isInBraces, !reader.take(keyword: "}") {
        throw reader.failure("unterminated recipient", expected: "attributes, meta or }", advice: recipientAdvice)
    }
    return recipient
}

/// Parses `nodes`, `fencing`, `resources` and `attributes { NAME … }`, in any order.
private func parseSelection(_ reader: inout WordReader) throws(CommandFailure) -> [XMLElement] {
    var selection: [XMLElement] = []
    while let word = reader.next?.lowercased(), ["nodes", "fencing", "resources", "attributes"].contains(word) {
        // Without braces, `attributes` starts the parameters for the alert agent.
        if word == "attributes", reader.afterNext != "{" { break }
        _ = reader.take()
        var selector = XMLElement("select_" + word)
        if word == "attributes" {
            _ = reader.take()
            while !reader.take(keyword: "}") {
                selector.children.append(
                    XMLElement("attribute", ["name": try reader.take("the name of a node attribute, or }")]))
            }
        }
        selection.append(selector)
    }
    return selection
}
