internal import CIB
internal import CRMSyntax
internal import XMLTree

extension ConfigurationDraft {
    /// Puts the original back wherever an object was rebuilt from text with the same meaning.
    ///
    /// Tools differ in the IDs that they generate and in the order of values and clauses. None of that is a change.
    ///
    /// - Parameter isOfFirstFormat: Whether the text is an export that omits what the syntax cannot express.
    mutating func keepUnchangedObjects(isOfFirstFormat: Bool) {
        let renderer = ConfigurationText(of: configuration)
        let originals = Dictionary(orderedObjects(of: base.configuration).map { ([$0.section, $0.name], $0.element) }) {
            first, _ in first
        }
        func restored(_ new: XMLElement, in section: String) -> XMLElement {
            var (result, members) = (new, new.children.filter(isResource)[...])
            if let old = originals[[section, new.objectName ?? section]] {
                let original = ConfigurationObject(section: section, element: old.normalized)
                if renderer.haveSameMeaning(original.element, new.normalized)
                    || isOfFirstFormat && renderer.firstFormat(of: original, readsBackAs: new.normalized)
                {
                    result = old
                } else if old.hasComments {
                    result.comments = old.comments
                }
                result.commentsBefore = old.commentsBefore
            }
            for index in result.children.indices where isResource(result.children[index]) {
                if let member = members.popFirst() { result.children[index] = restored(member, in: section) }
            }
            return result
        }
        for (index, section) in configuration.children.enumerated() {
            if section.name == "fencing-topology" {
                configuration.children[index] = restored(section, in: section.name)
            } else {
                configuration.children[index].children = section.children.map { restored($0, in: section.name) }
            }
        }
        keepLayout()
        restoreOrder()
    }

    /// Keeps what no statement describes: the order of the sections, their comments, and empty sections and sets.
    private mutating func keepLayout() {
        let rebuilt = configuration
        configuration.children = base.configuration.children.compactMap { old in
            var section = old
            section.children = rebuilt.child(old.name)?.children ?? []
            section.children += old.children.filter { set in
                set.isPlainSet && set.children.isEmpty && section.childIndex(set.name, id: set.id) == nil
            }
            let isObsolete = rebuilt.child(old.name) == nil && section.children.isEmpty && !old.children.isEmpty
            return isObsolete ? nil : section
        }
        configuration.children += rebuilt.children.filter {
            base.configuration.child($0.name) == nil && !$0.children.isEmpty
        }
    }
}

extension XMLElement {
    /// This element without the sets that contain nothing.
    var withoutEmptySets: XMLElement {
        var copy = self
        copy.editAll { $0.children.removeAll { $0.isPlainSet && $0.children.isEmpty } }
        return copy
    }

    /// A form without the differences in the order of values and clauses.
    fileprivate var normalized: XMLElement {
        var copy = withoutEmptySets
        copy.editAll { element in
            element.comments = []
            element.attributes.sort { $0.name < $1.name }
            guard
                isResource(element) || element.isSet || ["template", "node", "operations", "op"].contains(element.name)
            else { return }
            element.children.removeAll { $0.name == "operations" && $0.children.isEmpty && $0["id-ref"] == nil }
            // The order of members, and of sets of the same kind, has a meaning.
            let keys = element.children.map { child in
                [child.name, child["name"], child["interval"], child["role"]].map { $0 ?? "" }.joined(separator: " ")
            }
            element.children = keys.indices.sorted { (keys[$0], $0) < (keys[$1], $1) }.map { element.children[$0] }
        }
        return copy
    }
}
