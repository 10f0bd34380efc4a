internal import Agents
internal import XMLTree

/// The resources and alerts whose output a user may read: logs, exit reasons and the like.
///
/// A program can print its parameters in any form, so the user must be able to read all of its definition, including
/// what comes from a template, a group or a reference. The placeholder of a secret hides nothing.
package struct OutputAccess: Sendable {
    /// The IDs of the primitives and alerts, or `nil` for all.
    private var readable: Set<String>?

    /// - Parameter access: The user's access to the `cib` element `root`.
    init(_ root: XMLElement, _ access: AccessTree) {
        guard let index = root.childIndex("configuration"), !access.children[index].isFullyReadable else { return }
        let (configuration, access) = (root.children[index], access.children[index])
        var search = Search()
        search.findOpenElements(in: configuration, access)
        for (section, access) in zip(configuration.children, access.children)
        where ["resources", "alerts"].contains(section.name) {
            for (object, access) in zip(section.children, access.children) { search.visit(object, access) }
        }
        if search.hidesAny { readable = search.readable }
    }

    /// Whether the user may read all output, even if it is not known which resource it belongs to.
    package var includesAll: Bool { readable == nil }

    /// - Parameter id: The ID of a primitive, a clone instance or an alert.
    package func includes(_ id: String) -> Bool { readable?.contains(baseName(id)) ?? true }
}

private struct Search {
    private static let objects: Set = ["primitive", "group", "clone", "master", "bundle", "alert"]

    private(set) var readable: Set<String> = []
    private(set) var hidesAny = false
    /// The elements that hide nothing, and refer to nothing else that could.
    private var open: Set<String> = []

    @discardableResult
    mutating func findOpenElements(in element: XMLElement, _ access: AccessTree) -> Bool {
        var isOpen = Self.shows(element, access) && element["id-ref"] == nil
        for (child, access) in zip(element.children, access.children) where !findOpenElements(in: child, access) {
            isOpen = false
        }
        if isOpen, let id = element.id { open.insert(element.name + " " + id) }
        return isOpen
    }

    mutating func visit(_ object: XMLElement, _ access: AccessTree) {
        guard Self.objects.contains(object.name) else { return }
        guard showsSettings(of: object, access) else { return hidesAny = true }
        if let id = object.id { readable.insert(id) }
        for (member, access) in zip(object.children, access.children) { visit(member, access) }
    }

    private func showsSettings(of element: XMLElement, _ access: AccessTree) -> Bool {
        let target = element["id-ref"].map { element.name + " " + $0 } ?? element["template"].map { "template " + $0 }
        return Self.shows(element, access) && target.map(open.contains) ?? true
            && zip(element.children, access.children).allSatisfy {
                Self.objects.contains($0.name) || showsSettings(of: $0, $1)
            }
    }

    /// A group or set that has only an ID hides nothing itself.
    private static func shows(_ element: XMLElement, _ access: AccessTree) -> Bool {
        access.level > .none || element.isBare || element["value"] == Secret.placeholder
    }
}
