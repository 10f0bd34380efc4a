internal import XMLTree

/// Merges values into one attribute set without searching it.
///
/// - Invariant: It describes the set only as long as all edits go through it.
struct SetIndex {
    private enum Key: Hashable {
        case name(String)
        case id(String)
        case reference(String?)
    }

    /// The position of the first child with each key.
    private var positions: [Key: Int] = [:]
    private var comments: Set<String>

    init(_ set: XMLElement) {
        comments = Set(set.commentLines)
        for (position, part) in set.children.enumerated() { record(part, at: position) }
    }

    func position(of name: String) -> Int? { positions[.name(name)] }

    /// Adds the children and comments of `given`. A value updates the one of the same name, and a rule replaces the
    /// set's rule.
    mutating func merge(_ given: XMLElement, into set: inout XMLElement, _ identifiers: inout IDGenerator) {
        let news = given.commentLines.filter { !comments.contains($0) }
        let wasEmpty = set.children.isEmpty
        var given = given
        given.comments = []
        if given.child("rule") != nil {
            Self.replaceRules(of: &set, by: given.children("rule"), &identifiers)
            self = SetIndex(set)
        }
        var stated: Set<Key> = []
        for var part in given.children where part.name != "rule" {
            var key = Self.key(of: part)
            // With IDs, XML can state two values of the same name.
            if let id = part.id, !stated.insert(key).inserted { key = .id(id) }
            if let position = positions[key] {
                guard part["id-ref"] != set.children[position]["id-ref"] else {
                    set.children[position]["value"] = part["value"]
                    continue
                }
                identifiers.release(set.children[position])
                identifiers.fill(&part, prefix: set.id ?? "")
                set.children[position].become(part)
            } else {
                identifiers.fill(&part, prefix: set.id ?? "")
                record(part, at: set.children.count)
                set.children.append(part)
            }
        }
        guard !news.isEmpty else { return }
        comments.formUnion(news)
        if wasEmpty { set.comments += news } else { set.commentsAtEnd += news }
    }

    private static func replaceRules(of set: inout XMLElement, by rules: [XMLElement], _ identifiers: inout IDGenerator)
    {
        let old = XMLElement(set.name, children: set.children("rule"))
        var new = XMLElement(set.name, ["id": set.id], children: rules)
        new.adoptIdentifiers(from: old)
        identifiers.release(old)
        identifiers.fill(&new, prefix: "")
        // A rule must precede the values that it controls.
        set.children = new.children + set.children.filter { $0.name != "rule" }
    }

    private static func key(of part: XMLElement) -> Key { part["name"].map(Key.name) ?? .reference(part["id-ref"]) }

    private mutating func record(_ part: XMLElement, at position: Int) {
        guard part.name != "rule" else { return }
        if let id = part.id { positions[.id(id)] = position }
        let key = Self.key(of: part)
        if positions[key] == nil { positions[key] = position }
    }
}
