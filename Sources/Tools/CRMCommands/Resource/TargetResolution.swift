internal import CRMSyntax
internal import ToolSupport
internal import XMLTree

extension ConfigurationDraft {
    /// Resolves the targets of start, stop, manage and similar commands. A tag expands to its members. A cloned
    /// resource resolves to its clone, so that their meta attributes never conflict. A group member resolves to itself.
    ///
    /// - Source: the behavior of `crm resource start`, `manage` and `maintenance` in crmsh 4.4.1.
    func resolveTargets(_ ids: [String]) -> [String] {
        ids.flatMap(expandTag).map { clone(around: $0)?.id ?? $0 }.uniqued
    }

    /// Returns the values in `setName` of both a clone and its child, given either ID. The child's values come first.
    func sharedValues(of id: String, in setName: String) throws(CommandFailure) -> [NameValue] {
        let own = try requireResource(id)
        let outer = clone(around: id) ?? own
        let inner = Self.isClone(outer) ? outer.children.filter(isResource) : []
        return (inner + [outer]).flatMap { $0.values(in: setName) }
    }

    private func clone(around id: String) -> XMLElement? { container(of: id).flatMap { Self.isClone($0) ? $0 : nil } }

    private static func isClone(_ element: XMLElement) -> Bool { ["clone", "master"].contains(element.name) }
}
