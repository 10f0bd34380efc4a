internal import CIB
internal import XMLTree

extension XMLElement {
    /// Returns the smallest CIB operations that turn `old`, the previous version of this object, into this version.
    ///
    /// Unlike replacing the whole object, these operations need write access only to the changed parts. They also
    /// preserve concurrent changes, and elements that ACLs hide from the user.
    ///
    /// - Returns: `nil` if the whole object must be replaced, for example because its children were reordered.
    func edits(from old: XMLElement, in section: CIBSection) -> [CIBOperation]? {
        var deletions: [CIBOperation] = []
        guard let delta = delta(since: old, in: section, &deletions) else { return nil }
        let isNothing = delta.children.isEmpty && delta.attributes.allSatisfy { $0.name == "id" }
        return deletions + (isNothing ? [] : [.modify(delta, in: .section(section))])
    }

    /// Returns a copy of the element with only its ID and the parts that differ from `old`. Operations that delete
    /// removed children are appended to `deletions`.
    ///
    /// - Returns: `nil` if the difference cannot be expressed this way.
    private func delta(
        since old: XMLElement, in section: CIBSection, _ deletions: inout [CIBOperation]
    ) -> XMLElement? {
        let known = attributes.prefix(old.attributes.count).map(\.name)
        guard known == old.attributes.map(\.name), text == old.text, comments == old.comments else {
            return nil
        }
        var delta = XMLElement(name)
        delta.attributes = attributes.filter { $0.name == "id" || $0.value != old[$0.name] }
        // A modify operation would interpret such a value as an increment.
        guard !delta.attributes.contains(where: { $0.value.hasPrefix($0.name + "+") }) else { return nil }

        let (before, now) = (Dictionary(grouping: old.children, by: \.partKey), Set(children.map(\.partKey)))
        let staying = old.children.map(\.partKey).filter(now.contains)
        let keys = children.map(\.partKey)
        guard before.count == old.children.count, now.count == children.count,
            keys == staying + keys.filter({ before[$0] == nil })
        else { return nil }
        for child in old.children where !now.contains(child.partKey) {
            // Deleting by ID is unsafe here: a resource may have moved to another group, and a reference shares its
            // target's ID.
            guard let id = child.id, !isResource(child), !isReference(child) else { return nil }
            deletions.append(.delete(XMLElement(child.name, ["id": id]), in: .section(section)))
        }
        for child in children {
            guard let former = before[child.partKey]?.first else {
                delta.children.append(child)
                continue
            }
            if former == child { continue }
            guard let part = child.delta(since: former, in: section, &deletions) else { return nil }
            delta.children.append(part)
        }
        return delta
    }

    /// A key that identifies this element among its siblings.
    private var partKey: String { name + " " + (id ?? self["id-ref"] ?? "") }
}
