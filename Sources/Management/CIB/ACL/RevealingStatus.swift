internal import CIBReading
internal import XMLTree

/// The values in the status section that could reveal a hidden parameter, taken out for one user. The digests of
/// parameters are unsalted, so guesses at a password could be tested against them, and an exit reason can quote one.
struct RevealingStatus {
    private struct Place: Hashable {
        var node: String?
        var parent: String?
        var entry: String?
    }

    private var taken: [Place: (original: [XMLElement.Attribute], rest: [XMLElement.Attribute])] = [:]

    /// Whether the parameter digests in the status section must be hidden from a user. They must if `access` does not
    /// cover the whole `resources` section of the CIB `root`.
    private static func hidesDigests(in root: XMLElement, by access: AccessTree) -> Bool {
        guard !access.isFullyReadable, let configuration = root.childIndex("configuration"),
            let resources = root.children[configuration].childIndex("resources")
        else { return false }
        return !access.children[configuration].children[resources].isFullyReadable
    }

    /// Returns `nil` if the user may read them all.
    ///
    /// - Parameter access: The user's access to `whole`, which is the CIB that `root` was made from.
    @discardableResult
    init?(takenFrom root: inout XMLElement, of whole: XMLElement, by access: AccessTree) {
        let output = OutputAccess(whole, access)
        guard Self.hidesDigests(in: whole, by: access) || !output.includesAll else { return nil }
        Self.visit(&root) { place, element in
            let isUnfencing = element["name"]?.hasPrefix("#digests-") == true
            let rest = element.attributes.filter {
                if $0.name == "exit-reason" { return $0.value.isEmpty || output.includes(place.parent ?? "") }
                return !$0.name.hasSuffix("-digest") && !(isUnfencing && $0.name == "value")
            }
            guard rest.count < element.attributes.count else { return }
            taken[place] = (element.attributes, rest)
            element.attributes = rest
        }
    }

    /// Puts the removed values back into `root`. Status entries that the user has edited in the meantime are left as
    /// they are.
    func restore(in root: inout XMLElement) {
        Self.visit(&root) { place, element in
            if let (original, rest) = taken[place], rest == element.attributes { element.attributes = original }
        }
    }

    private static func visit(_ root: inout XMLElement, _ body: (Place, inout XMLElement) -> Void) {
        func walk(_ element: inout XMLElement, node: String?, parent: String?) {
            if element.isKind(.operation) || element.name == "nvpair" {
                body(Place(node: node, parent: parent, entry: element.id), &element)
            }
            for index in element.children.indices {
                walk(&element.children[index], node: node ?? element.children[index].id, parent: element.id)
            }
        }
        if let status = root.childIndex("status") { walk(&root.children[status], node: nil, parent: nil) }
    }
}
