internal import XMLTree

extension ConfigurationText {
    /// Renders `name=value`, quoting the value if necessary.
    func pair(_ name: String, _ value: String?) -> String {
        guard let value else { return style.attribute(name) }
        return style.attribute(name) + "=" + style.value(quoted(value))
    }

    func renderPair(_ element: XMLElement) -> String {
        if let reference = element["id-ref"] {
            return "@" + reference + (element["name"].map { ":" + $0 } ?? "")
        }
        let text = pair(element["name"] ?? "", element["value"])
        if let id = element.id, referenced.contains(id) { return "$\(id):" + text }
        return text
    }

    /// Renders an attribute set, such as `params a=b c=d`.
    func renderSet(_ keyword: String, _ set: XMLElement) -> String {
        var words = [style.keyword(keyword)]
        if let reference = set["id-ref"] { return words[0] + " $id-ref=" + quoted(reference) }
        if let id = set.id, referenced.contains(id) { words.append("$id=" + quoted(id)) }
        if let score = set["score"] { words.append(style.score(shortScore(score)) + ":") }
        words += set.children("rule").map(renderRule)
        words += (set.children("nvpair") + set.children("attributes").flatMap { $0.children("nvpair") }).map(renderPair)
        return words.joined(separator: " ")
    }

    /// Renders the description and clauses of a resource or node, in document order.
    func renderParts(_ element: XMLElement) -> [String] {
        var parts = element["description"].map { [pair("description", $0)] } ?? []
        for child in element.children {
            switch child.name {
            case "instance_attributes":
                parts.append(renderSet(element.name == "node" ? "attributes" : "params", child))
            case "meta_attributes": parts.append(renderSet("meta", child))
            case "utilization": parts.append(renderSet("utilization", child))
            case "operations": parts += renderOperations(child)
            default: break  // Members are rendered on the first line.
            }
        }
        return parts
    }

    private func renderOperations(_ operations: XMLElement) -> [String] {
        var parts: [String] = []
        if let reference = operations["id-ref"] {
            parts.append(style.keyword("operations") + " $id-ref=" + quoted(reference))
        } else if let id = operations.id {
            parts.append(style.keyword("operations") + " $id=" + quoted(id))
        }
        return parts + operations.children("op").flatMap(renderOperation)
    }

    private func renderOperation(_ operation: XMLElement) -> [String] {
        var words = [style.keyword("op"), operation["name"] ?? "monitor"]
        for attribute in operation.attributes where attribute.name != "id" && attribute.name != "name" {
            words.append(pair(attribute.name, attribute.value))
        }
        let sets = operation.children.map { renderSet($0.name == "meta_attributes" ? "op_meta" : "op_params", $0) }
        return [words.joined(separator: " ")] + sets
    }
}

/// Double-quotes a value unless it consists only of letters, digits, `_`, `.` and `-`.
func quoted(_ value: String) -> String {
    let isPlain = value.unicodeScalars.allSatisfy {
        $0.properties.isAlphabetic || $0.properties.numericType != nil || "_.-".unicodeScalars.contains($0)
    }
    if isPlain && !value.isEmpty { return value }
    var text = "\""
    for (character, next) in zip(value, value.dropFirst().map(Optional.some) + [nil]) {
        // A backslash escapes only a quote or another backslash, and is literal elsewhere.
        if character == "\"" || (character == "\\" && (next == nil || next == "\\" || next == "\"")) { text += "\\" }
        text.append(character)
    }
    return text + "\""
}

/// Abbreviates `INFINITY` to `inf`, as crmsh does.
package func shortScore(_ score: String) -> String {
    switch score {
    case "INFINITY": "inf"
    case "+INFINITY": "+inf"
    case "-INFINITY": "-inf"
    default: score
    }
}
