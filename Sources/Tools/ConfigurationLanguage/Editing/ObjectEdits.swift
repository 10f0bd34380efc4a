internal import CIB
internal import XMLTree

extension XMLElement {
    /// The smallest edits that make this object of its old form. They need no right to the rest of it, leave alone what access rules
    /// hide from this user, and undo nothing that others change in it meanwhile.
    ///
    /// - Returns: `nil` when that takes putting it in the old form's place, as where parts have another order.
    func edits(from old: XMLElement, in section: CIBSection) -> [CIBOperation]? {
        var deletions: [CIBOperation] = []
        guard let news = news(since: old, in: section, &deletions) else { return nil }
        let isNothing = news.children.isEmpty && news.attributes.allSatisfy { $0.name == "id" }
        return deletions + (isNothing ? [] : [.modify(news, in: .section(section))])
    }

    /// The element with nothing but its id and what is new in it.
    private func news(
        since old: XMLElement, in section: CIBSection, _ deletions: inout [CIBOperation]
    ) -> XMLElement? {
        let known = attributes.prefix(old.attributes.count).map(\.name)
        guard known == old.attributes.map(\.name), text == old.text, comments == old.comments else {
            return nil
        }
        var news = XMLElement(name)
        news.attributes = attributes.filter { $0.name == "id" || $0.value != old[$0.name] }
        // Merging would count such a value up.
        guard !news.attributes.contains(where: { $0.value.hasPrefix($0.name + "+") }) else { return nil }

        let (before, now) = (Dictionary(grouping: old.children, by: \.partKey), Set(children.map(\.partKey)))
        let staying = old.children.map(\.partKey).filter(now.contains)
        let keys = children.map(\.partKey)
        guard before.count == old.children.count, now.count == children.count,
            keys == staying + keys.filter({ before[$0] == nil })
        else { return nil }
        for child in old.children where !now.contains(child.partKey) {
            // A resource may go on in another group, and a reference has the id of something else.
            guard let id = child.id, !isResource(child), !isReference(child) else { return nil }
            deletions.append(.delete(XMLElement(child.name, ["id": id]), in: .section(section)))
        }
        for child in children {
            guard let former = before[child.partKey]?.first else {
                news.children.append(child)
                continue
            }
            if former == child { continue }
            guard let part = child.news(since: former, in: section, &deletions) else { return nil }
            news.children.append(part)
        }
        return news
    }

    /// What tells a part among its neighbours.
    private var partKey: String { name + " " + (id ?? self["id-ref"] ?? "") }
}
