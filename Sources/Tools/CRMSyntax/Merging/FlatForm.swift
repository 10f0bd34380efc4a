internal import XMLTree

/// XML in the form in which it is merged. The definitions of all resources are in one list, and placeholders mark
/// where they belong, so that moving a resource and editing it are independent changes. Comments are elements.
struct FlatForm {
    /// The names of the elements that stand for a resource and for a comment. Neither is a valid XML name.
    static let member = "#member"
    static let comment = "#comment"

    private let outline: XMLElement
    private var unplaced: [String?: [XMLElement]]
    /// After `nest`, the IDs of the resources that do not have exactly one definition and one place.
    private(set) var misplaced: [String] = []

    /// Returns the flat form of an element.
    static func flatten(_ root: XMLElement) -> XMLElement {
        var definitions: [XMLElement] = []
        func visit(_ element: XMLElement) -> XMLElement {
            var flat = element
            flat.commentsAtEnd = []
            flat.children = element.nodes.map { node in
                switch node {
                case .comment(let text): return XMLElement(comment, text: text)
                case .element(let child):
                    let inner = visit(child)
                    guard isResource(child) else { return inner }
                    definitions.append(inner)
                    return XMLElement(member, ["id": child.id])
                }
            }
            return flat
        }
        let outline = visit(root)
        return XMLElement("#flat", children: [outline, XMLElement("#definitions", children: definitions)])
    }

    /// - Parameter flat: A result of `flatten`, or of merging such results.
    init(_ flat: XMLElement) {
        outline = flat.children.first { $0.name != "#definitions" } ?? flat
        unplaced = Dictionary(grouping: flat.child("#definitions")?.children ?? [], by: \.id)
    }

    /// Returns the element in its usual form, or `nil` if a resource is `misplaced`.
    mutating func nest() -> XMLElement? {
        let root = nest(outline)
        misplaced += unplaced.keys.map { $0 ?? "a resource" }.sorted()
        return misplaced.isEmpty ? root : nil
    }

    private mutating func nest(_ flat: XMLElement) -> XMLElement {
        var element = flat
        element.nodes = flat.children.compactMap { child in
            if child.name == Self.comment { return .comment(child.text) }
            guard child.name == Self.member else { return .element(nest(child)) }
            guard let found = unplaced.removeValue(forKey: child.id), found.count == 1 else {
                misplaced.append(child.id ?? "a resource")
                return nil
            }
            return .element(nest(found[0]))
        }
        return element
    }
}
