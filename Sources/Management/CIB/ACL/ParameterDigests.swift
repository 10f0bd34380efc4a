internal import XMLTree

/// The digests of resource parameters, taken out of the status section for a user who may not read all resource
/// definitions. The digests are unsalted, so that user could otherwise test guesses at a password against them.
struct ParameterDigests {
    private struct Place: Hashable {
        var node: String?
        var entry: String?
    }

    private var taken: [Place: (original: [XMLElement.Attribute], rest: [XMLElement.Attribute])] = [:]

    /// Whether the parameter digests in the status section must be hidden from a user. They must if `access` does not
    /// cover the whole `resources` section of the CIB `root`.
    static func areHidden(in root: XMLElement, by access: AccessTree) -> Bool {
        guard !access.isFullyReadable, let configuration = root.childIndex("configuration"),
            let resources = root.children[configuration].childIndex("resources")
        else { return false }
        return !access.children[configuration].children[resources].isFullyReadable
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

    /// Puts the removed digests back into `root`. Status entries that the user has edited in the meantime are left as
    /// they are.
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
