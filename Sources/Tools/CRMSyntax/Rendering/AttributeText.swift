internal import XMLTree

extension ConfigurationText {
    /// Renders `name=value`, quoting the value if necessary.
    func pair(_ name: String, _ value: String?) -> String {
        guard let value else { return style.attribute(word(name)) }
        return style.attribute(word(name)) + "=" + style.value(quoted(value))
    }

    func renderPair(_ element: XMLElement) -> String {
        if let reference = element["id-ref"] {
            return word("@" + reference + (element["name"].map { ":" + $0 } ?? ""))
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
        var words = [style.keyword("op"), word(operation["name"] ?? "monitor")]
        if let id = operation.id, referenced.contains(id) { words.append(pair("id", id)) }
        for attribute in operation.attributes where attribute.name != "id" && attribute.name != "name" {
            words.append(pair(attribute.name, attribute.value))
        }
        let sets = operation.children.map { renderSet($0.name == "meta_attributes" ? "op_meta" : "op_params", $0) }
        return [words.joined(separator: " ")] + sets
    }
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
