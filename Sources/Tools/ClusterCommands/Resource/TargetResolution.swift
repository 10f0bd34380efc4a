internal import CommandLineSupport
internal import ConfigurationLanguage
internal import XMLTree

extension ConfigurationDraft {
    /// Whose meta attributes change when these are started, stopped, managed or left alone: a tag stands for what it names, and what is
    /// cloned for its clone, so that the two never contradict each other. A member of a group stands for itself.
    ///
    /// - Source: behaviour of `crm resource start`, `manage` and `maintenance` of crmsh 4.4.1.
    func resolveTargets(_ ids: [String]) -> [String] {
        ids.flatMap(expandTag).map { clone(around: $0)?.id ?? $0 }.uniqued
    }

    /// The values of a kind that a resource has together with its clone, or a clone with what it holds: those of the inner one first.
    func sharedValues(of id: String, in setName: String) throws(CommandFailure) -> [NameValue] {
        let own = try requireResource(id)
        let outer = clone(around: id) ?? own
        let inner = Self.isClone(outer) ? outer.children.filter(isResource) : []
        return (inner + [outer]).flatMap { $0.values(in: setName) }
    }

    private func clone(around id: String) -> XMLElement? { container(of: id).flatMap { Self.isClone($0) ? $0 : nil } }

    private static func isClone(_ element: XMLElement) -> Bool { ["clone", "master"].contains(element.name) }
}
