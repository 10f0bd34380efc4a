internal import XMLTree

/// The resource parameter digests in the status section. They are unsalted and would let a user test guesses at a
/// hidden parameter, so they are hidden from users who cannot read all resource definitions.
struct ParameterDigests {
    private struct Place: Hashable {
        var node: String?
        var entry: String?
    }

    private var taken: [Place: (original: [XMLElement.Attribute], rest: [XMLElement.Attribute])] = [:]

    /// Whether the digests must be hidden from a user with the given access to `root`.
    static func areHidden(in root: XMLElement, by access: AccessTree) -> Bool {
        guard !access.isWhole, let configuration = root.childIndex("configuration"),
            let resources = root.children[configuration].childIndex("resources")
        else { return false }
        return !access.children[configuration].children[resources].isWhole
    }

    @discardableResult
    init(takenFrom root: inout XMLElement) {
        Self.visit(&root) { place, element in
            let isUnfencing = element["name"]?.hasPrefix("#digests-") == true
            let rest = element.attributes.filter {
                !$0.name.hasSuffix("-digest") && !(isUnfencing && $0.name == "value")
            }
            guard rest.count < element.attributes.count else { return }
            taken[place] = (element.attributes, rest)
            element.attributes = rest
        }
    }

    /// Restores the digests in the entries that the user has not changed.
    func restore(in root: inout XMLElement) {
        Self.visit(&root) { place, element in
            if let (original, rest) = taken[place], rest == element.attributes { element.attributes = original }
        }
    }

    private static func visit(_ root: inout XMLElement, _ body: (Place, inout XMLElement) -> Void) {
        func walk(_ element: inout XMLElement, node: String?) {
            if element.name == "lrm_rsc_op" || element.name == "nvpair" {
                body(Place(node: node, entry: element.id), &element)
            }
            for index in element.children.indices {
                walk(&element.children[index], node: node ?? element.children[index].id)
            }
        }
        if let status = root.childIndex("status") { walk(&root.children[status], node: nil) }
    }
}
