package import XMLTree

/// Resolves `id-ref` attributes.
package struct References: Sendable {
    private var targets: [String: XMLElement] = [:]

    /// Indexes the referenced elements. No index is built if the XML contains no references.
    package init(_ document: XMLElement) {
        var wanted: Set<String> = []
        Self.visit(document) { if let id = $0["id-ref"] { wanted.insert($0.name + " " + id) } }
        guard !wanted.isEmpty else { return }
        Self.visit(document) { element in
            guard let id = element.id else { return }
            let key = element.name + " " + id
            if wanted.contains(key), targets[key] == nil { targets[key] = element }
        }
    }

    /// Visits every element except resource histories, which contain no references and make up most of a large CIB.
    private static func visit(_ element: XMLElement, _ body: (XMLElement) -> Void) {
        body(element)
        if element.isKind(.history) { return }
        for child in element.children { visit(child, body) }
    }

    /// Returns the element that `element` refers to, or `element` itself if it is not a reference or the target is
    /// missing.
    package func resolve(_ element: XMLElement) -> XMLElement {
        guard let id = element["id-ref"] else { return element }
        return targets[element.name + " " + id] ?? element
    }
}
