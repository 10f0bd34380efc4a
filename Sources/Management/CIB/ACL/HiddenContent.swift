internal import XMLTree

/// The CIB content that ACLs hide from a user. It is taken out of the CIB while that user's edits are applied, and put
/// back afterward.
///
/// The edits therefore cannot depend on hidden content, so a correct guess at a hidden value has the same result as a
/// wrong one. A hidden element keeps its name, ID and position, and gets a marker attribute that no client can write. A
/// request may name a hidden element by ID in order to reach its descendants or to delete it. Any other reference to
/// its content is rejected, even if it is correct.
struct HiddenContent {
    /// The name of the attribute that marks an element whose content the user may not read. The attribute's value is an
    /// index into `elements`. The leading space makes the name invalid in XML, so no client can write it.
    fileprivate static let hiddenMark = " hidden"
    /// Like `hiddenMark`, but for an element that does not appear in the user's query results at all, because none of
    /// its descendants is readable either.
    fileprivate static let omittedMark = " omitted"
    /// The prefix of the placeholder text that replaces an XML comment that the user may not read. An index into
    /// `comments` follows it. Valid XML cannot contain this character.
    private static let commentMark = "\0"
    private static let keptNames: Set = ["id", "id-ref"]
    /// The attributes of the `cib` element that are kept even if the user may not read it. Edits need them, and the
    /// cluster status shows the version anyway.
    private static let keptRootNames: Set = ["admin_epoch", "epoch", "num_updates", "validate-with", "crm_feature_set"]

    private var elements: [(original: XMLElement, marked: [XMLElement.Attribute])] = []
    private var comments: [String] = []
    private var status: RevealingStatus?
    /// The CIB as it was before the user's edits, with the unreadable content already taken out.
    private var before: XMLElement

    /// Removes from `root` everything that the user may not read, and keeps it for `restore`.
    ///
    /// - Parameter access: The user's access to `root`.
    /// - Returns: `nil` if the user may read everything.
    init?(takenFrom root: inout XMLElement, by access: AccessTree) {
        if access.isFullyReadable { return nil }
        before = root
        take(from: &root, access, keeping: Self.keptRootNames)
        status = RevealingStatus(takenFrom: &root, of: before, by: access)
        before = root
    }

    private mutating func take(from element: inout XMLElement, _ access: AccessTree, keeping kept: Set<String>) {
        if access.level == .none, !access.isVisible || !element.isBare {
            let mark = access.isVisible ? Self.hiddenMark : Self.omittedMark
            let marked = element.attributes.filter { kept.contains($0.name) } + [.init(mark, String(elements.count))]
            elements.append((element, marked))
            (element.attributes, element.text) = (marked, "")
            element.mapComments { text in
                comments.append(text)
                return Self.commentMark + String(comments.count - 1)
            }
        }
        for (index, child) in access.children.enumerated() where !child.isFullyReadable {
            take(from: &element.children[index], child, keeping: Self.keptNames)
        }
    }

    /// Puts the unreadable content back into `root` after the user's edits have been applied.
    ///
    /// - Throws: `.forbidden` if the edits changed or replaced an unreadable element, or would make it readable.
    func restore(in root: inout XMLElement, by rules: ACLPermissions) throws(CIBFailure) {
        guard Self.keepsMarks(before, root) else { throw .hiddenElement }
        guard uses(in: root).isSubset(of: uses(in: before)) else { throw .hiddenElement }
        status?.restore(in: &root)
        let edited = root
        try restore(in: &root)
        guard staysHidden(edited, try rules.access(to: root)) else { throw .hiddenElement }
    }

    /// Finds the elements whose effect can depend on content that the user may not read, such as an `id-ref` to an
    /// unreadable element. Returns the attribute list of each.
    ///
    /// The user must not add such an element, because resource placement could then reveal the unreadable value.
    private func uses(in root: XMLElement) -> Set<[XMLElement.Attribute]> {
        let hidden = elements.map(\.original)
        let ids = Set(hidden.compactMap(\.id))
        let hidesValues = hidden.contains { $0.name == "nvpair" }
        var found: Set<[XMLElement.Attribute]> = []
        root.child("configuration")?.forEachDescendant { element in
            if element["id-ref"].map(ids.contains) == true
                || hidesValues && element["value-source"] ?? "literal" != "literal"
            {
                found.insert(element.attributes)
            }
        }
        return found
    }

    /// Whether the edits that turned `old` into `new` left all markers of unreadable elements in place. A missing
    /// marker means that the user replaced an unreadable element.
    private static func keepsMarks(_ old: XMLElement, _ new: XMLElement) -> Bool {
        if old == new { return true }
        guard old.hiddenIndex == nil || old.hiddenIndex == new.hiddenIndex else { return false }
        var rest = Dictionary(grouping: old.children.reversed(), by: ElementKey.init)
        return new.children.allSatisfy { child in
            rest[ElementKey(child)]?.popLast().map { keepsMarks($0, child) } ?? true
        }
    }

    private func restore(in element: inout XMLElement) throws(CIBFailure) {
        if let index = element.hiddenIndex {
            let (original, marked) = elements[index]
            guard element.attributes == marked, element.text.isEmpty else { throw .hiddenElement }
            (element.attributes, element.text) = (original.attributes, original.text)
            element.mapComments { text in
                guard text.utf8.first == 0, let index = Int(text.dropFirst()), comments.indices.contains(index) else {
                    return text
                }
                return comments[index]
            }
        }
        for index in element.children.indices { try restore(in: &element.children[index]) }
    }

    /// Whether the elements that the user could not read before the edits are still unreadable. An edit elsewhere can
    /// stop a `deny` permission from matching, for example by changing the ID of the resource that contains a password.
    private func staysHidden(_ element: XMLElement, _ access: AccessTree) -> Bool {
        if access.level > .none, let index = element.hiddenIndex, !elements[index].original.isBare { return false }
        return zip(element.children, access.children).allSatisfy { staysHidden($0, $1) }
    }
}

extension CIBFailure {
    /// The error for an edit that touches an element that the user may not read. It is deliberately vague, so that it
    /// reveals nothing about that element.
    static let hiddenElement = CIBFailure(
        .forbidden, "the ACLs do not permit this user to set, replace or reveal a hidden element")
}

extension XMLElement {
    /// Whether the element has only an `id` and child elements.
    var isBare: Bool { attributes.allSatisfy { $0.name == "id" } && text.isEmpty && !hasComments }

    /// Whether this element's content was temporarily removed because the user may not read it (see `HiddenContent`).
    var isHidden: Bool { hiddenIndex != nil }

    /// Whether ACLs hide this element from the user completely, including its name and ID (see `HiddenContent`).
    var isOmitted: Bool { self[HiddenContent.omittedMark] != nil }

    fileprivate var hiddenIndex: Int? {
        (self[HiddenContent.hiddenMark] ?? self[HiddenContent.omittedMark]).flatMap { Int($0) }
    }

    fileprivate mutating func mapComments(_ transform: (String) -> String) {
        guard hasComments else { return }
        for index in children.indices { children[index].commentsBefore = children[index].commentsBefore.map(transform) }
        commentsAtEnd = commentsAtEnd.map(transform)
    }
}
