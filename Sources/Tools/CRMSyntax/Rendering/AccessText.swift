internal import XMLTree

extension ConfigurationText {
    /// Renders `role ID …`, `acl_target USER ROLE …`, or their equivalents in schemas before pacemaker-2.
    func renderAccessRule(_ rule: XMLElement, keyword: String) -> String {
        var parts = [style.keyword(keyword) + " " + style.identifier(word(rule.id ?? ""))]
        if let description = rule["description"] { parts.append(pair("description", description)) }
        for child in rule.children {
            switch child.name {
            case "role": parts.append(style.value(child.id ?? ""))
            case "role_ref": parts.append(style.keyword("role") + ":" + style.value(child.id ?? ""))
            default: parts.append(renderPermission(child))
            }
        }
        return joined(parts)
    }

    private func renderPermission(_ permission: XMLElement) -> String {
        var words = [style.keyword(permission["kind"] ?? permission.name)]
        if let description = permission["description"] { words.append(pair("description", description)) }
        if let expression = permission["xpath"] { words.append(renderExpression(expression)) }
        for (name, keyword) in [
            ("reference", "ref"), ("ref", "ref"), ("attribute", "attr"), ("object-type", "type"), ("tag", "type"),
        ] {
            if let value = permission[name] { words.append(style.keyword(keyword) + ":" + style.value(word(value))) }
        }
        return words.joined(separator: " ")
    }

    private func renderExpression(_ expression: String) -> String {
        for shortcut in AccessShortcut.all {
            guard let arguments = shortcut.arguments(of: expression) else { continue }
            return ([style.keyword(shortcut.word)] + arguments.map(word).map(style.value)).joined(separator: ":")
        }
        return style.keyword("xpath") + ":" + style.value(quoted(expression))
    }
}
