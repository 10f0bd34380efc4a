internal import Basics
package import XMLTree

extension ConfigurationText {
    /// Returns whether the text is one statement that defines this element.
    func readsBack(_ text: String, as element: XMLElement) -> Bool {
        // Editors and Git change line ends, so only a character reference keeps a CR.
        guard !text.utf8.contains(UInt8(ascii: "\r")), breaksLines || !text.utf8.contains(UInt8(ascii: "\n")) else {
            return false
        }
        let lines = LineSplitter.statements(in: text)
        guard lines.count == 1, lines[0].failure == nil, var statement = try? parseStatement(lines[0].words) else {
            return false
        }
        statement.assumeHeartbeatAgent()
        var read = statement.element
        if statement.kind == .fencingTopology { read.children = read.fencingLevels(forNodes: nodeNames) }
        if element.children.contains(where: { ["read", "write", "deny"].contains($0.name) }) {
            read = read.withLegacyPermissions
        }
        // Of two options with the same name, a statement keeps the last, but the cluster uses the first.
        if case .options = statement.kind {
            let names = element.children.compactMap { $0["name"] }
            guard Set(names).count == names.count else { return false }
        }
        return statement.members == element.memberIDs && meaning(of: read) == meaning(of: element)
    }

    /// Returns whether an export in the first format gives this element for an object. It has a statement even where
    /// that omits something, and no brackets between adjacent sets of the same kind.
    package func firstFormat(of object: ConfigurationObject, readsBackAs element: XMLElement) -> Bool {
        var joined = object.element
        joined.children = []
        for child in object.element.children {
            if let kind = child.kindOfOrderedSet, joined.children.last?.kindOfOrderedSet == kind {
                joined.children[joined.children.count - 1].children += child.children
            } else {
                joined.children.append(child)
            }
        }
        let text = renderStatement(ConfigurationObject(section: object.section, element: joined))
        return text.map { readsBack($0, as: element) } ?? false
    }

    /// Returns whether two versions of an object mean the same to the cluster, apart from the definitions of their members.
    package func haveSameMeaning(_ one: XMLElement, _ other: XMLElement) -> Bool {
        one.memberIDs == other.memberIDs && meaning(of: one) == meaning(of: other)
    }

    /// Returns an object without its members, and without what makes no difference to the cluster: comments, inner IDs
    /// that nothing refers to, the order of attributes, and other spellings of a value.
    private func meaning(of element: XMLElement, in parent: String? = nil) -> XMLElement {
        var result = XMLElement(
            name: element.name, attributes: element.attributes, children: [], text: element.text, line: 0)
        if parent != nil, let id = element.id, !isReference(element), !referenced.contains(id) { result["id"] = nil }
        result.useUsualSpellings(in: parent)
        result.attributes.sort { $0.name < $1.name }
        for child in element.children where !isResource(child) {
            // Old schemas enclose the values of a set in one more element.
            for part in child.name == "attributes" ? child.children : [child] {
                let inner = meaning(of: part, in: element.name)
                let isEmpty = inner.name == "operations" && inner.attributes.isEmpty && inner.children.isEmpty
                if !isEmpty { result.children.append(inner) }
            }
        }
        if element.name == "fencing-topology" {
            result.children = result.children.map { ($0.compact(), $0) }.sorted { $0.0 < $1.0 }.map(\.1)
        }
        return result
    }
}

extension XMLElement {
    fileprivate var memberIDs: [String] { children.filter(isResource).map { $0.id ?? "" } }

    /// The role and the action of a resource set that needs no brackets, or `nil` for any other element.
    fileprivate var kindOfOrderedSet: [String?]? {
        let isPlain = ["sequential", "require-all"].allSatisfy { Bool(flagText: self[$0] ?? "") != false }
        return name == "resource_set" && isPlain ? [self["role"], self["action"]] : nil
    }

    fileprivate mutating func useUsualSpellings(in parent: String?) {
        func flag(_ name: String) -> Bool? { self[name].flatMap { Bool(flagText: $0) } }
        switch name {
        case "rule":
            if self["boolean-op"] == "and" || children.count < 2 { self["boolean-op"] = nil }
            // Only the rule of a location needs a score.
            if parent != "rsc_location", self["score"] == "INFINITY" { self["score"] = nil }
        case "expression": if self["value-source"] == "literal" { self["value-source"] = nil }
        case "resource_set":
            for name in ["sequential", "require-all"] {
                if let value = flag(name) { self[name] = value ? nil : "false" }
            }
        case "rsc_order":
            if let value = flag("symmetrical") { self["symmetrical"] = String(value) }
            if self["kind"] == nil, let score = self["score"].flatMap(canonicalScore) {
                self["kind"] = orderingKind(ofScore: score)
                self["score"] = nil
            }
        default: break
        }
    }
}
