internal import XMLTree

/// What a user may not read, taken out of a document while that user's edits are made.
///
/// The edits then cannot depend on it, so a right guess at a hidden value ends exactly like a wrong one. A hidden element keeps its name,
/// its id and its place, and gets a mark that no client can write. A request may name it by its id, to reach what is below it or to
/// delete it; anything else that it says about the element is refused, even if it is true.
struct HiddenContent {
    /// The attributes that mark an element; their value is an index of `elements`. A space makes them invalid XML names.
    fileprivate static let hiddenMark = " hidden"
    /// The same for an element that is left out of answers altogether.
    fileprivate static let omittedMark = " omitted"
    /// Begins a comment that stands for a hidden one; an index of `comments` follows. XML cannot hold this character.
    private static let commentMark = "\0"
    private static let keptNames: Set = ["id", "id-ref"]
    /// Edits need these, and the cluster status shows the version anyway.
    private static let keptRootNames: Set = ["admin_epoch", "epoch", "num_updates", "validate-with", "crm_feature_set"]

    private var elements: [(original: XMLElement, marked: [XMLElement.Attribute])] = []
    private var comments: [String] = []
    private var digests: ParameterDigests?
    /// The document before the edits, without the hidden content.
    private var before: XMLElement

    /// - Parameter access: made for `root`.
    /// - Returns: `nil` when the user may read everything.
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

    /// Puts the hidden content back after the edits.
    ///
    /// - Throws: `.forbidden` when they changed or restated a hidden element, or would let the user read it.
    func restore(in root: inout XMLElement, by rules: AccessRules) throws(CIBFailure) {
        guard Self.keepsMarks(before, root) else { throw .hiddenElement }
        guard uses(in: root).isSubset(of: uses(in: before)) else { throw .hiddenElement }
        digests?.restore(in: &root)
        let edited = root
        try restore(in: &root)
        guard staysHidden(edited, try rules.access(to: root)) else { throw .hiddenElement }
    }

    /// The elements whose effect can depend on a hidden value. With one of their own, users could read the value off the placement of
    /// a resource.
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

    /// Whether no hidden element was replaced by one that the user wrote.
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

    /// A `deny` may stop to match when something else changes, such as the id of the resource around a password.
    private func staysHidden(_ element: XMLElement, _ access: AccessTree) -> Bool {
        if access.level > .none, let index = element.hiddenIndex, !elements[index].original.isBare { return false }
        return zip(element.children, access.children).allSatisfy { staysHidden($0, $1) }
    }
}

extension CIBFailure {
    /// The same for every guess.
    static let hiddenElement = CIBFailure(
        .forbidden, "the access rules do not permit this user to set, replace or reveal an element that is hidden")
}

extension XMLElement {
    /// Whether it has nothing but an `id` and child elements.
    var isBare: Bool { attributes.allSatisfy { $0.name == "id" } && text.isEmpty && !hasComments }

    /// Whether `HiddenContent` has taken its content.
    var isHidden: Bool { hiddenIndex != nil }

    /// Whether the user does not even see its name and id.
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
