internal import Basics
package import XMLTree

extension AgentMetadata {
    /// Parses the XML that an agent prints for `meta-data` (OCF) or `metadata` (fence agents).
    ///
    /// Many agents do not follow the format strictly, so parsing is lenient. Parameters and actions without a name are
    /// skipped.
    ///
    /// - Throws: `XMLFailure` if the text is not XML or its root element is not `resource-agent`.
    package init(parsing text: String) throws(XMLFailure) {
        // Some agents print other text before the XML.
        let start = text.firstRange(of: "<")?.lowerBound ?? text.startIndex
        let root = try XMLElement(parsing: String(text[start...]))
        try root.checkCombiningMarks()
        guard root.name == "resource-agent" else {
            throw XMLFailure(
                .invalid, "the root element of the agent's metadata is \(root.name), expected resource-agent",
                line: Int(root.line))
        }
        self.init(
            name: root["name"] ?? "", version: root.child("version")?.text.trimmed ?? "1.0",
            shortDescription: root.text(of: "shortdesc"), longDescription: root.text(of: "longdesc"),
            parameters: (root.child("parameters")?.children("parameter") ?? []).compactMap(Parameter.init),
            actions: (root.child("actions")?.children("action") ?? []).compactMap(Action.init))
    }

    /// Whether the agent implements OCF API version 1.1 or later.
    package var implementsOCF11: Bool {
        let numbers = version.split(separator: ".").map { Int($0) ?? 0 }
        return (numbers.first ?? 1, numbers.count > 1 ? numbers[1] : 0) >= (1, 1)
    }

    /// The agent action that applies changed parameters to a running resource, or `nil` if the agent has none.
    ///
    /// For an agent that implements OCF 1.1, this is never `reload`, which there only makes the service reread its own
    /// configuration.
    package var reloadOperation: String? {
        let name = implementsOCF11 ? "reload-agent" : "reload"
        return supports(name) ? name : nil
    }

    /// The names of the parameters whose values must be hidden: those marked `private`. If none is marked, `password`,
    /// `passwd` and `user` are hidden instead.
    package var privateParameters: [String] {
        let marked = parameters.filter(\.isPrivate).map(\.name)
        if !marked.isEmpty { return marked }
        return parameters.map(\.name).filter { ["password", "passwd", "user"].contains($0) }
    }
}

extension AgentMetadata.Parameter {
    fileprivate init?(_ element: XMLElement) {
        guard let name = element["name"], !name.isEmpty else { return nil }
        let content = element.child("content")
        self.init(
            name: name, type: content?["type"] ?? "string", defaultValue: content?["default"],
            isRequired: element.isTrue("required"),
            isUnique: element.isTrue("unique") || element["unique-group"] != nil,
            isReloadable: element.isTrue("reloadable"), isPrivate: element.isTrue("private"),
            shortDescription: element.text(of: "shortdesc"), longDescription: element.text(of: "longdesc"),
            isDeprecated: element.isTrue("deprecated"), obsoletes: element["obsoletes"])
    }
}

extension AgentMetadata.Action {
    fileprivate init?(_ element: XMLElement) {
        guard let name = element["name"], !name.isEmpty else { return nil }
        self.init(
            name: name, timeout: element["timeout"].flatMap { Duration(timeText: $0) },
            interval: element["interval"].flatMap { Duration(timeText: $0) } ?? .zero, role: element["role"],
            depth: element["depth"], isOnTarget: element.isTrue("on_target"), isAutomatic: element.isTrue("automatic"))
    }
}

extension XMLElement {
    fileprivate func isTrue(_ attribute: String) -> Bool {
        self[attribute].flatMap { Bool(flagText: $0) } ?? false
    }

    /// Returns the trimmed text of a child element, preferring the English version.
    fileprivate func text(of name: String) -> String {
        let candidates = children(name)
        return (candidates.first { $0["lang"]?.hasPrefix("en") == true } ?? candidates.first)?.text.trimmed ?? ""
    }
}

extension String {
    fileprivate var trimmed: String {
        guard let first = firstIndex(where: { !$0.isWhitespace }), let last = lastIndex(where: { !$0.isWhitespace })
        else { return "" }
        return String(self[first...last])
    }
}
