internal import Basics
internal import ToolSupport
internal import XMLTree

/// The keywords that start a new clause in an object definition.
private let partKeywords: Set<String> = [
    "params", "meta", "utilization", "operations", "op", "op_params", "op_meta", "rule", "attributes",
]

/// Parses the contents of an attribute set, such as the words after `params`, up to the next clause:
///
///     [$id=ID] [SCORE:] [rule …] NAME=VALUE …
///     $id-ref=ID
///
/// - Parameter keywords: Additional keywords that start a clause.
func parseAttributeSet(
    _ reader: inout WordReader, elementName: String, before keywords: Set<String> = []
) throws(CommandFailure) -> XMLElement {
    var set = XMLElement(elementName)
    if let reference = reader.take(attribute: "id-ref") {
        set["id-ref"] = reference.value
        return set
    }
    if reader.next?.hasPrefix("$id=") == true, let id = reader.take(attribute: "id") { set["id"] = id.value }
    if let word = reader.next, let score = scoreText(word) {
        _ = reader.take()
        set["score"] = score
    }
    while reader.next?.lowercased() == "rule" { set.children.append(try parseRule(&reader)) }
    while !keywords.contains(reader.next?.lowercased() ?? ""), let pair = parsePair(&reader) {
        set.children.append(pair)
    }
    return set
}

/// Parses one nvpair. Returns `nil` at the end of the clause. The accepted forms are:
///
/// - `NAME=VALUE`
/// - `NAME`, without a value
/// - `$ID:NAME=VALUE`, with an explicit ID
/// - `@ID` or `@ID:NAME`, a reference to another nvpair
func parsePair(_ reader: inout WordReader) -> XMLElement? {
    guard let word = reader.next, !partKeywords.contains(word.lowercased()) else { return nil }
    if word.hasPrefix("@"), word.utf8.count > 1 {
        _ = reader.take()
        let parts = word.dropFirst().split(separator: ":", maxSplits: 1).map(String.init)
        return XMLElement("nvpair", ["id-ref": parts.first, "name": parts.count > 1 ? parts[1] : nil])
    }
    guard let (name, value) = splitPair(word) else {
        guard !word.contains(":"), !word.contains("="), !word.isEmpty else { return nil }
        _ = reader.take()
        return XMLElement("nvpair", ["name": word])
    }
    _ = reader.take()
    guard name.hasPrefix("$") else { return XMLElement("nvpair", ["name": name, "value": value]) }
    let parts = name.dropFirst().split(separator: ":", maxSplits: 1).map(String.init)
    return XMLElement(
        "nvpair", ["id": parts.first, "name": parts.count > 1 ? parts[1] : parts.first, "value": value])
}

/// Parses an object's optional `description=TEXT`, and then its clauses (`params …`, `meta …`, `op …`) in any order, up
/// to the end of the line. `NAME=VALUE` pairs before the first keyword are instance attributes.
///
/// - Parameters:
///   - parts: The keyword and XML element name of each allowed clause.
///   - allowsOperations: Whether `op` and `operations` are allowed.
func parseParts(
    _ reader: inout WordReader, into element: inout XMLElement,
    parts: KeyValuePairs<String, String> = ["params": "instance_attributes", "meta": "meta_attributes"],
    allowsOperations: Bool = false
) throws(CommandFailure) {
    if let description = reader.take(attribute: "description") { element["description"] = description.value }
    if let word = reader.next, splitPair(word) != nil || word.hasPrefix("@") {
        element.children.append(try parseAttributeSet(&reader, elementName: "instance_attributes"))
    }
    let keywords = parts.map(\.key) + (allowsOperations ? ["op", "operations"] : [])
    while let word = reader.next?.lowercased() {
        if let part = parts.first(where: { $0.key == word }) {
            _ = reader.take()
            element.children.append(try parseAttributeSet(&reader, elementName: part.value))
        } else if allowsOperations, word == "op" || word == "operations" {
            try parseOperations(&reader, into: &element)
        } else {
            throw reader.failure(
                "unexpected word", expected: list(keywords, last: "or"),
                advice: suggestion(for: excerpt(word), among: keywords))
        }
    }
}

/// The XML attributes of an `op` element. All other settings become its instance attributes.
package let operationAttributes: Set<String> = [
    "id", "name", "description", "interval", "interval-origin", "start-delay", "timeout", "enabled", "record-pending",
    "role", "on-fail", "requires",
]

/// Parses a resource's operations:
///
///     [operations {$id=ID | $id-ref=ID}]
///     op NAME [NAME=VALUE …] [op_params …] [op_meta …]
///
/// The `op` clause may be repeated.
private func parseOperations(_ reader: inout WordReader, into element: inout XMLElement) throws(CommandFailure) {
    var operations = XMLElement("operations")
    if reader.take(keyword: "operations") {
        guard let id = reader.take(attribute: "id", "id-ref") else {
            throw reader.failure("unexpected word", expected: "$id=ID or $id-ref=ID")
        }
        operations[id.name] = id.value
    }
    while reader.take(keyword: "op") { operations.children.append(try parseOperation(&reader)) }
    element.withChild("operations") { present in
        present.children += operations.children
        for attribute in operations.attributes { present[attribute.name] = attribute.value }
    }
}

func parseOperation(_ reader: inout WordReader) throws(CommandFailure) -> XMLElement {
    let name = try reader.take("the name of an operation, such as monitor")
    guard splitPair(name) == nil else {
        throw CommandFailure(
            .usage,
            "\(reader.subject): unexpected \"\(excerpt(name))\" after op, expected an operation name such as monitor")
    }
    var operation = XMLElement("op", ["name": name])
    var parameters = XMLElement("instance_attributes")
    let subject = "\(reader.subject): op \(excerpt(name))"
    while let pair = parsePair(&reader) {
        guard let attribute = pair["name"], pair["id-ref"] == nil else {
            parameters.children.append(pair)
            continue
        }
        guard let value = pair["value"] else {
            let word = place(ofWord: reader.position - 1, in: reader.words)
            throw .usage("\(subject): \(word) has no value, expected NAME=VALUE, such as interval=10s")
        }
        if operationAttributes.contains(attribute) {
            operation[attribute] = value
        } else if let meant = operationAttributes.filter({ editDistance(attribute, $0, upTo: 1) != nil }).min() {
            // Published configurations have start_delay and on_fail, which crmsh passes to the agent.
            guard attribute == meant.replacing("-", with: "_") else {
                throw .usage(
                    "\(subject): unknown attribute \"\(attribute)\"; did you mean \(meant)?",
                    advice: "To pass it to the agent as a parameter, use: op_params \(attribute)=VALUE")
            }
            reader.warnings.append("\(subject): \(attribute) is only passed to the agent; did you mean \(meant)?")
            parameters.children.append(pair)
        } else {
            parameters.children.append(pair)
        }
    }
    if operation["interval"] == nil { operation["interval"] = "0" }
    if !parameters.children.isEmpty { operation.children.append(parameters) }
    while let word = reader.next?.lowercased(), word == "op_params" || word == "op_meta" {
        _ = reader.take()
        let elementName = word == "op_params" ? "instance_attributes" : "meta_attributes"
        operation.children.append(try parseAttributeSet(&reader, elementName: elementName))
    }
    return operation
}
