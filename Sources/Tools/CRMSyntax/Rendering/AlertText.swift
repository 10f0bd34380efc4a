internal import XMLTree

extension ConfigurationText {
    /// Renders `alert ID PATH`, followed by its clauses in document order.
    func renderAlert(_ alert: XMLElement) -> String {
        var parts = [
            [style.keyword("alert"), style.identifier(alert.id ?? ""), quoted(alert["path"] ?? "")].joined(
                separator: " ")
        ]
        if let description = alert["description"] { parts.append(pair("description", description)) }
        let lastClause = alert.children.lastIndex { $0.name != "recipient" } ?? 0
        for (index, child) in alert.children.enumerated() {
            switch child.name {
            case "select": parts.append(renderSelection(child))
            case "recipient":
                // Without braces, the clauses that follow would apply to this recipient.
                parts.append(renderRecipient(child, inBraces: index < lastClause))
            default: parts.append(renderAlertSet(child))
            }
        }
        return joined(parts)
    }

    private func renderAlertSet(_ set: XMLElement) -> String {
        renderSet(set.name == "meta_attributes" ? "meta" : "attributes", set)
    }

    private func renderRecipient(_ recipient: XMLElement, inBraces: Bool) -> String {
        var words = [style.keyword("to")] + (inBraces ? ["{"] : []) + [quoted(recipient["value"] ?? "")]
        if let description = recipient["description"] { words.append(pair("description", description)) }
        words += recipient.children.map(renderAlertSet)
        return (words + (inBraces ? ["}"] : [])).joined(separator: " ")
    }

    private func renderSelection(_ selection: XMLElement) -> String {
        var words = [style.keyword("select")]
        for selector in selection.children {
            words.append(String(selector.name.dropFirst("select_".count)))
            if selector.name == "select_attributes" {
                words += ["{"] + selector.children.compactMap { $0["name"].map(quoted) } + ["}"]
            }
        }
        return words.joined(separator: " ")
    }
}
