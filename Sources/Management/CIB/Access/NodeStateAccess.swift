internal import XMLTree

/// What a user may do with the states of nodes: what happens on a node belongs to its `node_state`, also where the document does not
/// tell of it.
package struct NodeStateAccess: Sendable {
    /// To the section `status` itself.
    package let section: AccessLevel
    /// The resources of whose history something may not be read, on any node.
    package let hiddenResources: Set<String>
    private let levels: [String: AccessLevel]

    fileprivate init(section: AccessLevel, levels: [String: AccessLevel], hiddenResources: Set<String> = []) {
        self.hiddenResources = hiddenResources
        self.section = section
        self.levels = levels
    }

    /// To the state of a node by its name; a node without one is as the section.
    package subscript(node: String) -> AccessLevel { levels[node] ?? section }

    /// Whether the user may know what happens to every node and every resource.
    package var hidesNothing: Bool { section > .none && !levels.values.contains(.none) && hiddenResources.isEmpty }
}

extension AccessRules {
    /// - Throws: `.forbidden` when the user may read nothing of the document.
    package func accessToStates(in document: CIBDocument) throws(CIBFailure) -> NodeStateAccess {
        let access = try visibleAccess(to: document.root)
        guard let index = document.root.childIndex("status") else {
            return NodeStateAccess(section: .none, levels: [:])
        }
        let (status, states) = (access.children[index], document.root.children[index].children)
        let levels = zip(states, status.children).compactMap { state, access in
            state["uname"].map { ($0, access.level) }
        }
        var hidden: Set<String> = []
        var unseen = Array(zip(states, status.children))
        while let (element, access) = unseen.popLast() {
            guard element.name == "lrm_resource", let id = element.id else {
                unseen += zip(element.children, access.children)
                continue
            }
            if access.level == .none || access.children.contains(where: { $0.level == .none }) { hidden.insert(id) }
        }
        return NodeStateAccess(
            section: status.level, levels: Dictionary(levels) { min($0, $1) }, hiddenResources: hidden)
    }
}
