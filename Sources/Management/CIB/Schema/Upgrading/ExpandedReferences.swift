internal import XMLTree

/// Replaces every `id-ref` in a CIB with a copy of the element that it refers to, and later turns the copies back into
/// references.
///
/// In between, the steps of a schema upgrade can ignore references. If a step moves or removes the original element,
/// one of its copies takes its place.
struct ExpandedReferences {
    /// The name of the attribute that marks an element as the expansion of an `id-ref`. No schema has an attribute of
    /// this name.
    private static let mark = "lockstep-copy"
    /// The prefix of generated IDs.
    static let prefix = "pcmk__3_10_upgrade-"

    private var definitions: [String: XMLElement] = [:]

    /// Expands all references in a CIB. Dangling references are left unchanged.
    static func expand(_ root: inout XMLElement) {
        // Few CIBs have references, and rebuilding a large one is expensive.
        guard root.children.contains(where: { $0.name != "status" && has("id-ref", $0) }) else { return }
        var expansion = ExpandedReferences()
        root.forEachDescendant { element in
            if let id = element.id, expansion.definitions[id] == nil { expansion.definitions[id] = element }
        }
        root = expansion.expanded(root, depth: 0)
    }

    private func expanded(_ element: XMLElement, depth: Int) -> XMLElement {
        guard depth < XMLLimits.depth else { return element }
        guard let reference = element["id-ref"], let definition = definitions[reference],
            definition.name == element.name
        else {
            var result = element
            for index in result.children.indices {
                result.children[index] = expanded(result.children[index], depth: depth + 1)
            }
            return result
        }
        if element.name == "nvpair", let name = element["name"] {
            // This reference uses another nvpair's value under a different name.
            var pair = definition
            pair["id"] = Self.prefix + reference + "-" + name
            pair["name"] = name
            return pair
        }
        return Self.copy(expanded(definition, depth: depth + 1))
    }

    /// Returns the element with it and its descendants marked as copies. `collapse` later turns each copy into an
    /// `id-ref`, provided that the original still exists.
    static func copy(_ element: XMLElement) -> XMLElement {
        var copy = element
        if copy.id != nil { copy[mark] = "" }
        copy.children = copy.children.map(Self.copy)
        return copy
    }

    /// Whether the element is an original definition rather than a copy.
    static func isOriginal(_ element: XMLElement) -> Bool { element[mark] == nil }

    private static func has(_ attribute: String, _ element: XMLElement) -> Bool {
        element[attribute] != nil || element.children.contains { has(attribute, $0) }
    }

    /// Turns copies back into references. If a definition is gone, its first copy becomes the definition.
    static func collapse(_ root: inout XMLElement) {
        guard root.children.contains(where: { $0.name != "status" && has(mark, $0) }) else { return }
        var defined: Set<String> = []
        root.forEachDescendant { if $0[mark] == nil, let id = $0.id { defined.insert(id) } }
        root = collapsed(root, &defined)
    }

    private static func collapsed(_ element: XMLElement, _ defined: inout Set<String>) -> XMLElement {
        var result = element
        if result[mark] != nil, let id = result.id {
            guard defined.insert(id).inserted else { return XMLElement(result.name, ["id-ref": id]) }
            result[mark] = nil
        }
        for index in result.children.indices {
            result.children[index] = collapsed(result.children[index], &defined)
        }
        return result
    }
}
