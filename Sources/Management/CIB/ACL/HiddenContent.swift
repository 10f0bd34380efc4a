internal import XMLTree

/// The content that a user may not read, removed from the CIB while that user's edits are applied.
///
/// The edits therefore cannot depend on it, and a correct guess at a hidden value has the same result as a wrong one. A
/// hidden element keeps its name, ID and position, and gets a marker that no client can write. A request may refer to
/// it by ID in order to reach its descendants or delete it. Any other reference to its content is rejected, even if it
/// is correct.
struct HiddenContent {
    /// The marker attribute of a hidden element. Its value is an index into `elements`. The space makes it an invalid
    /// XML name.
    fileprivate static let hiddenMark = " hidden"
    /// The marker attribute of an element that is omitted from query results entirely.
    fileprivate static let omittedMark = " omitted"
    /// The prefix of a placeholder for a hidden comment, followed by an index into `comments`. XML cannot contain this
    /// character.
    private static let commentMark = "\0"
    private static let keptNames: Set = ["id", "id-ref"]
    /// The root attributes that are never hidden. Edits need them, and the cluster status shows the version anyway.
    private static let keptRootNames: Set = ["admin_epoch", "epoch", "num_updates", "validate-with", "crm_feature_set"]

    private var elements: [(original: XMLElement, marked: [XMLElement.Attribute])] = []
    private var comments: [String] = []
    private var digests: ParameterDigests?
    /// The CIB before the edits, without the hidden content.
    private var before: XMLElement

    /// Removes from `root` everything that the user may not read, and keeps it for `restore`.
    ///
    /// - Parameter access: The user's access to `root`.
    /// - Returns: `nil` if the user may read everything.
    init?(takenFrom root: inout XMLElement, by access: AccessTree) {
        if access.isWhole { return nil }
        before = root
        take(from: &root, access, keeping: Self.keptRootNames)
        if ParameterDigests.areHidden(in: root, by: access) { digests = ParameterDigests(takenFrom: &root) }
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
        for (index, child) in access.children.enumerated() where !child.isWhole {
            take(from: &element.children[index], child, keeping: Self.keptNames)
        }
    }

    /// Restores the hidden content after the edits.
    ///
    /// - Throws: `.forbidden` if the edits changed or replaced a hidden element, or would make it readable.
    func restore(in root: inout XMLElement, by rules: ACLPermissions) throws(CIBFailure) {
        guard Self.keepsMarks(before, root) else { throw .hiddenElement }
        guard uses(in: root).isSubset(of: uses(in: before)) else { throw .hiddenElement }
        digests?.restore(in: &root)
        let edited = root
        try restore(in: &root)
        guard staysHidden(edited, try rules.access(to: root)) else { throw .hiddenElement }
    }

    /// Returns the attributes of the elements whose effect can depend on hidden content, such as an `id-ref` to a
    /// hidden element. A user must not add one, because resource placement could then reveal the hidden value.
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

    /// Whether no hidden element was replaced by one that the user supplied.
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

    /// Whether all hidden elements are still hidden. A `deny` can stop matching when something else changes, such as
    /// the ID of the resource that contains a password.
    private func staysHidden(_ element: XMLElement, _ access: AccessTree) -> Bool {
        if access.level > .none, let index = element.hiddenIndex, !elements[index].original.isBare { return false }
        return zip(element.children, access.children).allSatisfy { staysHidden($0, $1) }
    }
}

extension CIBFailure {
    /// A deliberately generic error, so that it reveals nothing about the hidden content.
    static let hiddenElement = CIBFailure(
        .forbidden, "the ACLs do not permit this user to set, replace or reveal a hidden element")
}

extension XMLElement {
    /// Whether the element has only an `id` and child elements.
    var isBare: Bool { attributes.allSatisfy { $0.name == "id" } && text.isEmpty && !hasComments }

    /// Whether `HiddenContent` has removed the element's content.
    var isHidden: Bool { hiddenIndex != nil }

    /// Whether even the element's name and ID are hidden from the user.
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
