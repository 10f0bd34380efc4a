internal import CIB
internal import CRMSyntax
internal import CommandSession
internal import Glibc
internal import ToolSupport
internal import XMLTree

func showConfiguration(_ session: Session, _ arguments: Arguments) throws {
    var words = arguments.words
    let isXML = words.first == "xml"
    if isXML { words.removeFirst() }
    let hidden = words.filter { $0.hasPrefix("obscure:") }.map { String($0.dropFirst(8)) }
    words.removeAll { $0.hasPrefix("obscure:") }
    var draft = try session.editor.draft()
    if !hidden.isEmpty {
        draft.configuration.obscure { name in hidden.contains { fnmatch($0, name, 0) == 0 } }
    }
    let objects = try select(words, in: draft)
    if isXML {
        var document = draft.edited.withoutStatus
        if !words.isEmpty {
            document.withChild("configuration") { $0 = configuration(of: objects, sections: requiredSections) }
        }
        return session.console.write("<?xml version=\"1.0\" ?>\n" + document.formatted())
    }
    let text = session.configurationText(
        of: draft.configuration, style: session.console.usesColor ? .colored : .plain)
    let console = session.console
    for object in objects { console.print(text.render(object, width: console.isTerminal ? console.width : nil)) }
}

private let requiredSections = ["crm_config", "nodes", "resources", "constraints"]

/// Returns a `configuration` element with only these objects, in the form that `load xml update` accepts.
///
/// - Parameter sections: Those to include even if they are empty.
func configuration(of objects: [ConfigurationObject], sections: [String] = []) -> XMLElement {
    var configuration = XMLElement("configuration", children: sections.map { XMLElement($0) })
    var members: Set<String?> = []
    for object in objects where isResource(object.element) {
        object.element.forEachDescendant { if isResource($0), $0.id != object.id { members.insert($0.id) } }
    }
    for object in objects where !isResource(object.element) || !members.contains(object.id) {
        let isWholeSection = object.element.name == object.section
        configuration.withChild(object.section) {
            $0.children += isWholeSection ? object.element.children : [object.element]
        }
    }
    return configuration
}

/// Returns the objects that match the selectors in `words`, or all objects if `words` is empty.
///
/// Example selectors are `vip`, `vip-*`, `type:group`, `related:vip` and `changed`. Each selector adds its matches to
/// the result, except that a selector after `and` narrows the result.
func select(_ words: [String], in draft: ConfigurationDraft) throws(CommandFailure) -> [ConfigurationObject] {
    let all = orderedObjects(of: draft.configuration)
    guard !words.isEmpty else { return all }
    var chosen: Set<Int> = []
    for (previous, word) in zip([""] + words, words) where word != "and" && word != "or" {
        let matches = all.indices.filter { isSelected(all[$0], by: word, draft) }
        guard !matches.isEmpty || word.contains(":") || word == "changed" else {
            throw CommandFailure.noSuchObject(
                "object \"\(word)\" does not exist",
                advice: suggestion(for: word, among: all.map { $0.element["uname"] ?? $0.id })
            ).inCrmsh("object \(word) does not exist")
        }
        if previous == "and" { chosen.formIntersection(matches) } else { chosen.formUnion(matches) }
    }
    return all.indices.filter(chosen.contains).map { all[$0] }
}

private func isSelected(_ object: ConfigurationObject, by word: String, _ draft: ConfigurationDraft) -> Bool {
    if word.hasPrefix("type:") {
        return object.keyword == word.dropFirst(5) || object.element.name == word.dropFirst(5)
    }
    if word.hasPrefix("related:") {
        let name = String(word.dropFirst(8))
        let agent: [String] = [object.element["class"], object.element["provider"], object.element["type"]].compactMap {
            $0
        }
        return object.element.mentions(name) || agent.joined(separator: ":") == name
    }
    if word.hasPrefix("tag:") {
        let tags = draft.configuration.child("tags")?.children.filter { $0.id == String(word.dropFirst(4)) } ?? []
        return tags.contains { tag in tag.children("obj_ref").contains { $0.id == object.id } }
    }
    if word == "changed" {
        return !orderedObjects(of: draft.base.configuration).contains(object)
    }
    // An object without an ID is matched by its keyword.
    let names = [object.id, object.name, object.element["uname"] ?? object.element.id ?? object.keyword]
    return names.contains { fnmatch(word, $0, 0) == 0 }
}

extension XMLElement {
    /// Replaces the value of each nvpair in this subtree with asterisks if `isHidden` returns true for its name.
    mutating func obscure(_ isHidden: (String) -> Bool) {
        if name == "nvpair", let own = self["name"], isHidden(own) { self["value"] = "******" }
        for index in children.indices { children[index].obscure(isHidden) }
    }

    /// Returns whether this element or a descendant has an attribute whose value is `id`.
    fileprivate func mentions(_ id: String) -> Bool {
        attributes.contains { $0.value == id } || children.contains { $0.mentions(id) }
    }

}
